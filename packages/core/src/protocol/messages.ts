/**
 * The control-plane messages. Splits, segments and parts are not sent in messages: the host
 * transfers them on the data plane (see effects.ts).
 *
 * Every message carries an epoch and an incarnation for fencing:
 * - A replica sends the epoch that it follows and its own incarnation.
 * - The primary sends its own epoch and the incarnation of the replica that it addresses.
 * - A client sends the highest epoch that it has seen. Messages to and from clients use
 *   incarnation 0.
 */
import type { Timing } from './config.ts';
import type { AttemptId, Endpoint, Epoch, Incarnation, JobId } from './ids.ts';
import type {
  JobProgress,
  JobSpec,
  JobState,
  MapOutputLocation,
  Outcome,
  TaskCounters,
  TaskError,
  TaskSpec,
} from './plan.ts';
import type { ClusterStatus, WaitReason } from './cluster-status.ts';
import type { MapOutputSummary } from './digest.ts';

interface Envelope {
  readonly epoch: Epoch;
  readonly incarnation: Incarnation;
}

// ---------------------------------------------------------------- client to primary

// A client asks for the status of a job before it submits the job, and keeps the `endedJobs` of the
// first response. It sends that number as `since` with every later request about the job. If the
// primary does not know the job and has forgotten more than `since` jobs, it answers `expired`.

/** Submits a job. Idempotent, because the client chooses the job id. */
export interface Submit extends Envelope {
  readonly kind: 'submit';
  readonly spec: JobSpec;
  readonly since: number;
}
/** Polls the status of a job. */
export interface GetJobStatus extends Envelope {
  readonly kind: 'get-job-status';
  readonly job: JobId;
  /** Null until the first response. */
  readonly since: number | null;
}
/** Cancels a job, even if its submission has not arrived yet. */
export interface Cancel extends Envelope {
  readonly kind: 'cancel';
  readonly job: JobId;
  readonly since: number;
}
/** Requests a snapshot of the cluster. */
export interface GetClusterStatus extends Envelope {
  readonly kind: 'get-cluster-status';
}

// ---------------------------------------------------------------- primary to client

/**
 * The response to every request about a job. The primary also sends it unprompted when a job ends.
 */
export interface JobStatus extends Envelope {
  readonly kind: 'job-status';
  readonly job: JobId;
  /**
   * `unknown` means that the primary has no record of the job, and the client may submit it.
   * `expired` means that the job may have ended and been forgotten, so it must not be submitted.
   */
  readonly status: JobState | 'unknown' | 'expired';
  /** The number of jobs that have ended in this cluster, including forgotten ones. */
  readonly endedJobs: number;
  readonly progress: JobProgress;
  readonly error: TaskError | null;
  /** The sums over committed attempts. Null unless the job has succeeded. */
  readonly counters: TaskCounters | null;
  /** Identifies the committed parts. Null unless the job has succeeded. See `partsDigest`. */
  readonly partsDigest: number | null;
  readonly wait: WaitReason | null;
}

/** The response to {@link GetClusterStatus}. */
export interface ClusterStatusResponse extends Envelope {
  readonly kind: 'cluster-status';
  readonly status: ClusterStatus;
}

// ---------------------------------------------------------------- replica to primary

/**
 * One page of a snapshot of the replica's attempts and map outputs. A replica sends a snapshot when
 * it starts, when it sees a new epoch, and when the primary requests a resync. It retransmits each
 * page until the page is acknowledged.
 */
export interface RegisterRequest extends Envelope {
  readonly kind: 'register';
  readonly endpoint: Endpoint;
  readonly slots: number;
  /** The number of the last heartbeat sent before the snapshot was taken. */
  readonly heartbeat: number;
  /** The snapshot's sequence number within this incarnation. */
  readonly snapshot: number;
  /** The zero-based index of this page, out of `pages`. */
  readonly page: number;
  readonly pages: number;
  readonly outputs: readonly MapOutputSummary[];
  /** On page 0 only: running attempts, and unacknowledged ended ones that left no map output. */
  readonly running: readonly AttemptId[];
}

/** Tells the primary that the replica is alive, and lists its attempts. */
export interface Heartbeat extends Envelope {
  readonly kind: 'heartbeat';
  /** The sequence number within this incarnation, starting at 1. */
  readonly number: number;
  /** The highest heartbeat whose response the replica has received. */
  readonly lastAcked: number;
  readonly running: readonly AttemptId[];
  /** The progress of each attempt in `running`, from 0 to 1. */
  readonly progress: readonly number[];
  /** Ended attempts whose reports are unacknowledged. Truncated to one page. */
  readonly ended: readonly AttemptId[];
  /** The digest of the local map outputs whose reports were accepted. */
  readonly outputsDigest: number;
  /** The position of each of the replica's reduces in its job's location log. */
  readonly cursors: readonly LocationCursor[];
  /** The replica is about to shut down, and wants no new attempts. */
  readonly draining: boolean;
}

/** The index of the next entry of a job's location log that the reduce of `partition` needs. */
export interface LocationCursor {
  readonly job: JobId;
  readonly partition: number;
  readonly cursor: number;
}

/** Reports that an attempt has ended. Retransmitted until it is acknowledged. */
export interface TaskReport extends Envelope {
  readonly kind: 'report';
  readonly attempt: AttemptId;
  readonly outcome: Outcome;
}

/** Reports that a reduce attempt failed to fetch segments. The primary decides what is at fault. */
export interface FetchFailure extends Envelope {
  readonly kind: 'fetch-failure';
  readonly attempt: AttemptId;
  /** The node id of the replica that the fetch was sent to. */
  readonly source: number;
  readonly sourceIncarnation: Incarnation;
  readonly problem: 'unreachable' | 'corrupt' | 'missing';
  /** The number of consecutive failed requests to this source, including this one. */
  readonly failures: number;
  /** The map attempts whose segments could not be fetched. */
  readonly outputs: readonly AttemptId[];
}

/** Requests a page of a job's location log, starting at `cursor`. */
export interface LocationRequest extends Envelope, LocationCursor {
  readonly kind: 'location-request';
}

// ---------------------------------------------------------------- primary to replica

/** Acknowledges one page of a snapshot. */
export interface RegisterResponse extends Envelope {
  readonly kind: 'register-response';
  readonly snapshot: number;
  readonly page: number;
  /** True once the primary has the last page and the replica's membership is journaled. */
  readonly registered: boolean;
  /** The cluster's configuration, which the replica adopts once it is registered. */
  readonly timing: Timing;
  /** Attempts that the replica must stop, and whose output it must delete. */
  readonly attemptsToKill: readonly AttemptId[];
}

/** Acknowledges a heartbeat. Unless `resync` is set, it renews the lease from the send time. */
export interface HeartbeatResponse extends Envelope {
  readonly kind: 'heartbeat-response';
  readonly number: number;
  /** Attempts to stop and whose output to delete. Their assignments may not have arrived yet. */
  readonly attemptsToKill: readonly AttemptId[];
  /** Jobs that have ended. The replica deletes all their data. */
  readonly endedJobs: readonly JobId[];
  /** The primary's view of this replica is out of date. The replica must send a new snapshot. */
  readonly resync: boolean;
}

/** Consecutive entries of a job's location log, with the segments of one partition. */
export interface LocationPage {
  readonly job: JobId;
  readonly partition: number;
  /** The log index of the first entry. */
  readonly from: number;
  readonly entries: readonly MapOutputLocation[];
  /** True if the log has entries after this page. */
  readonly more: boolean;
}

/**
 * Assigns an attempt to a replica. The replica ignores the assignment if the attempt has already
 * been killed, or if the assignment predates the replica's latest snapshot.
 */
export interface Assign extends Envelope {
  readonly kind: 'assign';
  readonly attempt: AttemptId;
  readonly task: TaskSpec;
  /** The last heartbeat that the primary had seen from this replica. */
  readonly heartbeatSeen: number;
}

/**
 * Acknowledges a {@link TaskReport}. `accepted` means that the journal reflects the result.
 * `rejected` means that the result is not used, and the replica deletes any output.
 */
export interface TaskReportAck extends Envelope {
  readonly kind: 'report-ack';
  readonly attempt: AttemptId;
  readonly verdict: 'accepted' | 'rejected';
}

/**
 * The response to a {@link LocationRequest}, or to a heartbeat's cursor that is behind the log. The
 * primary also sends it unprompted when a job's last missing map output becomes available.
 */
export interface LocationResponse extends Envelope {
  readonly kind: 'location-response';
  readonly locations: LocationPage;
}

/**
 * Announces the current epoch. It is the reply to a stale message, and a new primary sends it to
 * every journaled replica. It is never acknowledged.
 */
export interface EpochNotice extends Envelope {
  readonly kind: 'epoch-notice';
}

/** The messages that a client sends. A replica sends all other messages to the primary. */
export type ClientRequest = Submit | GetJobStatus | GetClusterStatus | Cancel;
export type ToPrimary =
  | ClientRequest
  | RegisterRequest
  | Heartbeat
  | TaskReport
  | FetchFailure
  | LocationRequest
  | EpochNotice;
export type ToReplica =
  RegisterResponse | HeartbeatResponse | Assign | TaskReportAck | LocationResponse | EpochNotice;
export type ToClient = JobStatus | ClusterStatusResponse;

export type Message = ToPrimary | ToReplica | ToClient;
export type MessageKind = Message['kind'];

/** The receiver of each kind of message. Replicas and primaries both receive epoch notices. */
const RECEIVERS = {
  submit: 'primary',
  'get-job-status': 'primary',
  'get-cluster-status': 'primary',
  cancel: 'primary',
  register: 'primary',
  heartbeat: 'primary',
  report: 'primary',
  'fetch-failure': 'primary',
  'location-request': 'primary',
  'register-response': 'replica',
  'heartbeat-response': 'replica',
  assign: 'replica',
  'report-ack': 'replica',
  'location-response': 'replica',
  'job-status': 'client',
  'cluster-status': 'client',
} as const satisfies Record<Exclude<MessageKind, 'epoch-notice'>, string>;

interface MessagesByReceiver {
  primary: ToPrimary;
  replica: ToReplica;
  client: ToClient;
}

/** Returns false if the message is misdirected. Its receiver ignores it, including its epoch. */
export function isFor<Role extends keyof MessagesByReceiver>(
  role: Role,
  message: Message,
): message is MessagesByReceiver[Role] {
  return message.kind === 'epoch-notice' ? role !== 'client' : RECEIVERS[message.kind] === role;
}
