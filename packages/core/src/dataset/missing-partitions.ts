// Finds the filters that ask by equality for a day or a time which no partition has, as they do if
// today's partition is late.
//
// A filter's answers show whether it asks by equality, however it is written. Both
// `row.day === today` and `days.has(row.day)` reject a value that is no day at all, without looking
// into it. `row.day !== today` accepts that value, and `row.day >= today` converts it to text.
import type { InputDirectory, MissingPartition } from '@lisping/core';
import type { LeadingFilter, PassingStep, ReadNode } from './logical/nodes.ts';
import type { KnownValues } from './operators/range-probe.ts';

/** The values of the partition columns of one partition. */
type Values = ReadonlyMap<string, unknown>;

interface Judge {
  rejects(filter: LeadingFilter, values: Values): boolean;
  pass(step: PassingStep, known: KnownValues): KnownValues;
}

/** Equals no value, and throws at any other use, so that the filter gives no answer. */
const NO_VALUE: object = new Proxy(
  {},
  {
    get() {
      throw new Error('This value can only be tested for equality');
    },
  },
);

/** Matches a month, a day or a time, such as `2026-03`, `2026-03-01 10:00` or `20260301`. */
const TIME = /^(?:\d{4}-\d\d(?:$|-\d\d)|(?:19|20)\d\d[01]\d[0-3]\d(?:\d\d)?$)/;
/** The columns into which a time is commonly split, as in `year=2026/month=3`. */
const TIME_PART = /^(?:year|month|day|hour)$/i;

export function findMissingPartitions(
  { format: { table }, uses = [] }: ReadNode,
  partitions: readonly InputDirectory[],
  judge: Judge,
): MissingPartition[] {
  const all = partitions.flatMap((partition) => table?.constantsBelow(partition) ?? []);
  if (listTimeColumns(all).length === 0) return [];
  return uses.flatMap((steps) => {
    let remaining = all;
    for (const step of steps.slice(0, steps.findLastIndex(({ kind }) => kind === 'filter') + 1)) {
      if (step.kind !== 'filter') {
        const ranges = new Map();
        remaining = remaining.map((constants) => judge.pass(step, { constants, ranges }).constants);
        continue;
      }
      const kept = remaining.filter((values) => !judge.rejects(step, values));
      if (kept.length === 0) {
        const column = listTimeColumns(remaining).findLast((name) =>
          remaining.some((values) => asksByEquality(step, values, name, judge)),
        );
        return column === undefined ? [] : { column, site: step.call.site };
      }
      remaining = kept;
    }
    return [];
  });
}

/** Lists the partition columns whose values are all days or times. */
function listTimeColumns(partitions: readonly Values[]): string[] {
  const columns = new Set(partitions.flatMap((values) => [...values.keys()]));
  const isTime = (column: string, value: unknown): boolean =>
    (typeof value === 'string' || typeof value === 'number') &&
    (TIME.test(String(value)) || (TIME_PART.test(column) && Number.isInteger(Number(value))));
  return [...columns].filter((column) =>
    partitions.every(
      (values) => (values.get(column) ?? null) === null || isTime(column, values.get(column)),
    ),
  );
}

/** Returns true if a filter rejects a partition because `column` does not equal what it wants. */
function asksByEquality(
  filter: LeadingFilter,
  values: Values,
  column: string,
  judge: Judge,
): boolean {
  const others = [...values].filter(([name]) => name !== column);
  // If the filter decides without the column, something else is the reason.
  if (judge.rejects(filter, new Map(others))) return false;
  // A filter may test the type of a value before it orders it. It then accepts one of the extremes.
  // A filter that accepts null looks for the rows without a day, and hopes to find none.
  const extremes =
    typeof values.get(column) === 'number' ? [-1, 2 ** 40] : ['0001-01-02', '9998-12-30'];
  return [NO_VALUE, null, ...extremes].every((value) =>
    judge.rejects(filter, new Map([...others, [column, value]])),
  );
}
