// Runs the passes of a run on a cluster, one job each. The output of every pass stays on the
// primary until the run has ended, so that a client can attach to a pipeline at any point.
//
// To attach is to continue the run of a client that has gone away, by repeating its command with
// `--attach JOB_ID`.
//
// The client drives the pipeline, because the protocol knows only single jobs, and the primary
// never runs user code. So a program pauses after its current pass while no client is attached. The
// client stores no state, so another machine can attach.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sha256Of } from '@lisping/runtime/bundle';
import {
  assert,
  BasePacker,
  instructionsIn,
  isLispingError,
  LispingError,
  nodeBuildWarnings,
  shellCommand,
  sideFileSuffix,
  sumCounters,
  type ErrorCode,
  type PassOutline,
} from '@lisping/core';
import { TASK_MEMORY_BYTES, checkJobLimits, type JobId } from '@lisping/core/protocol';
import {
  allFilesOf,
  DISCARDED,
  identityOfSettings,
  isDiscardable,
  isSource,
  versionsOf,
  type PassPlan,
  type PassResult,
  type TableVersions,
} from '@lisping/runtime/driver';
import { NODE_BUILD, type EvaluationConditions } from '@lisping/runtime/host';
import { localFile, storeOf, type FileRef, type FileSystemSettings } from '@lisping/storage/io';
import {
  capturesResults,
  passDirectory,
  type ClusterRun,
  type ClusterSession,
  type ClusterSummary,
  type EngineContext,
  type ResolvedRunOptions,
} from '@lisping/runtime/local';
import { checkTaskCounts, encodeManifest, type FileSource, type Manifest } from '../manifest.ts';
import { bundleForCluster } from '../task/bundle.ts';
import { readSecret } from '../transport/secret.ts';
import { requestCancel } from './cancel.ts';
import { Connection, type ConnectionOptions } from './connection.ts';
import { follow, outcomeOf } from './follow.ts';
import { evaluationConditionsOf, passIds, startOfRun } from './job-ids.ts';
import { keepSendingKeys } from './send-keys.ts';
import {
  downloadOutput,
  uploadBytes,
  uploadInput,
  verifyParts,
  type TransferContext,
} from './transfers.ts';
import { watchAttempts } from './watch-attempts.ts';

const RECONNECT_TIMEOUT_DEFAULT = 600;
/**
 * How long the end of a run waits for the primary. Its retention removes any output that is left.
 */
const CLEANUP_TIMEOUT_MS = 5000;

/**
 * The number of concurrent tasks to plan for. It is fixed, rather than the cluster's current number
 * of slots, since a client that attaches later must make the same plan.
 */
const PARALLELISM = 16;

/** Failures of the client's own disk or connection, after which the job is still good. */
const RESUMABLE: readonly ErrorCode[] = [
  'LISPING_E_CLUSTER_UNREACHABLE',
  'LISPING_E_CLUSTER_SECRET',
  'LISPING_E_DISK_FULL',
  'LISPING_E_FILE',
  'LISPING_E_OUTPUT_EXISTS',
  'LISPING_E_OUTPUT_WRITE',
  'LISPING_E_INTERRUPTED',
];

export interface SessionOptions
  extends ConnectionOptions, Pick<ResolvedRunOptions, 'attach' | 'settings'> {
  readonly fileSystems: FileSystemSettings;
  /** The file URL of `lisping/job`. */
  readonly jobApi: string;
}

/**
 * Creates the cluster's side of one call of runtime's `run()`. It does nothing until that connects.
 *
 * @example
 * const cluster = createSession({ ...options, version, jobApi });
 * await run(file, options, { running, connector, cluster });
 */
export function createSession(options: SessionOptions): ClusterSession {
  return new Session(options);
}

class Session implements ClusterSession {
  readonly #options: SessionOptions;
  /** The part of the jobs' ids that tells this run from others of the same command. */
  readonly #start: string;
  #connection: Connection | null = null;
  /** The ids of all passes. They are known once the input has been hashed. */
  #ids: readonly JobId[] = [];
  /**
   * Where replicas find the run's files and the verified parts of its passes, by their location.
   */
  #sources = new Map<string, FileSource>();
  /** The passes that have been submitted, and the state of the last one. */
  readonly #submitted: JobId[] = [];
  #state: 'unsubmitted' | 'running' | 'succeeded' | 'failed' = 'unsubmitted';
  /**
   * Whether a loop has deleted the output of a pass. No client can then attach, since it would need
   * every output.
   */
  #hasDiscarded = false;
  /** Invalidates the credentials with which replicas read the remote input of the current pass. */
  #revoke: (() => Promise<void>) | null = null;
  /** Reads the last attempts of the current pass, if the run writes a report. */
  #stopWatching: (() => Promise<void>) | undefined;
  /** When the first pass was submitted, as a value of `performance.now()`. */
  #firstSubmittedAt: number | undefined;
  /** The addresses of the replicas that the primary has declared lost since then. */
  readonly #lost = new Set<string>();
  /** The addresses of the replicas that were suspect when the latest pass ended. */
  #suspect: readonly string[] = [];

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#start = startOfRun(options.attach);
  }

  evaluationConditions(): EvaluationConditions {
    return evaluationConditionsOf(this.#start, readSecret(this.#options.secretFile));
  }

  async tableVersions({
    signal,
    onNotice,
  }: Pick<EngineContext, 'signal' | 'onNotice'>): Promise<TableVersions | undefined> {
    if (this.#options.attach === undefined) return undefined;
    const connection = await this.#open(signal, onNotice);
    return await connection.retry(
      (abort) => connection.api.getTableVersions(this.#start, abort),
      signal,
    );
  }

  /** Connects to the primary, unless the session has already. */
  async #open(signal: AbortSignal, onNotice: (message: string) => void): Promise<Connection> {
    const { reconnectTimeout = RECONNECT_TIMEOUT_DEFAULT } = this.#options;
    return (this.#connection ??= await Connection.open({
      ...this.#options,
      reconnectTimeout,
      signal,
      onNotice,
    }));
  }

  async connect(
    context: EngineContext,
    outlines: readonly PassOutline[],
  ): ReturnType<ClusterSession['connect']> {
    const { jobFile, signal, onNotice } = context;
    const { jobApi } = this.#options;
    assert(jobFile !== null, 'only a job file runs on a cluster');
    // Bundling blocks this thread, on a busy machine for longer than a handshake may take. So the
    // two must not overlap.
    const connection = await this.#open(signal, onNotice);
    const { code } = await bundleForCluster({ file: jobFile, jobApi, passes: outlines });
    return ({ inputs, passes, targets }) => ({
      parallelism: PARALLELISM,
      taskMemoryBytes: TASK_MEMORY_BYTES,
      runsTentativePasses: true,
      runPass: async (plan, onProgress, mayBlameCut) => {
        const transfer = { ...context, connection, jobFile, onProgress };
        checkJobLimits(plan);
        checkTaskCounts(plan.splits.length, plan.reduces);
        if (plan.step === 0) await this.#begin(transfer, { code, inputs, passes, targets }, plan);
        try {
          return await this.#runPass(transfer, code, plan);
        } catch (error) {
          if (
            this.#state === 'failed' &&
            isDiscardable(plan, error) &&
            (await mayBlameCut?.(error))
          )
            return DISCARDED;
          throw error;
        }
      },
    });
  }

  async release(): Promise<ClusterSummary> {
    await this.#close({ deletesOutput: true });
    const suspect = this.#suspect.filter((address) => !this.#lost.has(address));
    return {
      jobId: this.#submitted.at(-1),
      ...(this.#lost.size > 0 && { lostReplicas: [...this.#lost] }),
      ...(suspect.length > 0 && { suspectReplicas: suspect }),
    };
  }

  async abandon(error: unknown): Promise<unknown> {
    if (this.#state === 'unsubmitted' || this.#state === 'failed') {
      if (this.#options.attach === undefined) await this.#revoke?.();
      await this.#close({ deletesOutput: true });
      return error;
    }
    const connection = this.#connection;
    const job = this.#submitted.at(-1);
    assert(connection !== null && job !== undefined, 'a pass has been submitted');
    if (this.#state === 'running' && !connection.hasFailed) {
      const signal = AbortSignal.timeout(CLEANUP_TIMEOUT_MS);
      const ending = await requestCancel(connection, job, signal).catch(() => null);
      if (ending !== null) await this.#revoke?.();
      await this.#close({ deletesOutput: ending !== null });
      if (ending !== null && ending !== 'cancelled') return error;
      const { on, secretFile } = this.#options;
      const command = shellCommand`lisping cancel ${job} --on ${on} --secret-file ${secretFile}`;
      return withHint(error, (hint) =>
        ending === null
          ? `The primary did not respond, so the job may still be running. Cancel it with ${command}.`
          : `Job ${job} was canceled. ${hint}`,
      );
    }
    const isResumable =
      isLispingError(error) && RESUMABLE.includes(error.code) && !this.#hasDiscarded;
    await this.#close({ deletesOutput: !isResumable });
    if (!isResumable) return error;
    const attach = `To continue with this job, repeat the command with ${shellCommand`--attach ${job}`}.`;
    return withHint(error, (hint) => `${hint} ${attach}`);
  }

  /** Uploads the files of all passes, and chooses the ids of their jobs. */
  async #begin(
    context: TransferContext,
    { code, inputs, passes, targets }: ClusterRun & { readonly code: Uint8Array },
    first: PassPlan,
  ): Promise<void> {
    const { attach, settings } = this.#options;
    this.#sources = await uploadInput(context, allFilesOf(inputs), attach !== undefined);
    const versions = versionsOf(inputs.tables);
    const { connection, signal } = context;
    if (attach === undefined && Object.keys(versions).length > 0)
      await connection.retry(
        (abort) => connection.api.putTableVersions(this.#start, versions, abort),
        signal,
      );
    const packer = new BasePacker();
    const identify = ({ path, base, blockSize, location }: FileRef): unknown => [
      path,
      packer.pack({ base }).base,
      blockSize,
      this.#sources.get(location),
    ];
    const files = [...inputs.files].map(([name, list]) => [name, list.map(identify)]);
    const sideFiles = Object.entries(inputs.sideFiles).map(([name, { location }]) => [
      name,
      this.#sources.get(location),
    ]);
    const identity = [
      sha256Of(code),
      files,
      sideFiles,
      identityOfSettings(settings),
      context.returnsPairs,
      packer.tables,
      targets,
      instructionsIn(first.parameters).searchedInput,
    ];
    this.#ids = passIds(identity, this.#start, passes, attach);
  }

  async #runPass(
    context: TransferContext & { readonly jobFile: string },
    bundle: Uint8Array,
    plan: PassPlan,
  ): Promise<PassResult> {
    const { connection, signal } = context;
    const { index, step, reduces, parameters, splitBytes } = plan;
    const name = plan.jobName;
    const { on, attach } = this.#options;
    const job = this.#ids[step]!;
    // Later passes are submitted even when attaching. The primary runs each id only once.
    const attaches = attach !== undefined && step === 0;
    const manifest = encodeManifest(this.#manifestOf(context, plan));
    const input = sha256Of(manifest);
    const code = sha256Of(bundle);
    if (!attaches) await Promise.all([bundle, manifest].map((data) => uploadBytes(context, data)));
    const urls = plan.files
      .map(({ location }) => location)
      .filter((location) => this.#sources.get(location)?.kind === 'url');
    const credentials = urls.length > 0 ? await this.#delegate(context, job, urls, attaches) : null;
    context.onNotice(
      `${attach === undefined ? 'Running' : 'Following'} ${name} on ${on} as job ${job}`,
    );
    const { observer } = context;
    if (attach !== undefined) observer?.onGap('the job was started by an earlier command');
    this.#stopWatching = observer && (await watchAttempts(connection, job, observer));
    if (signal.aborted) await this.#stopWatching?.();
    signal.throwIfAborted();
    this.#submitted.push(job);
    this.#firstSubmittedAt ??= performance.now();
    this.#state = 'running';
    const spec = { job, name, input, code, pass: index, reduces, parameters, output: job };
    if (attaches) connection.runner.call('attach', job);
    else connection.runner.call('submit', { ...spec, splitBytes: splitBytes ?? 0 });
    const withKeys = urls.filter((url) => storeOf(url)?.hasIrrevocableKeys);
    const stopSending = keepSendingKeys(context, job, withKeys, credentials);
    const completed = await follow(context, plan, job, this.#options).finally(stopSending);
    this.#state = completed.status === 'succeeded' ? 'succeeded' : 'failed';
    await this.#stopWatching?.();
    await this.#revoke?.();
    const counters = sumCounters([outcomeOf(completed, context.jobFile)]);
    await this.#readFailedReplicas(context, this.#firstSubmittedAt);

    try {
      const parts = await connection.retry((abort) => connection.api.listParts(job, abort), signal);
      verifyParts(job, parts, connection.statuses.get(job)!);
      // Only the parts that become output, or that the driver reads, leave the primary.
      const directory = passDirectory(context, step);
      const withParts = plan.destination.kind !== 'intermediate';
      await downloadOutput(context, { job, parts, withParts, directory });
      return {
        parts: parts.map(({ part }) => {
          const { name: path, bytes: size, sha256 } = part;
          const location = join(directory, path);
          this.#sources.set(location, { kind: 'part', job, name: path, sha256 });
          const file = withParts
            ? localFile(location, path)
            : { path, location, size, version: sha256 };
          return { file, summary: part };
        }),
        counters,
        warnings: connection.nodeBuilds.flatMap((build) => nodeBuildWarnings(build, NODE_BUILD)),
        // Let the driver delete a round's output once it is not needed, or a long loop could fill
        // the primary's disk.
        ...(plan.pass?.round !== undefined && {
          discard: () => {
            this.#hasDiscarded = true;
            return connection.retry((abort) => connection.api.deleteOutput(job, abort), signal);
          },
        }),
      };
    } catch (error) {
      if (!isLispingError(error) || error.code !== 'LISPING_E_INPUT_MISSING') throw error;
      throw new LispingError(
        'LISPING_E_JOB_UNKNOWN',
        `The primary has deleted the output of job ${job}`,
        {
          hint: 'It was fetched already, or its retention period has ended. Run the job again, without --attach.',
        },
      );
    }
  }

  /**
   * Asks the primary which replicas have failed since the time `start`. The session asks after
   * every pass, because a primary that restarts forgets the earlier losses.
   */
  async #readFailedReplicas({ connection, signal }: TransferContext, start: number): Promise<void> {
    const { lost, suspect } = await connection.retry(
      (abort) => connection.api.listFailedReplicas(performance.now() - start, abort),
      signal,
    );
    for (const address of lost) this.#lost.add(address);
    this.#suspect = suspect;
  }

  /**
   * Gives the replicas access to the remote input. A client that attaches takes over the job's
   * credentials instead, because running tasks use them.
   */
  async #delegate(
    { connection, fileSystems, signal }: TransferContext,
    job: JobId,
    urls: readonly string[],
    attaches: boolean,
  ): Promise<string | null> {
    const { api } = connection;
    signal.throwIfAborted();
    const pending = attaches
      ? connection.retry((abort) => api.getCredentials(job, abort), signal)
      : fileSystems.delegate(urls);
    const revoke = async (): Promise<void> => {
      const timeout = sleep(CLEANUP_TIMEOUT_MS, null, { ref: false });
      const credentials = await Promise.race([pending.catch(() => null), timeout]);
      if (credentials !== null) await fileSystems.revoke(credentials);
    };
    let revoked: Promise<void> | undefined;
    // Set before waiting, because the run may be interrupted in the meantime.
    this.#revoke = () => (revoked ??= revoke());
    const credentials = await pending;
    if (credentials !== null && !attaches)
      await connection.retry((abort) => api.putCredentials(job, credentials, abort), signal);
    return credentials;
  }

  #manifestOf(context: EngineContext, plan: PassPlan): Manifest {
    const { version, fileSystems } = this.#options;
    const sourceOf = (file: FileRef): FileSource =>
      isSource(file) ? { kind: 'none' } : this.#sources.get(file.location)!;
    return {
      version,
      files: plan.files.map((file) => ({
        path: file.path,
        size: file.size,
        ...(file.base !== undefined && { base: file.base }),
        input: file.input,
        source: sourceOf(file),
      })),
      splits: plan.splits,
      sideFiles: Object.entries(plan.sideFiles).map(([name, file]) => ({
        path: name,
        suffix: sideFileSuffix(file.path),
        size: file.size,
        source: sourceOf(file),
      })),
      environment: plan.environment,
      capturesResults: capturesResults(context, plan),
      fileSystems,
    };
  }

  async #close({ deletesOutput }: { readonly deletesOutput: boolean }): Promise<void> {
    const connection = this.#connection;
    if (connection === null) return;
    await this.#stopWatching?.();
    const signal = AbortSignal.timeout(CLEANUP_TIMEOUT_MS);
    for (const job of deletesOutput ? this.#submitted : []) {
      await connection
        .retry((abort) => connection.api.deleteOutput(job, abort), signal)
        .catch(() => null);
    }
    connection.close();
  }
}

function withHint(error: unknown, change: (hint: string) => string): unknown {
  return isLispingError(error) ? error.replacing({ hint: change(error.hint) }) : error;
}
