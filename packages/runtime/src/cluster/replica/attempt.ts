// Performs the effects of one attempt: fetches its segments, runs it in a task process, and commits
// its map output or uploads its part.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, writeFile, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import {
  assert,
  isInfrastructureError,
  isLispingError,
  LispingError,
  sideFileSuffix,
  slicesOf,
  toLispingError,
  totalLength,
  type FileSlice,
} from '@lisping/core';
import { renameWithRetry, writeError, type FileRef } from '@lisping/storage/io';
import {
  TASK_MEMORY_BYTES,
  attemptName,
  taskErrorSchema,
  type AttemptId,
  type EffectResult,
  type Fetch,
  type RunMap,
  type RunReduce,
  type TaskError,
} from '@lisping/core/protocol';
import * as v from 'valibot';
import { removeWithRetry } from '../disk.ts';
import { identityOf } from '../part-identity.ts';
import type { Manifest, ManifestFile, SideFile } from '../manifest.ts';
import { modulesOf } from '../task/bundle.ts';
import type { TaskOrder } from '../task/messages.ts';
import { formatNodeId } from '../transport/address.ts';
import type { Logger } from '../transport/log.ts';
import type { Digest, PrimaryApi, Upload } from '../transport/primary-api.ts';
import type { JobFiles } from './job-files.ts';
import type { ProcessPool } from './process-pool.ts';
import { FetchedSegments, type SegmentSources } from './shuffle.ts';
import type { TaskInput } from './task-input.ts';
import { Printed, type TaskLogs } from './task-logs.ts';
import {
  INVALID_RESULT,
  InvalidResultError,
  type TaskOutcome,
  type TaskProcess,
} from './task-process.ts';
import { Workspace } from './workspace.ts';

/** What the attempts of a replica share. */
export interface AttemptHost extends SegmentSources {
  /** The parent of the workspaces. */
  readonly directory: string;
  readonly primary: PrimaryApi;
  readonly files: JobFiles;
  readonly processes: ProcessPool;
  readonly logs: TaskLogs;
  readonly timeoutSeconds: number;
  readonly log: Logger;
  readonly onProgress: (attempt: AttemptId, fraction: number) => void;
}

/**
 * From this attempt on, a task writes each record to a file before it processes it, so that a crash
 * can name the record. That is too slow for first and speculative attempts. Like Hadoop's skipping
 * mode, it starts after two failures. Such an attempt also gets a new process.
 */
const FIRST_TRACED_ATTEMPT = 2;

/** Each method resolves to the effect's result, or to null if the workspace has been removed. */
export class Attempt {
  readonly workspace: Workspace;
  readonly #id: AttemptId;
  readonly #host: AttemptHost;
  readonly #log: Logger;
  readonly #fetched: FetchedSegments;
  readonly #printed = new Printed();
  #upload: { readonly header: Upload; readonly paths: readonly string[] } | null = null;

  constructor(id: AttemptId, host: AttemptHost) {
    this.#id = id;
    this.#host = host;
    this.#log = host.log.child({ job: id.job, attempt: attemptName(id) });
    this.workspace = new Workspace(host.directory, id);
    this.#fetched = new FetchedSegments(join(this.workspace.directory, 'fetched'));
  }

  async fetch(effect: Fetch): Promise<EffectResult | null> {
    const fields = { event: 'fetch-failed', from: formatNodeId(effect.from) };
    try {
      const statuses = await this.workspace.run((signal) =>
        this.#fetched.fetch(effect, this.#host, signal),
      );
      const problem = statuses?.find((status) => status !== 'ok');
      if (problem !== undefined)
        this.#log.warn(fields, `A segment from ${effect.endpoint} is ${problem}`);
      return statuses && { kind: 'fetched', statuses };
    } catch (error) {
      this.#log.warn(fields, this.#explain(error).message);
      return { kind: isLispingError(error) ? 'unreachable' : 'disk-full' };
    }
  }

  async run(effect: RunMap | RunReduce): Promise<EffectResult | null> {
    const began = performance.now();
    this.#log.debug({ event: 'attempt-started' }, 'Attempt started');
    const endLog = this.#host.logs.begin(this.#id, this.#printed);
    const result = await this.workspace
      .run((signal) => this.#run(effect, signal))
      .catch((error: unknown) => this.#failure(error));
    const hasSucceeded = result?.kind === 'mapped' || result?.kind === 'part';
    endLog(hasSucceeded ? 'succeeded' : result === null ? 'killed' : 'failed');
    if (hasSucceeded) {
      const milliseconds = Math.round(performance.now() - began);
      this.#log.info({ event: 'attempt-finished', milliseconds }, 'Attempt finished');
    } else if (result !== null) {
      const error = 'error' in result ? result.error : undefined;
      const fields = { event: 'attempt-failed', result: result.kind, error };
      this.#log.warn(fields, 'Attempt failed');
    }
    // Printed lines are user data, so they are added only after the error has been logged.
    const printed = result?.kind === 'failed' ? this.#printed.lastLines() : '';
    if (result?.kind !== 'failed' || printed === '') return result;
    return { ...result, error: { ...result.error, printed } };
  }

  async upload(): Promise<EffectResult | null> {
    assert(this.#upload !== null, 'an attempt uploads its part after it has run');
    const { header, paths } = this.#upload;
    const status = await this.workspace
      .run((signal) => this.#host.primary.upload(this.#id, header, readFiles(paths), signal))
      .catch(() => 'unknown' as const); // the local disk has failed
    if (status === null) return null;
    if (status !== 'ok')
      this.#log.warn({ event: 'upload-failed', status }, 'Cannot upload the part');
    return { kind: 'store', status };
  }

  async #run(effect: RunMap | RunReduce, signal: AbortSignal): Promise<EffectResult> {
    const { files, processes } = this.#host;
    const { task } = effect;
    const manifest = await files.manifests.get(task.input);
    const process = await processes.take({
      job: `${task.job} ${task.code} ${task.input}`,
      isTraced: this.#id.number >= FIRST_TRACED_ATTEMPT,
      install: (directory) => this.#install(directory, task.code, manifest, signal),
    });
    let hasSucceeded = false;
    try {
      const result = await this.#runIn(process, effect, manifest, signal);
      hasSucceeded = result.kind === 'mapped' || result.kind === 'part';
      return result;
    } finally {
      processes.release(process, hasSucceeded && !signal.aborted);
    }
  }

  /** Writes the job's modules and side files to the directory of a new process. */
  async #install(
    directory: string,
    code: string,
    { sideFiles, fileSystems }: Manifest,
    signal: AbortSignal,
  ): Promise<void> {
    const { files } = this.#host;
    for (const [name, text] of modulesOf(await files.bundles.get(code)))
      await writeFile(join(directory, name), text);
    for (const [index, file] of sideFiles.entries()) {
      const input = await files.open([file], { job: this.#id.job, fileSystems }, signal);
      try {
        await writeFile(
          sideFilePath(directory, file, index),
          input.read(0, { start: 0, length: file.size }),
          { signal },
        );
      } finally {
        await input.close();
      }
    }
  }

  async #runIn(
    process: TaskProcess,
    effect: RunMap | RunReduce,
    manifest: Manifest,
    signal: AbortSignal,
  ): Promise<EffectResult> {
    const { files, timeoutSeconds, onProgress } = this.#host;
    const { job, task } = this.#id;
    const fetchedPath = join(process.directory, 'fetched');
    let request: TaskOrder['request'];
    let input: TaskInput | null = null;
    if (effect.kind === 'run-reduce') {
      const { path, segments } = this.#fetched.select(effect.sources);
      if (segments.length > 0) await renameWithRetry(path, fetchedPath);
      request = { kind: 'reduce', task, fetched: { path: fetchedPath, segments } };
    } else {
      const split = manifest.splits[task];
      if (split === undefined)
        throw new LispingError(
          'LISPING_E_INPUT_READ',
          "The task's split is not in the job's input",
        );
      const slices = slicesOf(split, manifest.files);
      const [first, ...rest] = slices;
      request = {
        kind: 'map',
        task,
        slices: [forProcess(first, 0), ...rest.map((slice, at) => forProcess(slice, at + 1))],
      };
      const inputFiles = slices.map(({ file }) => file);
      input = await files.open(inputFiles, { job, fileSystems: manifest.fileSystems }, signal);
    }
    const order = this.#orderOf(process, effect, manifest, request);
    const total =
      effect.kind === 'run-reduce' ? totalLength(effect.sources) : (effect.task.split?.length ?? 0);
    const handles: Partial<Record<'output' | 'results', FileHandle>> = {};
    try {
      handles.output = await open(this.#pathOf('output'), 'w');
      if (manifest.capturesResults) handles.results = await open(this.#pathOf('results'), 'w');
      const outcome = await process.run({
        order,
        read: input?.read.bind(input),
        onPrefetch: (ranges) => input?.prefetch(ranges),
        timeoutSeconds,
        signal,
        onProgress: (bytes) => total > 0 && onProgress(this.#id, Math.min(1, bytes / total)),
        onOutput: async (name, bytes) => await handles[name]?.appendFile(bytes),
        onPrint: (bytes) => this.#printed.add(bytes),
      });
      // Verify the input even if the task has failed, since a file that changed meanwhile is the
      // likelier cause.
      await input?.verify();
      return await this.#accept(outcome, order);
    } finally {
      await Promise.all([input?.close(), handles.output?.close(), handles.results?.close()]);
      if (request.kind === 'reduce') await removeWithRetry(fetchedPath);
    }
  }

  #pathOf(name: 'output' | 'results'): string {
    return join(this.workspace.directory, name);
  }

  #orderOf(
    { directory, scratch, isTraced }: TaskProcess,
    { task }: RunMap | RunReduce,
    { capturesResults, sideFiles, environment }: Manifest,
    request: TaskOrder['request'],
  ): TaskOrder {
    const { pass: index, maps, reduces, parameters } = task;
    const settings = {
      index,
      maps,
      reduces,
      parameters,
      files: Object.fromEntries(
        sideFiles.map((file, at) => [file.path, sideFilePath(directory, file, at)]),
      ),
      capturesResults,
      memoryBytes: TASK_MEMORY_BYTES,
      isRepeatable: true,
      directory: scratch,
      displayPath: scratch,
    };
    return { settings, environment, request, number: this.#id.number, isTraced };
  }

  /** Checks what the process has sent, and makes it the attempt's result. */
  async #accept(outcome: TaskOutcome, { settings, request }: TaskOrder): Promise<EffectResult> {
    if (outcome.kind === 'failed') return failed(outcome.error);
    const { counters } = outcome;
    const path = this.#pathOf('output');
    const writesPart = request.kind === 'reduce' || settings.reduces === 0;
    if (outcome.kind === 'mapped') {
      const { segments } = outcome;
      if (writesPart || segments.length !== settings.reduces) throw new InvalidResultError();
      const index = { attempt: this.#id, counters, segments };
      const { checksums, lengths } = await this.#host.outputs.commit(path, index);
      return { kind: 'mapped', checksums, lengths, counters };
    }
    if (!writesPart) throw new InvalidResultError();
    const pairsPath = settings.capturesResults ? this.#pathOf('results') : null;
    const part = { ...(await digestOf(path)), records: outcome.records };
    const results = pairsPath === null ? null : await digestOf(pairsPath);
    this.#upload = {
      header: { part, results },
      paths: pairsPath === null ? [path] : [path, pairsPath],
    };
    return { kind: 'part', part: identityOf(part), counters };
  }

  /** Classifies a failure outside the task process. */
  #failure(cause: unknown): EffectResult {
    if (cause instanceof InvalidResultError) return failed(INVALID_RESULT);
    const error = v.parse(taskErrorSchema, this.#explain(cause).toJSON());
    const isFinal =
      error.code === 'LISPING_E_INPUT_CHANGED' ||
      error.code === 'LISPING_E_DISK_FULL' ||
      error.code === 'LISPING_E_CLUSTER_VERSION' ||
      error.code === 'LISPING_E_CLUSTER_CORRUPT';
    return isFinal ? failed(error) : { kind: 'unavailable', error };
  }

  #explain(cause: unknown): LispingError {
    const error = writeError(this.#host.directory, cause);
    if (!isLispingError(error)) return toLispingError(cause);
    if (!isSpawnError(cause)) return error;
    return new LispingError(
      'LISPING_E_TASK_DIED',
      `Cannot start a task process: ${cause.message}`,
      {
        hint: "Check the memory of the replica's machine, and its limits on processes and open files.",
      },
    );
  }
}

/**
 * Describes a range of a file for the task process. The file's source is replaced by its position
 * in the split, by which the process asks the replica for its bytes.
 */
function forProcess(
  { file, range }: FileSlice<ManifestFile>,
  position: number,
): FileSlice<FileRef> {
  const { source: _source, ...described } = file;
  return { file: { ...described, location: String(position), version: '' }, range };
}

function isSpawnError(error: unknown): error is Error {
  return error instanceof Error && 'syscall' in error && String(error.syscall).startsWith('spawn');
}

function failed(error: TaskError): EffectResult {
  if (error.code === 'LISPING_E_DISK_FULL') return { kind: 'disk-full' };
  const { record: _record, ...withoutRecord } = error;
  return {
    kind: 'failed',
    error: isInfrastructureError(error.code) ? withoutRecord : error,
  };
}

/**
 * Returns the path of a side file in a process's directory. The suffix comes from a client, so it
 * is sanitized.
 */
function sideFilePath(directory: string, { suffix }: SideFile, index: number): string {
  return join(directory, `side-file-${index}${sideFileSuffix(suffix)}`);
}

async function* readFiles(paths: readonly string[]): AsyncGenerator<Buffer> {
  for (const path of paths) yield* createReadStream(path, { highWaterMark: 2 ** 20 });
}

async function digestOf(path: string): Promise<Digest> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of readFiles([path])) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  return { bytes, sha256: hash.digest('hex') };
}
