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
import { JoinKeyTypes, type Side } from './join-key-types.ts';
import {
  canonicalScalar,
  describeSelectors,
  encodeKey,
  getterOf,
  hashOf,
  SEPARATOR,
  type Getter,
} from './keys.ts';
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
/**
 * The key under which each map task sends an example of each type of key. On Hadoop, only the reduce task
 * that gets it, the first, can report the text of a warning.
 */
const EXAMPLES = '';
const NO_ROWS: readonly unknown[] = [];
const ENTRY_BYTES = 100; // estimated overhead per key of a broadcast

function keyGetter(operator: Operator, { key, otherKey }: Join, side: Side): Getter {
  const [selector = [], opposite] = side === 'left' ? [key, otherKey] : [otherKey, key];
  if (Array.isArray(selector)) {
    const getters = selector.map((each) => getterOf(operator, each));
    return (row) => getters.map((get) => get(row));
  }
  const get = getterOf(operator, selector);
  if (typeof selector !== 'string' || !Array.isArray(opposite)) return get;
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
function match({ kind }: Join, row: unknown, matches: readonly unknown[], push: Push): void {
  const hasMatch = matches.length > 0;
  if (kind === 'semi' || kind === 'anti') {
    if (hasMatch === (kind === 'semi')) push(row);
  } else if (hasMatch) for (const other of matches) push([row, other]);
  else if (kind !== 'inner') push([row, null]);
}

function keyTypesOf({ key, otherKey }: Join): JoinKeyTypes {
  return new JoinKeyTypes(Array.isArray(key) || Array.isArray(otherKey));
}

function warnOfMismatch(operator: Operator, types: JoinKeyTypes, task: Task): void {
  const mismatch = types.describeMismatch();
  if (mismatch === undefined) return;
  const message = `${operator.name}() compares ${mismatch}`;
  task.warn?.('LISPING_W_JOIN_KEY_TYPES', message);
}

const usesOnlyKeys = ({ kind }: Join): boolean => kind === 'semi' || kind === 'anti';

export function shuffleJoin(operator: Operator, join: Join): Node {
  const { kind } = join;
  const keepsLeft = kind !== 'inner' && kind !== 'semi';
  const inputOf = (side: Side, keepsUnmatched: boolean): Shuffle['inputs'][number] => {
    const keyOf = keyGetter(operator, join, side);
    const tag = side === 'left' ? LEFT : OTHER;
    const isKeyOnly = side === 'other' && usesOnlyKeys(join);
    return {
      node: join[side],
      open(emit) {
        const types = keyTypesOf(join);
        return (row) => {
          const key = keyOf(row);
          const encoded = encodeJoinKey(operator, key);
          if (encoded === null && !keepsUnmatched) return;
          if (encoded !== null && types.add(side, key))
            emit(EXAMPLES, tag + encoded + SEPARATOR + numericTypesOf(key));
          const value = tag + (isKeyOnly ? '' : encodeRow(row));
          // Null is often the most frequent key, so such rows are spread over the reducers.
          emit(encoded ?? UNMATCHED + (hashOf(value) % 1024), value);
        };
      },
    };
  };
  const compareExamples = (examples: Iterable<string>, task: Task): void => {
    const types = keyTypesOf(join);
    for (const example of examples) {
      const [encoded = '', numericTypes] = example.slice(1).split(SEPARATOR);
      types.add(example.startsWith(LEFT) ? 'left' : 'other', decodeOrdered(encoded, numericTypes));
    }
    warnOfMismatch(operator, types, task);
  };
  const shuffle: Shuffle = {
    kind: 'shuffle',
    inputs: [inputOf('left', keepsLeft), inputOf('other', kind === 'full')],
    sortsValues: true,
    open(push, task) {
      const { memoryBytes } = task;
      return (key, values: Iterable<string>) => {
        if (key === EXAMPLES) return compareExamples(values, task);
        const matches: unknown[] = [];
        let [bytes, isMatched] = [0, false];
        for (const value of values) {
          const isLeft = value.startsWith(LEFT);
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
    showKey: (key) =>
      recordText(key === EXAMPLES || key.startsWith(UNMATCHED) ? null : decodeOrdered(key)),
  };
  return nodeOf(operator, shuffle, `on ${describeSelectors([join.key])}`);
}

/** Without a `key`, every row matches. */
export function broadcastJoin(operator: Operator, join: Join): Node {
  const keyOf = keyGetter(operator, join, 'left');
  const otherKeyOf = keyGetter(operator, join, 'other');
  const open: Step['open'] = (push, task) => {
    const { sideRows, memoryBytes } = task;
    const types = keyTypesOf(join);
    const table = new Map<LookupKey, unknown[]>();
    let [count, bytes] = [0, 0];
    for (const text of sideRows()) {
      const row = decodeRow(text);
      const key = otherKeyOf(row);
      const encoded = lookupKey(operator, key);
      const matches = table.get(encoded);
      count++;
      if (encoded === null || (matches !== undefined && usesOnlyKeys(join))) continue;
      types.add('other', key);
      const held = usesOnlyKeys(join) ? null : row;
      if (matches === undefined) table.set(encoded, [held]);
      else matches.push(held);
      bytes +=
        estimateBytes(held) + (matches === undefined ? ENTRY_BYTES + estimateBytes(encoded) : 0);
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
      const key = keyOf(row);
      const encoded = lookupKey(operator, key);
      if (encoded !== null && types.add('left', key)) warnOfMismatch(operator, types, task);
      match(join, row, table.get(encoded) ?? NO_ROWS, push);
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
