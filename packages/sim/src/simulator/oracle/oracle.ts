/**
 * The sequential reference implementation: read everything, map it, group it in a `Map`, sort the
 * keys and reduce. It shares no code with the engine or the state machines. It only calls the job's
 * functions, its codecs and the parser of its input format.
 *
 * Like the simulated cluster, it combines once per map task, and passes a key's values to reduce in
 * map task order and then in emit order. So the outputs must be equal even if the job depends on
 * it.
 */
import {
  cloneValue,
  isLispingError,
  rejectArrayUse,
  rejectEnumeration,
  type AnyJob,
  type MapContext,
} from '@lisping/core';
import type { Expected, ExpectedFailure } from './expected.ts';
import { messageOf } from '../workload/user-errors.ts';
import { createContext } from './context.ts';
import { decode, encode, type Encoded } from './encoding.ts';
import { PartWriter } from './print.ts';
import { mapperOf, readTasks, type TaskInput } from './read.ts';
import type { OracleInput } from './input.ts';

/** An intermediate key-value pair. */
interface Pair {
  readonly partition: number;
  readonly key: Encoded;
  readonly value: Encoded;
}

interface Group {
  readonly key: Encoded;
  readonly values: Encoded[];
}

/** Thrown when user code fails, to abort the task. */
class TaskFailure extends Error {
  readonly failure: ExpectedFailure;
  constructor(failure: ExpectedFailure) {
    super(failure.message);
    this.failure = failure;
  }
}

/**
 * Returns the parts that the job must produce, or how it must fail.
 *
 * @throws LISPING_E_RECORD if an input file cannot be parsed.
 */
export function expectedOutput(run: OracleInput): Expected {
  const tasks = readTasks(run);
  if (run.reduces === 0) {
    return collectParts(
      run,
      tasks.map((input, task) => () => mapOnlyTask(forTask(run, task), task, input)),
    );
  }
  const pairs = runTasks(
    tasks.map((input, task) => () => mapTask(forTask(run, task), task, input)),
  );
  if (pairs.failures.length > 0) return { kind: 'error', failures: pairs.failures };
  return collectParts(
    run,
    groupAll(run, pairs.values).map(
      (groups, partition) => () => reduceTask(forTask(run), partition, groups),
    ),
  );
}

/** Gives a task its own instance of the job, if there can be one, with the mapper of its input. */
function forTask(run: OracleInput, map?: number): OracleInput {
  const input = map === undefined ? undefined : run.inputs[run.splits[map]?.file ?? 0];
  return { ...run, job: mapperOf(run.job.instantiate?.() ?? run.job, input) };
}

// -------------------------------------------------------------------- map

function mapOnlyTask(run: OracleInput, task: number, input: TaskInput): Uint8Array {
  const part = new PartWriter(run.job);
  mapRecords(run, task, input, (key, value) => part.write(key, value));
  return part.finish();
}

/** Runs one map task and its combiner. With a fold, returns one accumulator per key. */
function mapTask(run: OracleInput, task: number, input: TaskInput): readonly Pair[] {
  const { job, reduces } = run;
  const { combine } = job;
  const pairs: Pair[] = [];
  const folded = new Map<
    string,
    { key: Encoded; partition: number; place: Place; total: unknown }
  >();
  mapRecords(run, task, input, (key, value, place) => {
    const encodedKey = encode(job.key, key, 'key');
    if (combine.kind !== 'fold') {
      const partition = partitionOf(job, key, encodedKey, reduces);
      pairs.push({ partition, key: encodedKey, value: encode(job.value, value, 'value') });
      return;
    }
    let entry = folded.get(encodedKey.wire);
    if (entry === undefined) {
      const partition = partitionOf(job, key, encodedKey, reduces);
      entry = { key: encodedKey, partition, place, total: combine.fold.start() };
      folded.set(encodedKey.wire, entry);
    }
    entry.total = combine.fold.add(entry.total, value === 0 ? 0 : cloneValue(value));
  });
  for (const { key, partition, place, total } of folded.values()) {
    const at = { input: pathOf(run, place.file), offset: place.offset };
    const value = atRecord(at, () => encode(job.value, total, 'value'));
    pairs.push({ partition, key, value });
  }
  return combine.kind === 'function' ? atRecord(null, () => combineTask(run, task, pairs)) : pairs;
}

/** Where a record is. `file` indexes the inputs. */
interface Place {
  readonly file: number;
  readonly offset: number;
}

/** The records that emit one key. */
export type KeyGroup = Place[];

/** Returns, for each key, the records that emit it. A task that fails is cut short. */
export function recordsByKey(run: OracleInput): KeyGroup[] {
  const groups = new Map<string, KeyGroup>();
  const tasks = readTasks(run).map((input, task) => () => {
    mapRecords(forTask(run, task), task, input, (key, _value, place) => {
      const { wire } = encode(run.job.key, key, 'key');
      groups.getOrInsert(wire, []).push(place);
    });
  });
  runTasks(tasks);
  return [...groups.values()];
}

function mapRecords(
  run: OracleInput,
  task: number,
  { records, sourceFailure }: TaskInput,
  emit: (key: unknown, value: unknown, place: Place) => void,
): void {
  const { job } = run;
  let last: Place = { file: run.splits[task]?.file ?? 0, offset: 0 };
  const position = { file: pathOf(run, last.file), offset: 0 };
  const context = Object.assign(createContext(run, 'map', task, position), {
    base: () => run.inputs[last.file]?.base,
  });
  const emitAt =
    (place: Place) =>
    (key: unknown, value?: unknown, surplus?: unknown): void => {
      requireAbsent(surplus);
      emit(key, value, place);
    };
  inHook(() => job.mapSetup?.(context));
  for (const { record, file, offset } of records) {
    run.onProgress?.();
    last = { file, offset };
    position.file = pathOf(run, file);
    position.offset = offset;
    atRecord({ input: position.file, offset }, () =>
      requireSynchronous(job.map(record, emitAt(last), context)),
    );
  }
  if (sourceFailure !== undefined) {
    const { thrown } = sourceFailure;
    const code = isLispingError(thrown) ? thrown.code : 'LISPING_E_JOB_THREW';
    throw new TaskFailure({ record: null, message: messageOf(thrown), code });
  }
  inHook(() => job.mapCleanup?.(emitAt(last), context));
}

function pathOf({ job, inputs }: OracleInput, file: number): string {
  if (job.source !== null) return 'source';
  return inputs[file]?.path ?? '';
}

/** Applies the job's partition function, or else Hadoop's hash of the encoded key. */
function partitionOf(job: AnyJob, key: unknown, { wire }: Encoded, reduces: number): number {
  if (job.partition !== null) {
    const chosen: unknown = job.partition(key, reduces);
    if (Number.isInteger(chosen) && Number(chosen) >= 0 && Number(chosen) < reduces) {
      return Number(chosen);
    }
    throw new RangeError(`Partition ${String(chosen)} is not an integer from 0 to ${reduces - 1}`);
  }
  let hash = job.sortValues ? 0 : 1;
  for (let i = 0; i < wire.length; i++) {
    const byte = wire.charCodeAt(i);
    hash = (Math.imul(31, hash) + (byte < 128 ? byte : byte - 256)) | 0;
  }
  return (hash & 0x7fffffff) % reduces;
}

// -------------------------------------------------------------------- reduce

/** Returns the groups of each partition, by encoded key. */
function groupAll(run: OracleInput, tasks: readonly (readonly Pair[])[]): Map<string, Group>[] {
  const partitions = Array.from({ length: run.reduces }, () => new Map<string, Group>());
  for (const pairs of tasks) {
    for (const { partition, key, value } of pairs) {
      const groups = partitions[partition];
      const group = groups?.get(key.wire);
      if (group === undefined) groups?.set(key.wire, { key, values: [value] });
      else group.values.push(value);
    }
  }
  return partitions;
}

/** Applies the combine function to one task's pairs. */
function combineTask(run: OracleInput, task: number, pairs: readonly Pair[]): Pair[] {
  const groups = Map.groupBy(pairs, ({ key }) => key.wire);
  const context = createContext(run, 'map', task, { file: '', offset: 0 });
  return [...groups.values()].flatMap((group) => combineGroup(run, context, group));
}

/** Calls the combine function on pairs that share a key, unless there are none. */
function combineGroup(run: OracleInput, context: MapContext, pairs: readonly Pair[]): Pair[] {
  const { job } = run;
  const { combine } = job;
  const [first] = pairs;
  if (first === undefined || combine.kind !== 'function') return [];
  run.onProgress?.();
  const combined: Pair[] = [];
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    requireAbsent(surplus);
    if (encode(job.key, key, 'key').wire !== first.key.wire)
      throw new Error('The combiner changed the key');
    combined.push({ ...first, value: encode(job.value, value, 'value') });
  };
  const values = pairs.map(({ value }) => value);
  const key = decode(job.key, first.key);
  const result: unknown = combine.combine(key, onePass(job, values), emit, context);
  requireSynchronous(result);
  if (combined.length === 0 && (result ?? false) !== false)
    throw new Error('The combiner returned its result');
  return combined;
}

function reduceTask(run: OracleInput, partition: number, groups: Map<string, Group>): Uint8Array {
  const { job } = run;
  const part = new PartWriter(job);
  const position = { file: `reduce-${partition}`, offset: 0 };
  const context = createContext(run, 'reduce', partition, position);
  const end = job.sortValues ? '\t' : '';
  const keys = [...groups.keys()].sort((a, b) => compare(a + end, b + end));
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    requireAbsent(surplus);
    part.write(key, value);
  };
  if (keys.length > 0) inHook(() => job.reduceSetup?.(context));
  keys.forEach((wire, number) => {
    const group = groups.get(wire);
    if (group === undefined || job.reduce === null) return;
    const { reduce } = job;
    run.onProgress?.();
    atRecord({ input: position.file, offset: number }, () => {
      const once = onePass(job, group.values);
      const values = number === 0 ? rejectEnumeration(once) : once;
      requireSynchronous(reduce(decode(job.key, group.key), values, emit, context));
    });
  });
  if (keys.length > 0) inHook(() => job.reduceCleanup?.(emit, context));
  return part.finish();
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

const NOT_AN_ARRAY = {};
rejectArrayUse(NOT_AN_ARRAY, 'The values of a key', 'values');

/** Like the engine's, this iterable can be read only once, and is not an array. */
function onePass(job: AnyJob, values: readonly Encoded[]): Iterable<unknown> {
  const ordered = job.sortValues ? values.toSorted((a, b) => compare(a.wire, b.wire)) : values;
  let isRead = false;
  return Object.assign(Object.create(NOT_AN_ARRAY) as object, {
    *[Symbol.iterator]() {
      if (isRead) throw new Error('The values of a key were read twice');
      isRead = true;
      for (const value of ordered) yield decode(job.value, value);
    },
  });
}

// -------------------------------------------------------------------- failures

function requireAbsent(surplus: unknown): void {
  if (surplus !== undefined) throw new TypeError('emit() was given a third argument');
}

function requireSynchronous(result: unknown): void {
  if (typeof result !== 'object' || result === null) return;
  if ('then' in result || 'next' in result) throw new TypeError('The function is not synchronous');
}

/** Runs a setup or cleanup function, whose failure has no record. */
function inHook(call: () => unknown): void {
  atRecord(null, () => requireSynchronous(call()));
}

/** Runs user code and attributes any exception to the given record. */
function atRecord<T>(record: ExpectedFailure['record'], action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw new TaskFailure({
      record,
      message: isLispingError(error) ? error.code : messageOf(error),
    });
  }
}

/** Runs every task, even after one has failed, and collects the results and failures. */
function runTasks<T>(tasks: readonly (() => T)[]): { values: T[]; failures: ExpectedFailure[] } {
  const values: T[] = [];
  const failures: ExpectedFailure[] = [];
  for (const task of tasks) {
    try {
      values.push(task());
    } catch (error) {
      if (!(error instanceof TaskFailure)) throw error;
      failures.push(error.failure);
    }
  }
  return { values, failures };
}

function collectParts({ job }: OracleInput, tasks: readonly (() => Uint8Array)[]): Expected {
  const { values, failures } = runTasks(tasks);
  if (failures.length > 0) return { kind: 'error', failures };
  return { kind: 'parts', parts: values, showLine: job.showLine };
}
