// `run()` and `preview()`, which implement `lisping run` and `lisping head`. A run owns its
// workers, and gives its program to the driver.
import {
  withClientFacts,
  compileJobModule,
  findJobFile,
  type JobModule,
  type RunningCopy,
} from '@lisping/runtime/bundle';
import { createSourceLocator, makeJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { compileInThread } from '@lisping/runtime/bundle/load-analyzer';
import {
  assert,
  describePass,
  enforceWarnings,
  isLispingError,
  isSystemError,
  LispingError,
  toLispingError,
  withMemoryRemedy,
  type ErrorReport,
  type Result,
} from '@lisping/core';
import {
  CallerWatch,
  environmentOf,
  LocalCopies,
  prepareRun,
  resolveInputs,
  runPasses,
  stepsMax,
  summarizeSkippedRun,
  withFiltersOfTasks,
  withRestarts,
  tentativeInputsOf,
  type Engine,
  type RunProgress,
  type RunSummary,
} from '@lisping/runtime/driver';
import { chooseRunSize, findZoneMismatch } from '@lisping/runtime/host';
import {
  FileSystems,
  removeQuietly,
  toLocation,
  type Connect,
  type Part,
  type PartitionChanges,
  type TableCommits,
} from '@lisping/storage/io';
import { inCallingThread, Pool } from '../worker/pool.ts';
import { RunThreads } from '../worker/warm-threads.ts';
import { programIn } from './job-evaluator.ts';
import {
  resultsOf,
  type ClusterSession,
  type ClusterSummary,
  type EngineContext,
} from './context.ts';
import { localEngine } from './local-engine.ts';
import type { RunObserver } from './observer.ts';
import { OutputDelivery, previewRows, type PendingOutput } from './output-delivery.ts';
import { localeWarnings } from './process-warnings.ts';
import type { ResolvedRunOptions } from './run-options.ts';
import { STANDARD_STREAM, StreamedInputs } from './streams.ts';

/** What the runtime needs from the packages above it, for job files, URLs and clusters. */
interface RunHost {
  readonly running: RunningCopy;
  readonly connector: (onNotice: (message: string) => void) => Connect;
  /** Runs the passes if the option `on` is set. */
  readonly cluster?: ClusterSession | undefined;
  /** Collects the report if the option `report` is set. */
  readonly observer?: RunObserver | undefined;
}

/** The result of a successful run. */
export interface RunResult extends RunSummary, TableCommits, ClusterSummary {
  /** The output directory, as it was passed in. */
  readonly output: string;
  /** The files of the output, in order. */
  readonly parts: readonly Part[];
  /** Present if the output has partitions, or if `overwritePartitions` is set. */
  readonly partitions?: PartitionChanges | undefined;
  /** Present if a range of `overwritePartitions` has partitions without rows: the first 1,000. */
  readonly partitionsWithoutRows?: readonly string[] | undefined;
  /** The path of the report, if the option `report` is set and the file was written. */
  readonly report?: string | undefined;
  /** Why the report could not be written. */
  readonly reportError?: ErrorReport | undefined;
}

/**
 * The result of a run without `output`. It yields a job's pairs or a dataset's rows in order, once.
 * They lie in a temporary directory until the iteration ends, the result is disposed, as by
 * `await using`, or the process exits.
 */
export interface RunResults<T = Result>
  extends Omit<RunResult, 'output'>, AsyncIterable<T>, Disposable, AsyncDisposable {}

/** The result of a run of `outputs()` without `output`. */
export interface RunOutputs<M = Record<string, unknown>>
  extends Omit<RunResult, 'output'>, Disposable, AsyncDisposable {
  /** An array of rows for each member, by its name. */
  readonly outputs: M;
}

/** What `preview()` shows. */
export interface PreviewRequest {
  /**
   * An export of the job file, such as `default`, or a member of the default export's `outputs()`.
   */
  readonly exportName: string;
  /** The number of records of each output. */
  readonly limit: number;
}

interface Preview extends Pick<RunSummary, 'warnings'> {
  /**
   * The first records of each output, by its directory. That of a job has a `key` and usually a
   * `value`.
   */
  readonly outputs: ReadonlyMap<string, readonly unknown[]>;
}

const MEMORY_REMEDY = 'raise --max-memory and set fewer --workers';
/** The user is told when the job has spent this long on one record. */
const STALL_SECONDS = 10;

/**
 * Runs a job file on worker threads, or job objects on the calling thread. The public `run` has
 * validated the options.
 */
export function run(
  job: object | string,
  options: ResolvedRunOptions & { readonly output: string },
  host?: RunHost,
): Promise<RunResult>;
export function run(
  job: object | string,
  options: ResolvedRunOptions,
  host?: RunHost,
): Promise<RunResult | RunResults<unknown>>;
export async function run(
  job: object | string,
  options: ResolvedRunOptions,
  host?: RunHost,
): Promise<RunResult | RunResults<unknown>> {
  return await runAndFinish({ job, options, host }, async ({ summary, pending }, delivery) => {
    if (pending === null) {
      await delivery.abort();
      await host?.cluster?.release();
      return { ...summary, output: options.output ?? '', parts: [] };
    }
    const { destination, warnings, ...committed } = await delivery.deliver(pending);
    return {
      ...summary,
      ...committed,
      warnings: [...summary.warnings, ...warnings],
      ...(await host?.cluster?.release()),
      ...destination,
    };
  });
}

/**
 * Runs a job file until it has given the first records of its output. Only passes that write output
 * end early.
 */
export function preview(
  job: string,
  request: PreviewRequest,
  options: ResolvedRunOptions,
  host: RunHost,
): Promise<Preview> {
  return runAndFinish(
    { job, options, host, preview: request },
    async ({ summary, pending }, delivery) => {
      assert(pending !== null, 'a preview has no output table');
      const outputs = previewRows(pending);
      await delivery.abort();
      return { outputs, warnings: summary.warnings };
    },
  );
}

/**
 * Runs the passes, and then calls `finish`. If either fails, nothing that the run has written
 * stays.
 */
async function runAndFinish<T>(
  request: Pick<Run, 'job' | 'options' | 'host' | 'preview'>,
  finish: (finished: FinishedRun, delivery: OutputDelivery) => Promise<T>,
): Promise<T> {
  const { job, options, host } = request;
  const { output, signal } = options;
  let position = 'before the first task finished';
  let workers: Workers | undefined;
  const watch = new CallerWatch(signal, () => {
    const record = workers?.pool.started
      .map((worker) => worker.currentRecord())
      .find((at) => at !== null);
    const message = `Interrupted ${position}${record === undefined ? '' : `, at ${record}`}`;
    return new LispingError('LISPING_E_INTERRUPTED', message, { cause: signal?.reason });
  });
  const notify = watch.guard(options.onNotice);
  const onNotice = (message: string): void => {
    host?.observer?.onNote(message);
    notify(message);
  };
  const files = new FileSystems(
    host?.connector(onNotice) ?? (() => Promise.reject(new Error('A URL needs a host'))),
  );
  let delivery: OutputDelivery | undefined;
  try {
    delivery = await OutputDelivery.create({ options, files, watch });
    const context = {
      jobFile: typeof job === 'string' ? findJobFile(job) : null,
      fileSystems: files,
      displayPath: delivery.displayPath,
      returnsPairs: output === undefined,
      onNotice,
      onRetry: notify,
      observer: host?.observer,
    };
    const onPosition = (text: string): void => void (position = text);
    const current = { ...request, watch, delivery, context, onPosition };
    const finished = await withRestarts(options, (changed) => {
      const started = { ...current, options: changed };
      workers = createWorkers(started);
      return runOnWorkers(started, workers);
    });
    position = 'while writing the output';
    return await finish(finished, delivery);
  } catch (thrown) {
    await delivery?.abort();
    const error = isSystemError(thrown) ? toLispingError(thrown) : thrown;
    if (host?.cluster !== undefined) throw await host.cluster.abandon(error);
    throw isLispingError(error) ? withMemoryRemedy(error, MEMORY_REMEDY) : error;
  } finally {
    watch.close();
    await files.close();
  }
}

interface Run {
  readonly job: object | string;
  readonly options: ResolvedRunOptions;
  readonly host: RunHost | undefined;
  readonly preview?: PreviewRequest;
  readonly watch: CallerWatch;
  readonly delivery: OutputDelivery;
  /** Receives how far the run has come, as words that complete "Interrupted". */
  readonly onPosition: (text: string) => void;
  readonly context: Omit<EngineContext, 'signal' | 'workspace'>;
}

interface Workers {
  readonly pool: Pool;
  /** The compiled job file. Job objects have none. */
  readonly module?: Promise<JobModule>;
  /** Provides the pool's threads. Job objects need none. */
  readonly threads?: RunThreads;
  /** Aborted when the passes have ended. */
  readonly ended: AbortController;
}

interface FinishedRun {
  readonly summary: RunSummary & TableCommits;
  /** Null if no pass has run, because the output table already has the run's rows. */
  readonly pending: PendingOutput | null;
}

/** Runs the passes. However this ends, no worker is left that could write to the workspace. */
async function runOnWorkers(run: Run, workers: Workers): Promise<FinishedRun> {
  const { pool, threads, ended } = workers;
  const stallTimer = warnOnStall(pool, run.context.onNotice);
  try {
    const finished = await run.watch.race(drive(run, workers));
    pool.detach();
    await threads?.release();
    return finished;
  } catch (error) {
    // The driver's errors about a dataset have the stack of its operator, from a worker.
    if (threads === undefined || !isLispingError(error) || error.where !== undefined) throw error;
    const [where] = threads.modules.flatMap(
      (module) => createSourceLocator(module, module.url).find(error) ?? [],
    );
    throw error.with({ where });
  } finally {
    clearInterval(stallTimer);
    ended.abort();
    await pool.stop();
  }
}

/**
 * Gives the program to the driver. The pool evaluates it and calls `final`, whichever engine runs
 * the tasks.
 */
async function drive(
  { job, options, host, preview: shown, watch, delivery, onPosition, context: given }: Run,
  { pool, module, threads, ended: { signal } }: Workers,
): Promise<FinishedRun> {
  const { jobFile, fileSystems } = given;
  const { settings, input, output } = options;
  await threads?.prepare();
  const outline = await pool.worker(0).call({ kind: 'outline' });
  if (shown === undefined) {
    const { allow, files } = settings;
    enforceWarnings(
      await pool.worker(0).call({ kind: 'evaluation-stops', allow, files }),
      settings,
    );
  }
  const { passes } = outline;
  delivery.assertDeliverable(passes);
  // The pool may replace its workers.
  const program = programIn({ call: (request) => pool.worker(0).call(request) }, outline);
  // The planner calls the program's filters to skip partitions, and must get the answers that tasks
  // would. Local tasks have the time zone of this process, but the tasks of a cluster have that of
  // the settings.
  const judge = options.on === undefined ? program : withFiltersOfTasks(program, settings);
  const streamed = new StreamedInputs(input);
  const request = {
    ...options,
    command: shown ? 'head' : 'run',
    onNotice: given.onNotice,
    signal: watch.stopped, // the commit uses this signal too, after the passes have ended
    output: output === undefined || output === STANDARD_STREAM ? undefined : delivery.location,
    inputs: options.compaction?.groups.flat() ?? streamed.arguments,
  };
  const start = await prepareRun(fileSystems, delivery.location, outline, {
    ...request,
    mode: options.mode ?? { kind: 'create' },
    environment: process.env,
    programHash: (await module)?.hash,
    describeStreams: () => streamed.describe(watch.stopped),
    async findInputs(outputTarget) {
      const tableVersions = await host?.cluster?.tableVersions(request);
      return await resolveInputs(judge, { ...request, outputTarget, tableVersions }, fileSystems);
    },
  });
  if (start.kind === 'finished')
    return {
      summary: { ...summarizeSkippedRun(outline), ...start.commits, warnings: start.warnings },
      pending: null,
    };
  const protect = [process.cwd(), jobFile ?? ''].map((path) => toLocation(path));
  const prepared = await delivery.setUp(start.plan, outline, start.inputs, protect);
  const { workspace, stager } = prepared;
  const context: EngineContext = { ...given, workspace, signal };
  const onCluster = await host?.cluster?.connect(context, outline.passes);
  signal.throwIfAborted();
  const copies = new LocalCopies(fileSystems, () => workspace, signal);
  const stored = {
    ...(await streamed.store(start.inputs, context)),
    sideFiles: await copies.ofSideFiles(start.inputs.sideFiles),
  };
  // Only a worker thread can block on a remote file.
  const inputs =
    jobFile === null ? await copies.ofInputs(stored) : await copies.ofInputsInMemory(stored);
  const steps = stepsMax(passes) + tentativeInputsOf(passes, inputs, settings.splitBytes).size;
  const tasks =
    onCluster?.({ inputs, passes: steps, targets: prepared.plan.targets }) ??
    localEngine({ ...context, pool, stager, memoryBytes: chooseRunSize(options).bufferBytes });
  const engine: Engine = {
    parallelism: tasks.parallelism,
    taskMemoryBytes: tasks.taskMemoryBytes,
    runsTentativePasses: tasks.runsTentativePasses,
    async runPass(plan, onProgress, mayBlameCut) {
      const { index, step, hasFinal } = plan;
      context.observer?.onPass(plan, outline);
      const result = await tasks.runPass(plan, onProgress, mayBlameCut);
      if (hasFinal && plan.limit === undefined)
        await pool
          .worker(0)
          .call({ kind: 'final', index, results: resultsOf(context, step, result.parts!.length) });
      return result;
    },
  };
  const report = watch.guard(options.onProgress);
  const environment = environmentOf(settings, process.env);
  const shipped = onCluster && (await module);
  const { summary, outputs } = await runPasses(
    program,
    {
      inputs,
      settings,
      output: prepared.plan,
      publishes: shown === undefined,
      returnsPairs: given.returnsPairs,
      limit: shown?.limit,
      environment: shipped
        ? withClientFacts(environment, shipped.sources, settings.parameters)
        : environment,
      warnings: [
        ...(options.on === undefined ? localeWarnings(job) : []),
        ...((await module)?.warnings ?? []),
      ],
      onProgress(progress) {
        onPosition(positionOf(progress));
        report(progress);
      },
    },
    engine,
  );
  await Promise.all(pool.started.map((worker) => worker.finish()));
  assert(outputs !== null, 'a local run returns its parts');
  return { summary, pending: { ...prepared, program: outline, outputs } };
}

function positionOf({ phase, tasks, pass }: RunProgress): string {
  const inPass = pass === undefined ? '' : ` of pass ${describePass(pass)}`;
  if (phase === 'upload' || phase === 'download') return `during the ${phase}${inPass}`;
  return `after ${tasks.done} of ${tasks.total} ${phase} tasks${inPass}`;
}

/**
 * Creates the pool of a run, and starts to compile its job file. A job file's compiled code is
 * removed when `ended` aborts.
 */
function createWorkers({
  job,
  options,
  host,
  preview: shown,
  context: { fileSystems },
}: Run): Workers {
  const ended = new AbortController();
  const { settings } = options;
  if (typeof job !== 'string') {
    const zones = findZoneMismatch(environmentOf(settings, {}));
    const start = () => inCallingThread(compileInThread(job, settings), fileSystems, zones);
    return { pool: new Pool(1, start), ended };
  }
  assert(host !== undefined, 'a job file is run with a host');
  const directory = makeJobDirectory();
  ended.signal.addEventListener('abort', () => removeQuietly(directory));
  const module = compileJobModule(job, host.running, directory, shown?.exportName);
  module.catch(() => undefined); // the first request reports it
  const { output, jobOutput } = options;
  const printTo = jobOutput ?? (output === STANDARD_STREAM ? process.stderr : process.stdout);
  const threads = new RunThreads({
    module,
    files: fileSystems,
    jobOutput: printTo,
    settings,
    isClusterClient: options.on !== undefined,
  });
  const size = chooseRunSize(options).workers;
  const pool = new Pool(size, () => threads.take());
  return { pool, module, threads, ended };
}

/**
 * Checks every second, and tells the user if a worker has spent `STALL_SECONDS` on one record or
 * key.
 */
function warnOnStall(pool: Pool, onNotice: (message: string) => void): NodeJS.Timeout {
  let previous: readonly { record: string | null; seconds: number }[] = [];
  return setInterval(() => {
    previous = pool.started.map((worker, slot) => {
      const record = worker.currentRecord();
      if (record === null) return previous[slot] ?? { record, seconds: 0 }; // the engine's time
      const seconds = record === previous[slot]?.record ? previous[slot].seconds + 1 : 0;
      if (seconds === STALL_SECONDS) {
        onNotice(`The job has spent ${STALL_SECONDS}s on ${record} (Ctrl-C to stop)`);
      }
      return { record, seconds };
    });
  }, 1000).unref();
}
