/** An event queue that notifies a listener of every event that is added or removed. */
import { EventQueue } from '../../packages/sim/src/simulator/kernel/event-queue.ts';
import type { ClusterEvent, MapReduce } from '../../packages/sim/src/simulator/cluster/protocol.ts';

export interface QueueListener {
  /**
   * Called when an event is queued for `time`, which is `Infinity` for a held packet. The event's
   * fields are not reliable until the next dequeue.
   */
  onAdd(now: number, event: ClusterEvent, time: number): void;
  /** Called before an event is handled. Return `false` to end the run. */
  onTake(now: number, event: ClusterEvent): boolean;
}

export class ObservedQueue extends EventQueue<MapReduce> {
  listener: QueueListener | null = null;

  /** The due time of the event that is being added. */
  private dueAt = Number.POSITIVE_INFINITY;

  override add(time: number, type: number, node: number): ClusterEvent {
    this.dueAt = time;
    const event = super.add(time, type, node);
    this.dueAt = Number.POSITIVE_INFINITY;
    return event;
  }

  override addAfter(duration: number, type: number, node: number): ClusterEvent {
    return this.add(this.now + duration, type, node);
  }

  /** Every new event is allocated here, including those that bypass `add`. */
  override allocate(type: number, node: number): ClusterEvent {
    const event = super.allocate(type, node);
    this.listener?.onAdd(this.now, event, this.dueAt);
    return event;
  }

  override take(): ClusterEvent | null {
    const event = super.take();
    if (event === null || event.cancelled || this.listener === null) return event;
    if (this.listener.onTake(this.now, event)) return event;
    this.release(event);
    return null;
  }
}
