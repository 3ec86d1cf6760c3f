/**
 * The sequential reference implementation: read everything, map it, group it in a `Map`, sort the
 * keys and reduce. It shares no code with the engine or the state machines. It only calls the job's
 * functions, its codecs and the parser of its input format.
 *
 * The reduce phase is repeated with different value orders and numbers of combiner runs. MapReduce
 * guarantees neither, so if the outputs differ, the job is at fault and not the protocol.
 */
import { isLispingError } from '@lisping/core';
import type { AnyJob } from '@lisping/core';
import type { Expected, ExpectedFailure } from './expected.ts';
import { messageOf } from '../workload/user-errors.ts';
import { createContext } from './context.ts';
import { encode, decode } from './encoding.ts';
import type { Encoded } from './encoding.ts';
import { formatLine } from './print.ts';
import { readTasks } from './read.ts';
import type { TaskInput } from './read.ts';
import type { OracleInput } from './input.ts';

/** An intermediate key-value pair. */
interface Pair {
  readonly partition: number;
  readonly key: Encoded;
  readonly value: Encoded;
}

/** The output of a map task, and the instance of the job that produced it and combines it. */
interface MappedTask {
  readonly run: OracleInput;
  readonly pairs: readonly Pair[];
}

interface Group {
  readonly key: Encoded;
  values: Encoded[];
}

/** Orders of a key's values. Each puts different values first, last and next to each other. */
type ValueOrder = 'emitted' | 'reversed' | 'rotated' | 'riffled';

/** How often the combine function is applied to a map task's output. */
type Combining = 'never' | 'once' | 'often';

/** One legal way to run the shuffle. A correct job has the same output under all of them. */
interface Variant {
  readonly order: ValueOrder;
  readonly combining: Combining;
}
const BASELINE: Variant = { order: 'emitted', combining: 'never' };
const TYPICAL: Variant = { order: 'emitted', combining: 'once' };
const VARIANTS: readonly Variant[] = [
  { order: 'reversed', combining: 'once' },
  { order: 'rotated', combining: 'once' },
  { order: 'riffled', combining: 'often' },
];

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
  return runJob(run, 'once', (tasks) => compareVariants(run, tasks));
}

/**
 * `once` runs the tasks in order. `again` runs them in reverse order and each twice, as after a
 * lost output. The results are equal unless user code keeps state between records.
 */
export type ExecutionMode = 'once' | 'again';

/** Returns the job's result for a single value order, with the combiner applied once. */
export function singleRunOutput(run: OracleInput, mode: ExecutionMode): Expected {
  return runJob(run, mode, (tasks) => reduceAll(run, tasks, TYPICAL, mode));
}

function runJob(
  run: OracleInput,
  mode: ExecutionMode,
  reducePhase: (tasks: readonly MappedTask[]) => Expected,
): Expected {
  const tasks = readTasks(run.job, run.inputs, run.splits);
  if (run.reduces === 0) {
    return collectParts(
      tasks.map((input, task) => () => mapOnlyTask(forTask(run), task, input)),
      mode,
    );
  }
  const pairs = runTasks(
    tasks.map((input, task) => () => mapTask(forTask(run), task, input)),
    mode,
  );
  if (pairs.failures.length > 0) return { kind: 'error', failures: pairs.failures };
  return reducePhase(pairs.values);
}

/** Gives a task its own instance of the job, if the job's module can be evaluated again. */
function forTask(run: OracleInput): OracleInput {
  return run.job.instantiate === undefined ? run : { ...run, job: run.job.instantiate() };
}

function compareVariants(run: OracleInput, tasks: readonly MappedTask[]): Expected {
  const combinerError = tryCombiner(run, tasks);
  if (combinerError !== null) return combinerError;
  const baseline = reduceAll(run, tasks, BASELINE);
  if (isCombinerFailure(baseline)) return baseline;
  for (const variant of VARIANTS) {
    const answer = reduceAll(run, tasks, variant);
    if (describeDifference(baseline, answer) === null) continue;
    // Retry without the combiner to find the cause, since the two causes need different fixes.
    const uncombined = reduceAll(run, tasks, { ...variant, combining: 'never' });
    const orderDifference = describeDifference(baseline, uncombined);
    const detail =
      orderDifference === null
        ? describeCombinerDependence(baseline, answer)
        : `${orderDifference}, depending on the order of the values of a key`;
    return { kind: 'order-dependent', detail };
  }
  return baseline;
}

function describeCombinerDependence(baseline: Expected, answer: Expected): string {
  if (answer.kind === 'error' && isCombinerFailure(answer)) {
    const [failure] = answer.failures;
    return `the combiner fails on its own output: ${failure?.message ?? ''}`;
  }
  const difference = describeDifference(baseline, answer) ?? '';
  return `${difference}, depending on how often the combiner runs`;
}

/** Every host runs the combine function once per map task, so a failure there fails the job. */
function tryCombiner(run: OracleInput, tasks: readonly MappedTask[]): Expected | null {
  try {
    for (const task of tasks) combineTask(task, 'once');
    return null;
  } catch (error) {
    return combinerFailure(run, error);
  }
}

/** After the map phase, only failures of a combiner, a setup or a cleanup have no record. */
function isCombinerFailure(answer: Expected): boolean {
  return answer.kind === 'error' && answer.failures.every(({ record }) => record === null);
}

// -------------------------------------------------------------------- map

function mapOnlyTask(run: OracleInput, task: number, input: TaskInput): Uint8Array {
  const lines: string[] = [];
  mapRecords(run, task, input, (key, value) => {
    lines.push(formatLine(run.job, key, value, lines.length === 0));
  });
  return Buffer.from(lines.join(''), 'latin1');
}

/** Runs one map task. If the job combines with a fold, returns one accumulator per key. */
function mapTask(run: OracleInput, task: number, input: TaskInput): MappedTask {
  const { job, reduces } = run;
  const { combine } = job;
  const pairs: Pair[] = [];
  const folded = new Map<
    string,
    { key: Encoded; partition: number; offset: number; total: unknown }
  >();
  mapRecords(run, task, input, (key, value, offset) => {
    const encodedKey = encode(job.key, key, 'key');
    if (combine.kind !== 'fold') {
      const partition = partitionOf(job, key, encodedKey, reduces);
      pairs.push({ partition, key: encodedKey, value: encode(job.value, value, 'value') });
      return;
    }
    let entry = folded.get(encodedKey.wire);
    if (entry === undefined) {
      const partition = partitionOf(job, key, encodedKey, reduces);
      entry = { key: encodedKey, partition, offset, total: combine.fold.start() };
      folded.set(encodedKey.wire, entry);
    }
    entry.total = combine.fold.add(entry.total, value === 0 ? 0 : value);
  });
  for (const { key, partition, offset, total } of folded.values()) {
    const at = { input: fileOf(run, task), offset };
    const value = atRecord(at, () => encode(job.value, total, 'value'));
    pairs.push({ partition, key, value });
  }
  return { run, pairs };
}

function mapRecords(
  run: OracleInput,
  task: number,
  { records, sourceFailure }: TaskInput,
  emit: (key: unknown, value: unknown, offset: number) => void,
): void {
  const { job } = run;
  const file = fileOf(run, task);
  const position = { file, offset: 0 };
  const context = createContext(run, 'map', task, position);
  const emitAt =
    (offset: number) =>
    (key: unknown, value?: unknown, surplus?: unknown): void => {
      requireAbsent(surplus);
      emit(key, value, offset);
    };
  inHook(() => job.mapSetup?.(context));
  for (const { record, offset } of records) {
    position.offset = offset;
    atRecord({ input: file, offset }, () =>
      requireSynchronous(job.map(record, emitAt(offset), context)),
    );
  }
  if (sourceFailure !== undefined) {
    const { thrown } = sourceFailure;
    const code = isLispingError(thrown) ? thrown.code : 'LISPING_E_SOURCE_THREW';
    throw new TaskFailure({ record: null, message: messageOf(thrown), code });
  }
  inHook(() => job.mapCleanup?.(emitAt(position.offset), context));
}

function fileOf({ job, inputs, splits }: OracleInput, task: number): string {
  if (job.source !== null) return 'source';
  return inputs[splits[task]?.file ?? 0]?.path ?? '';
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

function reduceAll(
  run: OracleInput,
  tasks: readonly MappedTask[],
  variant: Variant,
  mode: ExecutionMode = 'once',
): Expected {
  try {
    const groups = groupAll(run, tasks, variant);
    return collectParts(
      groups.map((group, partition) => () => reduceTask(forTask(run), partition, group)),
      mode,
    );
  } catch (error) {
    // Only a combine function or a fold can throw during grouping.
    return combinerFailure(run, error);
  }
}

function combinerFailure({ job }: OracleInput, error: unknown): Expected {
  // Without a combiner no user code ran, so the error is a bug in the oracle.
  if (job.combine.kind === 'none') throw error;
  return { kind: 'error', failures: [{ record: null, message: messageOf(error) }] };
}

/** Returns the groups of each partition, by encoded key. */
function groupAll(
  run: OracleInput,
  tasks: readonly MappedTask[],
  { order, combining }: Variant,
): Map<string, Group>[] {
  const partitions = Array.from({ length: run.reduces }, () => new Map<string, Group>());
  for (const task of tasks) {
    for (const { partition, key, value } of combineTask(task, combining)) {
      const groups = partitions[partition];
      const group = groups?.get(key.wire);
      if (group === undefined) groups?.set(key.wire, { key, values: [value] });
      else group.values.push(value);
    }
  }
  for (const groups of partitions) {
    for (const group of groups.values()) arrange(run.job, group, order);
  }
  return partitions;
}

/**
 * Applies the combine function to one task's pairs. `often` combines each half of a key's values,
 * then the two results, and then that result again. The last pass catches a combiner that counts
 * its values, which would otherwise be correct by accident for a key with two values.
 */
function combineTask({ run, pairs }: MappedTask, combining: Combining): readonly Pair[] {
  if (run.job.combine.kind !== 'function' || combining === 'never') return pairs;
  const groups = new Map<string, Pair[]>();
  for (const pair of pairs) {
    const group = groups.get(pair.key.wire);
    if (group === undefined) groups.set(pair.key.wire, [pair]);
    else group.push(pair);
  }
  return [...groups.values()].flatMap((group) => {
    if (combining === 'once') return combineGroup(run, group);
    const half = Math.ceil(group.length / 2);
    const halves = [group.slice(0, half), group.slice(half)];
    const partials = halves.flatMap((part) => combineGroup(run, part));
    return combineGroup(run, combineGroup(run, partials));
  });
}

/** Calls the combine function on pairs that share a key, unless there are none. */
function combineGroup(run: OracleInput, pairs: readonly Pair[]): Pair[] {
  const { job } = run;
  const { combine } = job;
  const [first] = pairs;
  if (first === undefined || combine.kind !== 'function') return [];
  const context = createContext(run, 'map', 0, { file: '', offset: 0 });
  const combined: Pair[] = [];
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    requireAbsent(surplus);
    if (encode(job.key, key, 'key').wire !== first.key.wire)
      throw new Error('The combiner changed the key');
    combined.push({ ...first, value: encode(job.value, value, 'value') });
  };
  const values = pairs.map(({ value }) => value);
  requireSynchronous(
    combine.combine(decode(job.key, first.key), onePass(job, values), emit, context),
  );
  return combined;
}

/** Reorders the values of one key. In the emitted order, a fold's accumulators are merged first. */
function arrange(job: AnyJob, group: Group, order: ValueOrder): void {
  const { combine } = job;
  if (combine.kind === 'fold' && order === 'emitted') {
    const totals = group.values.map((value) => decode(job.value, value));
    const [first, ...rest] = totals;
    const total = rest.reduce((left, right) => combine.fold.merge(left, right), first);
    group.values = [encode(job.value, total, 'value')];
  }
  group.values = inOrder(group.values, order);
  if (job.sortValues) group.values.sort((a, b) => compare(a.wire, b.wire));
}

function inOrder(values: Encoded[], order: ValueOrder): Encoded[] {
  switch (order) {
    case 'emitted':
      return values;
    case 'reversed':
      return values.toReversed();
    case 'rotated':
      return [...values.slice(1), ...values.slice(0, 1)];
    case 'riffled':
      return [...values.filter((_, i) => i % 2 === 1), ...values.filter((_, i) => i % 2 === 0)];
  }
}

function reduceTask(run: OracleInput, partition: number, groups: Map<string, Group>): Uint8Array {
  const { job } = run;
  const lines: string[] = [];
  const position = { file: `reduce-${partition}`, offset: 0 };
  const context = createContext(run, 'reduce', partition, position);
  const end = job.sortValues ? '\t' : '';
  const keys = [...groups.keys()].sort((a, b) => compare(a + end, b + end));
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    requireAbsent(surplus);
    lines.push(formatLine(job, key, value, lines.length === 0));
  };
  if (keys.length > 0) inHook(() => job.reduceSetup?.(context));
  keys.forEach((wire, number) => {
    const group = groups.get(wire);
    if (group === undefined || job.reduce === null) return;
    const { reduce } = job;
    atRecord({ input: position.file, offset: number }, () => {
      const values = onePass(job, group.values);
      requireSynchronous(reduce(decode(job.key, group.key), values, emit, context));
    });
  });
  if (keys.length > 0) inHook(() => job.reduceCleanup?.(emit, context));
  return Buffer.from(lines.join(''), 'latin1');
}

function compare(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Like the engine's, this iterable can be read only once and has no `length`. */
function onePass(
  job: AnyJob,
  values: readonly Encoded[],
): Iterable<unknown> & { readonly length: number } {
  let isRead = false;
  return {
    get length(): number {
      throw new TypeError('The values of a key have no length');
    },
    *[Symbol.iterator]() {
      if (isRead) throw new Error('The values of a key were read twice');
      isRead = true;
      for (const value of values) yield decode(job.value, value);
    },
  };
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
function runTasks<T>(
  tasks: readonly (() => T)[],
  mode: ExecutionMode,
): { values: T[]; failures: ExpectedFailure[] } {
  const values: T[] = [];
  const failures: ExpectedFailure[] = [];
  for (const task of mode === 'once' ? tasks : tasks.toReversed()) {
    try {
      if (mode === 'again') task();
      values.push(task());
    } catch (error) {
      if (!(error instanceof TaskFailure)) throw error;
      failures.push(error.failure);
    }
  }
  return { values: mode === 'once' ? values : values.toReversed(), failures };
}

function collectParts(tasks: readonly (() => Uint8Array)[], mode: ExecutionMode): Expected {
  const { values, failures } = runTasks(tasks, mode);
  return failures.length > 0 ? { kind: 'error', failures } : { kind: 'parts', parts: values };
}

// -------------------------------------------------------------------- comparison

/** Describes the first difference between two answers, or returns null if there is none. */
export function describeDifference(a: Expected, b: Expected): string | null {
  if (a.kind !== 'parts' || b.kind !== 'parts') {
    if (a.kind === b.kind) return null;
    return 'the job fails in one run and succeeds in another';
  }
  const part = a.parts.findIndex((bytes, i) => Buffer.compare(bytes, b.parts[i] ?? bytes) !== 0);
  if (part < 0) return null;
  const left = linesOf(a.parts[part]);
  const right = linesOf(b.parts[part]);
  const line = left.findIndex((text, i) => text !== right[i]);
  return `part ${part}, line ${line + 1} is "${left[line] ?? ''}" or "${right[line] ?? ''}"`;
}

function linesOf(part: Uint8Array | undefined): string[] {
  return Buffer.from(part ?? [])
    .toString('utf8')
    .split('\n');
}
