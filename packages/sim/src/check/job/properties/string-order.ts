// The shuffle sorts by UTF-8 bytes, whereas JavaScript compares strings by UTF-16 code units and
// numbers by value. What a job assumes cannot be decided, so this warns if its lines change when it
// receives keys and sorted values in JavaScript's order.
import { compareStrings, type AnyJob } from '@lisping/core';
import { counterexampleOf, findDifference, type Difference } from '../../harness/difference.ts';
import { encodedText, type Outcome } from '../../harness/harness.ts';
import { passed, property, skipped, type Property } from '../../properties/invariance.ts';

export const stringOrder: Property = property('string-order', (subject) => {
  if (subject.reduces === 0) return skipped('The job is map-only');
  const { job } = subject;
  const holds = passed("No sign that the job assumes JavaScript's string order");
  const pairs = subject.records.flatMap((record) => subject.pairsOf(record));
  const keys = [...new Map(pairs.map(({ key, keyBytes }) => [keyBytes, key])).values()];
  const values =
    job.sortValues && job.combine.kind !== 'fold' ? pairs.map(({ value }) => value) : [];
  const keyOrder = otherOrder(job.key, keys);
  const valueOrder = otherOrder(job.value, [...new Set(values)]);
  if (keyOrder === null && valueOrder === null) return holds;
  const isNumeric = (valueOrder ?? keyOrder) === byNumber;
  // Numeric ids are often sorted only to list them in some fixed order. So for numbers, ignore
  // outputs that merely rearrange the same characters, such as "10,9" and "9,10".
  const matters = ({ kind, outcomes: [left, right] }: Difference): boolean =>
    kind === 'content' && !(isNumeric && sortedCharacters(left) === sortedCharacters(right));
  const difference = findDifference(
    subject,
    (records) => [
      [
        { label: 'in byte order', splits: [records] },
        {
          label: "in JavaScript's order",
          splits: [records],
          adapt: (each) => reordered(each, keyOrder, valueOrder),
        },
      ],
    ],
    matters,
  );
  if (difference === null || difference === 'unstable') return holds;
  return {
    status: 'warning',
    message: isNumeric
      ? 'Numbers are sorted as strings, with 10 before 9, and the output depends on that order'
      : "Strings are sorted by UTF-8 bytes, not in JavaScript's string order, and the output depends on that order",
    hint: isNumeric
      ? `For numeric order, emit numbers and set \`${valueOrder ? 'value' : 'key'}: sortableNumber()\`.`
      : 'The two orders differ for characters beyond U+FFFF, such as emoji. Where the job relies on the order of the shuffle, replace `a < b` with `Buffer.compare(Buffer.from(a), Buffer.from(b)) < 0`.',
    counterexample: counterexampleOf(difference),
  };
});

function sortedCharacters({ lines }: Outcome): string {
  return lines.join('').split('').sort(compareStrings).join('');
}

type Order = (a: unknown, b: unknown) => number;

const byNumber: Order = (a, b) => Number(a) - Number(b);
const byString: Order = (a, b) => compareStrings(String(a), String(b));

/**
 * Returns JavaScript's order for the items, or null if there is none or their bytes agree with it.
 */
function otherOrder(codec: AnyJob['key'], items: readonly unknown[]): Order | null {
  if (!items.every((item) => typeof item === 'string' || typeof item === 'number')) return null;
  const order = items.every((item) => /^-?\d+(\.\d+)?$/.test(String(item))) ? byNumber : byString;
  if (order === byString && items.some((item) => typeof item === 'number')) return null;
  const bytes = items.toSorted(order).map((item) => encodedText(codec, item));
  return bytes.every((each, i) => i === 0 || bytes[i - 1]! <= each) ? null : order;
}

/**
 * Holds the groups of a reduce task back until its end, and then reduces them in the given orders.
 */
function reordered(job: AnyJob, keyOrder: Order | null, valueOrder: Order | null): AnyJob {
  const groups: { key: unknown; values: unknown[] }[] = [];
  return {
    ...job,
    reduce: (key, values) => void groups.push({ key, values: [...values] }),
    reduceCleanup(emit, context) {
      if (keyOrder !== null) groups.sort((a, b) => keyOrder(a.key, b.key));
      for (const { key, values } of groups)
        job.reduce?.(key, (valueOrder ? values.sort(valueOrder) : values).values(), emit, context);
      job.reduceCleanup?.(emit, context);
    },
  };
}
