// Uploads a run's input to the primary, and downloads its output. Both survive a restart of the
// primary: an upload repeats the files that were in flight, and a download resumes where it broke.
import { createHash } from 'node:crypto';
import { setImmediate } from 'node:timers/promises';
import { sha256Of } from '@lisping/bundle';
import {
  LispingError,
  partName,
  partsDigest,
  plural,
  type JobId,
  type JobStatus,
} from '@lisping/core';
import {
  createPart,
  identityOf,
  localFiles,
  PROGRESS_INTERVAL_MS,
  resultsFileName,
} from '@lisping/runtime';
import type { EngineContext, PassRequest, ResolvedFile, RunProgress } from '@lisping/runtime';
import type { FileSource } from '../manifest.ts';
import { type Digest, type StoredFile, type StoredPart } from '../transport/primary-api.ts';
import type { Connection } from './connection.ts';

/** Hides the latency of a request, and of the sync that ends it, when files are small. */
const CONCURRENT_FILES = 4;
const CHUNK_BYTES = 1024 * 1024;

export interface TransferContext extends EngineContext {
  readonly connection: Connection;
}

/** Uploads `data` unless the primary has it, and returns its hash. */
export async function uploadBytes(context: TransferContext, data: Uint8Array): Promise<string> {
  const sha256 = sha256Of(data);
  await uploadIfMissing(context, sha256, () => data);
  return sha256;
}

/**
 * Returns where replicas find each input file. Local files are identified by their content, and
 * uploaded unless the primary has them or `dryRun` is set.
 */
export async function uploadInput(
  context: TransferContext,
  { job, files }: PassRequest,
  dryRun: boolean,
): Promise<FileSource[]> {
  const { inputs, signal } = context;
  const sources = new Map<ResolvedFile, FileSource>();
  const local = files.filter(({ remoteId }) => remoteId === undefined);
  const transfers = local.map((file) => ({
    bytes: file.size,
    async run(onBytes: (done: number) => void): Promise<void> {
      const hash = createHash('sha256');
      for await (const chunk of chunksOf(file, signal)) hash.update(chunk);
      const sha256 = hash.digest('hex');
      sources.set(file, { kind: 'blob', sha256 });
      if (!dryRun) await uploadIfMissing(context, sha256, () => chunksOf(file, signal, onBytes));
    },
  }));
  // A file that has changed explains a failed upload best.
  await runTransfers(context, job.name, 'upload', transfers).finally(() =>
    inputs.assertUnchanged(),
  );
  inputs.stopWatching();
  return files.map(
    (file) => sources.get(file) ?? { kind: 'url', ...inputs.locate(file.remoteId!) },
  );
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

/** Reads at most the size that was resolved, so that a growing file ends. */
async function* chunksOf(
  file: ResolvedFile,
  signal: AbortSignal,
  onBytes?: (done: number) => void,
): AsyncGenerator<Uint8Array> {
  const input = localFiles.open(file, { start: 0, length: file.size });
  try {
    for (let done = 0; done < file.size;) {
      await setImmediate(); // reads and hashes are synchronous, and must not delay Ctrl-C
      signal.throwIfAborted();
      const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, file.size - done));
      const length = input.read(buffer, done);
      if (length === 0) return;
      yield buffer.subarray(0, length);
      done += length;
      onBytes?.(done);
    }
  } finally {
    input.close();
  }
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
  request: PassRequest,
  output: {
    readonly job: JobId;
    readonly parts: readonly StoredPart[];
    readonly withParts: boolean;
  },
): Promise<void> {
  const { plan } = request;
  const { job, parts, withParts } = output;
  const transfer = (
    file: StoredFile,
    digest: Digest,
    directory: string,
    name: string,
  ): Transfer => ({
    bytes: digest.bytes,
    async run(onBytes) {
      const copy = createPart({ ...plan, parts: directory }, name);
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
      withParts ? transfer({ kind: 'part', job, name, sha256 }, part, plan.parts, name) : null,
      results &&
        transfer(
          { kind: 'results', job, name, sha256 },
          results,
          plan.workspace,
          resultsFileName(task),
        ),
    ].filter((each) => each !== null);
  });
  return runTransfers(context, request.job.name, 'download', transfers);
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

/** Throws the first error. That ends the run, whose signal stops the other transfers. */
async function runTransfers(
  { onProgress, signal }: EngineContext,
  job: string,
  phase: RunProgress['phase'],
  transfers: readonly Transfer[],
): Promise<void> {
  if (transfers.length === 0) return;
  const tasks = { done: 0, total: transfers.length };
  const bytes = { done: 0, total: transfers.reduce((sum, each) => sum + each.bytes, 0) };
  let reportedAt = 0;
  const report = (): void => {
    reportedAt = performance.now();
    onProgress({ job, phase, tasks: { ...tasks }, bytes: { ...bytes } });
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
