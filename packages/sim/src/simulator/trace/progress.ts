/** Counts the committed tasks of a running schedule, for progress displays. */
import type { Epoch, JournalEntry, Microseconds, NodeId } from '@lisping/core/protocol';
import type { Observer } from '../cluster/protocol.ts';

/** The progress of one schedule, as passed to the `onTasks` option. */
export interface TaskProgress {
  /** The schedule's zero-based index, or null for the fault-free run that measures the makespan. */
  readonly schedule: number | null;
  /** The number of committed tasks. */
  readonly done: number;
  /** The number of map and reduce tasks in all jobs of the schedule. */
  readonly total: number;
}

type Listener = (progress: TaskProgress) => void;

class ProgressObserver implements Observer {
  private readonly listener: Listener;
  private readonly schedule: number | null;
  private readonly total: number;
  private done = 0;

  constructor(listener: Listener, schedule: number | null, total: number) {
    this.listener = listener;
    this.schedule = schedule;
    this.total = total;
  }

  journalDurable(
    _now: Microseconds,
    _node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    for (const entry of entries) {
      if (
        entry.kind === 'part-committed' ||
        (entry.kind === 'map-committed' && entry.version === 1)
      ) {
        this.done++;
      }
    }
    const { schedule, total } = this;
    // A task is counted twice if a successor did not adopt its first commit.
    this.listener({ schedule, done: Math.min(this.done, total), total });
  }
}

/** Returns the observers that report a schedule's progress: none if there is no listener. */
export function progressObservers(
  listener: Listener | undefined,
  schedule: number | null,
  total: number,
): Observer[] {
  return listener === undefined ? [] : [new ProgressObserver(listener, schedule, total)];
}
