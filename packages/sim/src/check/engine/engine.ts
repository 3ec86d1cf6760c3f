// The engine of `lisping check`. It runs a program on this thread, within a budget of time
// or rows that `stages.ts` divides. A task that has spent its budget skips rows, so results and
// errors may differ from a real run's.
//
// The engine therefore tracks the "share" of each stage: the part of a full run's rows that it has
// processed. For example, if pass 1 reads half of its input, and pass 2 reads half of what pass 1
// wrote, pass 2 has the share 0.25.
import { rmSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import {
  isLispingError,
  mainPassesOf,
  withInstructions,
  type AnyJob,
  type LispingError,
  type PassRef,
} from '@lisping/core';
import { pathsOf, type Engine, type PassPlan, type PassResult } from '@lisping/runtime/driver';
import { bufferBytesThatFit } from '@lisping/runtime/host';
import { Draws } from '@lisping/runtime/host/instruments';
import { makeTemporaryDirectory, type FileRef } from '@lisping/storage/io';
import { isOutOfBudget, type Budget } from '../budget.ts';
import { totalBytes, type Check } from '../request.ts';
import { divideRows, isDivided, type Head } from './head.ts';
import type { Change, Monitor } from './monitor.ts';
import { inOrder, type Order } from './spool.ts';
import {
  bytesOf,
  GREEDY_PHASE_FRACTION,
  inSpreadOrder,
  phaseFraction,
  planMapStages,
  taskFraction,
  type Stage,
} from './stages.ts';
import {
  mapTask,
  TaskRunner,
  type Coverage,
  type MapTask,
  type RowsRead,
  type Task,
} from './tasks.ts';

type SideFilePaths = Readonly<Record<string, string>>;

/** Supplies the code of one pass, and may test the pass after its tasks have ended. */
export interface PassObserver {
  /** Called before each task, and before `finish`. */
  prepare(): Promise<void>;
  /** Returns the job for one attempt, normally with fresh module state. */
  createJob(): AnyJob;
  /** Called after each stage: the map tasks of one input, or the reduce tasks. */
  endStage?(shares: StageShares): void;
  /** Called after the last task. Returns false to end the run. */
  finish?(files: SideFilePaths): boolean;
}

/**
 * The estimated share of a full run's rows that a stage has processed, from 0 to 1: of its input,
 * and of the rows in its broadcast tables.
 */
export interface StageShares {
  readonly ofRows: number;
  readonly ofBroadcasts: number;
}

export interface EngineOptions {
  readonly monitor: Monitor;
  readonly budget: Budget;
  /**
   * Lets each task take every row until nearly all of the budget is spent, instead of saving a part
   * for later tasks. It is meant for a run whose result is useless once any row has been skipped.
   */
  readonly isGreedy?: boolean;
  readonly observe: (plan: PassPlan) => PassObserver;
  /** Overrides the clock, the random numbers, the locale or the host for all tasks. */
  readonly change?: Change | undefined;
  /**
   * If set, the engine reads only the first rows of each input, and keeps the outputs for a
   * comparison. Compared runs must read the same rows, so the run ends early if the budget runs
   * out.
   */
  readonly head?: Head;
}

export interface TaskFailure {
  readonly error: LispingError;
  readonly pass: PassRef | undefined;
  /** The kind of the task that has failed. Undefined if the error arose outside the tasks. */
  readonly task: Task['kind'] | undefined;
  /** True if a real run would also give the task the row or the group on which it failed. */
  readonly isCertain: boolean;
}

interface RunningPass {
  readonly plan: PassPlan;
  readonly runner: TaskRunner;
  readonly observer: PassObserver;
  /** The least share of the pass's broadcast tables. */
  readonly ofBroadcasts: number;
}

/** The tasks of a map or reduce phase that has succeeded, and the share of their output. */
interface PhaseOutput {
  readonly tasks: readonly Task[];
  readonly share: number;
}

/** The memory for data, which equals the default of `lisping run`. */
const MEMORY_BYTES = bufferBytesThatFit();
/** The memory for data in a pass with a shuffle. */
const SHUFFLE_MEMORY_BYTES = bufferBytesThatFit(256 * 2 ** 20);
/** The memory for data in a pass of a job, which only sorts, and spills what does not fit. */
const SORT_MEMORY_BYTES = bufferBytesThatFit(64 * 2 ** 20);
/**
 * The parallelism reported to the driver, which splits an input accordingly. A partial run then
 * reads from several places in the input, and not only from its start.
 */
const PARALLELISM = 4;
/**
 * A larger input is not split for `PARALLELISM`, since the driver must scan a whole CSV file to
 * split it.
 */
const DIVIDED_BYTES_MAX = 2 ** 31;
/**
 * Up to this size of the input, the audit keeps its output, which can save the comparisons some
 * runs.
 */
const KEPT_INPUT_BYTES_MAX = 16 * 2 ** 10;
/** The input name under which the rows of `fromRows()` are counted. */
const ROWS_OF_PROGRAM = '';

/** Returns true if a pass has a fold whose functions the user has written. */
export function hasCustomFold({ combine }: AnyJob): boolean {
  // The built-in folds of a job, such as `sum`, are functions.
  return (
    combine.kind === 'fold' && combine.isBuiltIn !== true && typeof combine.fold !== 'function'
  );
}

/**
 * Returns true if a map task of a pass may read several files. A pass that may depend on its splits
 * gets one file in each task, as in a real run, since it may look at that file's name in its setup.
 */
function tasksSpanFiles({ independentOfSplits }: PassPlan): boolean {
  return independentOfSplits;
}

function memoryOf({ reduces, independentOfSplits }: PassPlan): number {
  if (!independentOfSplits) return SORT_MEMORY_BYTES;
  return reduces === 0 ? MEMORY_BYTES : SHUFFLE_MEMORY_BYTES;
}

export class BudgetedEngine implements Engine {
  readonly parallelism: number;
  readonly allowsOtherParts = true;
  readonly taskMemoryBytes: number = SHUFFLE_MEMORY_BYTES;
  /** The error that has ended the run. */
  failure: TaskFailure | undefined;
  /**
   * How much of each input of the program was read, by its name. If several passes read an input,
   * the entry has the lowest of their shares and the highest of their row counts.
   */
  readonly inputs: Map<string, Coverage> = new Map();
  /** The indexes of the main passes that have skipped rows or keys to stay within the budget. */
  readonly cutShort: Set<number> = new Set();
  /** The budget that the tasks have spent, without the tests that follow a pass. */
  spentOnTasks = 0;
  readonly #check: Check;
  readonly #options: EngineOptions;
  /** The share of a full run's rows that each part of an earlier pass holds, by its location. */
  readonly #shares = new Map<string, number>();
  /**
   * The locations of the parts that a map-only pass of a reversed run has written. Their rows are
   * reversed already, so a later pass reads them forward.
   */
  readonly #reversedParts = new Set<string>();
  readonly #keepsOutput: boolean;
  #isPartial = false;
  #hasDividedStage = false;

  constructor(check: Check, options: EngineOptions) {
    this.#check = check;
    this.#options = options;
    const inputBytes = totalBytes(check.request.inputs);
    const isSplit = options.head === undefined && inputBytes <= DIVIDED_BYTES_MAX;
    this.parallelism = isSplit ? PARALLELISM : 1;
    this.#keepsOutput = options.head !== undefined || inputBytes <= KEPT_INPUT_BYTES_MAX;
  }

  /**
   * True if the output was kept, and is that of all rows with one task for each input and each
   * shuffle.
   */
  get hasUndividedOutput(): boolean {
    return this.#keepsOutput && !this.#isPartial && !this.#hasDividedStage;
  }

  /** True if any row, key or round has been left out, to stay within the budget or the head. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** Also true if the run is to read only the first rows of its inputs. */
  get lacksRows(): boolean {
    return this.#isPartial || (this.#options.head?.rows ?? Infinity) < Infinity;
  }

  /**
   * Marks the run as partial, since the passes after a truncated loop do not get the rows of a real
   * run.
   */
  noteLoopEndedEarly(): void {
    this.#isPartial = true;
  }

  async runPass(planned: PassPlan): Promise<PassResult> {
    const plan = { ...planned, reduces: this.#reducesOf(planned) };
    const { copies, watchers, locate } = this.#check;
    const directory = makeTemporaryDirectory(this.#check.directory(), 'pass-');
    const files = pathsOf(await copies.ofSideFiles(plan.sideFiles));
    const observer = this.#options.observe(plan);
    const runner = this.#createRunner(plan, observer, directory, files);
    const ofBroadcasts = this.#shareOf(Object.values(plan.sideFiles));
    const parts = await this.#runPhases({ plan, runner, observer, ofBroadcasts }, files);
    return {
      parts: parts?.map((file) => ({ file })) ?? null,
      counters: watchers.reportUnbundled(runner.counters, locate, files),
      // A head is the whole input of a compared run, whose counters are therefore exact.
      isPartial: this.isPartial && this.#options.head === undefined,
      // Delete synchronously: a pending file system request would be reported as the job's
      // unfinished async work.
      discard: async () => rmSync(directory, { recursive: true }),
    };
  }

  /**
   * Returns the number of reduce tasks of a pass. In a compared run, a pass that precedes a custom
   * fold gets a single reduce task. Several would mix up the rows that the fold reads, so two tied
   * rows might reach it in their usual order although the run is reversed. A pass whose output may
   * depend on its number of reduce tasks keeps the planned number.
   */
  #reducesOf({ reduces, destination, mainIndex, independentOfSplits }: PassPlan): number {
    const isFree = this.#options.head !== undefined && independentOfSplits;
    if (!isFree || destination.kind === 'output') return reduces;
    const later = mainPassesOf(this.#check.compiled).slice(mainIndex + 1);
    return later.some(hasCustomFold) ? Math.min(1, reduces) : reduces;
  }

  /**
   * The order in which a pass reads its inputs, and the records of each. The `map` of a job may
   * rely on the order of its file, so `ComparedJob` shuffles the reducer's values instead.
   */
  get #order(): Order {
    const { compiled, settings } = this.#check;
    const layout = this.#options.head?.layout;
    if (layout === 'shuffled' && compiled.kind === 'dataset')
      return new Draws(settings.seed, 'row order');
    return layout === 'reversed' ? 'backward' : 'forward';
  }

  /** Returns the order of a task's stage. It orders both the tasks and the records of each. */
  #orderOf(task: Task | undefined): Order {
    const isReversed =
      task?.kind === 'map' && this.#reversedParts.has(task.slices[0].file.location);
    return isReversed ? 'forward' : this.#order;
  }

  /** Returns the part of the remaining budget that the map or the reduce tasks of a pass get. */
  #budgetOf(plan: PassPlan, phase: Task['kind']): Budget {
    const { budget, isGreedy } = this.#options;
    return budget.part(isGreedy ? GREEDY_PHASE_FRACTION : phaseFraction(plan, phase, this.#check));
  }

  #createRunner(
    plan: PassPlan,
    observer: PassObserver,
    directory: string,
    files: SideFilePaths,
  ): TaskRunner {
    const { fileSystems, onLate, limitGarbage } = this.#check;
    const { monitor, change = {} } = this.#options;
    const { index, reduces } = plan;
    // `lacksRows` tells a task that earlier tasks have skipped rows. It can become true during this
    // pass, between the map tasks and the reduce tasks, so the parameters are computed anew for
    // each task.
    const currentParameters = (): PassPlan['parameters'] =>
      withInstructions(plan.parameters, { lacksRows: this.lacksRows });
    return new TaskRunner({
      fileSystems,
      onLate,
      limitGarbage,
      monitor,
      change,
      createJob: () => observer.createJob(),
      keepsParts: plan.destination.kind !== 'output' || this.#keepsOutput,
      settings: {
        index,
        reduces,
        get parameters() {
          return currentParameters();
        },
        files,
        directory,
        displayPath: directory,
        memoryBytes: memoryOf(plan),
        capturesResults: false,
      },
    });
  }

  /** Runs all tasks of a pass, and returns its parts, or null if the run must end. */
  async #runPhases(pass: RunningPass, files: SideFilePaths): Promise<FileRef[] | null> {
    const { plan, runner, observer } = pass;
    const { meter } = this.#options.budget;
    const began = meter.read();
    const mapped = await this.#runMaps(pass);
    if (mapped === null) return null;
    const written = plan.reduces === 0 ? mapped : await this.#runReduces(pass, mapped);
    if (written === null) return null;
    this.spentOnTasks += meter.read() - began;

    await observer.prepare();
    if (observer.finish?.(files) === false) return null;
    const parts = runner.partsOf(written.tasks);
    for (const { location } of parts) this.#shares.set(location, written.share);
    if (plan.reduces === 0 && this.#order === 'backward')
      for (const { location } of parts) this.#reversedParts.add(location);
    return parts;
  }

  /** Runs the map tasks, one input after another. Returns null after a failure. */
  async #runMaps(pass: RunningPass): Promise<PhaseOutput | null> {
    const { plan, observer, ofBroadcasts } = pass;
    const stages = planMapStages(plan, this.#check, this.#options.head).map((stage) => ({
      ...stage,
      tasks: inOrder(stage.tasks, this.#orderOf(stage.tasks[0])),
    }));
    const budget = this.#budgetOf(plan, 'map');
    // Smaller inputs go first, so that they are likely to be read completely, and a join finds its
    // matches.
    const bySize = [...stages].sort((a, b) => bytesOf(a.tasks) - bytesOf(b.tasks));
    const shares: number[] = [];
    for (const [at, stage] of inOrder(bySize, this.#order).entries()) {
      const ofStage = this.#options.isGreedy ? budget : budget.part(1 / (stages.length - at));
      const coverage = await this.#runStage(pass, stage, ofStage);
      const ofFiles = this.#shareOf(plan.files.filter(({ input }) => input === stage.input));
      const ofRows = (coverage?.share ?? 0) * ofFiles * ofBroadcasts;
      observer.endStage?.({ ofRows, ofBroadcasts });
      if (coverage === null) return null;
      shares.push(ofRows);
      const origin = plan.inputs[stage.input]?.origin;
      const name = origin === null ? ROWS_OF_PROGRAM : origin?.input;
      if (name !== undefined) this.#noteInput(name, coverage);
    }
    // A joined pair needs a row of each side, so the shares multiply: half of each side gives a
    // quarter of the pairs.
    const share =
      plan.join === undefined ? Math.min(1, ...shares) : shares.reduce((a, b) => a * b, 1);
    return { tasks: inOrder(stages, this.#order).flatMap(({ tasks }) => tasks), share };
  }

  /** Runs the reduce tasks. Returns null after a failure. */
  async #runReduces(pass: RunningPass, mapped: PhaseOutput): Promise<PhaseOutput | null> {
    const { plan, runner, observer, ofBroadcasts } = pass;
    const tasks = runner.partitionBytes.map((bytes, partition): Task => ({
      kind: 'reduce',
      partition,
      bytes,
    }));
    const budget = this.#budgetOf(plan, 'reduce');
    const coverage = await this.#runStage(pass, { tasks, readsOnlyInput: false }, budget);
    const share = mapped.share * (coverage?.share ?? 0);
    observer.endStage?.({ ofRows: share, ofBroadcasts });
    return coverage && { tasks, share };
  }

  /**
   * Returns the least share of a full run's rows that one of these files holds. A user's own file
   * has the share 1.
   */
  #shareOf(files: readonly FileRef[]): number {
    return files.reduce((least, file) => Math.min(least, this.#shares.get(file.location) ?? 1), 1);
  }

  /**
   * Runs the tasks of a stage within a budget, and returns their total coverage, or null after a
   * failure. A compared run also ends with null once its budget is spent.
   */
  async #runStage(
    pass: RunningPass,
    { tasks, readsOnlyInput }: Stage,
    budget: Budget,
  ): Promise<Coverage | null> {
    const { plan, observer } = pass;
    const { head } = this.#options;
    const isCertain = readsOnlyInput || !this.isPartial;
    this.#hasDividedStage ||= tasks.length > 1;
    const total = bytesOf(tasks);
    let bytesLeft = total;
    let bytesRead = 0;
    let rows = 0;
    let isWhole = true;
    const ordered = head === undefined ? inSpreadOrder(tasks) : tasks;
    for (const [at, task] of ordered.entries()) {
      await this.#report(plan);
      if (at > 0 && head === undefined && budget.isSpent()) {
        isWhole = false;
        break;
      }
      await observer.prepare();
      try {
        const coverage =
          head === undefined
            ? this.#runAudited(pass, task, budget, bytesLeft)
            : { ...(await this.#runCompared(pass, task, head)), share: 1 };
        bytesLeft -= task.bytes;
        rows += coverage.rows;
        bytesRead += coverage.share * task.bytes;
        isWhole &&= coverage.isWhole;
      } catch (error) {
        if (!isLispingError(error)) throw error;
        if (!isOutOfBudget(error))
          this.failure = { error, pass: plan.pass, task: task.kind, isCertain };
        return null;
      }
    }
    this.#isPartial ||= !isWhole;
    if (!isWhole) this.cutShort.add(plan.mainIndex);
    return { rows, share: isWhole ? 1 : bytesRead / Math.max(1, total), isWhole };
  }

  /**
   * Runs a task of the audit. Its stage still has `bytesLeft` to read within `budget`, and the task
   * gets a share of that budget by its size.
   */
  #runAudited({ runner }: RunningPass, task: Task, budget: Budget, bytesLeft: number): Coverage {
    if (this.#options.isGreedy) return runner.runFromStart(task, budget);
    return runner.run(task, budget.part(taskFraction(task, bytesLeft)));
  }

  /** Runs a task of a compared run, which may spend all of the run's budget. */
  async #runCompared(pass: RunningPass, task: Task, head: Head): Promise<RowsRead> {
    if (task.kind === 'map' && isDivided(head.layout))
      return await this.#runDivided(pass, task, head);
    if (task.kind === 'map' && !tasksSpanFiles(pass.plan)) return await this.#runByFile(pass, task);
    return pass.runner.runUnsampled(task, this.#options.budget);
  }

  /** Runs a map task as one task for each of its files, until they have read its `rowsMax`. */
  async #runByFile({ runner, observer }: RunningPass, task: MapTask): Promise<RowsRead> {
    let rows = 0;
    for (const slice of task.slices) {
      // A task for the next file would get no record, and its cleanup might rightly expect one.
      if (rows >= task.rowsMax) return { rows, isWhole: false };
      await observer.prepare();
      const piece = mapTask([slice], task.rowsMax - rows);
      const read = runner.runUnsampled(task, this.#options.budget, piece);
      rows += read.rows;
      if (!read.isWhole) return { rows, isWhole: false };
    }
    return { rows, isWhole: true };
  }

  /** Runs a map task as several tasks, each on a range of its records. */
  async #runDivided(
    { plan, runner, observer }: RunningPass,
    task: MapTask,
    head: Head,
  ): Promise<RowsRead> {
    const { budget } = this.#options;
    const order = this.#orderOf(task);
    const sideBytes = Object.values(plan.sideFiles).reduce((sum, { size }) => sum + size, 0);
    const isStart = (offset: number): boolean => head.startsTask?.(plan.index, offset) ?? false;
    const { spool, read, starts } = runner.spool(task, budget, isStart);
    try {
      const fileStarts = tasksSpanFiles(plan) ? [] : spool.fileStarts;
      // Small tasks are slow, so a program of many passes gets them only for its own inputs.
      const { input = 0 } = task.slices[0].file;
      const isProgramInput = plan.inputs[input]?.origin?.input !== undefined;
      const hasSmallTasks = head.layout === 'small-tasks' && isProgramInput;
      const ranges = divideRows(spool.length, hasSmallTasks ? 'small' : 'mixed', sideBytes, [
        ...fileStarts,
        ...starts,
      ]);
      for (const range of inOrder(ranges, order)) {
        await observer.prepare();
        const files = spool.read(range, order);
        runner.runUnsampled(task, budget, { ...task, files });
      }
    } finally {
      spool.discard();
    }
    return read;
  }

  #noteInput(name: string, coverage: Coverage): void {
    const known = this.inputs.get(name) ?? coverage;
    this.inputs.set(name, {
      // A pass that only measures a side of a join may stop after a few rows, so the largest count
      // is what was tested.
      rows: Math.max(known.rows, coverage.rows),
      share: Math.min(known.share, coverage.share),
      isWhole: known.isWhole && coverage.isWhole,
    });
  }

  async #report({ pass }: PassPlan): Promise<void> {
    const { progress, program } = this.#check;
    const { meter } = this.#options.budget;
    const { head } = this.#options;
    const ofLimit = Math.min(1, meter.read() / meter.limit);
    const ofPasses = (pass?.index ?? 0) / program.passes.length;
    if (head === undefined)
      progress({ kind: 'auditing', pass, share: Math.max(ofPasses, ofLimit) });
    else if (head.selection === 'first-rows') progress({ kind: 'comparing', share: ofLimit });
    await setImmediate();
  }
}
