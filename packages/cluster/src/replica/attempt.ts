// Performs the effects of one attempt: fetches its segments, runs its task process, and commits its
// map output or uploads its part.
import { createHash } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  assert,
  attemptName,
  isInfrastructureError,
  isLispingError,
  LispingError,
  partName,
  sideFileSuffix,
  toLispingError,
  totalLength,
  type AttemptId,
  type EffectResult,
  type Fetch,
  type RunMap,
  type RunReduce,
  type Split,
  type TaskError,
} from '@lisping/core';
import { identityOf, resultsFileName, writeError } from '@lisping/runtime';
import { SegmentStore } from '@lisping/runtime/task';
import { taskErrorSchema } from '@lisping/wire';
import * as v from 'valibot';
import type { Manifest, ManifestFile } from '../manifest.ts';
import type { TaskOrder } from '../task/messages.ts';
import { formatNodeId } from '../transport/address.ts';
import type { Logger } from '../transport/log.ts';
import type { Digest, PrimaryApi, Upload } from '../transport/primary-api.ts';
import type { JobFiles, TaskInput } from './job-files.ts';
import { readTaskIndex } from './map-outputs.ts';
import type { Sandbox } from './sandbox.ts';
import { FetchedSegments, type SegmentSources } from './shuffle.ts';
import {
  INVALID_RESULT,
  InvalidResultError,
  openTaskFile,
  runTaskProcess,
  type TaskOutcome,
} from './task-process.ts';
import { Workspace } from './workspace.ts';

/** What the attempts of a replica share. */
export interface AttemptHost extends SegmentSources {
  /** The parent of the workspaces. */
  readonly directory: string;
  readonly primary: PrimaryApi;
  readonly files: JobFiles;
  readonly sandbox: Sandbox;
  readonly timeoutSeconds: number;
  readonly log: Logger;
  readonly onProgress: (attempt: AttemptId, fraction: number) => void;
}

/**
 * From this attempt on, a task writes each record to a file before it processes it, so that a crash
 * can name the record. That is too slow for first and speculative attempts. Like Hadoop's skipping
 * mode, it starts after two failures.
 */
const FIRST_TRACED_ATTEMPT = 2;
/**
 * The budget for a task's buffers. It is the same on every replica, because it determines the runs of
 * a map's output, and two attempts with different output count as a nondeterministic job.
 */
const MEMORY_BYTES = 256 * 2 ** 20;

/** Each method resolves to the effect's result, or to null if the workspace has been removed. */
export class Attempt {
  readonly workspace: Workspace;
  readonly #id: AttemptId;
  readonly #host: AttemptHost;
  readonly #log: Logger;
  readonly #fetched: FetchedSegments;
  #upload: { readonly header: Upload; readonly paths: readonly string[] } | null = null;

  constructor(id: AttemptId, host: AttemptHost) {
    this.#id = id;
    this.#host = host;
    this.#log = host.log.child({ job: id.job, attempt: attemptName(id) });
    this.workspace = new Workspace(host.directory, id);
    this.#fetched = new FetchedSegments(join(this.workspace.scratch, 'fetched'));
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
    const result = await this.workspace
      .run((signal) => this.#run(effect, signal))
      .catch((error: unknown) => this.#failure(error));
    if (result?.kind === 'mapped' || result?.kind === 'part') {
      const milliseconds = Math.round(performance.now() - began);
      this.#log.info({ event: 'attempt-finished', milliseconds }, 'Attempt finished');
    } else if (result !== null) {
      const error = 'error' in result ? result.error : undefined;
      const fields = { event: 'attempt-failed', result: result.kind, error };
      this.#log.warn(fields, 'Attempt failed');
    }
    return result;
  }

  async upload(): Promise<EffectResult | null> {
    assert(this.#upload !== null, 'an attempt uploads its part after it has run');
    const { header, paths } = this.#upload;
    const status = await this.workspace
      .run((signal) => this.#host.primary.upload(this.#id, header, readTaskFiles(paths), signal))
      .catch(() => 'unknown' as const); // the local disk has failed
    if (status === null) return null;
    if (status !== 'ok')
      this.#log.warn({ event: 'upload-failed', status }, 'Cannot upload the part');
    return { kind: 'store', status };
  }

  async #run(effect: RunMap | RunReduce, signal: AbortSignal): Promise<EffectResult> {
    const { files, sandbox, timeoutSeconds, onProgress } = this.#host;
    const { program, scratch } = this.workspace;
    const { task } = effect;
    const [bundle, manifest] = await Promise.all([
      files.bundles.get(task.code),
      files.manifests.get(task.input),
    ]);
    await writeFile(program, bundle);
    const sideFiles = await this.#downloadSideFiles(manifest, signal);
    let request: TaskOrder['request'] = { kind: 'map', task: this.#id.task, input: null };
    let input: TaskInput | null = null;
    if (effect.kind === 'run-reduce') {
      request = {
        kind: 'reduce',
        task: this.#id.task,
        fetched: this.#fetched.select(effect.sources),
      };
    } else if (!manifest.hasSource) {
      const { file, split } = splitOf(effect, manifest);
      request = { ...request, input: { file: { path: file.path, size: file.size }, split } };
      input = await files.open(file, { job: this.#id.job, nameNode: manifest.nameNode }, signal);
    }
    const order = this.#orderOf(effect, manifest, request, sideFiles);
    const total =
      effect.kind === 'run-reduce' ? totalLength(effect.sources) : (task.split?.length ?? 0);
    try {
      const outcome = await runTaskProcess({
        sandbox,
        program,
        directory: scratch,
        order,
        read: input?.read,
        timeoutSeconds,
        signal,
        onProgress: (bytes) => total > 0 && onProgress(this.#id, Math.min(1, bytes / total)),
        onPrint: (line) => this.#log.info({ event: 'job-output', line }, 'The job printed'),
      });
      // A changed input also explains a failed map best.
      await input?.verify?.();
      return await this.#accept(outcome, order);
    } finally {
      await input?.close?.();
    }
  }

  /** Copies the side files to the scratch directory, which the task can read. Returns their paths. */
  async #downloadSideFiles(
    { sideFiles = [], nameNode }: Manifest,
    signal: AbortSignal,
  ): Promise<Record<string, string>> {
    const paths = new Map<string, string>();
    for (const file of sideFiles) {
      // The manifest comes from a client, so only a sanitized suffix becomes part of the path.
      const name = `side-file-${paths.size}${sideFileSuffix(file.suffix)}`;
      const path = join(this.workspace.scratch, name);
      const input = await this.#host.files.open(file, { job: this.#id.job, nameNode }, signal);
      try {
        await writeFile(path, input.read(0, file.size), { signal });
      } finally {
        await input.close?.();
      }
      paths.set(file.path, path);
    }
    return Object.fromEntries(paths);
  }

  #orderOf(
    { task }: RunMap | RunReduce,
    { capturesResults }: Manifest,
    request: TaskOrder['request'],
    files: TaskOrder['pass']['files'],
  ): TaskOrder {
    const { scratch } = this.workspace;
    const { number } = this.#id;
    const { pass: index, maps, reduces, parameters } = task;
    const pass = {
      index,
      maps,
      reduces,
      parameters,
      files,
      capturesResults,
      valueOrder: undefined,
      memoryBytes: MEMORY_BYTES,
      segments: scratch,
      plan: { displayPath: scratch, workspace: scratch, parts: scratch },
    };
    const recordFile = number >= FIRST_TRACED_ATTEMPT ? join(scratch, 'record') : null;
    return { pass, request, number, recordFile };
  }

  /** Checks what the process has left, and makes it the attempt's result. */
  async #accept(outcome: TaskOutcome, { pass, request }: TaskOrder): Promise<EffectResult> {
    if (outcome.kind === 'failed') return failed(outcome.error);
    const { counters } = outcome;
    const writesPart = request.kind === 'reduce' || pass.reduces === 0;
    if (outcome.kind === 'mapped') {
      if (writesPart) throw new InvalidResultError();
      const store = new SegmentStore(pass.segments, pass.segments);
      const segments = await readTaskIndex(store.pathOf(request.task, 'index'), pass.reduces);
      const { checksums, lengths } = await this.#host.outputs.commit(
        store.pathOf(request.task, 'data'),
        { attempt: this.#id, counters, segments },
      );
      return { kind: 'mapped', checksums, lengths, counters };
    }
    if (!writesPart) throw new InvalidResultError();
    const partPath = join(pass.plan.parts, partName(request.task));
    const pairsPath = pass.capturesResults
      ? join(pass.plan.workspace, resultsFileName(request.task))
      : null;
    const part = { ...(await digestOf(partPath)), records: outcome.records };
    const results = pairsPath === null ? null : await digestOf(pairsPath);
    this.#upload = {
      header: { part, results },
      paths: pairsPath === null ? [partPath] : [partPath, pairsPath],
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

function splitOf(
  { task: { split } }: RunMap,
  { files }: Manifest,
): { file: ManifestFile; split: Split } {
  const file = split === null ? undefined : files[split.file];
  if (split !== null && file !== undefined && split.start + split.length <= file.size)
    return { file, split };
  throw new LispingError('LISPING_E_INPUT_READ', "The task's split is not in the job's input");
}

async function* readTaskFiles(paths: readonly string[]): AsyncGenerator<Buffer> {
  for (const path of paths)
    yield* (await openTaskFile(path)).createReadStream({ highWaterMark: 2 ** 20 });
}

async function digestOf(path: string): Promise<Digest> {
  const hash = createHash('sha256');
  let bytes = 0;
  for await (const chunk of readTaskFiles([path])) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  return { bytes, sha256: hash.digest('hex') };
}
