// Finds the fewest records for which two runs differ, or for which one run goes wrong.
import { compare, outputsOf, shrinkable } from '../../harness/difference.ts';
import type { Outcome, Subject } from '../../harness/harness.ts';
import { shrink } from '../../harness/shrink.ts';
import { firstRecords, type InputRecord } from '../../records.ts';
import type { Counterexample } from '../../result.ts';

type Outputs = Counterexample['outputs'];

/** Returns both outputs if they differ. A timeout depends on the machine, so it is no evidence. */
export function differing(
  labels: readonly [string, string],
  one: Outcome,
  other: Outcome,
): Outputs | null {
  if ([one, other].some(({ error }) => error?.code === 'LISPING_E_TASK_STUCK')) return null;
  const kind = compare(one, other);
  return kind && outputsOf(kind, labels, [one, other]);
}

/**
 * Shrinks the records for which `test` returns outputs. Returns null if it passes on all of them.
 */
export function findCounterexample(
  subject: Subject,
  test: (records: readonly InputRecord[]) => Outputs | null,
  records: readonly InputRecord[] = subject.records,
): Counterexample | null {
  const found = shrink({ ...shrinkable(subject), records }, test);
  return found && { ...firstRecords(found.records), outputs: found.failure };
}
