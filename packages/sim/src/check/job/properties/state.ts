// Tests that no state leaks between records or tasks. An instance is one evaluation of the job
// file, with its own module-level variables. Runs that share an instance are compared with runs
// that get fresh ones.
//
// For example, a `map` that drops duplicates with a module-level `Set` emits a repeated line once
// with a shared instance, and twice with a fresh one for each call. Only the output counts, so a
// cache is not a leak.
import type { AnyJob } from '@lisping/core';
import {
  byFile,
  keepsTaskState,
  type Outcome,
  type Plan,
  type Subject,
} from '../../harness/harness.ts';
import {
  passed,
  property,
  skipped,
  type Finding,
  type Property,
} from '../../properties/invariance.ts';
import { describeRecords, type InputRecord } from '../../records.ts';
import type { Counterexample } from '../../result.ts';
import { dependOnPredecessors } from './carried-state.ts';
import { differing, findCounterexample } from './counterexample.ts';
import { retry, stateSeenOnRetry } from './retry.ts';

/**
 * Evaluating a job file can be slow, so only the first calls of a task get their own instance, and
 * those for the records that depend on their predecessors.
 */
const FRESH_CALLS = 30;
/** The number of keys that get their own instance if `reduce` is known to keep state. */
const FRESH_KEYS = 2000;

export const state: Property = property('state', test, [retry]);

function test(subject: Subject): Finding {
  if (keepsTaskState(subject.job)) {
    return skipped('The job declares setup or cleanup functions');
  }
  // Each attempt evaluates a job file anew, but all attempts share the variables of a job object.
  const isFile = subject.job.instantiate !== undefined;
  const leak = isFile
    ? (betweenCalls(subject) ?? betweenPhases(subject))
    : (betweenRuns(subject) ?? sinceFirstRun(subject) ?? stateSeenOnRetry(subject));
  const harmless = isFile && leak === null ? betweenRuns(subject) : null;
  const counterexample = leak ?? (harmless && betweenMapTasks(subject));
  if (counterexample === null) {
    if (harmless === null) return passed('No state leaks between records or tasks');
    return {
      status: 'warning',
      message: 'The job keeps state that would change the output if its tasks shared variables',
      hint: 'Each task of a job file starts with fresh variables, but the tasks of a job object share them. To be safe in both, initialize the state in mapSetup() or reduceSetup().',
      counterexample: harmless,
    };
  }
  return {
    status: 'failed',
    message: 'The output depends on state that the job keeps between records, keys or tasks',
    hint: 'Move the variables that map() or reduce() changes into that function. To count, deduplicate or join across records or files, emit a key and do it in reduce(). If the state is meant to last for one task, initialize it in mapSetup() or reduceSetup(). Keys that share such state also need a partition() that sends them to the same reduce task.',
    counterexample,
  };
}

/**
 * Gives `job` the `map` of another instance. A task then sets up both, since it still uses the rest
 * of `job`.
 */
function withMapOf({ map, mapSetup }: AnyJob, job: AnyJob): AnyJob {
  const setUpBoth: AnyJob['mapSetup'] = (context) => {
    job.mapSetup?.(context);
    mapSetup?.(context);
  };
  return { ...job, map, mapSetup: mapSetup && setUpBoth };
}

/** Gives `job` the reduce phase of another instance. */
function withReduceOf({ reduce, reduceSetup }: AnyJob, job: AnyJob): AnyJob {
  return { ...job, reduce, reduceSetup };
}

/** Finds state that one call of `map` or `reduce` leaves for a later call in the same task. */
function betweenCalls(subject: Subject): Counterexample | null {
  const suspects = dependOnPredecessors(subject);
  const keysMax = reduceKeepsState(subject) ? FRESH_KEYS : FRESH_CALLS;
  let isSuspect = false;
  const onRecord = (record: InputRecord): void => void (isSuspect = suspects.has(record));
  const adapt = (job: AnyJob): AnyJob => {
    let current = job;
    let calls = 0;
    const fresh = (isDue: boolean, setUp: (instance: AnyJob) => void): AnyJob => {
      if (calls++ >= FRESH_CALLS && !isDue) return current;
      current = subject.instantiate();
      setUp(current);
      return current;
    };
    const map: AnyJob['map'] = (record, emit, context) =>
      fresh(isSuspect, ({ mapSetup }) => mapSetup?.(context)).map(record, emit, context);
    const reduce: AnyJob['reduce'] = (key, values, emit, context) => {
      const instance = fresh(calls < keysMax, ({ reduceSetup }) => reduceSetup?.(context));
      return instance.reduce?.(key, values, emit, context);
    };
    return { ...job, map, reduce: job.reduce && reduce };
  };
  return findCounterexample(subject, (records) =>
    differing(
      ['with fresh variables for each call', 'with shared variables'],
      subject.run({ splits: [records], reduces: 1, adapt, onRecord }),
      subject.run({ splits: [records], reduces: 1 }),
    ),
  );
}

function reduceKeepsState(subject: Subject): boolean {
  if (subject.reduces === 0) return false;
  const shared = subject.instantiate();
  const run = (): Outcome =>
    subject.run({
      splits: [subject.records],
      reduces: 1,
      adapt: (job) => withReduceOf(shared, job),
    });
  return differing(RUNS, run(), run()) !== null;
}

/** Finds a `reduce` that reads what `map` has stored, which it never sees in a real run. */
function betweenPhases(subject: Subject): Counterexample | null {
  if (subject.reduces === 0) return null;
  return findCounterexample(subject, (records) => {
    const mapper = subject.instantiate();
    const shared = subject.instantiate();
    // In both runs all map tasks share their variables, so that only `reduce` makes a difference.
    const adapt = (job: AnyJob): AnyJob => withReduceOf(job, mapper);
    return differing(
      ['with fresh variables for reduce()', 'with the variables of map()'],
      subject.run({ splits: [records], reduces: 1, adapt }),
      subject.run({ splits: [records], reduces: 1, instance: shared }),
    );
  });
}

/**
 * Finds a `map` that relies on the records of other tasks, such as a table that one file fills and
 * another reads. Mapping the input twice stands for the duplicates that the sample may lack.
 */
function betweenMapTasks(subject: Subject): Counterexample | null {
  type Arrange = (records: readonly InputRecord[]) => Plan['splits'];
  const find = (arrangement: string, arrange: Arrange): Counterexample | null =>
    findCounterexample(subject, (records) => {
      const splits = arrange(records);
      const mapper = subject.instantiate();
      const adapt = (job: AnyJob): AnyJob => withMapOf(mapper, job);
      const fresh = subject.run({ splits });
      const shared = subject.run({ splits, adapt });
      // State that only rejects input, such as a repeated id, changes no output.
      if (fresh.error !== null || shared.error !== null) return null;
      const label = `${arrangement}with fresh variables for each map task`;
      return differing([label, 'with shared variables'], fresh, shared);
    });
  return (
    find('', (records) => [records]) ??
    find('files in reverse, ', (records) => byFile(records).reverse()) ??
    find('input given twice, ', (records) => [records, records])
  );
}

const RUNS = ['first run', 'second run in the same process'] as const;

/** Finds state that a whole run leaves for a second run on the same instance. */
function betweenRuns(subject: Subject): Counterexample | null {
  return findCounterexample(subject, (records: readonly InputRecord[]) => {
    const first = subject.run({ splits: [records] });
    const instance = subject.instantiate();
    subject.run({ splits: [records.toReversed()], instance });
    return differing(RUNS, first, subject.run({ splits: [records], instance }));
  });
}

/**
 * The variables of a job object cannot be reset. They may have stopped changing after its first
 * run, as a set of the records seen has, so only a comparison with that run shows them.
 */
function sinceFirstRun(subject: Subject): Counterexample | null {
  const { records, history } = subject;
  if (subject.run({ splits: [records] }).usesTaskContext) return null;
  for (const record of records) {
    const counts = [history.firstPairs.get(record), subject.pairsOf(record).length];
    if (counts[0] === undefined || counts[0] === counts[1]) continue;
    const outputs = RUNS.map((label, run) => ({ label, lines: [`pairs emitted: ${counts[run]}`] }));
    return { records: describeRecords([record]), outputs };
  }
  return null;
}
