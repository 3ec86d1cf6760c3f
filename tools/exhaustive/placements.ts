/** Lists the faults to try at an injection point: every relevant kind, with several durations. */
import { nodeId, type Microseconds, type NodeId } from '@lisping/core/protocol';
import { BASELINE_CLUSTER, DURATIONS } from '@lisping/test-support/variants';
import {
  CLIENT,
  nodeName,
  PRIMARY,
  STORE,
  SUCCESSOR,
} from '../../packages/sim/src/simulator/cluster/nodes.ts';
import {
  FAULT_KINDS,
  type Fault,
  type FaultKind,
} from '../../packages/sim/src/simulator/cluster/faults/fault.ts';
import type { BroaderFault } from './packets.ts';
import type { InjectionPoint } from './injection-points.ts';

/** A fault to try. */
export interface Placement {
  readonly fault: Fault;
  /**
   * Faults that affect the same packet, but also affect other traffic or deliver the packet late.
   * As a second fault, they are run only if they could change the execution.
   */
  readonly broader?: readonly BroaderPlacement[];
}

export interface BroaderPlacement extends Placement {
  readonly fault: BroaderFault;
}

/** Returns the placements for a point in a fixed order. Cancellations before `from` are omitted. */
export function placementsAt(point: InjectionPoint, from: Microseconds): readonly Placement[] {
  return point.kind === 'packet'
    ? atPacket(point)
    : atNode(point, from).map((fault) => ({ fault }));
}

/** Flattens the placements, including all broader ones. */
export function allFaults(placements: readonly Placement[]): readonly Fault[] {
  return placements.flatMap(({ fault, broader = [] }) => [fault, ...allFaults(broader)]);
}

/** Keeps the placements of the given kinds. The broader placements of a dropped one replace it. */
export function filterByKind(
  kinds: readonly FaultKind[],
  placements: readonly BroaderPlacement[],
): readonly BroaderPlacement[];
export function filterByKind(
  kinds: readonly FaultKind[],
  placements: readonly Placement[],
): readonly Placement[];
export function filterByKind(
  kinds: readonly FaultKind[],
  placements: readonly Placement[],
): readonly Placement[] {
  if (kinds.length === FAULT_KINDS.length) return placements;
  return placements.flatMap(({ fault, broader = [] }): readonly Placement[] => {
    const remaining = filterByKind(kinds, broader);
    return kinds.includes(fault.kind) ? [{ fault, broader: remaining }] : remaining;
  });
}

function atNode(
  point: Exclude<InjectionPoint, { kind: 'packet' }>,
  from: Microseconds,
): readonly Fault[] {
  const { at } = point;
  const node = nodeId(point.node);
  const target = nodeName(node);
  switch (point.kind) {
    case 'event':
      return atEvent(at, node, from);
    case 'clock-read':
      return [clockJump(at, node, -DURATIONS.lease)];
    case 'holds-outputs':
      // Wiping a disk matters only if it holds map outputs.
      return [
        crash(at, node, 'wiped', DURATIONS.restart),
        crash(at, node, 'wiped', DURATIONS.expiry),
      ];
    case 'read':
      return [0, null].map((partition): Fault => ({ at, kind: 'corruption', target, partition }));
    case 'fetched':
      return [DURATIONS.lease, DURATIONS.long].map((duration): Fault => {
        return { at, kind: 'corrupt-reads', target, until: at + duration };
      });
    case 'task-start':
      return atTaskStart(at, target);
    case 'write':
      return atWrite(at, node);
    case 'journal':
      return [
        {
          at,
          kind: 'journal-slow',
          target,
          until: at + 1,
          by: 2 * BASELINE_CLUSTER.journalTimeout,
        },
        { at, kind: 'journal-cut', target, until: at + DURATIONS.lease },
      ];
    case 'concurrent-requests':
      // A single slow request is already covered by delaying its packet.
      return [
        { at, kind: 'store-slow', target: 'store', until: at + 1, by: DURATIONS.short },
        { at, kind: 'store-slow', target: 'store', until: at + 1, by: DURATIONS.expiry },
      ];
    case 'upload':
      return [DURATIONS.lease, DURATIONS.long].map((duration): Fault => {
        return { at, kind: 'store-full', target: 'store', until: at + duration };
      });
    case 'tie':
      return [
        {
          at: adjustForClientStart(at),
          kind: 'tie',
          target: '*',
          until: at + 1,
          grain: 1,
          prefer: 'last',
        },
      ];
  }
}

// -------------------------------------------------------------------- processes

function atEvent(at: Microseconds, node: NodeId, from: Microseconds): Fault[] {
  switch (node) {
    case CLIENT:
      return [crash(at, node, 'unsynced-lost', DURATIONS.restart)];
    case STORE:
      return [pause(at, node, DURATIONS.short), pause(at, node, DURATIONS.expiry)];
    case PRIMARY:
    case SUCCESSOR:
      return atPrimary(at, node, from);
    default:
      return atReplica(at, node);
  }
}

function atPrimary(at: Microseconds, node: NodeId, from: Microseconds): Fault[] {
  const faults: Fault[] = [
    crash(at, node, 'unsynced-lost', DURATIONS.restart),
    crash(at, node, 'unsynced-lost', DURATIONS.expiry),
    crash(at, node, 'unsynced-lost', null),
    pause(at, node, DURATIONS.lease),
    pause(at, node, DURATIONS.expiry),
    { at, kind: 'successor', target: 'successor' },
    clockJump(at, node, DURATIONS.lease),
  ];
  // Time the cancellation to arrive just before this event, or else before the client starts.
  const requestAt = at - BASELINE_CLUSTER.network.latency - 1;
  const cancelled = requestAt > BASELINE_CLUSTER.clientStart ? requestAt : 0;
  if (cancelled >= from) faults.push({ at: cancelled, kind: 'cancel', target: 'client' });
  return faults;
}

function atReplica(at: Microseconds, node: NodeId): Fault[] {
  return [
    crash(at, node, 'unsynced-lost', DURATIONS.restart),
    crash(at, node, 'unsynced-lost', DURATIONS.expiry),
    crash(at, node, 'wiped', null),
    pause(at, node, DURATIONS.lease),
    pause(at, node, DURATIONS.expiry),
    clockJump(at, node, DURATIONS.lease),
  ];
}

function crash(
  at: Microseconds,
  node: NodeId,
  disk: 'unsynced-lost' | 'wiped',
  duration: Microseconds | null,
): Fault {
  const until = duration === null ? null : at + duration;
  return { at, kind: 'crash', target: nodeName(node), disk, until };
}

function pause(at: Microseconds, node: NodeId, duration: Microseconds): Fault {
  return { at, kind: 'pause', target: nodeName(node), until: at + duration };
}

function clockJump(at: Microseconds, node: NodeId, offset: Microseconds): Fault {
  return { at, kind: 'clock', target: nodeName(node), until: at + 1, offset, drift: 0 };
}

// -------------------------------------------------------------------- steps and writes

function atTaskStart(at: Microseconds, target: string): Fault[] {
  const task = { at, kind: 'task', target, task: '*' } as const;
  return [
    { at, kind: 'slow', target, until: at + DURATIONS.straggler, factor: 40 },
    { at, kind: 'slow', target, until: at + DURATIONS.long, factor: 10 },
    { at, kind: 'disk-full', target, until: at + DURATIONS.lease },
    { ...task, until: at + 1, effect: 'throws' },
    { ...task, until: at + DURATIONS.lease, effect: 'hangs' },
    { ...task, until: at + 1, effect: 'killed', record: null },
    { ...task, until: at + 1, effect: 'killed', record: 0 },
    { ...task, until: at + DURATIONS.long, effect: 'killed', record: 0 },
    { ...task, target: '*', until: at + DURATIONS.long, effect: 'killed', record: 0 },
  ];
}

/** Tears the write, or crashes before it is acknowledged. `crash` covers dying before the write. */
function atWrite(at: Microseconds, node: NodeId): Fault[] {
  const target = nodeName(node);
  const fault = {
    at,
    kind: 'crash-at-write',
    target,
    until: at + WRITE_DURATION,
    write: 1,
  } as const;
  const faults: Fault[] = [
    { ...fault, when: 'torn', down: DURATIONS.restart },
    { ...fault, when: 'after', down: DURATIONS.restart },
    { ...fault, when: 'after', down: DURATIONS.expiry },
  ];
  if (node !== PRIMARY && node !== SUCCESSOR) return faults;
  // A permanent crash makes a successor recover from what was written.
  faults.push({ ...fault, when: 'torn', down: null }, { ...fault, when: 'after', down: null });
  faults.push({ at, kind: 'journal-full', target, until: at + WRITE_DURATION });
  return faults;
}

const WRITE_DURATION: Microseconds = BASELINE_CLUSTER.journal.base + 1;

// -------------------------------------------------------------------- links

/**
 * The client sends its first packet before a fault at the same instant applies, so start earlier.
 */
function adjustForClientStart(at: Microseconds): Microseconds {
  return at === BASELINE_CLUSTER.clientStart ? at - 1 : at;
}

function atPacket(point: Extract<InjectionPoint, { kind: 'packet' }>): Placement[] {
  const { packet, ifLate, message, isOnlyReplica } = point;
  const at = adjustForClientStart(point.at);
  const [sender, receiver] = [nodeName(nodeId(point.from)), nodeName(nodeId(point.to))];
  const target = `${sender}->${receiver}`;
  const singlePacket = { at, target, until: point.at + 1, perMille: 1000, packet } as const;
  const delay = (by: Microseconds) => ({ fault: { ...singlePacket, kind: 'delay', by } }) as const;
  const duplicate = (by: Microseconds) =>
    ({ fault: { ...singlePacket, kind: 'duplication', by } }) as const;
  const hold = { fault: { at, kind: 'hold', target, until: at + DURATIONS.expiry } } as const;
  const [broader, others]: [BroaderPlacement[], Placement[]] = [[], []];
  if (packet === 1) {
    // The store sends only responses, and a late response is equivalent to a lost one.
    const lateDeliveries: BroaderPlacement[] = point.from === STORE ? [] : [hold];
    // Deliver responses to heartbeats that the replica no longer tracks. With several replicas,
    // another one would finish the job first.
    if (isOnlyReplica && point.from === PRIMARY) lateDeliveries.push(slowLink(at, target));
    broader.push(...nestedCuts(at, sender, receiver, lateDeliveries));
  }
  const [shortDelay, longDelay] = [DURATIONS.short, DURATIONS.expiry];
  if (ifLate === 'awaited')
    others.push(delay(shortDelay), delay(longDelay), duplicate(shortDelay), duplicate(longDelay));
  if (ifLate === 'handled') {
    broader.push(delay(shortDelay), delay(longDelay));
    others.push({ ...duplicate(shortDelay), broader: [duplicate(longDelay)] });
    // These messages can be superseded by a newer one while they are delayed.
    if (message === 'job-status' || message === 'heartbeat-response')
      broader.push(delay(DURATIONS.superseded));
    if (message === 'report') others.push(duplicate(1));
    if (message === 'assign') others.push(duplicate(DURATIONS.wholeJob));
  }
  return [{ fault: { ...singlePacket, kind: 'loss' }, broader }, ...others];
}

function slowLink(at: Microseconds, target: string): BroaderPlacement {
  const until = at + DURATIONS.long;
  return {
    fault: { at, kind: 'delay', target, until, perMille: 1000, by: DURATIONS.heartbeatWindow },
  };
}

/** Returns nested cuts of growing duration and scope, all dropping the first packet at `at`. */
function nestedCuts(
  at: Microseconds,
  sender: string,
  receiver: string,
  lateDeliveries: readonly BroaderPlacement[],
): BroaderPlacement[] {
  const cut = (
    target: string,
    duration: Microseconds,
    broader?: BroaderPlacement[],
  ): BroaderPlacement => {
    const fault = { at, kind: 'cut', target, until: at + duration } as const;
    return broader === undefined ? { fault } : { fault, broader };
  };
  const { lease, expiry, long } = DURATIONS;
  const toAll = cut(`${sender}->*`, expiry, [cut(`${sender}<->*`, expiry)]);
  const fromAll = cut(`*->${receiver}`, expiry);
  const link = `${sender}->${receiver}`;
  // No timeout declares a replica lost over a cut between replicas, so also try a long one.
  const areReplicas = [sender, receiver].every((name) => name.startsWith('replica-'));
  const longCuts = areReplicas ? [cut(link, long)] : [];
  return [cut(link, lease, [cut(link, expiry, [...lateDeliveries, toAll, fromAll, ...longCuts])])];
}
