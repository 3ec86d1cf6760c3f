/** Builds checked runs of one variant from fault lists. */
import type { Microseconds } from '@lisping/core/protocol';
import { VARIANT_SEED, VARIANT_SPLIT_BYTES, type Variant } from '@lisping/test-support/variants';
import type { Checks } from '../../packages/sim/src/simulator/checkers/index.ts';
import { Memo } from '../../packages/sim/src/simulator/workload/memo.ts';
import type { Fault } from '../../packages/sim/src/simulator/cluster/faults/fault.ts';
import { expectedOutput } from '../../packages/sim/src/simulator/oracle/oracle.ts';
import type {
  Schedule,
  ScheduleOutcome,
} from '../../packages/sim/src/simulator/cluster/cluster.ts';
import { ScheduleFactory } from '../../packages/sim/src/simulator/run/schedule-factory.ts';
import { JobWorkload } from '../../packages/sim/src/simulator/workload/job-workload.ts';
import { Arena } from '../../packages/sim/src/simulator/cluster/arena.ts';
import { ObservedQueue } from './observed-queue.ts';

/** A run with more events than this is considered stuck. */
const MAX_EVENTS = 20_000;

/** A run that is ready to start. */
export interface VariantRun {
  readonly faults: readonly Fault[];
  readonly schedule: Schedule;
  readonly checks: Checks;
  readonly queue: ObservedQueue;
}

/** The reusable memory of a run. Interleaved runs need one lane each. */
interface Lane {
  readonly queue: ObservedQueue;
  readonly arena: Arena;
}

function newLane(): Lane {
  const queue = new ObservedQueue();
  return { queue, arena: new Arena(queue) };
}

export class VariantRunner {
  readonly variant: Variant;
  private readonly lanes: Lane[] = [];
  private readonly factory: ScheduleFactory;

  constructor(variant: Variant) {
    this.variant = variant;
    const { job, inputs, reduces } = variant;
    const splitBytes = VARIANT_SPLIT_BYTES;
    const shared = { job, inputs, reduces, parameters: {} };
    const workload = new JobWorkload({ ...shared, splitBytes, taskTimeoutMs: TASK_TIMEOUT_MS });
    const expected = expectedOutput({ ...shared, splits: workload.inputSplits });
    this.factory = new ScheduleFactory({
      ...variant,
      jobName: job.name,
      splitBytes,
      workload,
      memo: new Memo(true),
      expected: () => expected,
    });
  }

  /**
   * Builds a run whose cluster does not heal before `healNotBefore`. This invalidates the previous
   * run in the same `lane`.
   */
  prepare(faults: readonly Fault[], healNotBefore: Microseconds = 0, lane = 0): VariantRun {
    const { factory } = this;
    const { arena, queue } = (this.lanes[lane] ??= newLane());
    const plan = { seed: VARIANT_SEED, faults, knobs: this.variant.knobs };
    const schedule = factory.schedule(plan, { arena, healNotBefore, eventLimit: MAX_EVENTS });
    return { faults, schedule, queue, checks: factory.checks(schedule, plan) };
  }
}

/** The wall-clock limit for one task. */
const TASK_TIMEOUT_MS = 10_000;

/** Returns the name of a failed check, `no-convergence`, or `null` if the run passed. */
export function failedCheck({ checks }: VariantRun, outcome: ScheduleOutcome): string | null {
  for (const checker of checks.checkers) {
    const verdict = checker.verdict();
    if (!verdict.ok) return checker.name;
  }
  if (outcome.end === 'stuck') return 'no-convergence';
  return null;
}
