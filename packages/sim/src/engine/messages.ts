// The messages between the main thread and the simulation worker.
import type { Caller, CheckResult, PropertyResult } from '@lisping/sim/check';
import type {
  InputArgument,
  OperatorSummary,
  PassOutput,
  PassSummary,
  RunSettings,
} from '@lisping/runtime/driver';
import type { RunningCopy } from '@lisping/runtime/bundle';
import type {
  ErrorReport,
  InputBytes,
  PassOutline,
  PassRef,
  ProgramKind,
  SourceRef,
  Warning,
} from '@lisping/core';
import type {
  Fault,
  Knobs,
  Latency,
  SimulationResult,
  TimelineLine,
  TaskProgress,
} from '@lisping/sim';
import type { EncodedRun, ScheduleTimes } from '@lisping/sim/report';
import type { ExpectedFailure } from './expected-failures.ts';
import type { JobTime } from './job-time.ts';
import type { SimSubject } from './subject.ts';

/** What to simulate, for a new run or for a replay. */
export interface SimRequest {
  readonly running: RunningCopy;
  readonly subject: SimSubject;
  /** Paths, and files in memory. */
  readonly inputs: readonly InputArgument[];
  /**
   * The only pass of a pipeline to run, counted from 0. `inputs` are then the input of that pass.
   */
  readonly pass?: number | undefined;
  /** The caller sets the process's time zone to that of `env`. */
  readonly settings: RunSettings;
  readonly replicas: number;
  readonly failRate: number;
  /** Null for the default network, or for the one that the swarm draws. */
  readonly latency: Latency | null;
  readonly caller?: Caller | undefined;
  /** The warnings from before the simulation. */
  readonly warnings: readonly Warning[];
  readonly seed: string;
  readonly schedules: number;
  /** The maximum number of threads that run schedules. The result does not depend on it. */
  readonly workers: number;
  readonly keepGoing: boolean;
  readonly memo: boolean;
  /** `all` simulates and checks the whole input, however large it is. */
  readonly sample?: 'all' | undefined;
  /** Whether to shrink a failing schedule. */
  readonly shrink: boolean;
  /** Whether to run the reported schedule twice and compare the executions. */
  readonly checkDeterminism: boolean;
  /** The source of faults: crashes at `failRate`, the swarm, a JSON file, or a list. */
  readonly faults:
    | { readonly kind: 'rate' }
    | { readonly kind: 'swarm' }
    | { readonly kind: 'file'; readonly path: string }
    | { readonly kind: 'list'; readonly faults: readonly Fault[]; readonly mayBeFatal: boolean };
  /** The cluster settings that go with a list of faults. */
  readonly knobs?: Knobs | undefined;
  readonly taskTimeoutMs?: number | undefined;
  /** The file to write the trace to. */
  readonly trace?: string | undefined;
  /** Whether the reply includes a `recording`. */
  readonly withRecording: boolean;
  /**
   * What the caller uses of the program's output: nothing, the reply's `output`, or also its
   * `outputs`. With `none`, the reply has no `jobTime` either.
   */
  readonly reportedOutput: 'none' | 'summary' | 'parts';
}

/** A progress message from the worker. */
export type SimProgress =
  /** A message for the user, such as the progress of a long listing. */
  | { readonly kind: 'notice'; readonly message: string }
  | { readonly kind: 'started'; readonly title: SimHeader }
  /** One of several passes begins. All schedules run one pass before any runs the next. */
  | { readonly kind: 'pass'; readonly pass: PassRef; readonly total: number }
  /** `done` counts the schedules of the current pass. */
  | { readonly kind: 'schedules'; readonly done: number; readonly figures: FiguresSoFar }
  /** Task counts of the current schedule. They are sent only when it runs for a long time. */
  | ({ readonly kind: 'tasks' } & TaskProgress)
  /** A long fault-free run has ended, and the sequential run follows. */
  | { readonly kind: 'oracle' }
  /** The job's own properties are being tested. */
  | { readonly kind: 'properties' }
  /** A schedule is being repeated, to see whether it gives the same result. */
  | { readonly kind: 'determinism'; readonly done: number; readonly total: number }
  /** A schedule failed and is being shrunk. `reply` is the best result so far. */
  | { readonly kind: 'failed'; readonly reply: SimReply }
  /** The progress of shrinking, from 0 to 1. */
  | { readonly kind: 'shrinking'; readonly share: number };

/**
 * All progress messages of the worker, including two that the main thread handles and does not pass
 * on.
 */
export type WorkerProgress =
  | SimProgress
  | { readonly kind: 'start-helper'; readonly helper: number }
  /** The complete reply before minimization, which stands if the worker dies. */
  | { readonly kind: 'verdict'; readonly reply: SimReply };

/** The figures of an unfinished simulation, summed over the passes that have begun. */
export interface FiguresSoFar extends Pick<
  SimReply,
  'faults' | 'ineffectiveFaults' | 'endedAttempts' | 'tasks' | 'jobTime'
> {
  /** Whether a schedule has failed. With `keepGoing`, the simulation continues after that. */
  readonly hasFailed: boolean;
}

/** Describes the run before it starts. */
export interface SimHeader {
  readonly job: string;
  readonly kind: ProgramKind;
  readonly seed: string;
  readonly replicas: number;
  readonly failRate: number;
  /** The latency that the user has chosen. Null for the default network, and with the swarm. */
  readonly latency: Latency | null;
  readonly faults: number | 'swarm' | null;
  /** One per pass of a pipeline. */
  readonly passes: readonly { readonly job: string; readonly reduces: number }[];
}

/** The result of a simulation, in a form that can cross threads. */
export interface SimReply extends Omit<
  SimulationResult,
  'verdict' | 'output' | 'error' | 'resolved' | 'jobTimes' | 'failureGroups'
> {
  /**
   * `inconclusive`: the job failed with an error that may come from reading only a part of the
   * input.
   */
  readonly verdict: SimulationResult['verdict'] | 'inconclusive';
  readonly title: SimHeader;
  /**
   * How long the job has taken, with and without faults. Null if a schedule has failed, or none has
   * produced output.
   */
  readonly jobTime: JobTime | null;
  /** In the order in which they ran. A loop repeats its passes. */
  readonly passes: readonly (PassSummary & Readonly<Record<'maps' | 'reduces', number>>)[];
  /**
   * The rows into and out of each operator of a dataset, as in a run. Empty unless the schedules
   * have passed.
   */
  readonly operators: readonly OperatorSummary[];
  /** Wall-clock time of the simulation, excluding start-up, evaluation and bundling. */
  readonly simulationMilliseconds: number;
  /** The number of output records, and the SHA-256 of the concatenated parts in hexadecimal. */
  readonly output: { readonly records: number; readonly sha256: string };
  /** For the built-in word count: the words with the highest counts. */
  readonly commonWords?: readonly { readonly word: string; readonly count: number }[];
  /** The bytes of the output, if the request asks for them and the job has passed. */
  readonly outputs?:
    readonly (Omit<PassOutput, 'parts'> & Pick<SimulationResult['output'], 'parts'>)[] | undefined;
  /** The paths that were written (output, trace, test, report), as the user gave them. */
  readonly written: readonly string[];
  /**
   * The job's own properties. Those that apply are also in `checks`. If one has failed, `error`
   * is made from it, and there is no failing schedule.
   */
  readonly properties: readonly PropertyResult[];
  /** The share of the input's bytes on which the schedules ran, from 0 to 1. */
  readonly inputShare: number;
  /** What the properties were tested on. Absent in a replay, and if the job has failed. */
  readonly checked?: CheckedInput | undefined;
  /** Problems that may have made the output wrong, one per code. */
  readonly warnings: readonly Warning[];
  readonly error: ErrorReport | null;
  readonly shrunk: ShrunkReply | null;
  /**
   * With `keepGoing`, the schedules that have failed, grouped by check. They have all failed in the
   * last of `passes`, since no pass runs after one that has failed.
   */
  readonly failures?: readonly FailedSchedules[] | undefined;
  /** The passes that have failed as their faults demand. Present if the verdict is `passed`. */
  readonly expectedFailures?: readonly ExpectedFailure[] | undefined;
  /** The indexes of the passes that have been planned for a join. */
  readonly joinPasses?: readonly number[] | undefined;
  /** A few lines that show where two executions of the schedule diverge. */
  readonly divergence?: readonly string[];
  /**
   * The place of the failed pass in the user's source, for an error that has no place of its own.
   */
  readonly failedPassAt?: SourceRef | undefined;
  /** The error's stack trace, shown with LISPING_DEBUG. */
  readonly stack: string;
  /** The full replay id. See `printableReplayId`. */
  readonly replay: string;
  /** Whether `--split-bytes` affects the number of splits. */
  readonly isSplittable: boolean;
  /** Present in the final reply if the request asks for it. The caller writes the report. */
  readonly recording?: Recording;
}

/** The schedules that have failed the same check. */
export interface FailedSchedules {
  /** The name of the check that has failed first. If none has, the code of the job's error. */
  readonly check: string;
  /** The number of schedules. */
  readonly count: number;
  /** The number of the first one, counted from 1. */
  readonly first: number;
  /** The id of the first one, for `lisping replay ID PROGRAM`. It is not minimized. */
  readonly replay: string;
}

/** How far the test of the properties has come. */
export interface CheckedInput extends Pick<CheckResult['sample'], 'share' | 'isWhole'> {
  /** For a dataset, the rows on which two whole runs have agreed. `sim` never compares a job. */
  readonly compared?: NonNullable<CheckResult['sample']['compared']>;
  /** The functions of a dataset that no row reached. */
  readonly unreached: CheckResult['functions'];
  /** An error that a sample may have caused. It has left records or passes untested. */
  readonly sampleError?: string;
}

/** The smallest schedule found that fails in the same way. */
export interface ShrunkReply {
  /** The number of faults that remain. */
  readonly faults: number;
  /** The number of events in the minimized schedule. */
  readonly events: number;
  /** The id for `lisping replay ID PROGRAM`. */
  readonly replay: string;
  /** The list of faults. */
  readonly schedule: readonly Fault[];
  /** The non-default settings that the failure needs. */
  readonly knobs: Knobs;
  /** Whether removing any single fault was shown to make the failure disappear. */
  readonly minimal: boolean;
  /** The outcome when each fault in turn is removed. */
  readonly without: readonly string[];
  /** The size of the schedule before it was minimized. */
  readonly from: { readonly events: number; readonly faults: number };
  /** The number of schedules that shrinking ran. */
  readonly runs: number;
  /** The number of replicas that remain. */
  readonly replicas: number;
  /** The number of map tasks that remain. */
  readonly maps: number;
  /** The number of reduce tasks that remain. */
  readonly reduces: number;
  /** The violated invariant, or `null` if the job itself fails. */
  readonly check: { readonly name: string; readonly title: string; readonly detail: string } | null;
  /** The job's error in this schedule. The offset of its record refers to the shrunk input. */
  readonly error: ErrorReport | null;
  /** The events that lead to the failure, in a few readable lines. */
  readonly timeline: readonly TimelineLine[];
  /** The shrunk input, or `null` if none of the input was removed. */
  readonly input: ShrunkInput | null;
}

/** The input that remains after minimization. */
export interface ShrunkInput {
  /** The number of records that remain. In most text formats, a record is a line. */
  readonly lines: number;
  /** The number of records in the original input. */
  readonly linesBefore: number;
  /** The size of the files that remain. */
  readonly bytes: number;
  /** The first few records, for display. */
  readonly shown: readonly { readonly path: string; readonly text: string }[];
}

/** What a report needs besides the rest of the reply. */
export interface Recording {
  /** The command that replays the original schedule, and the one for the shrunk failure. */
  readonly replayCommands: { readonly original: string; readonly minimal: string };
  /** Short facts about the original schedule, such as `seed 7`. */
  readonly facts: readonly string[];
  readonly runs: readonly EncodedRun[];
  /** Present if several schedules ran, and the reply has a `jobTime`. */
  readonly scheduleTimes: ScheduleTimes | undefined;
  /** All passes of the program, including those that did not run. */
  readonly outlines: readonly PassOutline[];
  /** The passes as they ran in the reported schedule. Their times are simulated. */
  readonly steps: readonly PassSummary[];
  /** The input of every pass, in which the report looks up the line numbers of records. */
  readonly inputs: readonly InputBytes[];
}
