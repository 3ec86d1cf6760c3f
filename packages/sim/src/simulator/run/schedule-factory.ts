/**
 * Builds the schedules of one job, and their checkers. Both the random search and the exhaustive
 * search use it. It applies a schedule's knobs to the cluster, the workload and the expected
 * result.
 *
 * A schedule is one simulated run of the job. Its knobs are the settings in which it differs from
 * the default, such as one slot per replica. The expected result comes from the oracle, a
 * sequential run, and the memo caches task results.
 */
import { jobId, type JobSpec, type Microseconds, type Timing } from '@lisping/core/protocol';
import {
  extraTransferBound,
  maxLatency,
  recoveryDelay,
  speculationDelay,
} from '../cluster/deadline.ts';
import { createCheckers, type CheckContext, type Checks } from '../checkers/index.ts';
import { ScheduleTrialRun } from '../trace/injection-points.ts';
import { MemoizingExecutor, type Memo, type UserCodeRuns } from '../workload/memo.ts';
import {
  expectFailure,
  INPUT_MISSING,
  OUTPUT_CONFLICT,
  type Expected,
} from '../oracle/expected.ts';
import type { Fault } from '../cluster/faults/fault.ts';
import type { TrialRun } from '../cluster/faults/injection-point.ts';
import {
  configWithKnobs,
  replicasWithKnobs,
  timingWithKnobs,
  type Knobs,
} from '../cluster/knobs.ts';
import { Schedule } from '../cluster/cluster.ts';
import type { ClusterConfig } from '../cluster/config.ts';
import type { SubmittedJob, WorkloadPort } from '../cluster/workload-port.ts';
import type { JobWorkload } from '../workload/job-workload.ts';
import { Arena } from '../cluster/arena.ts';

export interface ScheduleFactoryOptions {
  readonly jobName: string;
  /** 0 for a map-only job. */
  readonly reduces: number;
  readonly splitBytes: number;
  readonly replicas: number;
  /** Slots per replica, unless a knob overrides it. */
  readonly slots: number;
  readonly timing: Timing;
  readonly cluster: ClusterConfig;
  readonly workload: JobWorkload;
  readonly memo: Memo;
  /** Returns the oracle's answer. Lazy, because the fault-free run precedes the oracle. */
  readonly expected: () => Expected;
  /** Whether to check P1, the bound on the cost of a slow replica. [default: false] */
  readonly checksStragglerBound?: boolean | undefined;
}

/** The values that distinguish one schedule from the others of its simulation. */
export interface ScheduleSpec {
  readonly seed: string;
  readonly faults: readonly Fault[];
  readonly knobs: Knobs;
}

interface ScheduleOverrides {
  /** The source of task results. [default: the shared memo] */
  readonly work?: WorkloadPort;
  /** Reusable memory, which no other schedule may use meanwhile. [default: the factory's] */
  readonly arena?: Arena;
  /** The maximum number of events. [default: {@link eventLimit}] */
  readonly eventLimit?: number;
  /** The earliest time at which the cluster heals. */
  readonly healNotBefore?: Microseconds;
}

export class ScheduleFactory {
  /** The first job. */
  readonly spec: JobSpec;
  private readonly options: ScheduleFactoryOptions;
  /** A copy of the job under another id, submitted when the `secondJob` knob is set. */
  private readonly secondSpec: JobSpec;
  private readonly arena = new Arena();
  /** For the fault-free baseline run, which a checker starts while `arena` is still in use. */
  private readonly baselineArena = new Arena();
  private toleratesVariants: boolean | null = null;

  constructor(options: ScheduleFactoryOptions) {
    this.options = options;
    const { jobName, splitBytes, reduces } = options;
    // The wire codec restricts an id, whereas a name may be any text.
    const id =
      jobName
        .replaceAll(/[^\w-]+/g, '-')
        .replace(/^[_-]+/, '')
        .slice(0, 90) || 'job';
    this.spec = {
      job: jobId(id),
      name: jobName,
      // The workload has the input, the code and its parameters, so nothing resolves these.
      input: 'input',
      splitBytes,
      reduces,
      output: 'output',
      code: 'code',
      pass: 0,
      parameters: {},
    };
    this.secondSpec = { ...this.spec, job: jobId(`${id}-again`), output: 'output-again' };
  }

  /** The number of map tasks. */
  get maps(): number {
    return this.options.workload.splits.length;
  }

  jobsFor({ secondJob }: Knobs): readonly SubmittedJob[] {
    const first = { spec: this.spec, after: 0 };
    return secondJob === undefined ? [first] : [first, { spec: this.secondSpec, after: secondJob }];
  }

  work({ seed, knobs }: ScheduleSpec, userCode: UserCodeRuns): WorkloadPort {
    const { workload, memo } = this.options;
    const jobs = this.jobsFor(knobs);
    const nondeterministicMaps = this.variesMapOutput(knobs);
    const planError = knobs.noInput === true ? INPUT_MISSING : null;
    return new MemoizingExecutor({
      jobs,
      workload,
      memo,
      userCode,
      nondeterministicMaps,
      planError,
      seed,
    });
  }

  schedule(scheduleSpec: ScheduleSpec, overrides: ScheduleOverrides = {}): Schedule {
    const { seed, faults, knobs } = scheduleSpec;
    const { slots, timing, cluster: world } = this.options;
    const replicas = replicasWithKnobs(this.options.replicas, knobs);
    const {
      work = this.work(scheduleSpec, 'memoized'),
      arena = this.arena,
      healNotBefore = 0,
    } = overrides;
    const tasks = work.jobs.length * (this.maps + this.spec.reduces);
    const lastSubmitted = world.clientStart + (knobs.secondJob ?? 0);
    const schedule = new Schedule({
      work,
      replicas,
      slots: knobs.slots ?? slots,
      timing: timingWithKnobs(timing, knobs),
      config: configWithKnobs(world, knobs),
      seed,
      faults,
      arena,
      eventLimit: overrides.eventLimit ?? eventLimit(tasks, replicas, 0),
      // The deadline starts at healing and covers all jobs, so all must be submitted by then.
      healNotBefore: Math.max(lastSubmitted, healNotBefore),
      livenessMode: knobs.livenessMode === true,
    });
    const outputConflict = this.outputConflict(knobs);
    if (outputConflict !== undefined)
      schedule.createOutputConflict(this.spec.output, outputConflict);
    return schedule;
  }

  /** Starts a trial run. It has the same events as the real run, but no work that only checks. */
  trial({ seed, faults, knobs }: ScheduleSpec, healNotBefore: Microseconds = 0): TrialRun {
    const spec = { seed, faults, knobs: { ...knobs, roundTripsMessages: undefined } };
    const work = this.work(spec, 'skip-variants');
    return new ScheduleTrialRun(this.schedule(spec, { work, healNotBefore }));
  }

  /** Creates the checkers for a schedule. */
  checks(
    schedule: Schedule,
    scheduleSpec: ScheduleSpec,
    onExcuse: CheckContext['onExcuse'] = () => {},
  ): Checks {
    return createCheckers(
      this.jobsFor(scheduleSpec.knobs).map((job, jobIndex) => ({
        onExcuse,
        ...this.checkContext(schedule, scheduleSpec, job, jobIndex),
      })),
    );
  }

  private checkContext(
    schedule: Schedule,
    { seed, knobs }: ScheduleSpec,
    { spec: { job, output } }: SubmittedJob,
    jobIndex: number,
  ): Omit<CheckContext, 'faults' | 'onExcuse'> {
    const { reduces } = this.options;
    const { replicas, timing, slots } = schedule;
    const cluster = configWithKnobs(this.options.cluster, knobs);
    return {
      replicas,
      slots,
      timing,
      job,
      jobIndex,
      output,
      maps: this.maps,
      reduces,
      expected: this.expectedFor(knobs, jobIndex),
      nondeterministicMaps: this.variesMapOutput(knobs),
      isPartitioned: cluster.replicaGroups > 1,
      recovery: recoveryDelay(timing, cluster) + extraTransferBound(cluster, this.maps),
      latency: maxLatency(cluster),
      hasSlowTransfers: cluster.extraTransferTime > 0,
      checksStragglerBound: this.options.checksStragglerBound ?? false,
      speculation: knobs.noSpeculation === true ? null : speculationDelay(timing, cluster),
      faultFreeMakespan: () => {
        const baseline = this.schedule({ seed, faults: [], knobs }, { arena: this.baselineArena });
        const { completions, completedAt } = baseline.run([]);
        return completions.get(job)?.at ?? completedAt;
      },
      onViolation: () => schedule.stop(),
    };
  }

  private expectedFor(knobs: Knobs, jobIndex: number): Expected {
    if (knobs.noInput === true) return expectFailure(INPUT_MISSING);
    const expected = this.options.expected();
    const outputConflict = this.outputConflict(knobs);
    if (outputConflict === undefined || jobIndex > 0) return expected;
    const others = expected.kind === 'error' ? expected.failures : [];
    return expectFailure(OUTPUT_CONFLICT[outputConflict], others);
  }

  /** The conflict to set up. A job that writes no parts cannot conflict with a foreign part. */
  private outputConflict({ outputExists }: Knobs): Knobs['outputExists'] {
    if (outputExists !== 'part') return outputExists;
    const expected = this.options.expected();
    return expected.kind === 'parts' && expected.parts.length === 0 ? undefined : outputExists;
  }

  /**
   * Whether map attempts vary their bytes. This is only safe for a job with a single right answer:
   * it could change the result of a failing job, or the order of a join's lines.
   */
  private variesMapOutput({ nondeterministicMaps }: Knobs): boolean {
    if (nondeterministicMaps !== true) return false;
    const expected = this.options.expected();
    this.toleratesVariants ??=
      expected.kind === 'parts' && this.options.workload.toleratesVariants(expected.parts);
    return this.toleratesVariants;
  }
}

const EVENTS_MIN = 1_000_000;
const EVENTS_PER_TASK = 2_000;
const EVENTS_PER_REPLICA = 20_000;

/**
 * Returns the number of events after which a schedule is considered livelocked.
 *
 * @param idleHeartbeats The heartbeats that each replica sends before the last job is submitted.
 */
export function eventLimit(tasks: number, replicas: number, idleHeartbeats: number): number {
  const replicaEvents = (EVENTS_PER_REPLICA + 10 * idleHeartbeats) * replicas;
  return EVENTS_MIN + EVENTS_PER_TASK * tasks + replicaEvents;
}
