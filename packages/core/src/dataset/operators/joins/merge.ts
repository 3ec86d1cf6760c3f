// The reduce side of `rows.merge(changes, …)`, which updates, inserts and deletes rows by key. Its
// map side is that of a full join, so a reducer gets the changes of a key, and then its rows. The
// user's function `resolve(row, change)` returns the new row, or `DELETE`.
//
// For example, the change { id: 1, n: 5 } and the rows { id: 1, n: 2 } and { id: 1, n: 3 } make two
// calls of `resolve`. Without those rows, the change makes one call, with null as the row. A row
// without a change passes unchanged.
//
// A merge always shuffles, so its errors and its order of rows depend on no choice of strategy.
import { DELETE, type Selector } from '../../logical/expressions.ts';
import type { Join } from '../../logical/nodes.ts';
import { KeyBuffer } from '../encoding.ts';
import { getterOf, type Getter } from '../keys.ts';
import { showRow, type Operator, type Pair, type Push } from '../operator.ts';
import type { Task } from '../task.ts';
import { isList, keyGetter, keyOfSide, NULL_HINT } from './matching.ts';

/**
 * Takes the shuffled values of one key after another: `change` and `row` for each value, and then
 * `end`.
 */
export interface Merger {
  change(change: unknown, hasNullKey: boolean): void;
  row(row: unknown): void;
  end(): void;
}

/** Returns the function that opens the `Merger` of a task. */
export function mergerOf(operator: Operator, join: Join): (push: Push, task: Task) => Merger {
  const keyOf = keyGetter(operator, join, 'other');
  const resolve = join.resolve ? operator.bindPair(join.resolve) : ([, change]: Pair) => change;
  const findOtherKey = createOtherKeyFinder(operator, join, keyOf);
  const mergeError = (problem: string, change: unknown, hint: string): Error =>
    operator.error('LISPING_E_MERGE', `${problem} ${showRow(keyOf(change))}`, hint);

  return (push, { instructions, rows }) => {
    let current: { readonly change: unknown; isMatched: boolean } | null = null;
    const decide = (row: unknown, change: unknown): unknown => {
      const result = resolve([row, change]);
      if (result === undefined)
        throw mergeError(
          'The function of merge() returned undefined for the key',
          change,
          RETURN_HINT,
        );
      return result;
    };
    const insert = (change: unknown): void => {
      const row = decide(null, change);
      if (row === null || row === DELETE) return;
      const otherKey = findOtherKey(row, change);
      if (otherKey === undefined) return operator.pass(row, push);
      // In a sample, the change's row may be unread. The function may give a matched row another
      // key.
      if (instructions.lacksRows === true) return;
      const problem = `The function of merge() inserted a row with the key ${showRow(otherKey)} for a change with the key`;
      throw mergeError(problem, change, OTHER_KEY_HINT);
    };
    return {
      change(change, hasNullKey) {
        if (current === null && !hasNullKey) {
          current = { change, isMatched: false };
          return;
        }
        // `check` runs on a sample of each input, in which an earlier join may find no match. With
        // all rows, that join might have dropped this change or given it a key, so it is no error
        // here.
        if (instructions.lacksRows === true) return;
        throw hasNullKey
          ? mergeError(
              `merge() cannot apply the change ${showRow(change)}, which has a null in its key`,
              change,
              NULL_HINT,
            )
          : mergeError('merge() got more than one change for the key', change, DUPLICATE_HINT);
      },
      row(row) {
        if (current === null) return push(row);
        rows.matched++;
        current.isMatched = true;
        const result = decide(row, current.change);
        if (result === null)
          throw mergeError(
            'The function of merge() returned null for the existing row with the key',
            current.change,
            RETURN_HINT,
          );
        if (result !== DELETE) operator.pass(result, push);
      },
      end() {
        if (current === null) return;
        if (current.isMatched) rows.secondMatched++;
        else insert(current.change);
        current = null;
      },
    };
  };
}

const RETURN_HINT =
  "Return the new row, or the function's first argument to ignore the change. To delete the row, return `DELETE`, which is imported from 'lisping'.";
const DUPLICATE_HINT =
  "Keep one change for each key. For the newest, write `changes.groupBy('id').sortBy(desc('sequence')).limit(1)`.";
const OTHER_KEY_HINT =
  'The function runs after the keys are matched, so the new key may already have a row. Convert the key in a map() of the changes before merge(), or return null to insert nothing.';

/**
 * Returns a function that gives the key of an inserted row if it differs from the change's key, and
 * otherwise undefined.
 */
function createOtherKeyFinder(
  operator: Operator,
  join: Join,
  keyOfChange: Getter,
): (row: unknown, change: unknown) => unknown {
  if (join.resolve === undefined) return () => undefined;
  const keyOfRow = createInsertedKeyGetter(operator, join);
  const keys = new KeyBuffer();
  return (row, change) => {
    const expected = keyOfChange(change);
    try {
      const key = keyOfRow(row);
      return key === expected || keys.identify(key) === keys.identify(expected) ? undefined : key;
    } catch {
      // `resolve` may return another type than that of the old rows. Such a row has no key to
      // compare.
      return undefined;
    }
  };
}

/**
 * Returns a getter for the key of the old rows. `lisping check` does not audit its calls, since
 * they may throw.
 */
function createInsertedKeyGetter(operator: Operator, join: Join): Getter {
  const createGetter = (selector: Selector): Getter =>
    typeof selector === 'string'
      ? getterOf(operator, selector)
      : (row) => operator.call(selector, row);
  const key = keyOfSide(join, 'left');
  if (!isList(key)) return createGetter(key);
  const getters = key.map(createGetter);
  return (row) => getters.map((get) => get(row));
}
