// Runs the tasks of one pass for `lisping check`, on this thread, each within a budget of time or
// rows. As in `lisping run`, the tasks stream their input, and keep their output in temporary
// files.
//
// A `Pacer` decides which rows an attempt processes. For example, if a task turns out to be too
// slow after 1,000 rows, that attempt stops, the task's rows are counted, and a second attempt
// processes a sample of the rest. Unlike after a retry, the output of both attempts is kept.
import { join } from 'node:path';
import {
  counterOf,
  partName,
  sumCounters,
  withInput,
  type AnyJob,
  type Counters,
  type RecordRef,
  type TaskSlices,
} from '@lisping/core';
import { createFileWriter, localFile, type FileRef, type FileWriter } from '@lisping/io';
import {
  runMapAttempt,
  runReduceAttempt,
  type Attempt,
  type TaskResult,
  type TaskSettings,
} from '@lisping/runtime';
import { isOutOfBudget, type Budget } from '../budget.ts';
import type { Tracker } from '../guard.ts';
import type { Check } from '../request.ts';
import type { Change, Monitor } from './monitor.ts';
import { Pacer, type Pace } from './pacer.ts';

export type Task = MapTask | ReduceTask;

interface MapTask {
  readonly kind: 'map';
  readonly slices: TaskSlices<FileRef>;
  readonly bytes: number;
  /** For `runInPieces`: the number of rows after which each piece ends. */
  readonly cuts: readonly number[];
}

interface ReduceTask {
  readonly kind: 'reduce';
  readonly partition: number;
  readonly bytes: number;
}

export function mapTask(slices: TaskSlices<FileRef>, cuts: readonly number[] = [Infinity]): Task {
  const bytes = slices.reduce((sum, { range }) => sum + range.length, 0);
  return { kind: 'map', slices, bytes, cuts };
}

/** How much of its input a task has processed. */
export interface Coverage {
  readonly rows: number;
  /**
   * The processed fraction of the input, from 0 to 1. It is an estimate unless `isWhole` is true.
   */
  readonly share: number;
  readonly isWhole: boolean;
}

export interface TaskOptions extends Pick<Check, 'fileSystems' | 'onLate'> {
  readonly monitor: Monitor;
  readonly change: Change;
  /**
   * Returns the job for one attempt. It is called while the monitor observes the clock and the
   * other globals.
   */
  readonly createJob: () => AnyJob;
  readonly settings: Omit<TaskSettings, 'maps'>;
  /** If false, parts are encoded and then discarded. */
  readonly keepsParts: boolean;
}

/**
 * How long a task may work on its current row after its budget ends, as a fraction of the whole
 * check's limit.
 */
const GRACE_SHARE = 0.05;
/** The fraction of a task's remaining budget for counting its rows before a second attempt. */
const COUNTING_SHARE = 1 / 4;

const DISCARD: FileWriter = { write() {}, finish() {}, close() {} };

export class TaskRunner {
  /** The size of the map output for each reduce task. */
  readonly partitionBytes: number[];
  readonly #options: TaskOptions;
  readonly #counters: Counters[] = [];
  readonly #parts = new Map<Task, FileRef[]>();
  /**
   * The number of attempts that have stored map output. It is also the task number of the next map
   * attempt.
   */
  #maps = 0;
  /** The number of attempts so far, which makes the name of each part file unique. */
  #files = 0;
  /** The bytes that the running attempt has read before its pacer stopped. */
  #bytesRead = 0;
  #pacer: Pacer | undefined;

  constructor(options: TaskOptions) {
    this.#options = options;
    this.partitionBytes = Array.from({ length: options.settings.reduces }, () => 0);
  }

  get counters(): Counters {
    return sumCounters(this.#counters);
  }

  /**
   * Returns the parts in the order of these tasks. There is at least one, as the driver expects.
   */
  partsOf(tasks: readonly Task[]): FileRef[] {
    const parts = tasks.flatMap((task) => this.#parts.get(task) ?? []);
    if (parts.length > 0) return parts;
    const path = join(this.#options.settings.directory, 'empty');
    createFileWriter(path, path).finish();
    return [localFile(path, partName(0))];
  }

  /**
   * Divides a map task at its `cuts`, and runs each piece as a task of its own, without sampling.
   * For example, the cuts `[3, 21]` give one task for the first 3 rows, and one for the next 18.
   * `prepare` is called between two pieces.
   */
  async runInPieces(task: Task, budget: Budget, prepare: () => Promise<void>): Promise<Coverage> {
    let rows = 0;
    for (const end of task.kind === 'map' ? task.cuts : [Infinity]) {
      if (rows > 0) await prepare();
      const { taken, stop } = this.#attempt(task, budget, { kind: 'piece', start: rows, end });
      rows += taken;
      if (stop === 'spent') return { rows, share: 0, isWhole: false };
      if (stop === null) break;
    }
    return { rows, share: 1, isWhole: true };
  }

  /** Runs a task, on a sample of its rows if the budget does not cover them all. */
  run(task: Task, budget: Budget): Coverage {
    const first = this.#attempt(task, budget, { kind: 'first-attempt' });
    if (first.stop !== 'slow') return this.#coverageOf(task, first, null);
    const total = this.#count(task, budget.part(COUNTING_SHARE));
    const second = this.#attempt(task, budget, { kind: 'second-attempt', first, total });
    return this.#coverageOf(task, second, total);
  }

  /**
   * Returns how much of a task was processed: by rows if their `total` is known, and otherwise by
   * bytes.
   */
  #coverageOf(task: Task, last: Pacer, total: number | null): Coverage {
    const rows = last.takenInAll;
    if (last.stop !== 'spent' && last.skipped === 0) return { rows, share: 1, isWhole: true };
    const share =
      total === null
        ? Math.min(this.#bytesRead, bytesBefore(task, last.stoppedAt)) / Math.max(1, task.bytes)
        : rows / total;
    return { rows, share: Math.min(1, share), isWhole: false };
  }

  /**
   * Runs one attempt and keeps its output. Returns its pacer, which knows the rows taken and why it
   * has stopped.
   */
  #attempt(task: Task, budget: Budget, pace: Pace): Pacer {
    const { monitor, change, createJob, keepsParts, settings } = this.#options;
    const { meter } = budget;
    const path = join(settings.directory, `part-${this.#files++}`);
    const openPart = (): FileWriter => (keepsParts ? createTemporaryFile(path) : DISCARD);
    const storesSegments = task.kind === 'map' && settings.reduces > 0;
    const where = (): RecordRef | undefined => monitor.where();
    // The watchdog that detects hangs may restart a slow task, and each start needs a new pacer.
    let pacer = new Pacer(budget, pace, where);
    try {
      const result = monitor.runTask(budget, change, (tracker) => {
        meter.stopAt = Infinity;
        const job = withInput(createJob(), task.kind === 'map' ? task.slices[0].file.input : 0);
        this.#pacer = pacer = new Pacer(budget, pace, where);
        this.#bytesRead = 0;
        meter.stopAt = Math.max(budget.end, meter.read()) + GRACE_SHARE * meter.limit;
        const output = storesSegments ? undefined : openPart;
        return this.#execute(task, paced(job, pacer, budget), settings, output, tracker);
      });
      this.#keep(task, result, pacer, path);
    } catch (error) {
      if (!isOutOfBudget(error)) throw error;
      pacer.end('spent'); // the attempt's output is lost
    }
    meter.stopAt = Infinity;
    return pacer;
  }

  #keep(task: Task, result: TaskResult, { taken }: Pacer, path: string): void {
    const ofInput = task.kind === 'map' && { [counterOf('mapInputRecords')]: taken };
    this.#counters.push({ ...result.counters, ...ofInput });
    if (result.kind === 'mapped') {
      this.#maps++;
      for (const [partition, bytes] of result.lengths.entries())
        this.partitionBytes[partition] = bytes + (this.partitionBytes[partition] ?? 0);
    } else if (this.#options.keepsParts) {
      const part = localFile(path, result.part.name);
      this.#parts.set(task, [...(this.#parts.get(task) ?? []), part]);
    }
  }

  /** Returns the number of a task's rows or keys, or null if the budget does not suffice. */
  #count(task: Task, budget: Budget): number | null {
    const { monitor, change, createJob, settings } = this.#options;
    const { meter } = budget;
    const isMap = task.kind === 'map';
    try {
      return monitor.runTask(budget, change, (tracker) => {
        let count = 0;
        const add = (): void => {
          count++;
          meter.tick(0);
        };
        const job = withInput(createJob(), isMap ? task.slices[0].file.input : 0);
        const counting = { ...job, ...WITHOUT_HOOKS, map: add, reduce: isMap ? null : add };
        const unshuffled = isMap ? { ...settings, reduces: 0 } : settings;
        meter.stopAt = budget.end;
        this.#execute(task, counting, unshuffled, () => DISCARD, tracker);
        return count;
      });
    } catch (error) {
      if (isOutOfBudget(error)) return null;
      throw error;
    } finally {
      meter.stopAt = Infinity;
    }
  }

  /** Runs one attempt of a task. Without `openPart`, the output goes to the segment store. */
  #execute(
    task: Task,
    job: AnyJob,
    settings: TaskOptions['settings'],
    openPart: (() => FileWriter) | undefined,
    tracker: Tracker,
  ): TaskResult {
    const { fileSystems, onLate = () => {} } = this.#options;
    const attempt: Attempt = {
      job,
      settings: { ...settings, maps: this.#maps },
      task: task.kind === 'map' ? this.#maps : task.partition,
      number: 0,
      sink: openPart && { open: openPart, writeIndex() {} },
      onAttempt() {},
      onLate,
      onRead: (bytes) => {
        tracker.step();
        if (this.#pacer?.stop === null) this.#bytesRead = bytes;
      },
    };
    const trackPosition = (where: Tracker['where']): void => void (tracker.where = where);
    if (task.kind === 'reduce')
      return runReduceAttempt(attempt, { kind: 'reduce', task: task.partition }, { trackPosition });
    const reading = { open: fileSystems.open, currentRecord: undefined, trackPosition };
    return runMapAttempt(attempt, { slices: task.slices, ...reading });
  }
}

/**
 * Returns the bytes of a map task's input that precede a record. The reader may have read much
 * further ahead.
 */
function bytesBefore(task: Task, record: RecordRef | undefined): number {
  if (task.kind === 'reduce' || record === undefined) return 0;
  let bytes = 0;
  for (const { file, range } of task.slices) {
    const end = range.start + range.length;
    // In a compressed file, offsets count decompressed bytes, and so may lie beyond the end of the
    // last range.
    const isInRange = record.offset >= range.start && (record.offset < end || end >= file.size);
    if (file.path === record.input && isInRange) return bytes + record.offset - range.start;
    bytes += range.length;
  }
  return 0;
}

const WITHOUT_HOOKS = { mapSetup: null, mapCleanup: null, reduceSetup: null, reduceCleanup: null };

/**
 * Creates a writer that never syncs its file to disk, since a temporary part need not be durable.
 */
function createTemporaryFile(path: string): FileWriter {
  const writer = createFileWriter(path, path);
  return { ...writer, finish: () => writer.finish() };
}

/**
 * Returns a job that processes only the rows and keys that the pacer selects. A call of `map` or
 * `reduce` that exceeds the budget is interrupted, and stops the pacer.
 */
function paced(job: AnyJob, pacer: Pacer, { meter }: Budget): AnyJob {
  const { map, reduce } = job;
  const endIfOutOfBudget = (error: unknown): void => {
    if (!isOutOfBudget(error)) throw error;
    pacer.end('spent');
  };
  return {
    ...job,
    map(row, emit, context) {
      try {
        if (pacer.takesNext()) map(row, emit, context);
      } catch (error) {
        endIfOutOfBudget(error);
      }
      if (pacer.stop !== null) context.skipRest?.();
    },
    reduce:
      reduce &&
      ((key, values, emit, context) => {
        // Check the budget on each emitted row, since one key of a join can produce any number of
        // rows.
        const metered: typeof emit = (row, value) => {
          meter.tick();
          emit(row, value);
        };
        try {
          if (pacer.takesNext()) reduce(key, values, metered, context);
        } catch (error) {
          endIfOutOfBudget(error);
        }
      }),
  };
}
