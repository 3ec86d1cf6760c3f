// No state leaks between records or tasks. Only the output counts, so a cache is not a leak.
import type { AnyJob } from '@lisping/core';
import { keepsTaskState, type Subject } from '../harness.ts';
import { describeRecords, type InputRecord } from '../records.ts';
import type { Counterexample } from '../result.ts';
import { differing, findCounterexample } from './counterexample.ts';
import { passed, property, skipped, type Finding, type Property } from './invariance.ts';
import { retry, stateSeenOnRetry } from './retry.ts';

/** Evaluating a job file can be slow, so only this many calls of a run get their own instance. */
const FRESH_CALLS = 30;

export const state: Property = property('state', test, [retry]);

function test(subject: Subject): Finding {
  if (keepsTaskState(subject.job)) {
    return skipped('The job declares setup or cleanup functions');
  }
  const counterexample =
    betweenCalls(subject) ??
    betweenTasks(subject) ??
    sinceFirstRun(subject) ??
    stateSeenOnRetry(subject);
  if (counterexample === null) {
    return passed('No state leaks between records or tasks');
  }
  return {
    status: 'failed',
    message: 'The output depends on state that the job keeps between records, keys or tasks',
    hint: 'Move the variables that map() or reduce() changes into that function. To count or deduplicate across records, emit a key and do it in reduce(). If the state is meant to last for one task, initialize it in mapSetup() or reduceSetup().',
    counterexample,
  };
}

function betweenCalls(subject: Subject): Counterexample | null {
  if (subject.job.instantiate === undefined) return null;
  const adapt = (job: AnyJob): AnyJob => {
    let [current, calls] = [job, 0];
    const fresh = (): AnyJob =>
      calls++ < FRESH_CALLS ? (current = subject.instantiate()) : current;
    return {
      ...job,
      map: (...args) => fresh().map(...args),
      reduce: job.reduce && ((...args) => fresh().reduce?.(...args)),
    };
  };
  return findCounterexample(subject, (records) =>
    differing(
      ['with fresh variables for each call', 'with shared variables'],
      subject.run({ splits: [records], reduces: 1, adapt }),
      subject.run({ splits: [records], reduces: 1 }),
    ),
  );
}

const RUNS = ['first run', 'second run in the same process'] as const;

function betweenTasks(subject: Subject): Counterexample | null {
  return findCounterexample(subject, (records: readonly InputRecord[]) => {
    const first = subject.run({ splits: [records] });
    const instance = subject.instantiate();
    subject.run({ splits: [records.toReversed()], instance });
    return differing(RUNS, first, subject.run({ splits: [records], instance }));
  });
}

/**
 * The variables of a job object cannot be reset. They may have stopped changing after its first run,
 * as a set of the records seen has, so only a comparison with that run shows them.
 */
function sinceFirstRun(subject: Subject): Counterexample | null {
  const { job, records, history } = subject;
  if (job.instantiate !== undefined || subject.run({ splits: [records] }).usesTaskContext)
    return null;
  for (const record of records) {
    const counts = [history.firstPairs.get(record), subject.pairsOf(record).length];
    if (counts[0] === undefined || counts[0] === counts[1]) continue;
    const outputs = RUNS.map((label, run) => ({ label, lines: [`pairs emitted: ${counts[run]}`] }));
    return { records: describeRecords([record]), outputs };
  }
  return null;
}
