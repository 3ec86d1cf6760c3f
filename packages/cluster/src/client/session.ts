// Runs the passes of a run on a cluster, one job each. The output of every pass stays on the primary
// until the run has ended, so that a client can attach to a pipeline at any point (ADR 40).
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { sha256Of } from '@lisping/bundle';
import { jobEnvironment } from '@lisping/bundle/environment';
import {
  assert,
  checkJobLimits,
  compareStrings,
  isLispingError,
  LispingError,
  sideFileSuffix,
  sumCounters,
} from '@lisping/core';
import type { ErrorCode, JobId } from '@lisping/core';
import type { ClusterSession, Engine, EngineContext } from '@lisping/runtime';
import type { PassRequest, PassResult, RunOptions } from '@lisping/runtime';
import { encodeManifest, type FileSource, type SideFile } from '../manifest.ts';
import { bundleForCluster } from '../task/bundle.ts';
import { requestCancel } from './cancel.ts';
import { Connection, type ConnectionOptions } from './connection.ts';
import { follow, outcomeOf } from './follow.ts';
import { passIds } from './job-ids.ts';
import { ENVIRONMENT_PARAMETER } from '../task/messages.ts';
import {
  downloadOutput,
  uploadBytes,
  uploadInput,
  verifyParts,
  type TransferContext,
} from './transfers.ts';
import { watchAttempts } from './watch-attempts.ts';

const RECONNECT_TIMEOUT_DEFAULT = 600;
/** How long the end of a run waits for the primary. Its retention removes any output that is left. */
const CLEANUP_TIMEOUT_MS = 5000;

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
  extends
    ConnectionOptions,
    Pick<RunOptions, 'attach' | 'env' | 'output' | 'reduces' | 'nameNode'> {
  /** The file URL of `lisping/job`. */
  readonly jobApi: string;
}

/**
 * Creates the cluster's side of one call of runtime's `run()`. It does nothing until that connects.
 *
 * @example
 * await run(file, options, { running, connect, cluster: createSession({ ...options, version, jobApi }) });
 */
export function createSession(options: SessionOptions): ClusterSession {
  return new Session(options);
}

class Session implements ClusterSession {
  readonly #options: SessionOptions;
  #connection: Connection | null = null;
  /** The ids of all passes. They are known once the input has been hashed. */
  #ids: readonly JobId[] = [];
  /** They are uploaded with the first pass, and every pass names them. */
  #sideFiles: readonly SideFile[] = [];
  /** The verified output of the last pass that has ended, which is the input of the next. */
  #parts: readonly Extract<FileSource, { kind: 'part' }>[] = [];
  /** The passes that have been submitted, and the state of the last one. */
  readonly #submitted: JobId[] = [];
  #state: 'unsubmitted' | 'running' | 'succeeded' | 'failed' = 'unsubmitted';
  /** Invalidates the credentials with which replicas read the remote input of the first pass. */
  #revoke: (() => Promise<void>) | null = null;
  /** Reads the last attempts of the current pass, if the run writes a report. */
  #stopWatching: (() => Promise<void>) | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  async connect(context: EngineContext): Promise<Engine> {
    const { jobFile, signal, onNotice } = context;
    const { jobApi, reconnectTimeout = RECONNECT_TIMEOUT_DEFAULT } = this.#options;
    assert(jobFile !== null, 'only a job file runs on a cluster');
    const options = { ...this.#options, reconnectTimeout, signal, onNotice };
    const bundle = bundleForCluster({ file: jobFile, jobApi });
    bundle.catch(() => undefined); // an unreachable primary is reported first
    const connection = (this.#connection = await Connection.open(options));
    const { code } = await bundle;
    return (request) => this.#runPass({ ...context, connection, jobFile }, code, request);
  }

  async release(): Promise<string> {
    await this.#close({ deletesOutput: true });
    return this.#ids.at(-1)!;
  }

  async abandon(error: unknown): Promise<unknown> {
    if (this.#state === 'unsubmitted' || this.#state === 'failed') {
      if (this.#options.attach === undefined) await this.#revoke?.();
      await this.#close({ deletesOutput: true });
      return error;
    }
    const [connection, job] = [this.#connection, this.#submitted.at(-1)];
    assert(connection !== null && job !== undefined, 'a pass has been submitted');
    if (this.#state === 'running' && !connection.hasFailed) {
      const signal = AbortSignal.timeout(CLEANUP_TIMEOUT_MS);
      const ending = await requestCancel(connection, job, signal).catch(() => null);
      if (ending !== null) await this.#revoke?.();
      await this.#close({ deletesOutput: ending !== null });
      if (ending !== null && ending !== 'cancelled') return error;
      const { on, secretFile } = this.#options;
      const command = `lisping cancel ${job} --on ${on} --secret-file ${secretFile}`;
      return withHint(error, (hint) =>
        ending === null
          ? `The primary did not respond, so the job may still be running. Cancel it with \`${command}\`.`
          : `Job ${job} was canceled. ${hint}`,
      );
    }
    const isResumable = isLispingError(error) && RESUMABLE.includes(error.code);
    await this.#close({ deletesOutput: !isResumable });
    if (!isResumable) return error;
    const attach = `To continue with this job, repeat the command with \`--attach ${job}\`.`;
    return withHint(error, (hint) => `${hint} ${attach}`);
  }

  async #runPass(
    context: TransferContext & { readonly jobFile: string },
    bundle: Uint8Array,
    request: PassRequest,
  ): Promise<PassResult> {
    const { connection, signal } = context;
    const { index, passes, reduces, parameters, splitBytes } = request;
    const { on, attach, output } = this.#options;
    const environment = jobEnvironment(this.#options.env, process.env);
    const shipped = { ...parameters, [ENVIRONMENT_PARAMETER]: JSON.stringify(environment) };
    checkJobLimits({ reduces, parameters: shipped });
    // Later passes are submitted even when attaching. The primary runs each id only once.
    const attaches = attach !== undefined && index === 0;
    const sources =
      index === 0 ? await this.#upload(context, request, attaches) : this.#partsOf(request);
    const manifest = this.#manifestOf(request, sources);
    const [input, code] = [sha256Of(manifest), sha256Of(bundle)];
    if (index === 0) {
      const sorted = [parameters, environment.passed].map((values) =>
        Object.entries(values).sort(([a], [b]) => compareStrings(a, b)),
      );
      // Without an output directory, the last pass also captures its pairs for `run()` to return.
      // `input` covers only the first pass's manifest, so it does not show that for a pipeline.
      const returnsPairs = output === undefined;
      const settings = [splitBytes, this.#options.reduces, sorted, returnsPairs];
      this.#ids = passIds([code, input, settings], passes, attach);
    }
    const job = this.#ids[index]!;
    if (!attaches) await Promise.all([bundle, manifest].map((data) => uploadBytes(context, data)));
    if (sources.some(({ kind }) => kind === 'url')) await this.#delegate(context, job, attaches);

    const { name } = request.job;
    context.onNotice(
      `${attach === undefined ? 'Running' : 'Following'} ${name} on ${on} as job ${job}`,
    );
    const { observer } = context;
    if (attach !== undefined) observer?.onGap('the job was started by an earlier command');
    this.#stopWatching = observer && (await watchAttempts(connection, job, observer));
    if (signal.aborted) await this.#stopWatching?.();
    signal.throwIfAborted();
    this.#submitted.push(job);
    this.#state = 'running';
    const spec = { job, name, input, code, pass: index, reduces, parameters: shipped, output: job };
    if (attaches) connection.driver.call('attach', job);
    else connection.driver.call('submit', { ...spec, splitBytes: splitBytes ?? 0 });
    const completed = await follow(context, request, job, this.#options);
    this.#state = completed.status === 'succeeded' ? 'succeeded' : 'failed';
    await this.#stopWatching?.();
    await this.#revoke?.();
    const counters = sumCounters([outcomeOf(completed, context.jobFile)]);

    try {
      const parts = await connection.retry((abort) => connection.api.listParts(job, abort), signal);
      verifyParts(job, parts, connection.statuses.get(job)!);
      this.#parts = parts.map(({ part: { name: part, sha256 } }) => ({
        kind: 'part',
        job,
        name: part,
        sha256,
      }));
      const withParts = index === passes - 1 && output !== undefined;
      await downloadOutput(context, request, { job, parts, withParts });
      return { parts: parts.map(({ part }) => part), counters };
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
   * Gives the replicas access to the remote input. A client that attaches takes over the job's
   * credentials instead, because running tasks use them (ADR 40).
   */
  async #delegate(
    { connection, inputs, signal }: TransferContext,
    job: JobId,
    attaches: boolean,
  ): Promise<void> {
    const { api } = connection;
    signal.throwIfAborted();
    const pending = attaches
      ? connection.retry((abort) => api.getCredentials(job, abort), signal)
      : inputs.delegate();
    const revoke = async (): Promise<void> => {
      const timeout = sleep(CLEANUP_TIMEOUT_MS, null, { ref: false });
      const credentials = await Promise.race([pending.catch(() => null), timeout]);
      if (credentials !== null) await inputs.revoke(credentials);
    };
    let revoked: Promise<void> | undefined;
    // Set before waiting, because the run may be interrupted in the meantime.
    this.#revoke = () => (revoked ??= revoke());
    const credentials = await pending;
    if (credentials === null || attaches) return;
    await connection.retry((abort) => api.putCredentials(job, credentials, abort), signal);
  }

  /** Uploads the input and the side files, and returns the sources of the input. */
  async #upload(
    context: TransferContext,
    request: PassRequest,
    dryRun: boolean,
  ): Promise<FileSource[]> {
    const { files, sideFiles } = request;
    const all = [...files, ...sideFiles.values()];
    const sources = await uploadInput(context, { ...request, files: all }, dryRun);
    this.#sideFiles = [...sideFiles].map(([name, { path, size }], index) => ({
      path: name,
      suffix: sideFileSuffix(path),
      size,
      source: sources[files.length + index]!,
    }));
    return sources.slice(0, files.length);
  }

  #partsOf({ files }: PassRequest): FileSource[] {
    const byName = new Map(this.#parts.map((part) => [part.name, part]));
    return files.map(({ path }) => byName.get(basename(path))!);
  }

  #manifestOf(
    { job, files, capturesResults }: PassRequest,
    sources: readonly FileSource[],
  ): Buffer {
    const { nameNode, version } = this.#options;
    return encodeManifest({
      version,
      files: files.map(({ path, size, blockSize }, file) => ({
        path,
        size,
        ...(blockSize !== undefined && { blockSize }),
        source: sources[file]!,
      })),
      ...(this.#sideFiles.length > 0 && { sideFiles: this.#sideFiles }),
      isSplittable: job.isSplittable,
      hasSource: job.source !== null,
      capturesResults,
      ...(nameNode !== undefined && sources.some(({ kind }) => kind === 'url') && { nameNode }),
    });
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
  if (!isLispingError(error)) return error;
  const { code, message, hint, where, record, cause } = error;
  return new LispingError(code, message, { hint: change(hint), where, record, cause });
}
