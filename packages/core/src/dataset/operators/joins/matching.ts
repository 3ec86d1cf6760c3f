// The code shared by all join strategies: extracting keys, and producing the output for a row and
// its matches. In `a.join(b, …)`, the side `a` is called `left`, and `b` is called `other`.
import { describeValue, isStruct, oppositeOf, type JoinSide } from '@lisping/core';
import type { AsOf, JoinKey, Selector } from '../../logical/expressions.ts';
import type { BroadcastJoinNode, Join } from '../../logical/nodes.ts';
import { isSemiOrAntiJoin } from '../../logical/properties.ts';
import { TypedKey } from '../hashing/typed-key.ts';
import { getterOf, keyGetterOf, type Getter } from '../keys.ts';
import { showRow, type Operator, type Pair, type Push } from '../operator.ts';
import type { Task } from '../task.ts';
import { JoinKeyTypes } from './key-types.ts';
import { PeriodFinder } from './periods.ts';

/** The keys of a cross join, which are all equal. */
const NO_KEYS = { left: [], other: [] } as const;

/** Returns the side of a broadcast join from which each task builds its broadcast table. */
export function buildSideOf({ measured }: BroadcastJoinNode): JoinSide {
  return measured ?? 'other';
}

/** Returns the key of one side. */
export function keyOfSide({ keys }: Join, side: JoinSide): JoinKey {
  return (keys ?? NO_KEYS)[side];
}

/** Returns the columns of a side's key, or null if a function computes any part of it. */
export function keyColumnsOf(join: Join, side: JoinSide): readonly string[] | null {
  const selectors = [keyOfSide(join, side)].flat();
  return selectors.every((each) => typeof each === 'string') ? selectors : null;
}

/**
 * Returns a function that converts a join key into one reused `TypedKey`. Its errors name the
 * operator.
 */
export function createKeyTyper(operator: Operator): (key: unknown) => TypedKey {
  const typed = new TypedKey({ forms: 'equal' });
  return (key) => {
    try {
      return typed.set(key);
    } catch (error) {
      throw operator.invalid('key', error);
    }
  };
}

export function isList(key: JoinKey): key is readonly Selector[] {
  return Array.isArray(key);
}

/**
 * Returns the key getter for one side. A column that is joined with a list of columns must hold an
 * array or null.
 */
export function keyGetter(operator: Operator, join: Join, side: JoinSide): Getter {
  const selector = keyOfSide(join, side);
  const opposite = keyOfSide(join, oppositeOf(side));
  const getAny = keyGetterOf(operator, selector);
  const get = join.feed === side ? refusingNull(operator, getAny) : getAny;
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

export const NULL_HINT =
  'A null matches no row, so each run would add that change again. Give it a key, or filter it out.';

function refusingNull(operator: Operator, get: Getter): Getter {
  return (row) => {
    const key = get(row);
    if (!hasNull(key)) return key;
    const message = `The update cannot add a row whose key has a null: ${showRow(key)}`;
    throw operator.error('LISPING_E_KEY', message, NULL_HINT);
  };
}

/** Returns true if a key is or contains null. As in SQL, such a key matches nothing. */
export function hasNull(key: unknown): boolean {
  if (Array.isArray(key)) return key.some(hasNull);
  return key === null || (isStruct(key) && Object.values(key).some(hasNull));
}

/**
 * Pushes the join's output for one row of the left side. `matches` is null if the row has no match.
 */
export type Match = (row: unknown, matches: Iterable<unknown> | null) => void;

/** Returns the function that opens the `Match` of a join in a task. */
export function matcherOf(operator: Operator, join: Join): (push: Push, task: Task) => Match {
  const { type } = join;
  if (join.matches !== undefined) return lookupMatcher(operator, join);
  if (join.where !== undefined) return conditionMatcher(operator.bindPair(join.where), join);
  return (push, { rows }) =>
    (row, matches) => {
      if (matches !== null) rows.matched++;
      if (type === 'semi' || type === 'anti') {
        if ((matches !== null) === (type === 'semi')) push(row);
      } else if (matches !== null) for (const other of matches) push([row, other]);
      else if (type !== 'inner') push([row, null]);
    };
}

/**
 * The `Match` of a join with `where`. A semi or anti join also tests the pairs after the first
 * match. Their order depends on the strategy, and a test that throws must fail under each.
 */
function conditionMatcher(
  test: (pair: Pair) => unknown,
  join: Join,
): (push: Push, task: Task) => Match {
  const { type } = join;
  const makesPairs = !isSemiOrAntiJoin(join);
  return (push, { rows }) =>
    (row, ofKey) => {
      let isMatched = false;
      for (const other of ofKey ?? []) {
        const pair = [row, other] as const;
        if (!test(pair)) continue;
        isMatched = true;
        if (makesPairs) push(pair);
      }
      if (isMatched) rows.matched++;
      if (type === (isMatched ? 'semi' : 'anti')) push(row);
      else if (type === 'left' && !isMatched) push([row, null]);
    };
}

/**
 * The `Match` of `lookup()`, which fails the run if a row has two matches, or has none although one
 * is required.
 *
 * With `lacksRows`, as when `lisping check` runs on a sample, it drops such a row instead. A
 * missing match may be in the unread input, and a second match may be one that an `antiJoin` with
 * the whole input would have removed.
 */
function lookupMatcher(operator: Operator, join: Join): (push: Push, task: Task) => Match {
  const keyOf = keyGetter(operator, join, 'left');
  const fewest = join.matches === 'exactly-one' ? 1 : 0;
  const { asOf } = join;
  const errorOf = (row: unknown, count: number): Error => {
    const problem = count === 0 ? 'no match' : 'more than one match';
    const at = asOf && getterOf(operator, asOf.at)(row);
    const time = asOf === undefined ? '' : ` as of ${showRow(at)}`;
    const message = `lookup() found ${problem} for the key ${showRow(keyOf(row))}${time}`;
    const hint = count === 0 ? noMatchHint(asOf, at) : severalMatchesHint(asOf);
    return operator.error('LISPING_E_LOOKUP', message, hint);
  };
  return (push, { instructions, rows, memoryBytes }) => {
    const periods = asOf && new PeriodFinder(operator, asOf, memoryBytes);
    return (row, ofKey) => {
      let found: unknown = null;
      let count = 0;
      const matches = periods === undefined ? ofKey : periods.find(row, ofKey);
      for (const match of matches ?? []) {
        found = match;
        count++;
        if (count > 1) break;
      }
      if (count > 0) rows.matched++;
      if (count >= fewest && count <= 1) push([row, found]);
      else if (instructions.lacksRows !== true) throw errorOf(row, count);
    };
  };
}

function noMatchHint(asOf: AsOf | undefined, at: unknown): string {
  if (asOf !== undefined && at === null)
    return `The row's "${asOf.at}" is null, which matches no period. Give it a time, or remove \`required\` to keep the row with nulls.`;
  return asOf === undefined
    ? 'Add the key to the other dataset, or give both keys the same type. To keep such rows with nulls, remove `required`; to list them, use antiJoin().'
    : 'Give the other dataset a period for this key and time. To keep such rows with nulls, remove `required`.';
}

function severalMatchesHint(asOf: AsOf | undefined): string {
  if (asOf === undefined)
    return 'Leave one row for each key in the other dataset, as with `groupBy(…).sortBy(…).limit(1)`. To get a row for each match, use leftJoin().';
  return asOf.until === null
    ? `Two rows of this key have the same "${asOf.from}". Leave one of them in the other dataset.`
    : `Two periods of this key overlap. Correct their "${asOf.from}" or "${asOf.until}" in the other dataset.`;
}

export function keyTypesOf({ keys }: Join): JoinKeyTypes {
  return new JoinKeyTypes(keys !== null && (isList(keys.left) || isList(keys.other)));
}

/**
 * Warns if the keys of the two sides differ in their types. It is a stop if one side has a type
 * that the other never has, or if the sides have no kind of a type in common.
 *
 * @param partial - The side of which the task has seen only a part, if there is one. Only the
 * driver can tell that this side never has a type, so the task reports the types that it has found.
 */
export function checkKeyTypes(
  operator: Operator,
  types: JoinKeyTypes,
  task: Task,
  partial?: JoinSide,
): void {
  const kinds = types.listKinds();
  if (partial !== undefined) for (const { id, isFound } of kinds) task.reportKeyType(id, isFound);
  const mismatch = types.describeMismatch();
  if (mismatch === undefined) return;
  const judged: JoinSide[] = partial === undefined ? ['left', 'other'] : [partial];
  const lacking = [
    ...judged.flatMap((side) => types.listTypes(side)),
    ...(partial === undefined ? kinds : []),
  ].find(({ isFound }) => !isFound);
  if (lacking !== undefined) {
    task.warn?.('LISPING_W_JOIN_KEY_TYPES', `${operator.name}() compares ${lacking.mismatch}`);
    return;
  }
  task.warn?.('LISPING_W_JOIN_KEY_TYPES.mixed', `${operator.name}() compares ${mismatch}`);
  if (partial === undefined) return;
  for (const { id, isFound } of types.listTypes(oppositeOf(partial)))
    task.reportKeyType(id, isFound);
}
