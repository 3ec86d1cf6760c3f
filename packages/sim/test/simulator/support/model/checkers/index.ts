/**
 * The checkers of a model run: the general checkers that do not depend on a job's output, and three
 * that track many jobs at once.
 */
import { jobId, type Timing } from '@lisping/core/protocol';
import {
  recoveryDelay,
  maxLatency,
  speculationDelay,
} from '../../../../../src/simulator/cluster/deadline.ts';
import type { CheckContext, Checker } from '../../../../../src/simulator/checkers/checker.ts';
import { combineChecks, type Checks } from '../../../../../src/simulator/checkers/index.ts';
import { FencingChecker } from '../../../../../src/simulator/checkers/safety/fencing.ts';
import { HandledChecker } from '../../../../../src/simulator/checkers/safety/handled.ts';
import { AttemptHistory } from '../../../../../src/simulator/checkers/support/attempt-history.ts';
import { LeaseChecker } from '../../../../../src/simulator/checkers/safety/lease.ts';
import { LeakChecker } from '../../../../../src/simulator/checkers/liveness/leaks.ts';
import { SlotLimitChecker } from '../../../../../src/simulator/checkers/safety/slot-limit.ts';
import { FaultHistory } from '../../../../../src/simulator/checkers/support/fault-history.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../../../../../src/simulator/cluster/config.ts';
import type { ModelWorkload } from '../model.ts';
import { ModelFinalStatusChecker } from './final-status.ts';
import { ModelTerminationChecker } from './termination.ts';
import { CommitTable } from './commit-table.ts';
import { ModelCommitOnceChecker } from './commit-once.ts';

export interface ModelCheckOptions {
  readonly workload: ModelWorkload;
  readonly replicas: number;
  readonly slots: number;
  readonly timing: Timing;
  readonly stop: () => void;
}

/** Creates fresh checkers for one run. */
export function createModelCheckers(options: ModelCheckOptions): Checks {
  const { workload, replicas, slots, timing, stop } = options;
  const faults = new FaultHistory();
  const context: CheckContext = {
    replicas,
    slots,
    timing,
    // Placeholders: the checkers below do not depend on the fields that describe a single job.
    job: jobId(''),
    jobIndex: 0,
    nondeterministicMaps: false,
    isPartitioned: false,
    output: '',
    maps: 0,
    reduces: 0,
    faults,
    expected: { kind: 'parts', parts: [] },
    recovery: recoveryDelay(timing, DEFAULT_CLUSTER_CONFIG),
    latency: maxLatency(DEFAULT_CLUSTER_CONFIG),
    hasSlowTransfers: false,
    checksStragglerBound: false,
    speculation: speculationDelay(timing, DEFAULT_CLUSTER_CONFIG),
    faultFreeMakespan: () => 0,
    onViolation: stop,
    onExcuse: () => {},
  };
  const commits = new CommitTable(workload);
  const checkers: Checker[] = [
    new ModelCommitOnceChecker(context, commits),
    new ModelFinalStatusChecker(context, commits),
    new FencingChecker(context, new AttemptHistory(context.job)),
    new LeaseChecker(context),
    new SlotLimitChecker(context),
    new HandledChecker(context),
    new ModelTerminationChecker(context, commits),
    new LeakChecker(context),
  ];
  // The commit table observes each event first, and notifies the checkers that subscribe to it.
  return combineChecks([faults, commits, ...checkers], checkers);
}
