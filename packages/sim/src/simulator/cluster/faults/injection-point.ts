/**
 * An injection point is an event of an earlier run of the same schedule at which a generator can
 * aim a fault. Most of the windows around such events last milliseconds, so chance rarely hits
 * them.
 */
import type { JournalEntry, Message, Microseconds, StoreOperation } from '@lisping/core/protocol';

export interface InjectionPoint {
  readonly at: Microseconds;
  /** Whether a journal entry is written, a message is sent, or a store operation is issued. */
  readonly source: 'journal' | 'message' | 'store';
  /** The kind of the entry, message or operation. */
  readonly kind: JournalEntry['kind'] | Message['kind'] | StoreOperation['kind'];
  /** The node that writes, sends or issues it. */
  readonly node: string;
  /** The recipient. For a journal entry, the replica that it names or that reported its attempt. */
  readonly peer: string | null;
  /** The task that it concerns, such as `map-3`, if any. */
  readonly task: string | null;
}

/** Returns `map` or `reduce` for a task name. */
export function taskKindOf(task: string | null): string | undefined {
  return task?.split('-')[0];
}
