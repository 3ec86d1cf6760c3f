/**
 * An injection point is an event of an earlier run of the same schedule at which a generator can
 * aim a fault. Most of the windows around such events last milliseconds, so chance rarely hits
 * them.
 */
import type { JournalEntry, Message, Microseconds, StoreOperation } from '@lisping/core/protocol';
import type { Fault } from './fault.ts';

export interface InjectionPoint {
  readonly at: Microseconds;
  /**
   * Whether a journal entry is written, a message is sent, a store operation is issued, or a task's
   * user code starts.
   */
  readonly source: 'journal' | 'message' | 'store' | 'task';
  /** The kind of the entry, message or operation. */
  readonly kind: JournalEntry['kind'] | Message['kind'] | StoreOperation['kind'] | 'start';
  /** The node that writes, sends, issues or runs it. */
  readonly node: string;
  /** The recipient. For a journal entry, the replica that it names or that reported its attempt. */
  readonly peer: string | null;
  /** The task that it concerns, such as `map-3`, if any. */
  readonly task: string | null;
}

/**
 * A run of a schedule that only serves to aim faults. It has no checkers, and it runs no further
 * than its caller needs. Faults can be added on the way, so one trial can aim a chain of them.
 */
export interface TrialRun {
  /** The time up to which the trial has run. */
  readonly now: Microseconds;
  /** Runs to the next point that matches. Returns undefined if the jobs end first. */
  runTo(matches: (point: InjectionPoint) => boolean): InjectionPoint | undefined;
  /** Runs to the end of the schedule, and returns all of its points in time order. */
  finish(): readonly InjectionPoint[];
  /** Adds a fault that begins after `now`. */
  add(fault: Fault): void;
  /** Ends an added fault before its `until`, at a time after `now`. */
  end(fault: Fault, at: Microseconds): void;
}

/**
 * Starts a trial run of the schedule under these faults.
 *
 * @param healNotBefore Keeps the cluster from healing, which would end the faults that are added.
 */
export type StartTrialRun = (faults: readonly Fault[], healNotBefore?: Microseconds) => TrialRun;

/** Returns `map` or `reduce` for a task name. */
export function taskKindOf(task: string | null): string | undefined {
  return task?.split('-')[0];
}
