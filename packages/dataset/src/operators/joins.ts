// Joins. The repartition join and the broadcast join are those of Blanas et al., "A Comparison of
// Join Algorithms for Log Processing in MapReduce" (SIGMOD 2010).
import {
  decodeOrdered,
  decodeRow,
  describeValue,
  encodeRow,
  estimateBytes,
  formatCount,
  numericTypesOf,
  recordText,
} from '@lisping/core';
import type { JoinKey, Selector } from '../logical/expressions.ts';
import type { Join, Node } from '../logical/nodes.ts';
import { isStep, streamedParent } from '../logical/properties.ts';
import { JoinKeyTypes, type Side } from './join-key-types.ts';
import { canonicalScalar, encodeKey, getterOf, hashOf, SEPARATOR, type Getter } from './keys.ts';
import { show, type Operator, type Push } from './operator.ts';
import type { Emit, Shuffle, Step, Task } from './task.ts';

/** The first character of a shuffled row. The rows of `other` sort first. */
const [OTHER, LEFT] = ['0', '1'];
/** Starts the key of a row that can match nothing. No encoded key starts with it. */
const UNMATCHED = '"';
/**
 * The key under which each map task sends an example of each type of key. On Hadoop, only the reduce task
 * that gets it, the first, can report the text of a warning.
 */
const EXAMPLES = '';
const NO_ROWS: readonly unknown[] = [];
const ENTRY_BYTES = 100; // estimated overhead per key of a broadcast

/** The keys of a cross join, which are all equal. */
const NO_KEYS = { left: [], other: [] } as const;

function isList(key: JoinKey): key is readonly Selector[] {
  return Array.isArray(key);
}

function keyGetter(operator: Operator, join: Join, side: Side): Getter {
  const keys = join.keys ?? NO_KEYS;
  const [selector, opposite] = [keys[side], keys[side === 'left' ? 'other' : 'left']];
  if (isList(selector)) {
    const getters = selector.map((each) => getterOf(operator, each));
    return (row) => getters.map((get) => get(row));
  }
  const get = getterOf(operator, selector);
  if (typeof selector !== 'string' || !isList(opposite)) return get;
  return (row) => {
    const value = get(row);
    if (value === null || Array.isArray(value)) return value;
    throw operator.error(
      'LISPING_E_KEY',
      `${operator.name}() compares a list of columns with the column "${selector}", whose type must then be an array, but it holds ${describeValue(value)}`,
      'Pass a list of columns for both datasets, or a single column for both.',
    );
  };
}

/** Returns null for a key that is or contains null. */
function encodeJoinKey(operator: Operator, key: unknown): string | null {
  const encoded = encodeKey(operator, key);
  return hasNull(key) ? null : encoded;
}

type LookupKey = string | number | null;

/** The key of a broadcast table. A number needs no encoding there, and other numeric types must find their equal. */
function lookupKey(operator: Operator, key: unknown): LookupKey {
  const value = canonicalScalar(key);
  return typeof value === 'number' && !Number.isNaN(value) ? value : encodeJoinKey(operator, key);
}

function hasNull(key: unknown): boolean {
  return key === null || (Array.isArray(key) && key.some(hasNull));
}

/** Passes on what a row of the left side gives with its matches. */
function match({ type }: Join, row: unknown, matches: readonly unknown[], push: Push): void {
  const hasMatch = matches.length > 0;
  if (type === 'semi' || type === 'anti') {
    if (hasMatch === (type === 'semi')) push(row);
  } else if (hasMatch) for (const other of matches) push([row, other]);
  else if (type !== 'inner') push([row, null]);
}

function keyTypesOf({ keys }: Join): JoinKeyTypes {
  return new JoinKeyTypes(keys !== null && (isList(keys.left) || isList(keys.other)));
}

function warnOfMismatch(operator: Operator, types: JoinKeyTypes, task: Task): void {
  const mismatch = types.describeMismatch();
  if (mismatch === undefined) return;
  const message = `${operator.name}() compares ${mismatch}`;
  task.warn?.('LISPING_W_JOIN_KEY_TYPES', message);
}

function usesOnlyKeys({ type }: Join): boolean {
  return type === 'semi' || type === 'anti';
}

function keepsUnmatched({ type }: Join, side: Side): boolean {
  return side === 'left' ? type !== 'inner' && type !== 'semi' : type === 'full';
}

export function shuffleJoin(operator: Operator, join: Join): Shuffle {
  return {
    openMap: [tagRows(operator, join, 'left'), tagRows(operator, join, 'other')],
    sortsValues: true,
    openReduce: (push, task) => (key, values: Iterable<string>) => {
      if (key === EXAMPLES) compareExamples(operator, join, values, task);
      else joinGroup(operator, join, { key, values }, push, task);
    },
    showKey: (key) =>
      recordText(key === EXAMPLES || key.startsWith(UNMATCHED) ? null : decodeOrdered(key)),
  };
}

/** The map side of a shuffle join. */
function tagRows(operator: Operator, join: Join, side: Side): (emit: Emit) => Push {
  const keyOf = keyGetter(operator, join, side);
  const tag = side === 'left' ? LEFT : OTHER;
  const isKeyOnly = side === 'other' && usesOnlyKeys(join);
  const keepsNullKeys = keepsUnmatched(join, side);
  return (emit) => {
    const types = keyTypesOf(join);
    return (row) => {
      const key = keyOf(row);
      const encoded = encodeJoinKey(operator, key);
      if (encoded === null && !keepsNullKeys) return;
      if (encoded !== null && types.add(side, key))
        emit(EXAMPLES, tag + encoded + SEPARATOR + numericTypesOf(key));
      const value = tag + (isKeyOnly ? '' : encodeRow(row));
      // Null is often the most frequent key, so such rows are spread over the reducers.
      emit(encoded ?? UNMATCHED + (hashOf(value) % 1024), value);
    };
  };
}

function compareExamples(
  operator: Operator,
  join: Join,
  examples: Iterable<string>,
  task: Task,
): void {
  const types = keyTypesOf(join);
  for (const example of examples) {
    const [encoded = '', numericTypes] = example.slice(1).split(SEPARATOR);
    types.add(example.startsWith(LEFT) ? 'left' : 'other', decodeOrdered(encoded, numericTypes));
  }
  warnOfMismatch(operator, types, task);
}

/** Holds the rows of `other` that have one key, and streams those of the left side past them. */
function joinGroup(
  operator: Operator,
  join: Join,
  { key, values }: { readonly key: string; readonly values: Iterable<string> },
  push: Push,
  { memoryBytes }: Task,
): void {
  const matches: unknown[] = [];
  let bytes = 0;
  let isMatched = false;
  for (const value of values) {
    const isLeft = value.startsWith(LEFT);
    // The rest of the values are rows of the left side, and none has a match.
    if (isLeft && matches.length === 0 && !keepsUnmatched(join, 'left')) return;
    const row = value.length === 1 ? null : decodeRow(value.slice(1));
    if (isLeft) {
      isMatched = true;
      match(join, row, matches, push);
    } else if (key.startsWith(UNMATCHED)) {
      push([null, row]);
    } else if (matches.length === 0) {
      matches.push(row);
    } else if (!usesOnlyKeys(join)) {
      matches.push(row);
      bytes += estimateBytes(row);
      if (bytes > memoryBytes)
        throw hotKeyError(operator, key, tooMany(matches.length, memoryBytes));
    }
  }
  if (!isMatched && keepsUnmatched(join, 'other')) for (const other of matches) push([null, other]);
}

function hotKeyError(operator: Operator, key: string, problem: string): Error {
  const message = `${operator.name}() cannot hold the rows of its second dataset that have the key ${show(decodeOrdered(key))}: ${problem}`;
  const hint =
    'Swap the two datasets, since only the second is held in memory. Or filter out this key, raise --max-memory or lower --workers.';
  return operator.error('LISPING_E_JOIN_MEMORY', message, hint);
}

export function broadcastJoin(operator: Operator, join: Join): Step {
  const keyOf = keyGetter(operator, join, 'left');
  return (push, task) => {
    const types = keyTypesOf(join);
    const table = loadTable(operator, join, types, task);
    return (row) => {
      const key = keyOf(row);
      const encoded = lookupKey(operator, key);
      if (encoded !== null && types.add('left', key)) warnOfMismatch(operator, types, task);
      match(join, row, table.get(encoded) ?? NO_ROWS, push);
    };
  };
}

/** Returns the rows of `other` by their keys, and adds those keys to `types`. */
function loadTable(
  operator: Operator,
  join: Join,
  types: JoinKeyTypes,
  { sideRows, memoryBytes }: Task,
): Map<LookupKey, unknown[]> {
  const keyOf = keyGetter(operator, join, 'other');
  const table = new Map<LookupKey, unknown[]>();
  let count = 0;
  let bytes = 0;
  for (const text of sideRows()) {
    const row = decodeRow(text);
    const key = keyOf(row);
    const encoded = lookupKey(operator, key);
    const matches = table.get(encoded);
    count++;
    if (encoded === null || (matches !== undefined && usesOnlyKeys(join))) continue;
    types.add('other', key);
    const held = usesOnlyKeys(join) ? null : row;
    bytes += estimateBytes(held);
    if (matches === undefined) {
      table.set(encoded, [held]);
      bytes += ENTRY_BYTES + estimateBytes(encoded);
    } else {
      matches.push(held);
    }
    if (bytes > memoryBytes) throw broadcastError(operator, join, tooMany(count, memoryBytes));
  }
  return table;
}

function broadcastError(operator: Operator, { keys, other }: Join, problem: string): Error {
  const message = `${operator.name}() cannot broadcast ${describeOrigin(other)}: ${problem}`;
  const remedy =
    keys === null ? 'Swap the two datasets' : 'Remove `broadcast: true`, swap the two datasets';
  const hint = `${remedy}, raise --max-memory or lower --workers.`;
  return operator.error('LISPING_E_JOIN_MEMORY', message, hint);
}

function tooMany(rows: number, memoryBytes: number): string {
  return `the first ${formatCount(rows)} rows exceed the task's ${formatCount(memoryBytes / 2 ** 20)} MiB`;
}

function describeOrigin(node: Node): string {
  if (isStep(node)) return describeOrigin(streamedParent(node));
  return node.kind === 'read' ? `the input "${node.name}"` : `the result of ${node.call.method}()`;
}
