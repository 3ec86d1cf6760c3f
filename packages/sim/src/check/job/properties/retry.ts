// Tests that a retried task gives the same output. The job runs once while its use of the clock,
// the locale and random numbers is recorded, and then again with one condition changed at a time.
// For example, a job that has called `Date.now()` runs again with the clock about a year ahead.
import { keepsTaskState, type Outcome, type Subject } from '../../harness/harness.ts';
import { usualConditions, withConditions } from '../../instrument/conditions.ts';
import { LARGE_HOST } from '../../instrument/host.ts';
import {
  oncePerSubject,
  passed,
  property,
  skipped,
  type Property,
} from '../../properties/invariance.ts';
import { retriesAt, UNCHANGED, type Retry } from '../../properties/retry.ts';
import type { InputRecord } from '../../records.ts';
import type { Counterexample } from '../../result.ts';
import { differing, findCounterexample } from './counterexample.ts';

export const retry: Property = property('retry', (subject) => {
  const found = firstChange(subject);
  if (found === null) return passed('Output survives a retry with another clock, locale and host');
  if (stateSeenOnRetry(subject) !== null) return skipped('See the failure of state');
  const {
    changed: { message, hint },
    where,
    counterexample,
  } = found;
  return { status: 'failed', message, hint, ...(where && { where }), counterexample };
});

/**
 * Returns a counterexample if a job object gives another output on a retry under the same
 * conditions. Unlike a job file, it cannot be evaluated anew, so variables left by the first
 * attempt are the likely cause.
 */
export function stateSeenOnRetry(subject: Subject): Counterexample | null {
  const found = firstChange(subject);
  const isShared = subject.job.instantiate === undefined && !keepsTaskState(subject.job);
  return isShared && found?.changed === UNCHANGED ? found.counterexample : null;
}

/** Returns the first retry that changes the output. */
const firstChange = oncePerSubject((subject) => {
  const usual = usualConditions();
  const run = (records: readonly InputRecord[], change: Retry['change']) =>
    withConditions({ ...usual, ...change }, (): Outcome =>
      subject.run({ splits: [records], attempt: change.attempt ?? 0 }),
    );
  const whole = run(subject.records, {});
  for (const each of retriesAt(usual.now)) {
    const { source, change, labels } = each;
    // One other host is always tried, since the reads of `import { pid } from 'node:process'`
    // cannot be observed.
    const mayMatter = source === undefined || whole.uses.has(source) || change.host === LARGE_HOST;
    if (!mayMatter) continue;
    const counterexample = findCounterexample(subject, (records) => {
      const first = records === subject.records ? whole : run(records, {});
      return differing(labels, first.result, run(records, change).result);
    });
    if (counterexample === null) continue;
    return {
      changed: each,
      where: source && subject.locate(whole.uses.get(source)),
      counterexample,
    };
  }
  return null;
});
