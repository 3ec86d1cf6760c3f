/**
 * Observes a run and collects its injection points: the moments at which another fault could
 * matter.
 *
 * All moments between two events of a process are equivalent for a fault of that process, so one
 * point just before each event is enough. The arrival of a request at the store counts as an event
 * of both the store and the sender.
 */
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import { MAX_REPLICAS } from '@lisping/test-support/variants';
import {
  CLIENT,
  nodeCount,
  PRIMARY,
  replicaIndex,
  STORE,
  SUCCESSOR,
} from '../../packages/sim/src/simulator/cluster/nodes.ts';
import type {
  ClusterEvent,
  ClusterOperation,
} from '../../packages/sim/src/simulator/cluster/protocol.ts';
import { EVENT } from '../../packages/sim/src/simulator/kernel/event-queue.ts';
import type { Schedule } from '../../packages/sim/src/simulator/cluster/cluster.ts';
import { packetOf, type LateHandling, type Packet } from './packets.ts';
import type { QueueListener } from './observed-queue.ts';

const NODES = nodeCount(MAX_REPLICAS);

/** An injection point. A fault injected at `at` applies before the event at that time. */
export type InjectionPoint =
  /** A packet is sent. `packet` counts from 1 among those on the same link at this instant. */
  | {
      readonly kind: 'packet';
      readonly at: Microseconds;
      readonly from: number;
      readonly to: number;
      readonly packet: number;
      readonly ifLate: LateHandling;
      readonly message: Packet['message'];
      /** True if the cluster has a single replica. */
      readonly isOnlyReplica: boolean;
    }
  | {
      readonly kind:
        /** The node, or the store on its behalf, is about to handle an event. */
        | 'event'
        /** The node is about to check a timeout against its clock. */
        | 'clock-read'
        /** Like `event`, on a replica that holds map outputs. */
        | 'holds-outputs'
        /** A stored map output is about to be read or written, or was since the last event. */
        | 'read'
        /** A replica is about to verify fetched segments. */
        | 'fetched'
        /** User code starts. */
        | 'task-start'
        /** A durable write starts. */
        | 'write'
        /** A journal operation starts. */
        | 'journal'
        /** Several requests reach the store at the same instant. */
        | 'concurrent-requests'
        /** An upload reaches the store. */
        | 'upload'
        /** An event scheduled now is due at the same time as another event of the node. */
        | 'tie';
      readonly at: Microseconds;
      readonly node: number;
    };

/** Collects the injection points of one run, starting at the time `from`. */
export class PointCollector implements QueueListener {
  readonly points: InjectionPoint[] = [];
  private readonly schedule: Schedule;
  private readonly from: Microseconds;
  private readonly hasPermanentCrash: boolean;
  /** Events added since the last dequeue. */
  private newEvents: { readonly at: Microseconds; readonly event: ClusterEvent }[] = [];
  /** The number of events due, by time and node. */
  private readonly due = new Map<number, number>();
  /** The current instant. The sets and counters below deduplicate the points within it. */
  private instant: Microseconds = -1;
  private readonly nodes = new Set<number>();
  private readonly clockReaders = new Set<number>();
  private readonly fetchers = new Set<number>();
  private requests = 0;
  /** Replicas whose disk has not been read or written since their last event. */
  private readonly unread = new Set<number>();
  private readonly packets = new Map<number, number>();
  /** The time of each node's last event. */
  private readonly lastEventAt = new Map<number, Microseconds>();

  /**
   * `hasPermanentCrash` means that a node stays down until the cluster heals. Every added fault
   * then matters, because it postpones the healing.
   */
  constructor(schedule: Schedule, from: Microseconds, hasPermanentCrash = false) {
    this.schedule = schedule;
    this.hasPermanentCrash = hasPermanentCrash;
    this.from = from;
  }

  onAdd(now: Microseconds, event: ClusterEvent, time: Microseconds): void {
    if (event.type <= EVENT.response && time < Infinity) this.noteTie(now, time, event.node);
    if (now >= this.from) this.newEvents.push({ at: now, event });
  }

  /** Counts the primary and the successor as one node, because they share the journal. */
  private noteTie(now: Microseconds, time: Microseconds, node: number): void {
    const key = time * NODES + (node === SUCCESSOR ? PRIMARY : node);
    const before = this.due.get(key) ?? 0;
    this.due.set(key, before + 1);
    if (before > 0 && now >= this.from) this.note('tie', now, node);
  }

  private note(
    kind: Exclude<InjectionPoint['kind'], 'packet'>,
    at: Microseconds,
    node: number,
  ): void {
    this.points.push({ kind, at, node });
  }

  /** Returns the points, except for packets whose receiver never handles another event. */
  relevantPoints(): readonly InjectionPoint[] {
    if (this.hasPermanentCrash) return this.points;
    return this.points.filter(
      (point) => point.kind !== 'packet' || (this.lastEventAt.get(point.to) ?? -1) > point.at,
    );
  }

  onTake(now: Microseconds, event: ClusterEvent): boolean {
    this.inspectNewEvents();
    if (now < this.from) return true;
    this.advanceTo(now);
    const { operation } = event;
    switch (event.type) {
      case EVENT.message:
      case EVENT.timer:
        this.noteClockRead(now, event);
        this.noteEvent(now, event.node);
        return true;
      case EVENT.completion:
        // A map writes its output to disk when it completes.
        if (operation?.open === true && operation.request.kind === 'run-map') {
          this.note('write', now, event.node);
          this.noteRead(now, event.node);
        }
        return this.noteCompleted(now, operation);
      case EVENT.timeout:
      case EVENT.response:
        return this.noteCompleted(now, operation);
      case EVENT.request:
        this.noteEvent(now, event.node);
        if (event.node === STORE && operation !== null) this.noteRequest(now, operation);
        return true;
      default:
        return true;
    }
  }

  private noteCompleted(now: Microseconds, operation: ClusterOperation | null): true {
    if (operation?.open !== true) return true;
    const { issuer, request } = operation;
    this.noteEvent(now, issuer.node);
    if (request.kind === 'fetch') {
      // The reducer verifies checksums when the segments arrive.
      this.noteRead(now, request.from);
      if (!this.fetchers.has(issuer.node)) this.note('fetched', now, issuer.node);
      this.fetchers.add(issuer.node);
    }
    return true;
  }

  private noteRead(now: Microseconds, node: number): void {
    if (this.holdsOutputs(node)) this.note('read', now, node);
    this.unread.delete(node);
  }

  private holdsOutputs(node: number): boolean {
    const index = replicaIndex(node as NodeId);
    return index >= 0 && this.schedule.replica(index).held.length > 0;
  }

  private noteRequest(now: Microseconds, { issuer, request }: ClusterOperation): void {
    this.noteEvent(now, issuer.node);
    if (++this.requests === 2) this.note('concurrent-requests', now, STORE);
    if (request.kind !== 'store' || request.operation.kind !== 'upload') return;
    this.note('upload', now, STORE);
  }

  /** Nodes check timeouts when a timer fires, and a primary also when a heartbeat arrives. */
  private noteClockRead(now: Microseconds, { type, node, message }: ClusterEvent): void {
    const isHeartbeat = type === EVENT.message && message?.kind === 'heartbeat';
    if (node === CLIENT || (type !== EVENT.timer && !isHeartbeat)) return;
    if (this.clockReaders.has(node) || !this.schedule.world.process(node).up) return;
    this.clockReaders.add(node);
    this.note('clock-read', now, node);
  }

  private noteEvent(now: Microseconds, node: number): void {
    if (this.nodes.has(node) || !this.schedule.world.process(node).up) return;
    this.nodes.add(node);
    this.lastEventAt.set(node, now);
    this.note('event', now, node);
    if (!this.holdsOutputs(node)) return;
    this.note('holds-outputs', now, node);
    // After a permanent crash, the output may be read after healing, which this run does not reach.
    if (this.hasPermanentCrash || !this.unread.has(node)) this.note('read', now, node);
    this.unread.add(node);
  }

  private advanceTo(now: Microseconds): void {
    if (now === this.instant) return;
    this.instant = now;
    this.nodes.clear();
    this.clockReaders.clear();
    this.fetchers.clear();
    this.requests = 0;
    this.packets.clear();
  }

  /** Inspects the added events late, because their fields are filled in after they are queued. */
  private inspectNewEvents(): void {
    for (const { at, event } of this.newEvents) {
      this.advanceTo(at);
      const packet = packetOf(event);
      if (packet !== null) this.notePacket(at, packet);
      else if (event.type === EVENT.completion && event.operation !== null) {
        this.noteStarted(at, event.node, event.operation);
      }
    }
    this.newEvents = [];
  }

  private noteStarted(at: Microseconds, node: number, { request }: ClusterOperation): void {
    switch (request.kind) {
      case 'run-map':
      case 'run-reduce':
        return this.note('task-start', at, node);
      case 'journal-write':
      case 'journal-checkpoint':
      case 'journal-create':
        this.note('journal', at, node);
        return this.note('write', at, node);
      case 'journal-list':
      case 'journal-read':
        return this.note('journal', at, node);
      case 'fetch':
      case 'store':
      case 'plan':
        return;
    }
  }

  private notePacket(at: Microseconds, { from, to, ifLate, message }: Packet): void {
    if (from === to) return;
    const link = from * NODES + to;
    const packet = (this.packets.get(link) ?? 0) + 1;
    this.packets.set(link, packet);
    const isOnlyReplica = this.schedule.replicas === 1;
    this.points.push({ kind: 'packet', at, from, to, packet, ifLate, message, isOnlyReplica });
  }
}
