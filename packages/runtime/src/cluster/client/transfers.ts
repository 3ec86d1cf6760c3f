// Uploads a run's input to the primary, and downloads its output. Both survive a restart of the
// primary: an upload repeats the files that were in flight, and a download resumes where it broke.
import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '@lisping/runtime/bundle';
import { isUrl, LispingError, partName, plural } from '@lisping/core';
import { resultsPath } from '@lisping/runtime/host';
import { partsDigest, type JobId, type JobStatus } from '@lisping/core/protocol';
import { PROGRESS_INTERVAL_MS, type OnProgress } from '@lisping/runtime/driver';
import {
  assertUnchanged,
  createFileWriter,
  createPart,
  withWriteErrors,
  type FileRef,
} from '@lisping/storage/io';
import { type EngineContext } from '@lisping/runtime/local';
import { identityOf } from '../part-identity.ts';
import type { FileSource } from '../manifest.ts';
import { type Digest, type StoredFile, type StoredPart } from '../transport/primary-api.ts';
import type { Connection } from './connection.ts';

/**
 * The number of files in transfer at once. For small files, it hides the latency of each request
 * and disk sync.
 */
const CONCURRENT_FILES = 4;

export interface TransferContext extends EngineContext {
  readonly connection: Connection;
  readonly onProgress: OnProgress;
}

/** Uploads `data` unless the primary has it. */
export function uploadBytes(context: TransferContext, data: Uint8Array): Promise<void> {
  return uploadIfMissing(context, sha256Of(data), () => data);
}

/**
 * Returns where replicas find each file, by its location. Local files are identified by their
 * content, and uploaded unless the primary has them or `dryRun` is set.
 */
export async function uploadInput(
  context: TransferContext,
  files: readonly FileRef[],
  dryRun: boolean,
): Promise<Map<string, FileSource>> {
  const { fileSystems, signal } = context;
  const sources = new Map<string, FileSource>();
  const chunksOf = async function* (
    file: FileRef,
    onBytes?: (done: number) => void,
  ): AsyncGenerator<Uint8Array> {
    let done = 0;
    for await (const chunk of fileSystems.read(file, { start: 0, length: file.size })) {
      signal.throwIfAborted();
      yield chunk;
      onBytes?.((done += chunk.length));
    }
  };
  const local = files.filter(({ location }) => !isUrl(location));
  const transfers = local.map((file) => ({
    bytes: file.size,
    async run(onBytes: (done: number) => void): Promise<void> {
      const hash = createHash('sha256');
      for await (const chunk of chunksOf(file)) hash.update(chunk);
      const sha256 = hash.digest('hex');
      sources.set(file.location, { kind: 'blob', sha256 });
      if (!dryRun) await uploadIfMissing(context, sha256, () => chunksOf(file, onBytes));
    },
  }));
  try {
    await runTransfers(context, 'upload', transfers);
  } finally {
    await assertUnchanged(fileSystems, local); // a change explains a failed upload best
  }
  for (const { location: url, version } of files)
    if (isUrl(url)) sources.set(url, { kind: 'url', url, version });
  return sources;
}

function uploadIfMissing(
  { connection, signal }: TransferContext,
  sha256: string,
  body: () => Uint8Array | AsyncIterable<Uint8Array>,
): Promise<void> {
  const { api } = connection;
  return connection.retry(async (aborted) => {
    if (!(await api.hasBlob(sha256, aborted))) await api.putBlob(sha256, body(), aborted);
  }, signal);
}

/**
 * Checks the parts that the primary's disk holds against those that its journal has committed.
 *
 * @throws LISPING_E_CLUSTER_CORRUPT if a part is missing, surplus or different.
 */
export function verifyParts(job: JobId, stored: readonly StoredPart[], status: JobStatus): void {
  const { maps, reduces } = status.progress;
  const committed = Array.from({ length: reduces === 0 ? maps : reduces }, (_, task) =>
    partName(task),
  );
  const names = new Set(stored.map(({ part }) => part.name));
  const missing = committed.filter((name) => !names.has(name));
  if (
    missing.length === 0 &&
    partsDigest(stored.map(({ part }) => identityOf(part))) === status.partsDigest
  )
    return;
  const problem =
    missing.length === 0
      ? 'differs from what the job committed'
      : `lacks ${missing[0]}${missing.length > 1 ? ` and ${plural(missing.length - 1, 'more part')}` : ''}`;
  throw new LispingError(
    'LISPING_E_CLUSTER_CORRUPT',
    `The primary's copy of the output of job ${job} ${problem}`,
    {
      hint: "Run the job again, without --attach. Check the primary's disk, and that nothing else changes files in its --data-dir.",
    },
  );
}

/** Downloads and verifies a job's captured results, and its parts if `withParts` is set. */
export function downloadOutput(
  context: TransferContext,
  output: {
    readonly job: JobId;
    readonly parts: readonly StoredPart[];
    readonly withParts: boolean;
    /** A local directory, which this creates. */
    readonly directory: string;
  },
): Promise<void> {
  const { displayPath } = context;
  const { job, parts, withParts, directory } = output;
  withWriteErrors(displayPath, () => mkdirSync(directory));
  const transfer = (file: StoredFile, digest: Digest, name: string, path: string): Transfer => ({
    bytes: digest.bytes,
    async run(onBytes) {
      const copy = createPart(name, createFileWriter(path, join(displayPath, name)));
      try {
        let offset = 0;
        await context.connection.retry(async (signal) => {
          const range = { offset, length: digest.bytes - offset, signal };
          for await (const chunk of context.connection.api.read(file, range)) {
            signal.throwIfAborted();
            copy.write(chunk);
            onBytes((offset += chunk.length));
          }
        }, context.signal);
        if (copy.finish(0).sha256 !== digest.sha256) throw corruptError(job, name);
      } finally {
        copy.abandon();
      }
    },
  });
  const transfers = parts.flatMap(({ part, results }, task) => {
    const { name, sha256 } = part;
    return [
      withParts
        ? transfer({ kind: 'part', job, name, sha256 }, part, name, join(directory, name))
        : null,
      results &&
        transfer(
          { kind: 'results', job, name, sha256 },
          results,
          `results-${task}`,
          resultsPath(directory, task),
        ),
    ].filter((each) => each !== null);
  });
  return runTransfers(context, 'download', transfers);
}

function corruptError(job: JobId, name: string): LispingError {
  const message = `The primary's copy of ${name} of job ${job} does not match its checksum`;
  return new LispingError('LISPING_E_CLUSTER_CORRUPT', message);
}

interface Transfer {
  readonly bytes: number;
  /** Reports the bytes transferred so far, which start over if it is retried. */
  readonly run: (onBytes: (done: number) => void) => Promise<void>;
}

/**
 * Runs a few transfers at a time, and reports progress. The first error ends the run, whose signal
 * stops the others.
 */
async function runTransfers(
  { onProgress, signal }: TransferContext,
  phase: 'upload' | 'download',
  transfers: readonly Transfer[],
): Promise<void> {
  if (transfers.length === 0) return;
  const tasks = { done: 0, total: transfers.length };
  const bytes = { done: 0, total: transfers.reduce((sum, each) => sum + each.bytes, 0) };
  let reportedAt = 0;
  const report = (): void => {
    reportedAt = performance.now();
    onProgress({ phase, tasks: { ...tasks }, bytes: { ...bytes } });
  };
  report();
  const queue = transfers.values();
  const work = async (): Promise<void> => {
    for (const transfer of queue) {
      signal.throwIfAborted();
      let counted = 0;
      const onBytes = (done: number): void => {
        bytes.done += done - counted;
        counted = done;
        if (performance.now() - reportedAt >= PROGRESS_INTERVAL_MS) report();
      };
      await transfer.run(onBytes);
      bytes.done += transfer.bytes - counted;
      tasks.done++;
      report();
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_FILES }, work));
}
