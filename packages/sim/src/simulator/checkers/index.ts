/**
 * Creates the checkers of a run and combines their verdicts.
 *
 * `safety/` holds the invariants S1 to S12 and `liveness/` holds L1 to L3 and R1. None of them
 * states scheduling policy: a different but correct scheduler must pass all of them. Policy is
 * tested by the protocol transcripts, by the budgets of `cost.long.test.ts`, and by the bound P1 in
 * `liveness/`, which only Lisping's own tests turn on.
 *
 * docs/internals/testing.md lists the invariants by these labels.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Observer } from '../cluster/protocol.ts';
import { AcknowledgedChecker } from './safety/acknowledged.ts';
import { RetryLimitsChecker } from './liveness/retry-limits.ts';
import { CanonicalInputChecker } from './safety/canonical-input.ts';
import type { CheckContext, Checker } from './checker.ts';
import { ClientChecker } from './safety/client.ts';
import { CompleteInputChecker } from './safety/complete-input.ts';
import { TerminationChecker } from './liveness/termination.ts';
import { CountersChecker } from './safety/counters.ts';
import { FencingChecker } from './safety/fencing.ts';
import { FinalStatusChecker } from './safety/final-status.ts';
import { AtomicOutputChecker } from './safety/atomic-output.ts';
import { HandledChecker } from './safety/handled.ts';
import { JournalFirstChecker } from './safety/journal-first.ts';
import { AttemptHistory } from './support/attempt-history.ts';
import { CommittedLog } from './support/committed-log.ts';
import { FaultHistory } from './support/fault-history.ts';
import { LeaseChecker } from './safety/lease.ts';
import { LeakChecker } from './liveness/leaks.ts';
import { OutputChecker } from './safety/output.ts';
import { SlotLimitChecker } from './safety/slot-limit.ts';
import { DeadlockChecker } from './liveness/deadlock.ts';
import { StragglerChecker } from './liveness/straggler.ts';
import { ReportedFailuresChecker } from './safety/reported-failures.ts';
import { CommitOnceChecker } from './safety/commit-once.ts';

export type { CheckContext } from './checker.ts';

/** The checkers of one run. */
export interface Checks {
  /** The checkers and the state that they share. Register them in this order. */
  readonly observers: readonly Observer[];
  readonly checkers: readonly Checker[];
  /** Returns one result per invariant. Call it after the run. */
  verdicts(): Check[];
}

/** The result for one invariant. */
export interface Check {
  /** The identifier of the invariant. */
  readonly name: string;
  /** States the invariant if it holds, and what went wrong if it does not. */
  readonly title: string;
  /** Whether the invariant holds. */
  readonly ok: boolean;
  /** The invariant did not apply to this run; `ok` is true. */
  readonly skipped?: boolean;
  /** Describes the violation. */
  readonly detail?: string;
  /** The virtual time of the first violation, in microseconds. */
  readonly at?: Microseconds;
}

/** Creates the checkers for one run, given one context per job in submission order. */
export function createCheckers(contexts: readonly Omit<CheckContext, 'faults'>[]): Checks {
  const faults = new FaultHistory();
  const observers: Observer[] = [faults];
  const checkers: Checker[] = [];
  for (const context of contexts) {
    const set = checkersForJob({ faults, ...context });
    observers.push(...set.observers);
    checkers.push(...set.checkers);
  }
  return combineChecks(observers, checkers);
}

/** Merges checkers of the same name, one per job, into a single check with the worst verdict. */
export function combineChecks(
  observers: readonly Observer[],
  checkers: readonly Checker[],
): Checks {
  const verdicts = (): Check[] => {
    const checks = new Map<string, Check>();
    for (const checker of checkers) {
      const { name } = checker;
      const before = checks.get(name);
      const verdict = checker.verdict();
      const title = verdict.ok ? checker.title : checker.failureTitle;
      if (before === undefined || severityOf(verdict) > severityOf(before)) {
        checks.set(name, { name, title, ...verdict });
      }
    }
    return [...checks.values()];
  };
  return { observers, checkers, verdicts };
}

function severityOf({ ok, skipped = false }: Pick<Check, 'ok' | 'skipped'>): number {
  if (!ok) return 2;
  return skipped ? 0 : 1;
}

function checkersForJob(context: CheckContext): Pick<Checks, 'observers' | 'checkers'> {
  const journal = new CommittedLog(context.job);
  const history = new AttemptHistory(context.job);
  const checkers: Checker[] = [
    new OutputChecker(context, journal),
    new CanonicalInputChecker(context, journal, history),
    new CompleteInputChecker(context),
    new CommitOnceChecker(context, journal),
    new FinalStatusChecker(context, journal),
    new FencingChecker(context, history),
    new JournalFirstChecker(context, journal, history),
    new AcknowledgedChecker(context, journal, history),
    new ClientChecker(context, journal),
    new AtomicOutputChecker(context, journal),
    new CountersChecker(context, journal, history),
    new TerminationChecker(context, journal, history),
    new DeadlockChecker(context, journal, history),
    new RetryLimitsChecker(context, journal),
  ];
  if (context.checksStragglerBound) checkers.push(new StragglerChecker(context, journal));
  // Cluster-wide invariants need one checker, however many jobs run.
  if (context.jobIndex === 0) {
    checkers.push(new LeaseChecker(context), new SlotLimitChecker(context));
    checkers.push(new HandledChecker(context), new LeakChecker(context));
    checkers.push(new ReportedFailuresChecker(context));
  }
  // Shared state observes each event before the checkers that read it.
  return { observers: [history, journal, ...checkers], checkers };
}
