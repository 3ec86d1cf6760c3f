// Runs tasks on the current thread, one at a time, with retries and a new job instance per attempt.
// The tasks of a long program that uses no state share one instance.
import type { JobFactory } from '@lisping/runtime/bundle/evaluate';
import {
  instructionsIn,
  mainPassesOf,
  isInfrastructureError,
  isLispingError,
  sumCounters,
  isAllowed,
  warningsIn,
  withInput,
  type AnyJob,
  type CompiledProgram,
  type Counters,
  type LispingError,
  type RecordRef,
  type Warning,
} from '@lisping/core';
import { isSource } from '@lisping/runtime/driver';
import {
  callFinal,
  enforceTaskStops,
  watchTask,
  type CurrentRecord,
  type LocalTimeWatcher,
} from '@lisping/runtime/host';
import type { OpenFile } from '@lisping/storage/io';
import { runMapAttempt, runReduceAttempt, type Attempt, type OutputSink } from './attempts.ts';
import type {
  AttemptRequest,
  EvaluationStopsRequest,
  OnTaskEvent,
  TaskResult,
  TaskSettings,
} from './messages.ts';
import { withRetries } from './retry.ts';

const READ_EVENT_INTERVAL_MS = 50;

interface TaskHostOptions {
  readonly currentRecord?: CurrentRecord;
  /** Present if the process's time zone is not that of the tasks. */
  readonly localTime?: LocalTimeWatcher | undefined;
  /** As in `HostOptions`. */
  readonly isClusterClient?: boolean;
}

export class TaskHost {
  readonly #factory: JobFactory;
  readonly #open: OpenFile;
  readonly #currentRecord: CurrentRecord | undefined;
  readonly #localTime: LocalTimeWatcher | undefined;
  readonly #isClusterClient: boolean;
  /** The warnings that `evaluationStops` has taken from the watchers, for the next task. */
  #ofEvaluation: Counters = {};
  /** The instance that `program` returned. No task has left state in it, so the next can use it. */
  #clean: CompiledProgram | null = null;
  /** The planner has called the filters of `#clean`, which may have left state behind. */
  #isProbed = false;
  /** The job called `emit` or a context method after its function had returned. */
  #lateError: LispingError | null = null;
  /** A task left a timer or callback behind. */
  #pendingError: LispingError | null = null;
  #readsAttemptNumber = false;
  /**
   * Whether the task belongs to a dataset, and so is not retried. The functions of a dataset are
   * pure, so a retry would fail in the same way.
   */
  #isPure = false;
  /** Returns the record or key that the running task is processing. */
  where: () => RecordRef | undefined = () => undefined;
  /** Whether the job file's top level is being evaluated. */
  isEvaluating = false;

  constructor(factory: JobFactory, open: OpenFile, options: TaskHostOptions = {}) {
    this.#factory = factory;
    this.#open = open;
    this.#currentRecord = options.currentRecord;
    this.#localTime = options.localTime;
    this.#isClusterClient = options.isClusterClient ?? false;
  }

  /**
   * Returns an instance of the program without any task's state. `analysis` is what the planner has
   * found out about the user's functions, from which the instance compiles the same passes.
   */
  async program(analysis?: string, isForTask = false): Promise<CompiledProgram> {
    if (this.#clean !== null) return this.#clean;
    this.isEvaluating = true;
    this.#clean = await this.#factory.instantiate(analysis, isForTask);
    this.isEvaluating = false;
    return this.#clean;
  }

  /** Returns the stops that are known before the first task. Call `program` first. */
  evaluationStops({ allow, files }: EvaluationStopsRequest): Warning[] {
    // In a local run, a variable is no stop. The first task then lists it with those that it reads.
    const reads = this.#isClusterClient ? this.#factory.watchers.reportReads({}, this.#locate) : {};
    this.#ofEvaluation = this.#reportUses(reads, files);
    return warningsIn(this.#ofEvaluation).filter(
      (warning) => warning.severity === 'stop' && !isAllowed(warning, allow),
    );
  }

  /**
   * Keeps tasks from using the instance that `program` returns, because its filters are about to be
   * probed.
   */
  markProbed(): void {
    this.#isProbed = true;
  }

  /** Runs a task until it succeeds or fails for good. */
  run(settings: TaskSettings, request: AttemptRequest, onEvent: OnTaskEvent): Promise<TaskResult> {
    this.#readsAttemptNumber = false;
    const result = withRetries(
      `${request.kind} task ${request.task}`,
      (attempt, { message }) => onEvent({ kind: 'retry', attempt, message }),
      (number) => this.#attempt(settings, request, number, onEvent),
      // A failed attempt may have mutated the records of a `source`. So retry a task that reads
      // one only if the job reads `context.attempt`, and thus expects it.
      () =>
        !this.#isPure &&
        (request.kind === 'reduce' ||
          !isSource(request.slices[0].file) ||
          this.#readsAttemptNumber),
    );
    return result.catch(this.#throwLocated);
  }

  /** Runs one attempt, for a caller that does its own retries. */
  runOnce(
    settings: TaskSettings,
    request: AttemptRequest,
    number: number,
    onEvent: OnTaskEvent,
    sink: OutputSink,
  ): Promise<TaskResult> {
    return this.#attempt(settings, request, number, onEvent, sink).catch(this.#throwLocated);
  }

  /** Calls a job's `final` with the pairs in the files `results`. */
  runFinal(index: number, results: readonly string[]): Promise<void> {
    const action = (job: AnyJob): void => {
      callFinal(job, results);
      // `final` is no task, and has the client's time zone on a cluster too.
      this.#localTime?.report({}, () => undefined);
    };
    return this.#withJob({ index, parameters: {} }, action).catch(this.#throwLocated);
  }

  /** Call after the last task. Awaits `settled`, then throws if a job deferred any work. */
  async finish(settled: () => Promise<void>): Promise<void> {
    // An error thrown by a timer is more useful than the fact that a timer was pending.
    await settled().catch(this.#throwLocated);
    const error = this.#lateError ?? this.#pendingError;
    if (error !== null) this.#throwLocated(error);
  }

  #attempt(
    settings: TaskSettings,
    request: AttemptRequest,
    number: number,
    onEvent: OnTaskEvent,
    sink?: OutputSink,
  ): Promise<TaskResult> {
    return this.#withJob(settings, (job, inPass) => {
      this.#isPure = job.kind === 'dataset';
      let reportedAt = Number.NEGATIVE_INFINITY;
      const attempt: Attempt = {
        job: request.kind === 'map' ? withInput(job, request.slices[0].file.input) : job,
        settings,
        task: request.task,
        number,
        sink,
        onAttempt: () => void (this.#readsAttemptNumber = true),
        onLate: (error) => void (this.#lateError ??= inPass(error)),
        onRead(bytes) {
          if (performance.now() - reportedAt < READ_EVENT_INTERVAL_MS) return;
          reportedAt = performance.now();
          onEvent({ kind: 'read', bytes });
        },
      };
      const trackPosition = (where: () => RecordRef): void => void (this.where = where);
      const reading = { open: this.#open, currentRecord: this.#currentRecord, trackPosition };
      const runAttempt = (): TaskResult =>
        request.kind === 'reduce'
          ? runReduceAttempt(attempt, request, { trackPosition, onKey: this.#currentRecord?.atKey })
          : runMapAttempt(attempt, { ...request, ...reading });
      const result = this.#localTime?.during(runAttempt) ?? runAttempt();
      const reads = this.#factory.watchers.reportReads(this.#ofEvaluation, this.#locate);
      const noticed = this.#reportUses(reads, settings.files);
      enforceTaskStops(noticed, settings.parameters);
      this.#ofEvaluation = {};
      return { ...result, counters: sumCounters([result.counters, noticed]) };
    });
  }

  /** Adds the warnings about what the bundle lacks, and about local time. */
  #reportUses(counters: Counters, sideFiles: TaskSettings['files']): Counters {
    const all = this.#factory.watchers.reportUnbundled(counters, this.#locate, sideFiles);
    return this.#localTime?.report(all, this.#locate) ?? all;
  }

  /** Calls `action` with a clean instance of the job, and notes any work that it leaves pending. */
  async #withJob<T>(
    { index, parameters }: Pick<TaskSettings, 'index' | 'parameters'>,
    action: (job: AnyJob, inPass: (error: LispingError) => LispingError) => T,
  ): Promise<T> {
    if (this.#isProbed) this.#clean = null;
    this.#isProbed = false;
    const program = await this.program(instructionsIn(parameters).analysis, true);
    const job = program.passes[index];
    if (program.facts.mayShareInstance !== true) this.#clean = null;
    if (job === undefined) throw new Error(`Pass ${index} is missing after a reload`);
    // These errors are thrown after the last pass, when the driver no longer knows their cause.
    const inPass = (error: LispingError): LispingError =>
      mainPassesOf(program).length > 1
        ? error.with({ pass: { index: job.links.mainIndex, name: job.name } })
        : error;
    const pendingWork = watchTask();
    try {
      return action(job, inPass);
    } finally {
      const pending = pendingWork();
      this.#pendingError ??= pending && inPass(pending);
      this.#currentRecord?.begin(null);
      this.where = () => undefined;
    }
  }

  readonly #locate = (error: unknown) => this.#factory.locator.find(error);

  readonly #throwLocated = (error: unknown): never => {
    const isUserError = isLispingError(error) && !isInfrastructureError(error.code);
    if (!isUserError) throw error;
    const { explainUnbundled } = this.#factory.watchers;
    throw explainUnbundled(error.with({ where: this.#locate(error) }), this.#locate);
  };
}
