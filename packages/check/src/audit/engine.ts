// An engine that runs a dataset program on this thread, within a budget. It divides the budget among passes,
// inputs and tasks, and knows which results are those of a real run.
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import {
  isDefaultInput,
  isLispingError,
  slicesOf,
  type AnyJob,
  type LispingError,
  type PassOutline,
  type PassRef,
  type TaskSlices,
} from '@lisping/core';
import { pathsOf, type Engine, type PassPlan, type PassResult } from '@lisping/driver';
import type { FileRef } from '@lisping/io';
import type { Budget } from '../budget.ts';
import { totalBytes, type Check } from '../request.ts';
import { spread } from '../sample/read.ts';
import type { Change, Monitor } from './monitor.ts';
import { TaskRunner, type Coverage, type Task } from './tasks.ts';

/** Supplies the code of one pass, and may test it when its tasks have ended. */
export interface PassObserver {
  /** Returns a job with fresh variables, for one attempt. */
  createJob(): AnyJob;
  /** `files` has the paths of the side files. Returns false to end the run. */
  finish?(files: Readonly<Record<string, string>>): boolean;
}

export interface EngineOptions {
  readonly monitor: Monitor;
  readonly budget: Budget;
  readonly observe: (plan: PassPlan) => PassObserver;
  readonly change?: Change | undefined;
  /**
   * Reads only this many rows from the start of each input, and keeps the outputs. Two such runs read the
   * same rows, so the run ends if the budget does not suffice.
   */
  readonly headRows?: number;
}

export interface TaskFailure {
  readonly error: LispingError;
  readonly pass: PassRef | undefined;
  /** A real run would give the task the row or the group on which it has failed. */
  readonly isCertain: boolean;
}

/** As much as `lisping run` has by default. */
const MEMORY_BYTES = 512 * 2 ** 20;
/** The driver then divides an input among this many tasks, which spreads the rows that are read. */
const PARALLELISM = 4;
/** To divide CSV, the driver reads all of it first. */
const DIVIDED_BYTES_MAX = 2 ** 31;
/**
 * The share of what is left that the map or the reduce phase of a pass may spend. A phase does not know what later
 * ones will cost. It takes the larger share if they will get few rows: it is the last one, or it combines its rows
 * and every input has been read. So a scan with an aggregate may take 0.9 × 0.85 of the limit.
 */
const PHASE_SHARE = 0.6;
const FINAL_PHASE_SHARE = 0.85;
/** With a smaller share, a task would spend most of it on starting. */
const TASK_SHARE_MIN = 1 / 16;
const HEAD_FILES_MAX = 8;
/** Stands for the name of an input, for the rows of `fromRows()`. */
const ROWS_OF_PROGRAM = '';

export class BudgetedEngine implements Engine {
  readonly parallelism: number;
  readonly taskMemoryBytes: number = MEMORY_BYTES / 2;
  /** The error that has ended the run. */
  failure: TaskFailure | undefined;
  /** For each input of the program: what the pass that read the least of it has processed. */
  readonly inputs: Map<string, Coverage> = new Map();
  /** The indexes of the passes that have left out rows or keys to save time. */
  readonly cutShort: Set<number> = new Set();
  readonly #check: Check;
  readonly #options: EngineOptions;
  #isPartial = false;

  constructor(check: Check, options: EngineOptions) {
    this.#check = check;
    this.#options = options;
    const isDivided =
      options.headRows === undefined && totalBytes(check.request.inputs) <= DIVIDED_BYTES_MAX;
    this.parallelism = isDivided ? PARALLELISM : 1;
  }

  /** Whether any row, key or round has been left out to save time. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  /** Later passes then do not get the rows of a real run. */
  noteLoopEndedEarly(): void {
    this.#isPartial = true;
  }

  async runPass(plan: PassPlan): Promise<PassResult> {
    const { fileSystems, onLate, copies, watchers, locate } = this.#check;
    const { monitor, observe, change = {}, headRows } = this.#options;
    const directory = mkdtempSync(join(this.#check.directory(), 'pass-'));
    const files = pathsOf(await copies.ofSideFiles(plan.sideFiles));
    const observer = observe(plan);
    const { index, reduces, parameters } = plan;
    const runner = new TaskRunner({
      fileSystems,
      onLate,
      monitor,
      change,
      createJob: () => observer.createJob(),
      keepsParts: plan.directory === null || headRows !== undefined,
      settings: {
        index,
        reduces,
        parameters,
        files,
        directory,
        displayPath: directory,
        memoryBytes: reduces === 0 ? MEMORY_BYTES : MEMORY_BYTES / 2,
        capturesResults: false,
      },
    });
    const tasks = await this.#runPhases(plan, runner);
    const isSpoiled = headRows !== undefined && this.isPartial;
    const goesOn = tasks !== null && !isSpoiled && (observer.finish?.(files) ?? true);
    return {
      parts: goesOn ? runner.partsOf(tasks).map((file) => ({ file })) : null,
      counters: watchers.reportUnbundled(runner.counters, locate, files),
      isPartial: this.isPartial,
      // A request that is pending at the end would be taken for the job's.
      discard: async () => rmSync(directory, { recursive: true }),
    };
  }

  /** Returns the tasks that write the parts, or null after a failure. */
  async #runPhases(plan: PassPlan, runner: TaskRunner): Promise<readonly Task[] | null> {
    const maps = this.#mapsOf(plan);
    const mapBudget = this.#budgetOf(plan, 'map');
    // A small input goes first, so that it is likely to be read whole, and a join finds its matches.
    const inputs = [...plan.inputs.keys()]
      .map((input) => ({ input, tasks: maps.filter((task) => inputOf(task) === input) }))
      .filter(({ tasks }) => tasks.length > 0)
      .sort((a, b) => bytesOf(a.tasks) - bytesOf(b.tasks));
    for (const [at, { input, tasks }] of inputs.entries()) {
      const origin = plan.inputs[input]?.origin;
      const name = origin === null ? ROWS_OF_PROGRAM : origin?.input;
      const budget = mapBudget.part(1 / (inputs.length - at));
      const coverage = await this.#runTasks(plan, runner, tasks, budget, origin?.input);
      if (coverage === null) return null;
      if (name !== undefined) this.#noteInput(name, coverage);
    }
    if (plan.reduces === 0) return maps;
    const reduces = runner.partitionBytes.map((bytes, partition): Task => ({
      kind: 'reduce',
      partition,
      bytes,
    }));
    const reduced = await this.#runTasks(plan, runner, reduces, this.#budgetOf(plan, 'reduce'));
    return reduced === null ? null : reduces;
  }

  #budgetOf(plan: PassPlan, phase: Task['kind']): Budget {
    const { passes } = this.#check.program;
    const later = passes.slice(plan.mainIndex + 1);
    const isLast =
      later.length === 0 && plan.directory !== null && (phase === 'reduce' || plan.reduces === 0);
    const readsInput = ({ inputs }: PassOutline): boolean =>
      inputs.some((input) => isDefaultInput(input) && input.origin?.input !== undefined);
    const leavesLittle = phase === 'map' && plan.hasCombine && !later.some(readsInput);
    return this.#options.budget.part(isLast || leavesLittle ? FINAL_PHASE_SHARE : PHASE_SHARE);
  }

  #mapsOf(plan: PassPlan): Task[] {
    const splits = plan.splits.map((split) => slicesOf(split, plan.files));
    const tasks = plan.inputs.flatMap(({ origin }, input) => {
      const own = splits.filter(([{ file }]) => file.input === input);
      if (this.#options.headRows !== undefined)
        return origin?.input === undefined ? own : headsOf(own);
      // Each task would spend its share on loading the same tables.
      return hasBroadcasts(plan, this.#check) ? inOneTask(own) : own;
    });
    return tasks.map((slices) => ({
      kind: 'map',
      slices,
      bytes: slices.reduce((sum, { range }) => sum + range.length, 0),
    }));
  }

  /** `input` is the name of the program's input that the tasks read, if they do. Returns null after a failure. */
  async #runTasks(
    plan: PassPlan,
    runner: TaskRunner,
    tasks: readonly Task[],
    budget: Budget,
    input?: string,
  ): Promise<Coverage | null> {
    const { headRows, budget: whole } = this.#options;
    const readsOnlyInput = input !== undefined && !hasBroadcasts(plan, this.#check);
    const isCertain = readsOnlyInput || !this.isPartial;
    const total = bytesOf(tasks);
    let bytesLeft = total;
    let bytesRead = 0;
    let rows = 0;
    let isWhole = true;
    for (const [at, task] of inSpreadOrder(tasks).entries()) {
      await this.#report(plan);
      if (at > 0 && headRows === undefined && budget.isSpent()) {
        isWhole = false;
        break;
      }
      // Twice its fair share, so that a task that is slower than the others need not stop.
      const share = bytesLeft === 0 ? 1 : (2 * task.bytes) / (bytesLeft + task.bytes);
      bytesLeft -= task.bytes;
      try {
        const coverage =
          headRows === undefined
            ? runner.run(task, budget.part(Math.max(share, TASK_SHARE_MIN)))
            : runner.run(task, whole, input === undefined ? Infinity : headRows / tasks.length);
        rows += coverage.rows;
        bytesRead += coverage.share * task.bytes;
        isWhole &&= coverage.isWhole;
      } catch (error) {
        if (!isLispingError(error)) throw error;
        this.failure = { error, pass: plan.pass, isCertain };
        return null;
      }
    }
    this.#isPartial ||= !isWhole;
    if (!isWhole) this.cutShort.add(plan.mainIndex);
    return { rows, share: isWhole ? 1 : bytesRead / Math.max(1, total), isWhole };
  }

  #noteInput(name: string, coverage: Coverage): void {
    const known = this.inputs.get(name);
    // A trial may stop by itself, and then has seen few of the rows.
    const isLess = known === undefined || coverage.share < known.share;
    if (isLess || (coverage.share === known.share && coverage.rows > known.rows))
      this.inputs.set(name, coverage);
  }

  async #report({ pass }: PassPlan): Promise<void> {
    const { progress, program } = this.#check;
    const { meter } = this.#options.budget;
    const share = Math.max((pass?.index ?? 0) / program.passes.length, meter.read() / meter.limit);
    if (this.#options.headRows === undefined) progress({ kind: 'auditing', pass, share });
    await setImmediate();
  }
}

type Split = TaskSlices<FileRef>;

/** Returns the first range of a few files. */
function headsOf(splits: readonly Split[]): Split[] {
  const slices = splits.flat();
  const heads = slices.filter(({ file }, at) => file !== slices[at - 1]?.file);
  return spread(heads, HEAD_FILES_MAX).map((slice) => [slice]);
}

function inOneTask(splits: readonly Split[]): Split[] {
  const [first, ...rest] = inSpreadOrder(splits).flat();
  return first === undefined ? [] : [[first, ...rest]];
}

function hasBroadcasts({ sideFiles }: PassPlan, { request }: Check): boolean {
  return Object.keys(sideFiles).some((name) => !Object.hasOwn(request.inputs.sideFiles, name));
}

function inputOf(task: Task): number | undefined {
  return task.kind === 'map' ? (task.slices[0].file.input ?? 0) : undefined;
}

function bytesOf(tasks: readonly Task[]): number {
  return tasks.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Orders items so that any first few of them are spread evenly, as the van der Corput sequence is. */
function inSpreadOrder<T>(items: readonly T[]): T[] {
  const rankOf = (index: number): number => {
    let rank = 0;
    for (let bits = index, weight = 0.5; bits > 0; bits >>= 1, weight /= 2)
      rank += (bits & 1) * weight;
    return rank;
  };
  return items
    .map((item, index) => ({ item, rank: rankOf(index) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}
