// Joins. The repartition join and the broadcast join are those of Blanas et al., "A Comparison of
// Join Algorithms for Log Processing in MapReduce" (SIGMOD 2010).
import {
  decodeOrdered,
  decodeRow,
  encodeRow,
  estimateBytes,
  formatCount,
  recordText,
} from '@lisping/core';
import { describeSelectors, encodeKey, getterOf, hashOf } from './keys.ts';
import { nodeOf, type Node, type Shuffle, type Step, type Task } from './node.ts';
import { show, type Operator, type Push } from './operator.ts';

export interface Join {
  readonly kind: 'inner' | 'left' | 'full' | 'semi' | 'anti';
  readonly left: Node;
  readonly other: Node;
  /** A column, a list of columns or a function. */
  readonly key: unknown;
  readonly otherKey: unknown;
}

/** The first character of a shuffled row. The rows of `other` sort first. */
const [OTHER, LEFT] = ['0', '1'];
/** Starts the key of a row that can match nothing. No encoded key starts with it. */
const UNMATCHED = '"';
const NO_ROWS: readonly unknown[] = [];
const ENTRY_BYTES = 100; // estimated overhead per key of a broadcast

/** Returns null for a key that is or contains null. */
function keyGetter(operator: Operator, selector: unknown): (row: unknown) => string | null {
  const getters = [selector].flat().map((each) => getterOf(operator, each));
  const hasNull = (key: unknown): boolean =>
    key === null || (Array.isArray(key) && key.some(hasNull));
  return (row) => {
    const key = Array.isArray(selector) ? getters.map((get) => get(row)) : getters[0]!(row);
    const encoded = encodeKey(operator, key);
    return hasNull(key) ? null : encoded;
  };
}

/** Passes on what a row of the left side gives with its matches. */
function match({ kind }: Join, row: unknown, matches: readonly unknown[], push: Push): void {
  const hasMatch = matches.length > 0;
  if (kind === 'semi' || kind === 'anti') {
    if (hasMatch === (kind === 'semi')) push(row);
  } else if (hasMatch) for (const other of matches) push([row, other]);
  else if (kind !== 'inner') push([row, null]);
}

/** The key has no null, so an object is an array or a Date. */
function typeOfKey(key: unknown): string {
  if (Array.isArray(key)) return `[${key.map(typeOfKey).join(', ')}]`;
  return typeof key === 'object' ? 'date' : typeof key;
}

/**
 * Returns a function that takes the encoded keys of a task, with their sides. It warns if the first keys
 * of the two sides differ in type, which TypeScript cannot see in a file without a schema.
 */
function keyTypeCheck(
  operator: Operator,
  task: Task,
): (side: 'left' | 'other', key: string) => void {
  const types: { left?: string; other?: string } = {};
  return (side, key) => {
    if (types[side] !== undefined || key.startsWith(UNMATCHED)) return;
    types[side] = typeOfKey(decodeOrdered(key));
    const { left, other } = types;
    if (left === undefined || other === undefined || left === other) return;
    const message = `${operator.name}() compares a key of type ${left} with one of type ${other}, which never match`;
    task.warn?.('LISPING_W_JOIN_KEY_TYPES', message);
  };
}

const usesOnlyKeys = ({ kind }: Join): boolean => kind === 'semi' || kind === 'anti';

export function shuffleJoin(operator: Operator, join: Join): Node {
  const { kind } = join;
  const keepsLeft = kind !== 'inner' && kind !== 'semi';
  const inputOf = (
    node: Node,
    selector: unknown,
    tag: string,
    keepsUnmatched: boolean,
  ): Shuffle['inputs'][number] => {
    const keyOf = keyGetter(operator, selector);
    const isKeyOnly = tag === OTHER && usesOnlyKeys(join);
    return {
      node,
      map(row, emit) {
        const key = keyOf(row);
        if (key === null && !keepsUnmatched) return;
        const value = tag + (isKeyOnly ? '' : encodeRow(row));
        // Null is often the most frequent key, so such rows are spread over the reducers.
        emit(key ?? UNMATCHED + (hashOf(value) % 1024), value);
      },
    };
  };
  const shuffle: Shuffle = {
    kind: 'shuffle',
    inputs: [
      inputOf(join.left, join.key, LEFT, keepsLeft),
      inputOf(join.other, join.otherKey, OTHER, kind === 'full'),
    ],
    sortsValues: true,
    open(push, task) {
      const { memoryBytes } = task;
      const checkType = keyTypeCheck(operator, task);
      return (key, values: Iterable<string>) => {
        const matches: unknown[] = [];
        let [bytes, isMatched] = [0, false];
        for (const value of values) {
          const isLeft = value.startsWith(LEFT);
          checkType(isLeft ? 'left' : 'other', key);
          // The rest of the values are rows of the left side, and none has a match.
          if (matches.length === 0 && !keepsLeft && isLeft) return;
          const row = value.length === 1 ? null : decodeRow(value.slice(1));
          if (isLeft) {
            isMatched = true;
            match(join, row, matches, push);
          } else if (key.startsWith(UNMATCHED)) push([null, row]);
          else if (matches.length === 0 || !usesOnlyKeys(join)) {
            matches.push(row);
            if (matches.length === 1 || (bytes += estimateBytes(row)) <= memoryBytes) continue;
            const message = `${operator.name}() cannot hold the rows of its second dataset that have the key ${show(decodeOrdered(key))}: ${tooMany(matches.length, memoryBytes)}`;
            const hint =
              'Swap the two datasets, since only the second is held in memory. Or filter out this key, raise --max-memory or lower --workers.';
            throw operator.error('LISPING_E_JOIN_MEMORY', message, hint);
          }
        }
        if (kind === 'full' && !isMatched) for (const other of matches) push([null, other]);
      };
    },
    showKey: (key) => recordText(key.startsWith(UNMATCHED) ? null : decodeOrdered(key)),
  };
  return nodeOf(operator, shuffle, `on ${describeSelectors([join.key])}`);
}

/** Without a `key`, every row matches. */
export function broadcastJoin(operator: Operator, join: Join): Node {
  const [keyOf, otherKeyOf] = [join.key, join.otherKey].map((selector) =>
    keyGetter(operator, selector ?? []),
  );
  const open: Step['open'] = (push, task) => {
    const { sideRows, memoryBytes } = task;
    const checkType = keyTypeCheck(operator, task);
    const table = new Map<string | null, unknown[]>();
    let [count, bytes] = [0, 0];
    for (const text of sideRows()) {
      const row = decodeRow(text);
      const key = otherKeyOf!(row);
      const matches = table.get(key);
      count++;
      if (key === null || (matches !== undefined && usesOnlyKeys(join))) continue;
      checkType('other', key);
      const held = usesOnlyKeys(join) ? null : row;
      if (matches === undefined) table.set(key, [held]);
      else matches.push(held);
      bytes += estimateBytes(held) + (matches === undefined ? ENTRY_BYTES + estimateBytes(key) : 0);
      if (bytes <= memoryBytes) continue;
      const message = `${operator.name}() cannot broadcast ${describeOrigin(join.other)}: ${tooMany(count, memoryBytes)}`;
      const remedy =
        join.key === undefined
          ? 'Swap the two datasets'
          : 'Remove `broadcast: true`, swap the two datasets';
      throw operator.error(
        'LISPING_E_JOIN_MEMORY',
        message,
        `${remedy}, raise --max-memory or lower --workers.`,
      );
    }
    return (row) => {
      const key = keyOf!(row);
      if (key !== null) checkType('left', key);
      match(join, row, table.get(key) ?? NO_ROWS, push);
    };
  };
  const detail = join.key === undefined ? '' : `on ${describeSelectors([join.key])} (broadcast)`;
  return nodeOf(operator, { kind: 'step', parent: join.left, side: join.other, open }, detail);
}

function tooMany(rows: number, memoryBytes: number): string {
  return `the first ${formatCount(rows)} rows exceed the task's ${formatCount(memoryBytes / 2 ** 20)} MiB`;
}

function describeOrigin(node: Node): string {
  if (node.kind === 'step' || node.kind === 'sort') return describeOrigin(node.parent);
  return node.kind === 'read'
    ? `the input "${node.name}"`
    : `the result of ${node.operator.name}()`;
}
