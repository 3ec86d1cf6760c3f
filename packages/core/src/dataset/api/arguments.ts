// Checks the arguments of a method, since a job file need not be type-checked, and converts them to
// the data of a plan.
import { assertKnownOptions, describeValue, isStruct } from '@lisping/core';
import { callError, currentCall, type MethodCall } from '../logical/call.ts';
import {
  isDescending,
  isNullsLast,
  unwrapSortKey,
  type AsOf,
  type GroupKey,
  type JoinKey,
  type LookupColumn,
  type Order,
  type Selector,
  type SortColumn,
} from '../logical/expressions.ts';
import type { Join, JoinNode } from '../logical/nodes.ts';
import type { Sorted, SortedGroups } from './types.ts';

/** Example arguments for each method, shown in the hints of errors. */
const EXAMPLES: Readonly<Record<string, string>> = {
  read: "'sales', lines()",
  tryRead: "'sales', jsonLines()",
  sideFile: "'geo', (bytes) => new Reader(bytes)",
  fromRows: '[{ id: 1 }]',
  outputs: '{ totals, rejected: rejected.write(lines()) }',
  map: '(row) => row.price * 2',
  updateWhere: '(row) => row.id === 7, (row) => ({ ...row, note: null })',
  flatMap: "(line) => line.split(' ')",
  tryMap: '(row) => new URL(row.page).host',
  filter: '(row) => row.price > 0',
  dropNulls: "'shop', 'price'",
  select: "'shop', 'price'",
  drop: "'password', 'salt'",
  expect: "'prices are positive', (row) => row.price > 0, { maxFailed: 0.01 }",
  expectCount: '{ min: 1000, max: 50_000 }',
  expectUnique: "['shop', 'id']",
  merge: "changes, 'id', 'id'",
  lookup: "products, 'product', 'id', ['department'], { required: true }",
  sample: "0.01, { by: 'customer' }",
  cache: '',
  window: "(w) => ({ n: w.rowNumber(), spent: w.sum('total'), previous: w.lag('day') })",
  union: 'other',
  intersect: 'other',
  except: 'other',
  distinct: '',
  groupBy: "'shop', 'day'",
  aggregate:
    "(a) => ({ paid: a.count((row) => row.price > 0), total: a.sum('price'), median: a.quantile('price', 0.5), top: a.first(3, desc('price')) })",
  flatMapGroups: '(key, rows) => [...rows].slice(0, 3)',
  join: "other, 'id', 'otherId'",
  leftJoin: "other, 'id', 'otherId'",
  fullJoin: "other, 'id', 'otherId'",
  semiJoin: "other, 'id', 'otherId'",
  antiJoin: "other, 'id', 'otherId'",
  deleteWhere: '(row) => row.price < 0',
  deleteMatching: "other, 'id', 'otherId'",
  crossJoin: 'totals',
  sortBy: "desc('price'), 'shop'",
  limit: '10',
  iterate: '(current) => step(current), { times: 10 }',
  write: "jsonLines(), { partitionBy: ['day'] }",
} satisfies Record<
  | keyof Sorted<unknown>
  | keyof SortedGroups<unknown, unknown>
  | 'read'
  | 'tryRead'
  | 'fromRows'
  | 'sideFile'
  | 'outputs',
  string
>;

const DEFAULT_HINT =
  'The value is null if there is no such row. To get a default, replace null after window(), as in `map((row) => ({ ...row, previous: row.previous ?? 0 }))`.';

/** @throws `LISPING_E_JOB_SHAPE` unless `isValid`. */
export function expectArgument(
  call: MethodCall,
  isValid: boolean,
  expected: string,
  given: unknown,
): asserts isValid {
  if (isValid) return;
  const message = `${call.method}() expects ${expected}, got ${describeValue(given)}`;
  throw callError(call, 'LISPING_E_JOB_SHAPE', message, { hint: exampleHint(call.method) });
}

function exampleHint(method: string): string | undefined {
  const example = EXAMPLES[method];
  return example === undefined ? undefined : `Write it as in \`${method}(${example})\`.`;
}

/**
 * Checks that `f` is a function. The result accepts any arguments, since parameter types cannot be
 * checked.
 */
export function asFunction(
  call: MethodCall,
  f: unknown,
  expected = 'a function',
): (...args: unknown[]) => unknown {
  expectArgument(call, typeof f === 'function', expected, f);
  return f as (...args: unknown[]) => unknown;
}

export function asCount(call: MethodCall, n: unknown, what = 'an integer'): number {
  const isCount = typeof n === 'number' && Number.isSafeInteger(n) && n >= 0;
  expectArgument(call, isCount, `${what} of at least 0`, n);
  return n;
}

/**
 * Checks that `value` is a number from 0 to 1. `what` names the value in the error, as in
 * `a fraction`.
 */
export function asFraction(call: MethodCall, value: unknown, what: string): number {
  const isFraction = typeof value === 'number' && value >= 0 && value <= 1;
  expectArgument(call, isFraction, `${what} from 0 to 1`, value);
  return value;
}

export function asColumns(call: MethodCall, names: readonly unknown[]): string[] {
  const expected = 'the names of different columns';
  expectArgument(call, names.length > 0, expected, undefined);
  const columns = new Set<string>();
  for (const name of names) {
    expectArgument(call, typeof name === 'string' && !columns.has(name), expected, name);
    columns.add(name);
  }
  return [...columns];
}

export function asLookupColumns(call: MethodCall, given: unknown): LookupColumn[] {
  if (Array.isArray(given)) return asColumns(call, given).map((name) => ({ name, source: name }));
  const expected = 'a list of columns, or an object from new names to columns';
  expectArgument(call, isStruct(given) && Object.keys(given).length > 0, expected, given);
  return Object.entries(given).map(([name, source]) => {
    expectArgument(call, typeof source === 'string', expected, source);
    return { name, source };
  });
}

/** Checks the option `asOf` of a lookup. */
export function asTimeColumns(call: MethodCall, given: unknown): AsOf {
  const expected = "the names of columns in asOf, as in `{ at: 'day', from: 'since' }`";
  expectArgument(call, isStruct(given), expected, given);
  const { at, from, until } = asOptions(call, given, ['at', 'from', 'until']);
  expectArgument(call, typeof at === 'string', expected, at);
  expectArgument(call, typeof from === 'string', expected, from);
  expectArgument(call, until === undefined || typeof until === 'string', expected, until);
  return { at, from, until: until ?? null };
}

/** Returns the options of a method, which may be left out. */
export function asOptions<Name extends string>(
  call: MethodCall,
  options: unknown,
  names: readonly Name[],
): Partial<Record<Name, unknown>> {
  if (options === undefined) return {};
  expectArgument(call, isStruct(options), 'an object of options', options);
  assertKnownOptions(call.method, options, { code: 'LISPING_E_JOB_SHAPE', names });
  return options as Partial<Record<Name, unknown>>;
}

export function asSelector(call: MethodCall, selector: unknown): Selector {
  if (typeof selector === 'string') return selector;
  return asFunction(call, selector, 'the name of a column or a function');
}

export function asOrder(call: MethodCall, order: readonly unknown[]): Order {
  return { call, columns: order.map((part) => asSortColumn(call, part)) };
}

/** Checks one argument of `sortBy`: a selector, or a column in `desc()` or `nullsLast()`. */
function asSortColumn(call: MethodCall, part: unknown): SortColumn {
  if (!isDescending(part) && !isNullsLast(part))
    return { selector: asSelector(call, part), isDescending: false };
  const column = unwrapSortKey(part);
  const isNested = isDescending(column) || isNullsLast(column);
  expectArgument(
    call,
    !isNested,
    'only one desc() or nullsLast(), which both put nulls last',
    part,
  );
  const wrapper = isDescending(part) ? 'desc' : 'nullsLast';
  const expected = `a column in ${wrapper}(), or \`(row) => ${wrapper}(...)\``;
  expectArgument(call, typeof column === 'string', expected, column);
  return { selector: column, isDescending: isDescending(part), isNullsLast: isNullsLast(part) };
}

export function asGroupKey(call: MethodCall, given: readonly unknown[]): GroupKey {
  const selectors = given.map((each) => asSelector(call, each));
  const [first, second] = selectors;
  if (first !== undefined && selectors.every((each) => typeof each === 'string'))
    return { call, by: selectors };
  const isOneFunction = typeof first === 'function' && second === undefined;
  expectArgument(call, isOneFunction, 'the names of columns, or one function', second);
  return { call, by: first };
}

/** Returns the four arguments of a join. It repeats the key if the second one is left out. */
export function asJoinArguments(call: MethodCall, args: unknown[]): unknown[] {
  const [other, key, third, fourth, ...surplus] = args;
  expectNoSurplus(call, call.method, 4, surplus);
  const hasOneKey = fourth === undefined && (third === undefined || isStruct(third));
  return hasOneKey ? [other, key, key, third] : args;
}

export function asJoinKeys(call: MethodCall, left: unknown, other: unknown): Join['keys'] {
  const hasKeys = left !== undefined && other !== undefined;
  expectArgument(call, hasKeys, 'a key for each of the two datasets', undefined);
  const isSameLength =
    !Array.isArray(left) || !Array.isArray(other) || left.length === other.length;
  expectArgument(call, isSameLength, 'lists with the same number of columns', other);
  return { left: asJoinKey(call, left), other: asJoinKey(call, other) };
}

export function asJoinKey(call: MethodCall, key: unknown): JoinKey {
  return Array.isArray(key) ? key.map((each) => asSelector(call, each)) : asSelector(call, key);
}

/** Checks the last argument of a join. `names` are the options that the method has. */
export function asJoinOptions(
  call: MethodCall,
  options: unknown,
  names: readonly ('broadcast' | 'where')[],
): Pick<JoinNode, 'strategy' | 'where'> {
  const namesType = typeof options === 'string' || 'how' in Object(options);
  const expected = 'no type of join, since leftJoin() and others are methods';
  expectArgument(call, !namesType, expected, options);
  const { broadcast = null, where } = asOptions(call, options, names);
  const test = where === undefined ? undefined : asFunction(call, where, 'a function in where');
  const canBroadcast = names.includes('broadcast');
  if (broadcast === null) return { strategy: canBroadcast ? 'auto' : 'shuffle', where: test };
  expectArgument(call, typeof broadcast === 'boolean', 'a boolean in broadcast', broadcast);
  return { strategy: broadcast ? 'broadcast' : 'shuffle', where: test };
}

/**
 * Returns the current call of a method of `owner`, whose rest parameter is `surplus`.
 *
 * @throws `LISPING_E_JOB_SHAPE` if it has surplus arguments, which JavaScript would ignore.
 */
export function checkedCall<Name extends string>(
  owner: Record<Name, { readonly length: number }>,
  name: Name,
  surplus: readonly unknown[],
): MethodCall {
  const call = currentCall(name);
  expectNoSurplus(call, name, owner[name].length, surplus);
  return call;
}

/** `surplus` has the arguments that the method `name` has got after the `count` that it takes. */
export function expectNoSurplus(
  call: MethodCall,
  name: string,
  count: number,
  surplus: readonly unknown[],
): void {
  if (surplus.every((each) => each === undefined)) return;
  const expected = ['no argument', 'only one argument'][count] ?? `at most ${count} arguments`;
  const message = `${name}() takes ${expected}, got ${count + surplus.length}`;
  const usual = name === call.method ? exampleHint(name) : 'Remove the surplus arguments.';
  const hint = name === 'lag' || name === 'lead' ? DEFAULT_HINT : usual;
  throw callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
}

export function asPartitionColumns(call: MethodCall, given: unknown = []): string[] {
  expectArgument(call, Array.isArray(given), 'an array in partitionBy', given);
  const columns = given.length === 0 ? [] : asColumns(call, given);
  const hidden = columns.find((name) => /^[_.]|^$/.test(name));
  const expected = 'partition columns that do not start with _ or ., which readers skip';
  expectArgument(call, hidden === undefined, expected, hidden);
  return columns;
}
