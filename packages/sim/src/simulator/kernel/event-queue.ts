/**
 * The event queue of a world, ordered by (time, sequence). Simultaneous events are delivered in
 * insertion order unless a `tie` fault changes that.
 *
 * The queue is a 4-ary heap of slot numbers over typed arrays. The events themselves are pooled
 * objects of one shape. Taking an event leaves a hole at the root that the next insertion fills,
 * so a handler that adds one event costs one pass through the heap instead of two.
 *
 * Events that arrive nearly sorted bypass the heap and go into FIFO lanes: one for events that are
 * due soon, and one for each common timer duration. `take` returns the earliest event of the heap
 * and all lanes, so the lanes never affect the order. They save 9 to 16% of a schedule's CPU time.
 */
import { assert, mix32 } from '@lisping/core';
import { unboxed } from '@lisping/runtime/host/instruments';
import type { OperationOf } from './operation.ts';
import type { Protocol } from './machine.ts';
import { FifoLane } from './fifo-lane.ts';

/**
 * Event types. The values are part of the trace hash; those above `response` are control events.
 */
export const EVENT = {
  /** A message arrives. */
  message: 1,
  /** A state machine's timer fires. */
  timer: 2,
  /** A local operation (computation or disk I/O) completes. */
  completion: 3,
  /** An operation times out. */
  timeout: 4,
  /** A remote operation arrives at the node that serves it. */
  request: 5,
  /** The response to a remote operation arrives at its issuer. */
  response: 6,
  /** A process starts. */
  start: 7,
  /** A fault is injected. */
  fault: 8,
  /** An active fault ends. */
  repair: 9,
  /** All faults heal. */
  heal: 10,
  /** The controller checks whether the run is over. Neither counted nor hashed. */
  poll: 11,
  /** The controller adds work to the system, such as a job submission. */
  workload: 12,
} as const;

/** The order of simultaneous events: first added first, last added first, or shuffled. */
export type TieOrder = 'first' | 'last' | 'shuffled';

/** A pooled event. The queue reuses it once it is handled, so do not keep a reference. */
export class QueuedEvent<P extends Protocol> {
  /**
   * The event's index in the pool. The heap and the lanes store this number instead of the object.
   */
  readonly slot: number;
  type = 0;
  /** The node that handles the event. */
  node = 0;
  /** For a timer, the incarnation that set it; otherwise 0. */
  incarnation = 0;
  /** For a message, its sender and the code of its kind. */
  from = 0;
  messageCode = 0;
  timer = 0;
  /** The identity and a digest of what is delivered, for the trace hash. */
  key = 0;
  content = 0;
  /** A cancelled event stays in the queue and is skipped when it is due. */
  cancelled = false;
  /** Taken from the queue, but held by a paused process. */
  parked = false;
  message: P['message'] | null = null;
  operation: OperationOf<P> | null = null;
  /** The body of a response. */
  payload: P['payload'] | null = null;
  fault: P['fault'] | null = null;

  constructor(slot: number) {
    this.slot = slot;
  }
}

/** A queued event and the time at which it is due. */
export interface PendingEvent<P extends Protocol> {
  readonly time: number;
  readonly event: QueuedEvent<P>;
}

/** Events due within this many microseconds are nearly always added in order. */
const SOON = 5_000;

const ARITY_SHIFT = 2;
const INITIAL_CAPACITY = 1024;

export class EventQueue<P extends Protocol> {
  /** The time of the event taken last. */
  now = 0;
  private times = new Float64Array(INITIAL_CAPACITY);
  private sequences = new Float64Array(INITIAL_CAPACITY);
  private slots = new Int32Array(INITIAL_CAPACITY);
  private size = 0;
  /** True if the heap's root has been taken and not replaced yet. `size` still counts it. */
  private hole = false;
  private sequence = 0;
  private order: TieOrder = 'first';
  private grain = 1;
  private readonly pool: QueuedEvent<P>[] = [];
  private readonly free: QueuedEvent<P>[] = [];
  /** Events due soon, mostly packets. Those too far out of order go into the heap instead. */
  private readonly soon = new FifoLane(0);
  /** The lanes that take any duration while they are empty. They are also in `lanes`. */
  private readonly spareLanes: readonly FifoLane[];
  private lanes: readonly FifoLane[];

  /** Spare lanes are for a protocol whose common timer durations are not known in advance. */
  constructor(spareLanes: number = 0) {
    this.spareLanes = Array.from({ length: spareLanes }, () => new FifoLane(0));
    this.lanes = [this.soon, ...this.spareLanes];
  }

  /** The number of queued events, including cancelled ones. */
  get length(): number {
    const inHeap = this.hole ? this.size - 1 : this.size;
    return this.lanes.reduce((sum, { length }) => sum + length, inHeap);
  }

  /** Creates a lane for each of these common delays. Affects speed only, never the order. */
  reserveLanes(durations: readonly number[]): void {
    assert(this.length === 0, 'lanes are reserved while the queue is empty');
    // Consecutive runs usually ask for the same durations, so reuse the existing lanes.
    const reserved = this.lanes.slice(1, this.lanes.length - this.spareLanes.length);
    const lane = (duration: number): FifoLane =>
      reserved.find((old) => old.duration === duration) ?? new FifoLane(duration);
    this.lanes = [this.soon, ...[...new Set(durations)].map(lane), ...this.spareLanes];
  }

  /** Adds an event at `time`, which must not be in the past. The caller fills in its fields. */
  add(time: number, type: number, node: number): QueuedEvent<P> {
    const event = this.allocate(type, node);
    const isSoon = this.order === 'first' && time - this.now < SOON;
    if (isSoon && this.soon.tryInsert(time, this.sequence, event.slot)) {
      this.sequence++;
      return event;
    }
    this.insert(this.order === 'first' ? time : this.roundToGrain(time, type), event.slot);
    return event;
  }

  /** Adds an event `duration` from now. The caller fills in its fields. */
  addAfter(duration: number, type: number, node: number): QueuedEvent<P> {
    if (this.order === 'first') {
      const lane = this.laneFor(duration);
      if (lane !== null) {
        const event = this.allocate(type, node);
        lane.push(this.now + duration, this.sequence++, event.slot);
        return event;
      }
    }
    return this.add(this.now + duration, type, node);
  }

  /** Returns the lane of this duration, or else a spare lane that is empty. */
  private laneFor(duration: number): FifoLane | null {
    for (let i = 1; i < this.lanes.length; i++) {
      const lane = this.lanes[i]!;
      if (lane.duration === duration) return lane;
    }
    for (const lane of this.spareLanes) {
      if (lane.length > 0) continue;
      lane.duration = duration;
      return lane;
    }
    return null;
  }

  /**
   * Rounds the time of each event added from now on up to a multiple of `grain`, and delivers
   * simultaneous events in the given order. Control events are not affected.
   */
  setTieOrder(order: TieOrder, grain: number): void {
    this.order = order;
    this.grain = grain;
  }

  private roundToGrain(time: number, type: number): number {
    return type > EVENT.response ? time : Math.ceil(time / this.grain) * this.grain;
  }

  /** Takes an event from the pool without queueing it. Queue it later with {@link requeue}. */
  allocate(type: number, node: number): QueuedEvent<P> {
    const event = this.free.pop() ?? this.createEvent();
    event.type = type;
    event.node = node;
    // Not every caller sets the key, and a stale one would leak into the trace hash.
    event.key = 0;
    return event;
  }

  /** Queues a parked or held event at `time`. */
  requeue(time: number, event: QueuedEvent<P>): void {
    event.parked = false;
    this.insert(this.order === 'first' ? time : this.roundToGrain(time, event.type), event.slot);
  }

  /** Removes the next event and advances {@link now} to it. Returns null if the queue is empty. */
  take(): QueuedEvent<P> | null {
    if (this.hole) this.fillHole();
    const lane = this.earliestLane();
    if (lane !== null) {
      this.now = unboxed(lane.time);
      return this.pool[lane.shift()]!;
    }
    if (this.size === 0) return null;
    this.now = unboxed(this.times[0]!);
    this.hole = true;
    return this.pool[this.slots[0]!]!;
  }

  /** The lane that holds the next event, or null if the heap holds it. */
  private earliestLane(): FifoLane | null {
    let time = this.size === 0 ? Number.POSITIVE_INFINITY : this.times[0]!;
    let sequence = this.sequences[0]!;
    let earliest: FifoLane | null = null;
    for (let i = 0; i < this.lanes.length; i++) {
      const lane = this.lanes[i]!;
      if (lane.time > time || (lane.time === time && lane.sequence > sequence)) continue;
      if (lane.length === 0) continue;
      ({ time, sequence } = lane);
      earliest = lane;
    }
    return earliest;
  }

  /** All events that are not cancelled, in delivery order. Takes O(n log n). */
  pending(): readonly PendingEvent<P>[] {
    if (this.hole) this.fillHole();
    const pending: (PendingEvent<P> & { readonly sequence: number })[] = [];
    const visit = (time: number, sequence: number, slot: number): void => {
      const event = this.pool[slot]!;
      if (!event.cancelled) pending.push({ time, sequence, event });
    };
    for (let i = 0; i < this.size; i++) visit(this.times[i]!, this.sequences[i]!, this.slots[i]!);
    for (const lane of this.lanes) lane.forEach(visit);
    return pending.sort((a, b) => a.time - b.time || a.sequence - b.sequence);
  }

  /** Returns a handled event to the pool. */
  release(event: QueuedEvent<P>): void {
    event.incarnation = 0;
    event.cancelled = false;
    event.message = null;
    event.operation = null;
    event.payload = null;
    event.fault = null;
    this.free.push(event);
  }

  /** Empties the queue and resets the time. Keeps the allocated memory. */
  clear(): void {
    if (this.hole) this.fillHole();
    for (let i = 0; i < this.size; i++) this.release(this.pool[this.slots[i]!]!);
    for (const lane of this.lanes) while (lane.length > 0) this.release(this.pool[lane.shift()]!);
    // Parked and held events are neither queued nor free, so rebuild the free list.
    if (this.free.length < this.pool.length) {
      this.free.length = 0;
      for (const event of this.pool) this.release(event);
    }
    this.size = 0;
    this.sequence = 0;
    this.now = 0;
    this.setTieOrder('first', 1);
  }

  private insert(time: number, slot: number): void {
    const sequence = this.order === 'first' ? this.sequence++ : this.reorderedSequence(time, slot);
    if (this.hole) {
      this.hole = false;
      this.siftDown(time, sequence, slot);
      return;
    }
    if (this.size === this.times.length) this.grow();
    this.siftUp(this.size++, time, sequence, slot);
  }

  /** The value that breaks ties while the tie order is `last` or `shuffled`. */
  private reorderedSequence(time: number, slot: number): number {
    const { type, node } = this.pool[slot]!;
    const sequence = this.sequence++;
    if (type > EVENT.response) return sequence;
    if (this.order === 'last') return -sequence;
    // Shuffle by type and node. Events that agree in both keep their insertion order.
    const draw = mix32(mix32((time | 0) ^ Math.imul(type, 0x9e3779b1)) ^ node) >>> 12;
    return draw * 0x1_0000_0000 + sequence;
  }

  private fillHole(): void {
    this.hole = false;
    const last = --this.size;
    if (last > 0) this.siftDown(this.times[last]!, this.sequences[last]!, this.slots[last]!);
  }

  private siftUp(start: number, time: number, sequence: number, slot: number): void {
    const { times, sequences, slots } = this;
    let at = start;
    while (at > 0) {
      const parent = (at - 1) >> ARITY_SHIFT;
      const parentTime = times[parent]!;
      if (parentTime < time || (parentTime === time && sequences[parent]! < sequence)) break;
      times[at] = parentTime;
      sequences[at] = sequences[parent]!;
      slots[at] = slots[parent]!;
      at = parent;
    }
    times[at] = time;
    sequences[at] = sequence;
    slots[at] = slot;
  }

  /** Places an entry at the root and moves it down to its position. */
  private siftDown(time: number, sequence: number, slot: number): void {
    const { times, sequences, slots, size } = this;
    let at = 0;
    for (;;) {
      let child = (at << ARITY_SHIFT) + 1;
      if (child >= size) break;
      let least = child;
      let leastTime = times[child]!;
      const end = child + 4 < size ? child + 4 : size;
      for (child++; child < end; child++) {
        const childTime = times[child]!;
        if (
          childTime < leastTime ||
          (childTime === leastTime && sequences[child]! < sequences[least]!)
        ) {
          least = child;
          leastTime = childTime;
        }
      }
      if (leastTime > time || (leastTime === time && sequences[least]! > sequence)) break;
      times[at] = leastTime;
      sequences[at] = sequences[least]!;
      slots[at] = slots[least]!;
      at = least;
    }
    times[at] = time;
    sequences[at] = sequence;
    slots[at] = slot;
  }

  private createEvent(): QueuedEvent<P> {
    const event = new QueuedEvent<P>(this.pool.length);
    this.pool.push(event);
    return event;
  }

  private grow(): void {
    const capacity = this.times.length * 2;
    this.times = copyInto(this.times, new Float64Array(capacity));
    this.sequences = copyInto(this.sequences, new Float64Array(capacity));
    this.slots = copyInto(this.slots, new Int32Array(capacity));
  }
}

function copyInto<T extends Float64Array | Int32Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
