/**
 * Identifiers used by the protocol. They are plain numbers and strings at run time, and branded so
 * that the compiler rejects, for example, a node id where an epoch is expected.
 */
declare const brand: unique symbol;
type Branded<T, Name extends string> = T & { readonly [brand]: Name };

/** Identifies a node: a non-negative integer of up to 48 bits, assigned by the host. */
export type NodeId = Branded<number, 'NodeId'>;

/** Where a replica serves its segments, as `HOST:PORT`. The state machines only pass it on. */
export type Endpoint = string;

/** The term of one primary process. Each primary that opens the journal gets a higher epoch. */
export type Epoch = Branded<number, 'Epoch'>;

/** Identifies one run of a replica process. The host increases it on every restart. */
export type Incarnation = Branded<number, 'Incarnation'>;

/** Identifies a job. The client chooses it, which makes submission idempotent. */
export type JobId = Branded<string, 'JobId'>;

/** Matches an asynchronous effect with its result. Unique within one state machine. */
export type EffectId = Branded<number, 'EffectId'>;

/** Integer microseconds: a reading of the node's own clock, or a duration. */
export type Microseconds = number;

/** A 53-bit checksum of some bytes, as the record engine computes it. */
export type ContentChecksum = number;

// Constructors for the branded types. They do not validate their argument.
export function nodeId(value: number): NodeId {
  return value as NodeId;
}
export function epoch(value: number): Epoch {
  return value as Epoch;
}
export function incarnation(value: number): Incarnation {
  return value as Incarnation;
}
export function jobId(value: string): JobId {
  return value as JobId;
}
export function effectId(value: number): EffectId {
  return value as EffectId;
}

/** What a task does: a map task reads a split, a reduce task consumes one segment of every map. */
export type TaskKind = 'map' | 'reduce';

/**
 * Identifies one attempt at a task. `epoch` is the epoch that scheduled the attempt. It keeps ids
 * unique when a new primary restarts `number` at 0, and is not used for fencing.
 */
export interface AttemptId {
  readonly job: JobId;
  readonly kind: TaskKind;
  readonly task: number;
  readonly epoch: Epoch;
  readonly number: number;
}

/** Compares two attempt ids by value. */
export function sameAttempt(a: AttemptId, b: AttemptId): boolean {
  return (
    a === b ||
    (a.task === b.task &&
      a.number === b.number &&
      a.kind === b.kind &&
      a.epoch === b.epoch &&
      a.job === b.job)
  );
}

/** Returns the index of `attempt` in `attempts`, compared by value, or -1. */
export function indexOfAttempt(attempt: AttemptId, attempts: readonly AttemptId[]): number {
  for (let i = 0; i < attempts.length; i++) {
    const other = attempts[i];
    if (other !== undefined && sameAttempt(other, attempt)) return i;
  }
  return -1;
}

/** Whether `attempt` occurs in `attempts`, compared by value. */
export function includesAttempt(attempt: AttemptId, attempts: readonly AttemptId[]): boolean {
  return indexOfAttempt(attempt, attempts) >= 0;
}

/** Formats an attempt as `<kind>-<task>/<epoch>.<number>`, for example `reduce-3/1.0`. */
export function attemptName(attempt: AttemptId): string {
  return `${attempt.kind}-${attempt.task}/${attempt.epoch}.${attempt.number}`;
}
