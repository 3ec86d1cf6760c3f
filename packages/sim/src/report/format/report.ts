/**
 * The data embedded in an HTML report. The writer and the viewer ship in the same file, so the
 * format needs no versioning.
 *
 * A record is one trace event, and a bar is one task attempt. Both are stored as rows of unsigned
 * varints in base64, with text replaced by indexes into `strings`. Times are in microseconds.
 */

/** The JSON embedded in the page. */
export interface Report {
  readonly version: string;
  readonly job: string;
  /** Only a real run has `succeeded` or is `interrupted`. */
  readonly verdict:
    'passed' | 'failed' | 'inconclusive' | 'no-convergence' | 'succeeded' | 'interrupted';
  /** The command that reproduces the run. */
  readonly command: string;
  /** Short facts for the header, such as `seed 7` and `12 replicas`. */
  readonly facts: readonly string[];
  /** Why the run did not pass. The report opens on it. */
  readonly failure: ReportedProblem | null;
  /** One sentence on what the faults did and cost. Present for a simulation that has passed. */
  readonly headline?: string | undefined;
  /** Present if several schedules ran without a violation, and the job has succeeded in one. */
  readonly scheduleTimes?: ScheduleTimes | undefined;
  /** The terminal's counts of lost work, over all schedules. Absent for a real run. */
  readonly lost?: LostCounts;
  readonly warnings: readonly ReportedProblem[];
  /** The checks of all passes, as the terminal counts them. */
  readonly checks: readonly ReportedCheck[];
  /** Empty for a single pass. */
  readonly graph: readonly GraphNode[];
  /**
   * The rows into and out of each operator of a dataset. Present for a real run that has succeeded.
   */
  readonly operators?: readonly ReportedOperators[];
  /** One run per pipeline pass, followed by the minimized schedule if there is one. */
  readonly runs: readonly EncodedRun[];
}

/** How long the job took in each schedule of a simulation, over all its passes. */
export interface ScheduleTimes {
  /** By the index of the schedule. Null if the job was canceled or has failed. */
  readonly times: readonly (number | null)[];
  /**
   * The mean time of the first 20 schedules, when they run without their faults. Null for a swarm,
   * whose schedules have different settings.
   */
  readonly faultFree: number | null;
  /** The index of the schedule that the timeline draws. */
  readonly drawn: number;
  /** The time of that schedule without its faults, if there is one. */
  readonly drawnFaultFree: number | null;
  /** The number of schedules in which a fault has canceled the job. */
  readonly canceled: number;
  /** The number of schedules in which the job has failed, as it must under their faults. */
  readonly failed: number;
}

/** The operators that one pass has run. */
export interface ReportedOperators {
  readonly title: string;
  readonly time: string;
  /** The name and the rows of each operator. */
  readonly rows: readonly LabeledText[];
}

/** An input, a pass or an output of the program. */
export interface GraphNode {
  readonly title: string;
  /** At most two lines, such as the records and the time. */
  readonly facts: readonly string[];
  /** The name and the rows of each operator that the pass has run. May be empty. */
  readonly operators: readonly LabeledText[];
  /** The positions in `graph` of the nodes that it reads. They all come before it. */
  readonly reads: readonly number[];
  /** The index of the pass. Null for an input or an output, whose status is `data`. */
  readonly pass: number | null;
  readonly status: 'data' | 'ran' | 'repeated' | 'failed' | 'skipped';
}

/** A failure or a warning, as the terminal states it. Records and output lines are escaped. */
export interface ReportedProblem {
  readonly code: string;
  readonly message: string;
  /** Labeled facts, such as the source location and the key. */
  readonly facts?: readonly LabeledText[];
  /** The smallest input that shows the problem. */
  readonly input?: ReportedInput | undefined;
  readonly outputs?: ReportedOutputs | undefined;
  /** Where two executions of the same schedule diverge. */
  readonly divergence?: readonly string[] | undefined;
  /** Absent if the job fails by itself, whatever the cluster does. */
  readonly schedule?: ReportedSchedule | undefined;
  readonly hint: string;
  /** The commands that reproduce the problem. */
  readonly commands?: readonly LabeledText[];
}

export interface ReportedSchedule {
  readonly facts: readonly LabeledText[];
  readonly faults: readonly string[];
  readonly timeline: readonly ReportedLine[];
}

export type LabeledText = readonly [label: string, text: string];

export interface ReportedInput {
  /** Such as `2 of 200 records`. */
  readonly amount: string;
  /** The first few records. A position is a file, with the line number where it is known. */
  readonly records: readonly { readonly position: string; readonly text: string }[];
  readonly omitted: number;
}

/** One output, or two that differ. */
export interface ReportedOutputs {
  readonly labels: readonly string[];
  /** One cell per label. */
  readonly rows: readonly { readonly cells: readonly string[]; readonly differs: boolean }[];
  /** Such as `3 more differences`. Empty if nothing was left out. */
  readonly omitted: string;
}

export interface ReportedCheck {
  readonly status: 'passed' | 'failed' | 'skipped';
  readonly title: string;
  /** May be empty. */
  readonly detail: string;
}

export interface ReportedLine {
  readonly at: number;
  readonly node: string;
  readonly text: string;
  readonly isViolation: boolean;
  /** For a violation: the title of the check. */
  readonly title?: string;
}

export interface EncodedRun {
  /** A `real` run is a pass of `lisping run`. It has no checks, faults or messages. */
  readonly role: 'original' | 'minimal' | 'real';
  readonly title: string;
  /** The index of its pass, which the rounds of a loop share. */
  readonly pass: number;
  /** Overrides the report's `command` for this run. */
  readonly command: string | null;
  /** Overrides the report's `facts` for this run. */
  readonly facts: readonly string[] | null;
  /** The cluster's settings that differ from the defaults, such as `speculation off`. */
  readonly settings?: readonly string[];
  /** How long a replica may work after sending an acknowledged heartbeat. Absent in a real run. */
  readonly lease?: number | undefined;
  readonly timeline: readonly ReportedLine[];
  /** Node names by index. Index 0 is `world`, for events that belong to no node. */
  readonly nodes: readonly string[];
  /** The index of the first node that runs tasks. All later nodes do too. */
  readonly firstWorker: number;
  readonly slots: number;
  readonly strings: readonly string[];
  /** The distinct kinds of record in this run. */
  readonly shapes: readonly Shape[];
  readonly records: number;
  /**
   * Per record: time since the previous record, shape, node, peer, subject, detail, value, and for
   * a delivery the distance in records back to the send. The value is an incarnation, an epoch, or
   * an index in `journals`.
   */
  readonly recordRows: string;
  /** The entries that each `journal` record has made durable. */
  readonly journals: readonly (readonly ReportedEntry[])[];
  /** The parts of the name of each attempt, by the index of that name in `strings`. */
  readonly attempts: Readonly<Record<number, ReportedAttempt>>;
  readonly bars: number;
  /**
   * Per bar: time since the previous bar's start, node, slot, attempt, kind (0 map, 1 reduce),
   * duration, shuffle duration + 1 (0 if unfinished), and outcome.
   */
  readonly barRows: string;
  /** What the side panel shows about each node and each bar of a real run. */
  readonly details?: Readonly<Record<'nodes' | 'bars', readonly (readonly LabeledText[])[]>>;
  readonly faults: readonly ReportedFault[];
  /** In the order of time. Empty for a real run. */
  readonly losses: readonly ReportedLoss[];
  /** The job's counters, including the built-in `lisping.*` ones. */
  readonly counters: Readonly<Record<string, number>>;
  /** The input of each reduce, by partition. Empty for a map-only job. */
  readonly partitions: readonly PartitionSize[];
}

export interface ReportedEntry {
  readonly kind: string;
  /** An index in `strings`. */
  readonly subject: number;
}

export interface ReportedAttempt {
  readonly kind: 'map' | 'reduce';
  readonly task: number;
  readonly number: number;
  /** Present if several jobs run. */
  readonly job?: string;
}

export interface PartitionSize {
  readonly bytes: number;
  /** `null` if it is not known. */
  readonly records: number | null;
}

/** The event type, the message, effect or state that it concerns, and the fate of a message. */
export type Shape = readonly [event: string, what: string, fate: string];

export interface ReportedFault {
  readonly kind: string;
  readonly target: string;
  /** The description that the timeline uses. */
  readonly text: string;
  readonly at: number;
  /** `null` for an instantaneous fault. */
  readonly until: number | null;
  /** The affected node, or `null` for a link fault. */
  readonly node: number | null;
  /** The two ends of a link. An empty list means every node. */
  readonly link: readonly [from: readonly number[], to: readonly number[]] | null;
}

export interface LostCounts {
  readonly maps: number;
  readonly reduces: number;
}

/** An attempt whose work did not count, or a map's output that was destroyed or given up. */
export interface ReportedLoss {
  readonly what: 'attempt' | 'output';
  readonly at: number;
  /** The index of the attempt's bar. */
  readonly bar: number;
  /** What has happened, such as `Its lease expired`. */
  readonly reason: string;
  /** An index in `faults`, or `null` if no fault explains the loss. */
  readonly fault: number | null;
  /** The index of the bar that has done the work again, or `null` if none has. */
  readonly rerun: number | null;
  /** Whether the terminal counts it as `lost`, which it does for what a crash has destroyed. */
  readonly isCounted: boolean;
}

/** The outcomes of an attempt, in the order of their codes in `barRows`. */
export const OUTCOMES = [
  'committed',
  'duplicate',
  'superseded',
  'failed',
  'killed',
  'lost',
  'running',
] as const;
