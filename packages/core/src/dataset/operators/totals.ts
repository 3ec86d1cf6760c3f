// Operates on the `Totals` of a group: all its accumulators, and the form of its key. For a count
// and a sum, they may be `[2, 17, PLAIN_FORM]`. They are one flat array, because that is what a map
// task shuffles for each group.
import type { Packing } from '@lisping/core';
import type { Aggregate, Totals } from './aggregate.ts';
import type { Operator } from './operator.ts';

/** The form of a key that its encoding alone describes, as it does most keys. */
export const PLAIN_FORM = '';
/** Stands in place of the form until the group gets its first row. */
const NO_ROWS = null;
type FormSlot = string | typeof NO_ROWS;

/** A row with the form of its key. */
export type Member = [form: string, row: unknown];

function smallerForm(a: FormSlot, b: FormSlot): FormSlot {
  return a === NO_ROWS || (b !== NO_ROWS && b < a) ? b : a;
}

/**
 * Returns the packing that stores all accumulators of a group as consecutive doubles, or undefined
 * if an aggregate has no packing. Doubles cannot hold the form of a key, so `pack` fails for a
 * group whose form is not plain.
 */
export function packingOf(aggregates: readonly Aggregate[]): Packing<Totals> | undefined {
  const packings = aggregates.flatMap(({ packing }) => packing ?? []);
  if (packings.length < aggregates.length) return undefined;
  return {
    width: packings.reduce((sum, { width }) => sum + width, 0),
    pack(totals, numbers, start) {
      for (let at = 0, to = start; at < packings.length; to += packings[at++]!.width)
        if (!packings[at]!.pack(totals[at], numbers, to)) return false;
      return totals[packings.length] === PLAIN_FORM;
    },
    unpack(numbers, start) {
      const totals: Totals = [];
      for (let at = 0, from = start; at < packings.length; from += packings[at++]!.width)
        totals.push(packings[at]!.unpack(numbers, from));
      totals.push(PLAIN_FORM);
      return totals;
    },
  };
}

/** Returns a function that sums `bytesOf` or `groupBytesOf` over the aggregates that define it. */
export function measuring(
  aggregates: readonly Aggregate[],
  measure: 'bytesOf' | 'groupBytesOf',
): (totals: Totals) => number {
  const measured = aggregates.flatMap(({ [measure]: bytesOf }, at) =>
    bytesOf ? { bytesOf, at } : [],
  );
  return (totals) => {
    let bytes = 0;
    for (const { bytesOf, at } of measured) bytes += bytesOf(totals[at]);
    return bytes;
  };
}

/** The operations on all accumulators of a group at once. Each may modify its first argument. */
export interface TotalsFold {
  readonly start: () => Totals;
  readonly add: (totals: Totals, member: Member | undefined) => Totals;
  readonly merge: (left: Totals, right: Totals) => Totals;
  /** Returns the form of the group's key, which is plain if the group has no rows. */
  readonly formOf: (totals: Totals) => string;
  readonly resultsOf: (totals: Totals) => unknown[];
}

export function createTotalsFold(operator: Operator, aggregates: readonly Aggregate[]): TotalsFold {
  const { length } = aggregates;
  const formAt = length;
  const slotOf = (totals: Totals): FormSlot => totals[formAt] as FormSlot;
  const formOf = (totals: Totals): string => slotOf(totals) ?? PLAIN_FORM;
  const checked =
    <A extends unknown[], R>(action: (...args: A) => R) =>
    (...args: A): R => {
      try {
        return action(...args);
      } catch (error) {
        throw operator.invalid('value', error);
      }
    };
  const start = checked((): Totals => {
    const totals: Totals = [];
    for (const each of aggregates) totals.push(each.start());
    totals.push(NO_ROWS);
    return totals;
  });
  // `add` runs for every row, so it avoids the overhead of `checked`.
  const add = (totals: Totals, member: Member | undefined): Totals => {
    if (member === undefined) return totals; // from the `SEED` mapper in job.ts
    try {
      for (let at = 0; at < length; at++) {
        const aggregate = aggregates[at]!;
        totals[at] = aggregate.add(totals[at], aggregate.select(member[1]));
      }
    } catch (error) {
      throw operator.invalid('value', error);
    }
    if (totals[formAt] !== member[0]) totals[formAt] = smallerForm(slotOf(totals), member[0]);
    return totals;
  };
  const merge = checked((left: Totals, right: Totals): Totals => {
    for (let at = 0; at < length; at++) left[at] = aggregates[at]!.merge(left[at], right[at]);
    left[formAt] = smallerForm(slotOf(left), slotOf(right));
    return left;
  });
  // `resultsOf` runs for every group, so it reuses the array of the accumulators.
  const resultsOf = (totals: Totals): unknown[] => {
    try {
      for (let at = 0; at < length; at++) totals[at] = aggregates[at]!.result(totals[at]);
    } catch (error) {
      throw operator.invalid('value', error);
    }
    totals.pop(); // the form
    return totals;
  };
  return { start, add, merge, formOf, resultsOf };
}
