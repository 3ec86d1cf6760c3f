// The properties of a combine function: it may run any number of times on any of a key's values,
// and so it must keep their key and type. One search serves both properties.
import { ERRORS } from '@lisping/core';
import {
  cut,
  findDifference,
  randomCuts,
  type Comparisons,
  type Difference,
  type Variant,
} from '../../harness/difference.ts';
import { sortedByBytes, type Regroup, type Subject } from '../../harness/harness.ts';
import {
  isRounding,
  judgeByFinalOutput,
  oncePerSubject,
  passed,
  property,
  report,
  skipped,
  type Property,
} from '../../properties/invariance.ts';

const NO_FUNCTION = skipped('The job has no combine function');
const CAUSE = 'how often the combiner runs';

export const COMBINER_HINT =
  'Make combine() emit partial results that can be combined again, and finish them only in reduce(). For a mean, emit [sum, count] from map() and combine(), and divide in reduce(). For a count, emit 1 and add the values in both. Filter only in reduce(). Or remove `combine`.';

/** Compares a run without the combiner with runs that apply it in various ways. */
function comparisonsOf(subject: Subject): Comparisons {
  const regroups = regroupsOf(subject);
  const cuts = randomCuts(subject, 3);
  return (records) => {
    const label = 'without the combiner';
    const never: Variant = { label, splits: [records], combine: 'never' };
    const splits = cut(records, cuts);
    return [
      [never, { label: 'combined once', splits: [records] }],
      ...regroups.map((regroup) => [never, { ...never, ...regroup }] as const),
      [
        { ...never, splits },
        { label: `combined in each of ${splits.length} splits`, splits },
      ],
    ];
  };
}

const search = oncePerSubject((subject) => findDifference(subject, comparisonsOf(subject)));

/**
 * The property that a combiner keeps the key and the type of values. A changed type fails only if
 * the output changes.
 */
export const combinerTypes: Property = property('combiner-types', (subject) => {
  if (subject.job.combine.kind !== 'function') return NO_FUNCTION;
  const holds = passed('The combiner keeps the keys and the type of the values');
  const difference = search(subject);
  if (difference === null || difference === 'unstable') return holds;
  const code = 'LISPING_E_COMBINE_KEY';
  if (difference.outcomes.some(({ error }) => error?.code === code)) {
    const message = 'The combiner changes the key';
    return report(difference, code, { cause: CAUSE, message, hint: ERRORS[code].hint });
  }
  const change = difference.kind === 'order' ? null : typeChange(subject, difference);
  if (change === null) return holds;
  return report(difference, 'LISPING_E_COMBINE_RESULT', {
    cause: CAUSE,
    message: `The combiner changes the type of values from ${change.from} to ${change.to}`,
    hint: `The combiner may run zero times, or again on its own output. Make map() emit the same ${change.to} as combine() does, and read only that type in combine() and reduce(). Or use a fold, \`combine: { start, add, merge }\`, whose accumulator may have another type.`,
  });
});

export const combiner: Property = property(
  'combiner',
  (subject) => {
    if (subject.job.combine.kind !== 'function') return NO_FUNCTION;
    const difference = search(subject);
    if (difference === null) return passed('The combiner may run zero, one or many times');
    const describe = (each: typeof difference) =>
      report(each, 'LISPING_E_COMBINE_RESULT', {
        cause: CAUSE,
        hint: COMBINER_HINT,
      });
    return isRounding(difference)
      ? judgeByFinalOutput(subject, comparisonsOf(subject), difference, describe)
      : describe(difference);
  },
  [combinerTypes],
);

/**
 * Returns ways to apply the combiner to groups of a key's values. All keep the order, which
 * `value-order` tests.
 */
function regroupsOf(subject: Subject): Pick<Variant, 'label' | 'combine'>[] {
  const cuts = randomCuts(subject, 4);
  const regroups: Record<string, Regroup> = {
    'combined twice': (values, combine) => combine(combine(values)),
    'first value and the rest combined apart': (values, combine) =>
      cut(values, [0]).flatMap((group) => combine(group)),
    'all but the last value combined': (values, combine) => [
      ...combine(values.slice(0, -1)),
      ...values.slice(-1),
    ],
    'combined in groups, then again': (values, combine) =>
      combine(cut(values, cuts).flatMap((group) => combine(group))),
    'combined repeatedly as values arrive': (values, combine) =>
      cut(values, cuts).reduce((combined, group) => combine([...combined, ...group]), []),
  };
  // With `sortValues`, a combiner receives sorted values even if they are its own results.
  const { sortValues, value: codec } = subject.job;
  return Object.entries(regroups).map(([label, regroup]) => ({
    label,
    combine: (values, combine) =>
      regroup(values, (group) => combine(sortValues ? sortedByBytes(codec, group) : group)),
  }));
}

/** Finds a type that the combiner emits, but does not receive from `map`. */
function typeChange(
  subject: Subject,
  { records }: Difference,
): { from: string; to: string } | null {
  const received = new Set<string>();
  const emitted = new Set<string>();
  subject.run({
    splits: [records],
    combine(values, combine) {
      for (const value of values) received.add(typeOf(value));
      const combined = combine(values);
      for (const value of combined) emitted.add(typeOf(value));
      return combined;
    },
  });
  const to = [...emitted].find((type) => !received.has(type));
  return to === undefined ? null : { from: [...received].join(' or '), to };
}

function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}
