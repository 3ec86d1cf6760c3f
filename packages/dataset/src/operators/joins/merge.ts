// The reduce side of `rows.merge(changes, …)`, which updates, inserts and deletes rows by key. Its map side is that of
// a full join, so a reducer gets the changes of a key, and then its rows. The user's function `resolve(row, change)`
// returns the new row, or null to delete it.
//
// For example, the change { id: 1, n: 5 } and the rows { id: 1, n: 2 } and { id: 1, n: 3 } make two calls of `resolve`.
// Without those rows, the change makes one call, with null as the row. A row without a change passes unchanged.
import type { Join } from '../../logical/nodes.ts';
import { showRow, type Call, type Operator, type Push } from '../operator.ts';
import type { Task } from '../task.ts';
import { keyGetter } from './matching.ts';

/** Takes the shuffled values of one key after another: `change` and `row` for each value, and then `end`. */
export interface Merger {
  change(change: unknown, hasNullKey: boolean): void;
  row(row: unknown): void;
  end(): void;
}

/** Returns the function that opens the `Merger` of a task. */
export function mergerOf(operator: Operator, join: Join): (push: Push, task: Task) => Merger {
  const keyOf = keyGetter(operator, join, 'other');
  const resolve = resolverOf(operator, join);
  const mergeError = (problem: string, change: unknown, hint: string): Error =>
    operator.error('LISPING_E_MERGE', `${problem} ${showRow(keyOf(change))}`, hint);

  return (push, { instructions, rows }) => {
    let current: { readonly change: unknown; isMatched: boolean } | null = null;
    const apply = (row: unknown, change: unknown): void => {
      const result = resolve([row, change]);
      if (result === undefined)
        throw mergeError(
          'The function of merge() returned undefined for the key',
          change,
          RETURN_HINT,
        );
      if (result !== null) operator.pass(result, push);
    };
    return {
      change(change, hasNullKey) {
        if (current === null && !hasNullKey) {
          current = { change, isMatched: false };
          return;
        }
        // `check` runs on a sample of each input, in which an earlier join may find no match. With all rows, that join
        // might have dropped this change or given it a key, so it is no error here.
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
        apply(row, current.change);
      },
      end() {
        if (current === null) return;
        if (current.isMatched) rows.secondMatched++;
        else apply(null, current.change);
        current = null;
      },
    };
  };
}

const RETURN_HINT =
  'Return the new row, or the old one to leave it as it is. Returning null deletes it.';
const NULL_HINT =
  'A null matches no row, so each run would add that change again. Give it a key, or filter it out.';
const DUPLICATE_HINT =
  "Keep one change for each key. For the newest, write `changes.groupBy('id').sortBy(desc('sequence')).limit(1)`.";

type RowAndChange = readonly [row: unknown, change: unknown];

/** Wraps `resolve` to take one pair, since errors and `lisping check` show a single value as a function's input. */
function resolverOf(operator: Operator, { resolve }: Join): (pair: RowAndChange) => unknown {
  if (resolve === undefined) return ([, change]) => change;
  const ofPair = ([row, change]: RowAndChange): unknown => resolve(row, change);
  const call: Call = (pair) => operator.call(ofPair, pair);
  return operator.bind(resolve, call);
}
