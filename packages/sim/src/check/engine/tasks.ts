// Runs the tasks of one pass for `lisping check`, on this thread, each within a budget of time or
// rows. As in `lisping run`, the tasks stream their input, and keep their output in temporary
// files.
//
// A `Pacer` decides which rows an attempt processes. For example, if a task turns out to be too
// slow after 1,000 rows, that attempt stops, the task's rows are counted, and a second attempt
// processes a sample of the rest. Unlike after a retry, the output of both attempts is kept.
//
// A run whose output is compared with another's must not skip rows, so its tasks have no pacer.
// They throw once the budget is spent.
import { join } from 'node:path';
import {
  counterOf,
  errorCode,
  partName,
  sumCounters,
  withInput,
  type AnyJob,
  type Counters,
  type MapFile,
  type RecordRef,
  type TaskSlices,
} from '@lisping/core';
import { createRowCodec } from '@lisping/core/formats';
import { createFileWriter, localFile, type FileRef, type FileWriter } from '@lisping/storage/io';
import {
  runMapAttempt,
  runReduceAttempt,
  type Attempt,
  type TaskResult,
  type TaskSettings,
} from '@lisping/runtime/local';
import { isOutOfBudget, outOfBudgetError, type Budget, type Meter } from '../budget.ts';
import type { Tracker } from '../guard.ts';
import type { Check } from '../request.ts';
import type { Change, Monitor } from './monitor.ts';
import { Pacer, type Pace } from './pacer.ts';
import { Spool } from './spool.ts';

export type Task = MapTask | ReduceTask;

export interface MapTask {
  readonly kind: 'map';
  readonly slices: TaskSlices<FileRef>;
  readonly bytes: number;
  /** In a compared run, the task reads only its first rows, up to this many. */
  readonly rowsMax: number;
}

/** A part of a map task. With `files`, it reads those instead of its slices. */
interface Piece extends MapTask {
  readonly files?: MapFile[];
}

interface ReduceTask {
  readonly kind: 'reduce';
  readonly partition: number;
  readonly bytes: number;
}

export function mapTask(slices: TaskSlices<FileRef>, rowsMax: number = Infinity): MapTask {
  const bytes = slices.reduce((sum, { range }) => sum + range.length, 0);
  return { kind: 'map', slices, bytes, rowsMax };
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

/** The rows that a task of a compared run has read. */
export interface RowsRead {
  rows: number;
  /** False if the task has stopped at its `rowsMax`, before the end of its input. */
  isWhole: boolean;
}

/** Where an attempt gets its records and puts its output. */
interface AttemptIo {
  /** [default: the slices of the task] */
  readonly files?: MapFile[] | undefined;
  /** [default: the output goes to the segment store] */
  readonly openPart: (() => FileWriter) | undefined;
}

export interface TaskOptions extends Pick<Check, 'fileSystems' | 'onLate' | 'limitGarbage'> {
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
const LAST_ROW_SHARE = 0.05;
/** The fraction of a task's remaining budget for counting its rows before a second attempt. */
const COUNTING_SHARE = 1 / 4;

/** `spool` reports at most this many records at which to begin a task, since a task is costly. */
const STARTS_MAX = 128;

const DISCARD: FileWriter = { write() {}, finish() {}, close() {} };
const NO_OUTPUT: AttemptIo = { openPart: () => DISCARD };

export class TaskRunner {
  /** The size of the map output for each reduce task. */
  readonly partitionBytes: number[];
  readonly #options: TaskOptions;
  readonly #counters: Counters[] = [];
  readonly #parts = new Map<Task, FileRef[]>();
  /**
   * The number of map attempts whose output is kept. It is also the task number of the next one.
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
   * Runs a task of a compared run, without sampling. With a `piece`, it runs only that part of a
   * map task, as a task of its own.
   *
   * @throws An error that `isOutOfBudget`, once the budget is spent.
   */
  runUnsampled(task: Task, budget: Budget, piece?: Piece): RowsRead {
    const { settings } = this.#options;
    const { openPart, path } = this.#nextOutput(task);
    const own = piece ?? task;
    this.#options.limitGarbage();
    const { read, result, isKept } = this.#within(budget, own, (job, tracker) => {
      const { job: limited, read } = withRowLimit(job, own, budget);
      const result = this.#execute(
        own,
        limited,
        settings,
        { files: piece?.files, openPart },
        tracker,
      );
      // The divided run makes its tasks from records, so it has none for an empty file. A job may
      // emit at the end of each task, so the undivided run must drop the output of such a task.
      const isKept = task.kind === 'reduce' || read.rows > 0 || job.independentOfSplits;
      return { read, result, isKept };
    });
    if (isKept) this.#keep(task, result, read.rows, path);
    return read;
  }

  /**
   * Parses the records of a map task into a spool, without giving them to the program. `isStart`
   * selects, by their offsets, the records at which the caller wants a task to begin. `starts` has
   * the numbers of those records in the spool.
   *
   * @throws An error that `isOutOfBudget`, once the budget is spent.
   */
  spool(
    task: MapTask,
    budget: Budget,
    isStart: (offset: number) => boolean,
  ): { spool: Spool; read: RowsRead; starts: number[] } {
    const { settings } = this.#options;
    return this.#within(budget, task, (job, tracker) => {
      const spool = new Spool(settings.directory, createRowCodec(job.rowColumns));
      const starts: number[] = [];
      const map: AnyJob['map'] = (record, _emit, context) => {
        const { file, offset } = context.input;
        if (starts.length < STARTS_MAX && isStart(offset)) starts.push(spool.length);
        spool.add(record, offset, { path: file, base: context.base?.() });
      };
      const limited = withRowLimit({ ...job, ...WITHOUT_HOOKS, map, reduce: null }, task, budget);
      this.#execute(task, limited.job, { ...settings, reduces: 0 }, NO_OUTPUT, tracker);
      spool.flush();
      return { spool, read: limited.read, starts };
    });
  }

  /**
   * Calls `work` with a new job for the task, under the monitor.
   *
   * @throws An error that `isOutOfBudget`, once the budget is spent.
   */
  #within<T>(budget: Budget, task: Task, work: (job: AnyJob, tracker: Tracker) => T): T {
    const { monitor, change } = this.#options;
    const { meter } = budget;
    try {
      const result = monitor.runTask(budget, change, (tracker) => {
        meter.stopAt = Infinity;
        const job = this.#createJob(task);
        meter.stopAt = budget.end;
        return work(job, tracker);
      });
      // A user's function may have caught the meter's error, and so have lost rows.
      if (meter.spent > budget.end) throw outOfBudgetError();
      return result;
    } catch (error) {
      // It may also have thrown an error of its own in place of the meter's.
      const mayHideBudget = errorCode(error) === 'LISPING_E_JOB_THREW' && meter.spent > budget.end;
      throw mayHideBudget ? outOfBudgetError() : error;
    } finally {
      meter.stopAt = Infinity;
    }
  }

  #createJob(task: Task): AnyJob {
    const input = task.kind === 'map' ? task.slices[0].file.input : 0;
    return withInput(this.#options.createJob(), input);
  }

  /** Returns the path of the next attempt's part, and how to open it if the attempt writes one. */
  #nextOutput(task: Task): Pick<AttemptIo, 'openPart'> & { readonly path: string } {
    const { keepsParts, settings } = this.#options;
    const path = join(settings.directory, `part-${this.#files++}`);
    if (task.kind === 'map' && settings.reduces > 0) return { path, openPart: undefined };
    return { path, openPart: () => (keepsParts ? createTemporaryFile(path) : DISCARD) };
  }

  /** Runs a task on every row, and stops if the budget is spent before the last. */
  runFromStart(task: Task, budget: Budget): Coverage {
    return this.#coverageOf(task, this.#attempt(task, budget, { kind: 'only-attempt' }), null);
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
    const { monitor, change, settings } = this.#options;
    const { meter } = budget;
    const { path, openPart } = this.#nextOutput(task);
    const where = (): RecordRef | undefined => monitor.where();
    // The watchdog that detects hangs may restart a slow task, and each start needs a new pacer.
    let pacer = new Pacer(budget, pace, where);
    try {
      const result = monitor.runTask(budget, change, (tracker) => {
        meter.stopAt = Infinity;
        const job = this.#createJob(task);
        this.#pacer = pacer = new Pacer(budget, pace, where);
        this.#bytesRead = 0;
        meter.stopAt = Math.max(budget.end, meter.read()) + LAST_ROW_SHARE * meter.limit;
        return this.#execute(task, paced(job, pacer, budget), settings, { openPart }, tracker);
      });
      this.#keep(task, result, pacer.taken, path);
    } catch (error) {
      if (!isOutOfBudget(error)) throw error;
      pacer.end('spent'); // the attempt's output is lost
    }
    meter.stopAt = Infinity;
    return pacer;
  }

  #keep(task: Task, result: TaskResult, taken: number, path: string): void {
    const ofInput = task.kind === 'map' && { [counterOf('mapInputRecords')]: taken };
    this.#counters.push({ ...result.counters, ...ofInput });
    if (task.kind === 'map') this.#maps++;
    if (result.kind === 'mapped') {
      for (const [partition, bytes] of result.lengths.entries())
        this.partitionBytes[partition] = bytes + (this.partitionBytes[partition] ?? 0);
    } else if (this.#options.keepsParts) {
      this.#parts.getOrInsert(task, []).push(localFile(path, result.part.name));
    }
  }

  /** Returns the number of a task's rows or keys, or null if the budget does not suffice. */
  #count(task: Task, budget: Budget): number | null {
    const { settings } = this.#options;
    const isMap = task.kind === 'map';
    try {
      return this.#within(budget, task, (job, tracker) => {
        let count = 0;
        const add = (): void => {
          count++;
          budget.meter.tick(0);
        };
        const counting = { ...job, ...WITHOUT_HOOKS, map: add, reduce: isMap ? null : add };
        const unshuffled = isMap ? { ...settings, reduces: 0 } : settings;
        this.#execute(task, counting, unshuffled, NO_OUTPUT, tracker);
        return count;
      });
    } catch (error) {
      if (isOutOfBudget(error)) return null;
      throw error;
    }
  }

  /** Runs one attempt of a task. */
  #execute(
    task: Task,
    job: AnyJob,
    settings: TaskOptions['settings'],
    { files, openPart }: AttemptIo,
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
    return runMapAttempt(attempt, {
      slices: startingWith(files?.[0], task.slices),
      files,
      ...reading,
    });
  }
}

/**
 * Returns the slices of a task that reads spooled records. In `mapSetup`, `context.input.file` is
 * the path of the task's first slice. So that slice gets the path of the task's first record.
 */
function startingWith(
  first: MapFile | undefined,
  slices: TaskSlices<FileRef>,
): TaskSlices<FileRef> {
  const [{ file, range }] = slices;
  return first === undefined ? slices : [{ file: { ...file, path: first.path }, range }];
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
 * Returns a job that meters its rows and stops after the task's `rowsMax`, and the count of the
 * rows that it has read.
 */
function withRowLimit(job: AnyJob, task: Task, { meter }: Budget): { job: AnyJob; read: RowsRead } {
  const read: RowsRead = { rows: 0, isWhole: true };
  const rowsMax = task.kind === 'map' ? task.rowsMax : Infinity;
  const map: AnyJob['map'] = (row, emit, context) => {
    if (read.rows >= rowsMax) {
      read.isWhole = false;
      context.skipRest?.();
      return;
    }
    read.rows++;
    meter.tick();
    return job.map(row, emit, context);
  };
  const reduce: AnyJob['reduce'] =
    job.reduce &&
    ((key, values, emit, context) => {
      meter.tick();
      return job.reduce?.(key, values, metered(emit, meter), context);
    });
  const { source } = job;
  // `skipRest` ends only the reading of files, and a source may have any number of records.
  const untilLimit = function* (): Generator<unknown> {
    for (const record of typeof source === 'function' ? source() : (source ?? [])) {
      yield record;
      if (!read.isWhole) return;
    }
  };
  return { job: { ...job, map, reduce, source: source && untilLimit }, read };
}

type Emit = Parameters<AnyJob['map']>[1];

/**
 * Checks the budget on each emitted row, since one key of a join can produce any number of rows.
 */
function metered(emit: Emit, meter: Meter): Emit {
  return (row, value) => {
    meter.tick();
    emit(row, value);
  };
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
        try {
          if (pacer.takesNext()) reduce(key, values, metered(emit, meter), context);
        } catch (error) {
          endIfOutOfBudget(error);
        }
      }),
  };
}
