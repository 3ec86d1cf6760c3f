// The simulator as an engine. A schedule is one run of the whole program, with its faults. The
// engine runs all schedules of a pass before the next pass, since they share its input and the
// results of its tasks.
//
// The driver sizes tasks for real machines, so a small input would be one task, and most crashes
// would hit idle replicas. The engine therefore tells the driver its slots, and that a few bytes
// are worth a task. The parts of the output stay the same.
import {
  assert,
  BLOCK_BYTES_DEFAULT,
  instructionsIn,
  mainPassesOf,
  passAt,
  withInstructions,
  type Counters,
  type LispingError,
  type PassRef,
} from '@lisping/core';
import {
  assertFewEnoughSegments,
  LocalCopies,
  pathsOf,
  runPasses,
  type Engine,
  type PassOutput,
  type PassPlan,
  type PassResult,
  type RunRequest,
  type RunSummary,
} from '@lisping/runtime/driver';
import { jobEnvironment, watchTask } from '@lisping/runtime/host';
import type { FileRef } from '@lisping/storage/io';
import {
  scheduleSeed,
  simulate,
  type ScheduleProgress,
  type SimulationOptions,
  type SimulationResult,
} from '@lisping/sim';
import type { ExpectedFailure } from './expected-failures.ts';
import { faultOptions, type SimFaults } from './faults.ts';
import { sumFaultsAndTasks } from './figures.ts';
import { FileStore } from './file-store.ts';
import { findSlowestSchedule, sumJobTimes } from './job-time.ts';
import type { FiguresSoFar } from './messages.ts';
import type { PreparedSimulation } from './prepare.ts';
import { withoutPool, type WithPool } from './pool/pool.ts';
import { chooseReduces, chooseSplitBytes } from './small-input.ts';

/**
 * The memory per task by which the driver sizes broadcast tables. A simulated task has no limit, so
 * this is the memory of a typical real task.
 */
const TASK_MEMORY_BYTES = 256 * 2 ** 20;
/**
 * The least input worth a task of its own. A simulated task takes seconds even for a few rows, so
 * this is tiny.
 */
const TASK_BYTES_MIN = 64;
/**
 * The cap on the parallelism that the driver plans for. A shuffle's events grow with the square of
 * its tasks.
 */
const PARALLELISM_MAX = 200;
/** The most segments of a pass. Each takes about 500 bytes of a simulation's heap. */
const SEGMENTS_MAX = 5_000_000;

export interface EngineOptions extends Pick<RunRequest, 'warnings'> {
  /** The simulator's options that all passes share. */
  readonly shared: Pick<
    SimulationOptions,
    | 'replicas'
    | 'slots'
    | 'cluster'
    | 'seed'
    | 'schedules'
    | 'keepGoing'
    | 'memo'
    | 'taskTimeoutMs'
    | 'timesJob'
    | 'onLate'
    | 'onTasks'
  >;
  readonly faults: SimFaults;
  /**
   * Whether the input gets more tasks than in a real run, even where that changes the output's
   * parts (`small-input.ts`).
   */
  readonly dividesSmallInput: boolean;
  /** Returns a local directory for side files, which must outlive the result. */
  readonly directory: () => string;
  /**
   * Whether to report the slowest schedule if all pass, instead of the last. With several passes,
   * that needs `timesJob`. [default: false]
   */
  readonly reportsSlowest?: boolean;
  /** Returns the listener for the next pass of the reported schedule. [default: no trace] */
  readonly nextTrace?: (() => NonNullable<SimulationOptions['trace']>) | undefined;
  /** Called when a pass begins, if the program has several. `total` counts its main passes. */
  readonly onPass?: ((pass: PassRef, total: number) => void) | undefined;
  /** `done` counts the schedules of the current pass. `figures` is valid only during the call. */
  readonly onSchedule?: (done: number, figures: () => FiguresSoFar) => void;
  /** [default: one thread] */
  readonly withPool?: WithPool;
}

interface SimulatedPass {
  readonly plan: PassPlan;
  readonly options: SimulationOptions;
  /** The result over all schedules of the pass. */
  readonly result: SimulationResult;
  /** The index of the first schedule in which the job has failed, if there is one. */
  readonly firstFailed: number | undefined;
}

export interface ReportedPass extends SimulatedPass {
  /** A result whose `resolved` is the pass's part of the reported schedule. */
  readonly reported: SimulationResult;
}

export interface PassesResult {
  /** In the order in which they ran. The first pass that fails is the last. */
  readonly passes: readonly ReportedPass[];
  readonly last: ReportedPass;
  /**
   * The index of the reported schedule: the first that failed, or else the last to reach the last
   * pass. With `reportsSlowest`, the slowest that succeeded takes the place of the last.
   */
  readonly schedule: number;
  /** Runs another schedule again in every pass, without a trace, as if it were reported. */
  readonly rerun: (schedule: number) => ReportedSchedule;
  readonly summary: Pick<RunSummary, 'passes' | 'joins' | 'operators' | 'counters' | 'warnings'>;
  /** Lists the passes that have failed as their faults demand. It reruns one schedule of each. */
  readonly listExpectedFailures: () => ExpectedFailure[];
  /** Null unless every pass has passed and produced output. */
  readonly outputs: readonly PassOutput[] | null;
  /** Reports the timers or callbacks that the job has left behind. */
  readonly pendingWork: LispingError | null;
}

type ReportedSchedule = Pick<PassesResult, 'passes' | 'last' | 'schedule'>;

/** Simulates the passes in order, until one fails or produces no output in any schedule. */
export async function simulatePasses(
  prepared: PreparedSimulation,
  options: EngineOptions,
): Promise<PassesResult> {
  const store = new FileStore(prepared);
  const engine = new SimEngine(prepared, options, store);
  const { program, settings, share } = prepared;
  const hasOwnReduces = program.kind !== 'dataset' || settings.reduces !== null;
  const reduces =
    options.dividesSmallInput && !hasOwnReduces
      ? chooseReduces(prepared.inputs, slotsOf(options))
      : settings.reduces;
  const request = {
    // Reading only a part of the input (`share < 1`) can cause false warnings, such as of an empty
    // output. So `strict` is then applied later, after those warnings have been dropped.
    settings: { ...settings, reduces, strict: settings.strict && share === 1 },
    environment: jobEnvironment(settings.env, {}),
    inputs: { ...store.inputs, mixed: prepared.mixed },
    warnings: options.warnings,
  };
  const { summary, outputs } = await runPasses(program, request, engine);
  const rerun = (schedule: number): ReportedSchedule => engine.report(schedule, undefined);
  const reported = engine.report(engine.chooseSchedule(), options.nextTrace);
  const listExpectedFailures = (): ExpectedFailure[] => engine.listExpectedFailures();
  const { pendingWork } = engine;
  return { ...reported, rerun, summary, listExpectedFailures, outputs, pendingWork };
}

class SimEngine implements Engine {
  readonly taskMemoryBytes = TASK_MEMORY_BYTES;
  readonly taskBytesMin = TASK_BYTES_MIN;
  readonly parallelism: number | undefined;
  readonly allowsOtherParts: boolean;
  readonly lacksRows: boolean;
  pendingWork: LispingError | null = null;
  readonly #prepared: PreparedSimulation;
  readonly #options: EngineOptions;
  readonly #store: FileStore;
  readonly #copies: LocalCopies;
  readonly #passes: SimulatedPass[] = [];
  /** The schedules that have ended, because a pass was canceled or failed as its faults demand. */
  readonly #ended = new Set<number>();

  constructor(prepared: PreparedSimulation, options: EngineOptions, store: FileStore) {
    this.#prepared = prepared;
    this.#options = options;
    this.#store = store;
    this.lacksRows = prepared.share < 1;
    this.#copies = new LocalCopies(prepared.fileSystems, options.directory);
    // A pass runs without the rest of its program to reproduce a minimized failure. It must keep
    // that failure's splits, so the driver gets no parallelism to plan for, and scans no CSV file.
    this.allowsOtherParts = prepared.isAlone;
    this.parallelism = prepared.isAlone ? undefined : slotsOf(options);
  }

  chooseSplitBytes(files: readonly FileRef[]): number | null {
    if (!this.#options.dividesSmallInput) return null;
    const contents = files.map((file) => this.#store.contentOf(file));
    return chooseSplitBytes(contents, slotsOf(this.#options));
  }

  async runPass(plan: PassPlan): Promise<PassResult> {
    assertFewEnoughSegments(plan, SEGMENTS_MAX);
    const { withPool = withoutPool, nextTrace, onPass, reportsSlowest = false } = this.#options;
    if (plan.pass !== undefined) onPass?.(plan.pass, mainPassesOf(this.#prepared.compiled).length);
    const options = await this.#optionsFor(plan);
    let firstFailed: number | undefined;
    const onSchedule = ({ done, hasFailed, hasOutput, figures }: ScheduleProgress): boolean => {
      if (!hasOutput) this.#ended.add(done - 1);
      if (!hasOutput && firstFailed === undefined && figures().failedJobs > 0)
        firstFailed = done - 1;
      this.#options.onSchedule?.(done, () => {
        const passes = [...this.#passes.map(({ result }) => result), figures()];
        return { ...sumFaultsAndTasks(passes), jobTime: sumJobTimes(passes), hasFailed };
      });
      return true; // On Ctrl-C the main thread terminates this worker.
    };
    const tracing = nextTrace && this.#tracesAtOnce && { trace: nextTrace() };
    const result = withPool(plan.index, options, (pool) => {
      // Only this synchronous call is watched. On the caller's thread, a test runner may start a
      // timer at any `await`.
      const stopWatching = watchTask();
      try {
        return simulate({ ...options, ...tracing, reportsSlowest, onSchedule }, pool);
      } finally {
        this.pendingWork = stopWatching() ?? this.pendingWork;
      }
    });
    this.#passes.push({ plan, options, result, firstFailed });
    const goesOn = result.verdict === 'passed' && this.#ended.size < options.schedules;
    return {
      parts: goesOn ? result.output.parts.map(({ bytes }) => this.#store.addPart(bytes)) : null,
      counters: this.#withWatchedReads(result.counters, options),
    };
  }

  /** Reports a schedule. A pass that has reported another one, or needs a trace, runs it again. */
  report(schedule: number, nextTrace: EngineOptions['nextTrace']): ReportedSchedule {
    const passes = this.#passes.map((pass) => {
      const { result } = pass;
      const tracing = nextTrace && !this.#tracesAtOnce && { trace: nextTrace() };
      if (!tracing && result.resolved.schedule === schedule) return { ...pass, reported: result };
      return { ...pass, reported: simulate({ ...onlySchedule(pass, schedule), ...tracing }) };
    });
    return { passes, last: lastOf(passes), schedule };
  }

  listExpectedFailures(): ExpectedFailure[] {
    const failures = new Map<number, ExpectedFailure>();
    for (const pass of this.#passes) {
      const { plan, result, firstFailed } = pass;
      if (firstFailed === undefined) continue;
      const known = failures.get(plan.mainIndex);
      if (known !== undefined) {
        failures.set(known.pass, { ...known, count: known.count + result.failedJobs });
        continue;
      }
      // The result keeps only the error of the schedule that it reports.
      const isReported = result.resolved.schedule === firstFailed;
      const { error } = isReported ? result : simulate(onlySchedule(pass, firstFailed));
      if (error === undefined) continue; // only a nondeterministic job succeeds when it is rerun
      failures.set(plan.mainIndex, {
        pass: plan.mainIndex,
        count: result.failedJobs,
        schedule: firstFailed + 1,
        error: { code: error.code, message: error.message },
      });
    }
    return [...failures.values()];
  }

  /** Selects the schedule to report. */
  chooseSchedule(): number {
    const { schedule } = lastOf(this.#passes).result.resolved;
    if (this.#options.reportsSlowest !== true || this.#tracesAtOnce) return schedule;
    // The slowest schedule of the last pass need not be the slowest of the whole program.
    return findSlowestSchedule(this.#passes.map(({ result }) => result)) ?? schedule;
  }

  /**
   * Whether a pass can be traced as soon as it runs. With several schedules and several passes it
   * cannot, because the schedule to report is known only after the last pass.
   */
  get #tracesAtOnce(): boolean {
    return this.#options.shared.schedules === 1 || this.#prepared.compiled.passes.length === 1;
  }

  async #optionsFor(plan: PassPlan): Promise<SimulationOptions> {
    const job = passAt(this.#prepared.compiled, plan.index);
    const sideFiles = { ...plan.sideFiles, ...this.#store.earlierOutputs };
    return {
      ...this.#options.shared,
      ...faultOptions(this.#options.faults, plan.step),
      skipped: new Set(this.#ended),
      job,
      jobName: job.name,
      parameters: withoutTrialRate(plan.parameters),
      inputs: this.#store.contentsFor(plan),
      splits: plan.splits,
      splitBytes: plan.splitBytes ?? plan.files[0]?.blockSize ?? BLOCK_BYTES_DEFAULT,
      reduces: plan.reduces,
      files: pathsOf(await this.#copies.ofSideFiles(sideFiles)),
    };
  }

  /** Adds the warnings about the variables and files that the job has read on this thread. */
  #withWatchedReads(counters: Counters, { files }: SimulationOptions): Counters {
    const { watchers, locator } = this.#prepared;
    const locate = (read: Error) => locator?.find(read);
    return watchers.reportUnbundled(watchers.reportReads(counters, locate), locate, files ?? {});
  }
}

/** Returns the options that run one schedule of a pass again. */
function onlySchedule({ options, result }: SimulatedPass, schedule: number): SimulationOptions {
  return {
    ...options,
    seed: scheduleSeed(options.seed, schedule),
    schedules: 1,
    timesJob: false,
    skipped: new Set<number>(),
    makespan: result.makespan,
  };
}

function slotsOf({ shared: { replicas, slots } }: EngineOptions): number {
  return Math.min(replicas * slots, PARALLELISM_MAX);
}

function lastOf<Pass>(passes: readonly Pass[]): Pass {
  const last = passes.at(-1);
  assert(last !== undefined, 'a program has a pass');
  return last;
}

/**
 * Reduces the quota of a trial to its size limit. A trial is a pass that tries to store one side of
 * a join for a broadcast, and gives up if the side is too large. It can also give up based on the
 * input bytes read so far. The sequential reference run reads its input in other chunks, so it
 * would then stop at another row.
 */
function withoutTrialRate(parameters: PassPlan['parameters']): PassPlan['parameters'] {
  const { quota } = instructionsIn(parameters);
  return withInstructions(parameters, { quota: quota && { bytes: quota.bytes } });
}
