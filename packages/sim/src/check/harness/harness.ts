// Runs one pass of a job over parsed records, in memory, with core's task runner and codecs.
//
// A `Subject` is the pass under test with its records, and a `Plan` is one legal way to run it. A
// property, which is a claim about a correct job, is tested by comparing the outcomes of several
// plans. For example, `subject.run({ splits: [[a, b]] })` and `subject.run({ splits: [[a], [b]] })`
// must give the same lines.
import {
  borrowsBuffers,
  compareStrings,
  createMapTask,
  executeReduce,
  isLispingError,
  isOutputFormat,
  recordText,
  segmentSource,
  sumCounters,
  type AnyJob,
  type Codec,
  type Context,
  type Counters,
  LispingError,
  type Segment,
  type SourceRef,
  type TaskConfig,
} from '@lisping/core';
import type { RunSettings } from '@lisping/runtime/driver';
import { createRowCodec } from '@lisping/core/formats';
import {
  blockSideEffects,
  Draws,
  withGroupSteps,
  type SideEffect,
} from '@lisping/runtime/host/instruments';
import { isOutOfBudget, outOfBudgetError, type Budget } from '../budget.ts';
import { CALL_TIMEOUT_MS, guarded, type Tracker } from '../guard.ts';
import { realNow } from '../instrument/timers.ts';
import { snapshot, type InputRecord } from '../records.ts';
import type { CheckProgress } from '../result.ts';

/** Applies `combine` to groupings of one key's values, and returns the values for the reducer. */
export type Regroup = (
  values: readonly unknown[],
  combine: (values: readonly unknown[]) => unknown[],
) => readonly unknown[];

/** How to run a pass. The defaults are those of `lisping run`. */
export interface Plan {
  /** The records of each map task. As on a cluster, a new task also starts with each file. */
  readonly splits: readonly (readonly InputRecord[])[];
  /** Ignored for a map-only job. [default: the subject's] */
  readonly reduces?: number;
  /** How a combine function is applied in each map task. A fold is not affected. [default: once] */
  readonly combine?: 'never' | 'once' | Regroup;
  /** The order of each key's values, unless the job sorts them. [default: by task, as emitted] */
  readonly valueOrder?: 'reversed' | 'ascending' | 'descending' | { readonly seed: string };
  readonly attempt?: number;
  /** One instance of the job for all tasks. [default: `subject.instantiate()` for each task] */
  readonly instance?: AnyJob;
  /** Changes the job of each task, for example to observe its functions. */
  readonly adapt?: (job: AnyJob) => AnyJob;
  /** Called before each record is mapped. */
  readonly onRecord?: (record: InputRecord) => void;
  /** Called when a slow run starts over with more time. */
  readonly onRestart?: () => void;
  /** How long the job may spend on one record, key or value. [default: the subject's] */
  readonly timeoutMs?: number;
}

/** The result of a run. After an error it has no output. */
export interface Outcome {
  /** The lines of all parts, in order. */
  readonly lines: readonly string[];
  /** Present if the lines are encoded for a later pass. Comparisons still use the exact lines. */
  readonly showLine?: AnyJob['showLine'];
  readonly parts: readonly Uint8Array[];
  readonly counters: Counters;
  /** `LISPING_E_TASK_STUCK` for a timeout, and `LISPING_E_TASK_DIED` for `process.exit()`. */
  readonly error: LispingError | null;
  /** Whether the job has setup or cleanup functions, or used `context.task` or `context.random`. */
  readonly usesTaskContext: boolean;
}

/** A pair as `map` emitted it. */
export interface Pair {
  readonly key: unknown;
  readonly value: unknown;
  /** The encoded key, with one character for each byte. */
  readonly keyBytes: string;
}

/** What earlier runs of a pass have observed. */
interface History {
  /** The number of pairs that each record gave when it was first mapped. */
  readonly firstPairs: Map<InputRecord, number>;
  /** The slowest of the largest runs so far, from which the next run's duration is estimated. */
  slowest?: { readonly records: number; readonly ms: number };
  /**
   * While it is set, a run that begins or continues after its end throws an error that
   * `isOutOfBudget`.
   */
  budget?: Budget | undefined;
  /** The first side effect, and the run that had it. */
  blocked?: { readonly plan: Plan; readonly effect: SideEffect };
}

export interface SubjectOptions extends Pick<TaskConfig, 'parameters' | 'files' | 'onLate'> {
  readonly pass: number;
  /** The job of the pass. Its `instantiate`, if present, evaluates the job file again. */
  readonly job: AnyJob;
  readonly records: readonly InputRecord[];
  readonly seed: string;
  readonly reduces: number;
  /** The passes that follow it in the program. [default: none] */
  readonly later?: readonly AnyJob[];
  /**
   * What earlier runs have observed. Subjects that test the same pass on different records share
   * it.
   */
  readonly history?: History;
  /** How long the job may spend on one record, key or value. [default: 5,000] */
  readonly taskTimeoutMs?: number | undefined;
  /** The variables of `--env`. */
  readonly env?: RunSettings['env'];
  /** Finds the place in the job's source at which an error was created. */
  readonly locate: (error: unknown) => SourceRef | undefined;
  readonly progress: (progress: CheckProgress) => void;
}

/** One pass of a job, and the records on which it is tested. */
export interface Subject extends SubjectOptions {
  /** Returns the job with fresh module-level state, or `job` itself if that is not possible. */
  readonly instantiate: () => AnyJob;
  /** Runs the pass. A side effect is blocked, and is the error `LISPING_E_SIDE_EFFECT`. */
  readonly run: (plan: Plan) => Outcome;
  readonly history: History;
  /** Returns the pairs that `map` emits for a record, up to any error. */
  readonly pairsOf: (record: InputRecord) => readonly Pair[];
}

export function createSubject(options: SubjectOptions): Subject {
  const { job, records } = options;
  const pairs = new WeakMap<InputRecord, Pair[]>();
  let hasMapped = false;
  const subject: Subject = {
    ...options,
    instantiate: () => job.instantiate?.() ?? job,
    run: (plan) => runWithoutSideEffects(subject, plan),
    history: options.history ?? { firstPairs: new Map() },
    pairsOf(record) {
      if (!hasMapped) collectPairs(subject, records, pairs);
      hasMapped = true;
      if (!pairs.has(record)) collectPairs(subject, [record], pairs);
      return pairs.get(record) ?? [];
    },
  };
  return subject;
}

/**
 * Returns true if the job has a setup or cleanup function, and so is meant to keep state during a
 * task.
 */
export function keepsTaskState(job: AnyJob): boolean {
  return (job.mapSetup ?? job.mapCleanup ?? job.reduceSetup ?? job.reduceCleanup) !== null;
}

/** Returns a key or value in its encoded form, with one character for each byte. */
export function encodedText(codec: Codec<unknown>, item: unknown): string {
  return Buffer.from(codec.encode(item)).toString('latin1');
}

/** Returns values in the order of `sortValues`. */
export function sortedByBytes(codec: Codec<unknown>, values: readonly unknown[]): unknown[] {
  return values
    .map((value) => ({ value, bytes: value === undefined ? '' : encodedText(codec, value) }))
    .sort((a, b) => compareStrings(a.bytes, b.bytes))
    .map(({ value }) => value);
}

/** Returns a value as it arrives after the shuffle. */
export function roundTrip(codec: Codec<unknown>, value: unknown): unknown {
  return value === undefined ? value : codec.decode(Buffer.from(codec.encode(value)));
}

/** Returns a copy of a key or value that stays as it is when the job goes on. */
function copyOf(codec: Codec<unknown>, item: unknown): unknown {
  return borrowsBuffers(codec) ? roundTrip(codec, item) : snapshot(item);
}

/**
 * Returns the function that gives the row which a pass has emitted. A dataset encodes its
 * intermediate rows.
 */
function createOutputDecoder({ output, rowColumns }: AnyJob): (emitted: unknown) => unknown {
  const isEncoded = output !== null && !isOutputFormat(output) && borrowsBuffers(output);
  if (!isEncoded) return (emitted) => emitted;
  const codec = createRowCodec(rowColumns);
  return (emitted) => codec.fromText(Buffer.from(output.encode(emitted)).toString());
}

/**
 * Returns a plan whose `reduce` also reports what it emits for each key, and emits only what is
 * kept.
 */
export function watchingReduce<P extends Plan>(
  plan: P,
  keeps: (group: Pick<Pair, 'key' | 'keyBytes'>, pair: readonly [unknown, unknown]) => boolean,
): P {
  const adapt = (task: AnyJob): AnyJob => {
    const job = plan.adapt?.(task) ?? task;
    const decode = createOutputDecoder(job);
    // A dataset keeps the first `emit` of a task, so the key cannot be bound to it.
    let group: Pick<Pair, 'key' | 'keyBytes'>;
    return {
      ...job,
      reduce(key, values, emit, context) {
        group = { key: copyOf(job.key, key), keyBytes: encodedText(job.key, key) };
        const watched = (...pair: [unknown, unknown?]): void => {
          if (keeps(group, [decode(pair[0]), pair[1]])) emit(...pair);
        };
        return job.reduce?.(key, values, watched, context);
      },
    };
  };
  return { ...plan, adapt };
}

/** Returns a key as the user wrote it. A dataset encodes its keys. */
export function keyText({ showKey }: AnyJob, key: unknown): string {
  return showKey ? showKey(String(key)) : recordText(key);
}

/** Maps the records in the given order, up to any error, and stores the pairs of each. */
export function collectPairs(
  subject: Subject,
  records: readonly InputRecord[],
  into: WeakMap<InputRecord, Pair[]>,
): void {
  let pairs: Pair[] = [];
  subject.run({
    splits: [records],
    onRecord: (record) => into.set(record, (pairs = [])),
    adapt: (job) => ({
      ...job,
      map: (record, _emit, context) =>
        job.map(
          record,
          (key, value) => {
            // A map-only job prints its keys, and does not encode them.
            if (subject.reduces === 0) {
              pairs.push({ key: snapshot(key), value: snapshot(value), keyBytes: recordText(key) });
              return;
            }
            const keyBytes = encodedText(job.key, key);
            pairs.push({ key: copyOf(job.key, key), value: copyOf(job.value, value), keyBytes });
          },
          context,
        ),
      // The cleanup may reset variables that the later runs of a job object share.
      mapCleanup: (_emit, context) => job.mapCleanup?.(() => {}, context),
    }),
  });
}

function runWithoutSideEffects(subject: Subject, plan: Plan): Outcome {
  const effects: SideEffect[] = [];
  const outcome = blockSideEffects({ onBlocked: (effect) => void (effects[0] ??= effect) }, () =>
    runPass(subject, plan),
  );
  const [effect] = effects;
  if (effect === undefined) return outcome;
  subject.history.blocked ??= { plan, effect };
  const error = new LispingError('LISPING_E_SIDE_EFFECT', effect.message, {
    where: subject.locate(effect),
  });
  return { ...outcome, lines: [], parts: [], error };
}

function runPass(subject: Subject, plan: Plan): Outcome {
  let usesTaskContext = keepsTaskState(subject.job);
  const jobOfTask = (tracker: Tracker): AnyJob => {
    tracker.where = () => undefined;
    tracker.step();
    const job = plan.instance ?? subject.instantiate();
    const adapted = withCombining(
      withGroupSteps(unarchived(plan.adapt?.(job) ?? job), tracker.step),
      plan.combine ?? 'once',
    );
    return watchingTaskContext(adapted, () => (usesTaskContext = true));
  };
  const { history } = subject;
  const { slowest = { records: 1, ms: 0 } } = history;
  const records = plan.splits.reduce((sum, { length }) => sum + length, 0);
  let began: number | undefined;
  try {
    const { parts, counters } = guarded(
      (tracker) => {
        if (began !== undefined) plan.onRestart?.();
        began = realNow();
        const limited = withinBudget(tracker, history.budget);
        return runTasks(subject, plan, limited, () => jobOfTask(limited));
      },
      plan.timeoutMs ?? subject.taskTimeoutMs ?? CALL_TIMEOUT_MS,
      slowest.ms * Math.min(1, records / slowest.records),
    );
    const ms = realNow() - began!;
    if (ms > slowest.ms && records >= slowest.records) history.slowest = { records, ms };
    const { showLine } = subject.job;
    return {
      lines: parts.flatMap(linesOf),
      showLine,
      parts,
      counters,
      error: null,
      usesTaskContext,
    };
  } catch (thrown) {
    if (!isLispingError(thrown) || isOutOfBudget(thrown)) throw thrown;
    const error = thrown.with({ where: subject.locate(thrown) });
    return { lines: [], parts: [], counters: {}, error, usesTaskContext };
  }
}

function withinBudget(tracker: Tracker, budget: Budget | undefined): Tracker {
  const { step } = tracker;
  if (budget === undefined) return tracker;
  return Object.assign(tracker, {
    step() {
      step();
      if (budget.isSpent()) throw outOfBudgetError();
    },
  });
}

function runTasks(
  subject: Subject,
  plan: Plan,
  tracker: Tracker,
  jobOfTask: () => AnyJob,
): Pick<Outcome, 'parts' | 'counters'> {
  const { parameters, files, onLate } = subject;
  const reduces = subject.reduces === 0 ? 0 : (plan.reduces ?? subject.reduces);
  const shared = { parameters, files, onLate, reduces, attempt: plan.attempt ?? 0 };
  const parts: Uint8Array[] = [];
  const counters: Counters[] = [];
  const segments: (readonly Segment[])[] = [];
  for (const [task, records] of plan.splits.flatMap(byFile).entries()) {
    const file = records[0]?.file ?? '';
    const mapTask = createMapTask({ ...shared, job: jobOfTask(), task, file });
    mapTask.start();
    tracker.where = () => mapTask.where();
    for (const record of records) {
      plan.onRecord?.(record);
      tracker.step();
      mapTask.record(snapshot(record.value), record.offset);
    }
    const output = mapTask.finish();
    counters.push(output.counters);
    segments.push(output.segments);
    if (output.part !== null) parts.push(output.part);
  }
  for (let task = 0; task < reduces; task++) {
    const input = segments.map((ofMap) => ofMap[task]!).filter(({ records }) => records > 0);
    const chunks: Uint8Array[] = [];
    if (input.length > 0) {
      const output = executeReduce(
        { ...shared, job: withValueOrder(jobOfTask(), plan.valueOrder), task },
        input.map(segmentSource),
        (chunk) => chunks.push(chunk.slice()),
        {
          trackPosition: (where) => (tracker.where = where),
          ...(typeof plan.valueOrder === 'object' && {
            shuffleValues: drawsOf(plan.valueOrder.seed),
          }),
        },
      );
      counters.push(output.counters);
    }
    parts.push(Buffer.concat(chunks));
  }
  return { parts, counters: sumCounters(counters) };
}

/** Cuts a split wherever the file changes. */
export function byFile(records: readonly InputRecord[]): InputRecord[][] {
  const runs: InputRecord[][] = [];
  for (const record of records) {
    const last = runs.at(-1);
    if (last !== undefined && last[0]?.file === record.file) last.push(record);
    else runs.push([record]);
  }
  return runs;
}

function drawsOf(seed: string): (limit: number) => number {
  const draws = new Draws(seed, 'value order');
  let drawn = 0;
  return (limit) => draws.below(limit, drawn++);
}

function withValueOrder(job: AnyJob, order: Plan['valueOrder']): AnyJob {
  const { reduce } = job;
  if (typeof order !== 'string' || reduce === null || job.sortValues) return job;
  const reordered = (values: unknown[]): unknown[] => {
    if (order === 'reversed') return values.reverse();
    const sorted = sortedByBytes(job.value, values);
    return order === 'ascending' ? sorted : sorted.reverse();
  };
  return {
    ...job,
    reduce: (key, values, emit, context) =>
      reduce(key, reordered([...values]).values(), emit, context),
  };
}

/**
 * Returns the job with plain output in place of an archive, which bundles the files of a task with
 * an index. The index depends on how the work is divided, so it would make correct runs differ.
 */
export function unarchived(job: AnyJob): AnyJob {
  const { output } = job;
  const inner = isOutputFormat(output) ? output.archived : undefined;
  return inner ? { ...job, output: inner.binary?.asText ?? inner } : job;
}

function withCombining(job: AnyJob, how: NonNullable<Plan['combine']>): AnyJob {
  if (job.combine.kind !== 'function' || how === 'once') return job;
  if (how === 'never') return { ...job, combine: { kind: 'none' } };
  const { combine } = job.combine;
  const regrouped: typeof combine = (key, values, emit, context) => {
    const keyBytes = encodedText(job.key, key);
    const combineOnce = (group: readonly unknown[]): unknown[] => {
      const combined: unknown[] = [];
      if (group.length === 0) return combined;
      const collect = (emitted: unknown, value?: unknown): void => {
        // A combiner must keep its key. Pass a changed key on to the task runner, which throws the
        // usual error.
        if (encodedText(job.key, emitted) !== keyBytes) emit(emitted, value);
        combined.push(roundTrip(job.value, value));
      };
      combine(snapshot(key), group.map((value) => snapshot(value)).values(), collect, context);
      return combined;
    };
    for (const value of how([...values], combineOnce)) emit(key, value);
  };
  return { ...job, combine: { kind: 'function', combine: regrouped } };
}

/** Returns a job that calls `onTaskContext` when it asks for its task or for random numbers. */
export function watchingTaskContext(job: AnyJob, onTaskContext: () => void): AnyJob {
  const { map, reduce } = job;
  let last: { readonly context: Context; readonly proxy: Context } | undefined;
  const watched = <C extends Context>(context: C): C => {
    if (last?.context !== context) {
      const get = (target: Context, name: string | symbol): unknown => {
        if (name === 'task' || name === 'random') onTaskContext();
        return Reflect.get(target, name);
      };
      last = { context, proxy: new Proxy<Context>(context, { get }) };
    }
    return last.proxy as C; // a proxy of `context`
  };
  return {
    ...job,
    map: (record, emit, context) => map(record, emit, watched(context)),
    reduce: reduce && ((key, values, emit, context) => reduce(key, values, emit, watched(context))),
  };
}

export function linesOf(part: Uint8Array): string[] {
  const lines = Buffer.from(part.buffer, part.byteOffset, part.length).toString().split('\n');
  if (lines.at(-1) === '') lines.pop();
  return lines;
}
