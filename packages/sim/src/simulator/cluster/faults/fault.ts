/**
 * The faults of a MapReduce cluster: the base faults (`faults/fault.ts`) plus the kinds that affect
 * the journal, the output store, map outputs, tasks and jobs.
 *
 * The nodes are `client`, `store`, `primary`, `successor` and `replica-0`, `replica-1`, and so on.
 * A journal fault targets `journal` to affect both primaries, or `primary` or `successor` to affect
 * one. Despite permanent crashes, healing restarts the client, one primary and one replica.
 */
import type { Microseconds } from '@lisping/core/protocol';
import { LINK_FAULT_KINDS, type BaseFault, type IntervalFault } from '../../faults/fault.ts';

/** A second primary starts, whether or not the first one is still running. */
interface SuccessorFault {
  /** When it happens, in microseconds since the start. */
  readonly at: Microseconds;
  readonly kind: 'successor';
  readonly target: 'successor';
}

/** Every map output that a replica currently stores is silently corrupted or deleted. */
interface CorruptionFault {
  /** When it happens, in microseconds since the start. */
  readonly at: Microseconds;
  readonly kind: 'corruption';
  /** The name of the replica. */
  readonly target: string;
  /** The segment to corrupt, modulo the number of partitions. If null, the outputs are deleted. */
  readonly partition: number | null;
}

/**
 * Everything that a replica fetches arrives corrupt, as with bad memory or a bad network card. Its
 * checksum errors wrongly implicate the sources.
 */
interface CorruptReadFault extends IntervalFault {
  readonly kind: 'corrupt-reads';
}

/** The user cancels a job. */
interface CancelFault {
  /** When it happens, in microseconds since the start. */
  readonly at: Microseconds;
  readonly kind: 'cancel';
  readonly target: 'client';
  /** The job's index in submission order. If omitted, all submitted jobs are cancelled. */
  readonly job?: number;
}

/** Journal operations take `by` longer. A write that times out is reported failed but persists. */
interface JournalSlowFault extends IntervalFault {
  readonly kind: 'journal-slow';
  /** The extra delay in microseconds. */
  readonly by: Microseconds;
}

/**
 * The journal does not respond. Writes may persist in full or in part, even long after the writer
 * has timed out and exited. Reads complete when the fault ends.
 */
interface JournalCutFault extends IntervalFault {
  readonly kind: 'journal-cut';
}

/** The journal is full. A write fails and may persist in part. */
interface JournalFullFault extends IntervalFault {
  readonly kind: 'journal-full';
}

/** The output store is full, so uploads fail. */
interface StoreFullFault extends IntervalFault {
  readonly kind: 'store-full';
  readonly target: 'store';
}

/**
 * The output store applies each operation `by` later, even if the issuer has died. If that exceeds
 * the issuer's timeout, the outcome is indeterminate.
 */
interface StoreSlowFault extends IntervalFault {
  readonly kind: 'store-slow';
  readonly target: 'store';
  /** The extra delay in microseconds. */
  readonly by: Microseconds;
}

/** The output directory of every running job is deleted from the store. */
interface OutputDeletedFault {
  /** When it happens, in microseconds since the start. */
  readonly at: Microseconds;
  readonly kind: 'output-deleted';
  readonly target: 'store';
}

interface TaskFaultFields extends IntervalFault {
  readonly kind: 'task';
  /** A replica, or `*` for all replicas. */
  readonly target: string;
  /** A task such as `map-3` or `reduce-0`, or `*` for all tasks. */
  readonly task: string;
}

/**
 * Attempts that start while the fault is active fail for reasons outside the job's code:
 * - `throws`: user code throws;
 * - `hangs`: user code hangs until the fault ends or the task times out;
 * - `killed`: the task's process is killed in the given record, or before the first one if null.
 */
export type TaskFault =
  | (TaskFaultFields & { readonly effect: 'throws' | 'hangs' })
  | (TaskFaultFields & { readonly effect: 'killed'; readonly record: number | null });

/**
 * One entry of a cluster's fault schedule. It begins `at` and ends `until` a time in integer
 * microseconds since the start. Its `target` is a node (`replica-0`, `primary`, `client`, `store`)
 * or a link between two, such as `replica-0<->primary`.
 */
export type Fault =
  | BaseFault
  | SuccessorFault
  | CorruptionFault
  | CorruptReadFault
  | JournalSlowFault
  | JournalCutFault
  | JournalFullFault
  | StoreFullFault
  | StoreSlowFault
  | OutputDeletedFault
  | TaskFault
  | CancelFault;

export type FaultKind = Fault['kind'];

/** All kinds, in the order in which summaries list them and the swarm draws them. */
export const FAULT_KINDS: readonly FaultKind[] = [
  'crash',
  'crash-at-write',
  'pause',
  'slow',
  'clock',
  ...LINK_FAULT_KINDS,
  'successor',
  'corruption',
  'corrupt-reads',
  'disk-full',
  'disk-slow',
  'journal-slow',
  'journal-cut',
  'journal-full',
  'store-full',
  'store-slow',
  'tie',
  'task',
  'cancel',
  'output-deleted',
];
