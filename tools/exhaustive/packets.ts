/** Derives network packets from queued events, and records the traffic of a run. */
import type { MessageKind } from '@lisping/core/protocol';
import { MAX_REPLICAS } from '@lisping/test-support/variants';
import { nodeOfName, STORE, SUCCESSOR } from '../../packages/sim/src/simulator/cluster/nodes.ts';
import type {
  CutFault,
  DelayFault,
  DuplicationFault,
  HoldFault,
} from '../../packages/sim/src/simulator/kernel/link-faults.ts';
import { parseLink } from '../../packages/sim/src/simulator/faults/target.ts';
import { ANY_NODE } from '../../packages/sim/src/simulator/kernel/network.ts';
import { EVENT } from '../../packages/sim/src/simulator/kernel/event-queue.ts';
import type { ClusterEvent } from '../../packages/sim/src/simulator/cluster/protocol.ts';
import type { QueueListener } from './observed-queue.ts';

export interface Packet {
  readonly from: number;
  readonly to: number;
  readonly ifLate: LateHandling;
  /** The kind of protocol message, or `null` for a request or a response. */
  readonly message: MessageKind | null;
}

/**
 * How the receiver treats a late or duplicate packet:
 *
 * - `ignored`: it has no effect. This holds for responses and for fetch requests.
 * - `handled`: it is processed normally, unless the run has ended.
 * - `awaited`: it is processed normally, and the run does not end before it arrives.
 */
export type LateHandling = 'ignored' | 'handled' | 'awaited';

/** Returns the packet that an event represents, or `null` if it is not a network event. */
export function packetOf({ type, from, node, message, operation }: ClusterEvent): Packet | null {
  if (type === EVENT.message) {
    return { from, to: node, ifLate: 'handled', message: message?.kind ?? null };
  }
  if (operation === null) return null;
  const { issuer, request } = operation;
  switch (type) {
    case EVENT.request:
      return {
        from: issuer.node,
        to: node,
        ifLate: request.kind === 'fetch' ? 'ignored' : 'awaited',
        message: null,
      };
    case EVENT.response: {
      const server = request.kind === 'fetch' ? request.from : STORE;
      return { from: server, to: issuer.node, ifLate: 'ignored', message: null };
    }
    default:
      return null;
  }
}

/** Records the packets of a run, to predict whether a broader fault would have changed that run. */
export class Traffic implements QueueListener {
  private readonly sent: { readonly at: number; readonly packet: Packet }[] = [];
  private newEvents: { readonly at: number; readonly event: ClusterEvent }[] = [];
  private end = 0;
  /** Packets to a successor that never starts have no effect. */
  private hasSuccessor = false;

  onAdd(now: number, event: ClusterEvent): void {
    this.newEvents.push({ at: now, event });
  }

  onTake(now: number, { type, node }: ClusterEvent): true {
    this.end = now;
    if (type === EVENT.timer && node === SUCCESSOR) this.hasSuccessor = true;
    for (const { at, event } of this.newEvents) {
      const packet = packetOf(event);
      if (packet !== null && packet.from !== packet.to) this.sent.push({ at, packet });
    }
    this.newEvents = [];
    return true;
  }

  /**
   * Whether a broader fault could have changed this run. `before` is the time at which the run
   * ended without its last fault.
   *
   * A delayed or held packet matters only if it arrives before this run ends, and a duplicate only
   * if it arrives by `before`. A cut matters if it would have dropped a packet. A fault that starts
   * after `before` also matters if it outlasts this run.
   */
  isChangedBy(fault: BroaderFault, previousEnd: number): boolean {
    if (fault.kind === 'delay' && fault.packet !== undefined)
      return fault.at + fault.by <= this.end;
    if (fault.kind === 'duplication') return fault.at + (fault.by ?? 0) <= previousEnd;
    const { at, until, target } = fault;
    if (at >= previousEnd && this.end < until) return true;
    if (fault.kind === 'hold') return until <= this.end;
    const directions = parseLink(target, (name) => nodeOfName(name, MAX_REPLICAS)) ?? [];
    const isDropped = ({ from, to }: Packet): boolean =>
      (to !== SUCCESSOR || this.hasSuccessor) &&
      directions.some(
        (direction) =>
          (direction.from === ANY_NODE || direction.from === from) &&
          (direction.to === ANY_NODE || direction.to === to),
      );
    return this.sent.some((sent) => sent.at >= at && sent.at <= until && isDropped(sent.packet));
  }
}

/** A fault that extends another one, and is equivalent to it unless more traffic is affected. */
export type BroaderFault = CutFault | HoldFault | DelayFault | DuplicationFault;
