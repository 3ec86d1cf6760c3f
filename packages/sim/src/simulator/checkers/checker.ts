/**
 * The checker interface. A checker observes a simulation from outside and verifies one invariant.
 * It shares only message and effect types with the state machines, so it cannot inherit their bugs.
 */
import type { JobId, Microseconds, Timing } from '@lisping/core/protocol';
import type { Observer } from '../cluster/protocol.ts';
import type { Expected } from '../oracle/expected.ts';
import type { Excuse } from './fault-excuses.ts';
import type { FaultHistory } from './support/fault-history.ts';

/** The configuration of a run, as the checkers of one job see it. */
export interface CheckContext {
  readonly replicas: number;
  readonly slots: number;
  readonly timing: Timing;
  /** The job to check. Other jobs may run concurrently. */
  readonly job: JobId;
  /** The job's position in submission order, from 0. */
  readonly jobIndex: number;
  /** The host varies the bytes of map output between attempts, without changing the result. */
  readonly nondeterministicMaps: boolean;
  readonly output: string;
  readonly maps: number;
  /** 0 for a map-only job, in which every map commits a part. */
  readonly reduces: number;
  /** The faults that have acted so far. */
  readonly faults: FaultHistory;
  /** Some replicas can never fetch from each other, so the job may fail for that reason. */
  readonly isPartitioned: boolean;
  /** The output of the sequential reference run, or the errors that the job may fail with. */
  readonly expected: Expected;
  /** How long the protocol may take to detect a fault and resume work, including long transfers. */
  readonly recovery: Microseconds;
  /** The longest packet latency on a healthy network. */
  readonly latency: Microseconds;
  /** Transfers of segments and parts take extra time, as if the data were large. */
  readonly hasSlowTransfers: boolean;
  /** Whether to check P1, the bound on the cost of a slow replica. */
  readonly checksStragglerBound: boolean;
  /** How long a typical task runs before it counts as a straggler. Null if speculation is off. */
  readonly speculation: Microseconds | null;
  /** Runs the same seed without faults and returns its finish time. Call it only after the run. */
  faultFreeMakespan(): Microseconds;
  /** Called at a checker's first violation. It may stop the run. */
  onViolation(): void;
  /** Called if a checker would have reported a violation, but for this excuse. */
  onExcuse(excuse: Excuse): void;
}

/** The result of one checker. `at` is the time of the first violation. */
export type Verdict =
  | { readonly ok: true; readonly skipped?: false; readonly detail?: string }
  /** The invariant did not apply to this run. `detail` says why. */
  | { readonly ok: true; readonly skipped: true; readonly detail: string }
  | { readonly ok: false; readonly detail: string; readonly at?: Microseconds };

/** An observer that gives a verdict on one invariant. */
export interface Checker extends Observer {
  /** The identifier in `--json` output, such as `nothing-committed-twice`. */
  readonly name: string;
  /** The heading if the invariant holds, such as `Nothing is committed twice`. */
  readonly title: string;
  /** The heading if it is violated, such as `A commit was repeated or overwritten`. */
  readonly failureTitle: string;
  /** Called after `end`. */
  verdict(): Verdict;
}
