/**
 * Liveness mode, after TigerBeetle's simulator. Healing every fault hides hangs, because a job that
 * waits for a broken node is rescued when the node recovers. In this mode only a core heals: the
 * client, the store, the primaries and a majority of the replicas. Faults of the other replicas
 * stay active until every job has finished, and the core must finish the jobs without them.
 *
 * The core is a function of the fault list, so a shrunk or replayed schedule needs nothing else.
 */
import { splitLink } from '../faults/target.ts';
import type { Fault, FaultKind } from './faults/fault.ts';

/** The part of the cluster that does not heal. */
export interface Minority {
  /** The names of the replicas outside the core. */
  readonly replicas: ReadonlySet<string>;
  /** The faults that stay active past their `until`. */
  readonly faults: ReadonlySet<Fault>;
}

/** Outside liveness mode, the whole cluster heals. */
export const NO_MINORITY: Minority = { replicas: new Set(), faults: new Set() };

/** The fault kinds that can stay active. */
const PERMANENT_KINDS: ReadonlySet<FaultKind> = new Set<FaultKind>([
  'crash',
  'pause',
  'slow',
  'clock',
  'cut',
  'loss',
  'duplication',
  'delay',
  'reorder',
  'hold',
  'corrupt-reads',
  'disk-full',
  'disk-slow',
  'task',
]);

/**
 * Chooses the minority. Replicas that crash without a restart are in it from the start. Then each
 * fault in turn adds replicas that it targets, as long as the core remains a majority.
 *
 * @param replicaCount The size of the cluster.
 */
export function chooseMinority(faults: readonly Fault[], replicaCount: number): Minority {
  const limit = Math.floor((replicaCount - 1) / 2);
  const replicas = new Set(faults.filter(neverRestarts).flatMap(replicaGroups).flat());
  if (replicas.size > limit) return NO_MINORITY;
  const permanent = new Set<Fault>();
  for (const fault of faults) {
    if (!canStayActive(fault)) continue;
    // A link lies outside the core if all nodes at one of its ends do. Take the end that adds the
    // fewest.
    const [added] = replicaGroups(fault)
      .map((group) => group.filter((name) => !replicas.has(name)))
      .sort((a, b) => a.length - b.length);
    if (added === undefined || replicas.size + added.length > limit) continue;
    for (const name of added) replicas.add(name);
    permanent.add(fault);
  }
  return { replicas, faults: permanent };
}

/**
 * How many times longer than the usual deadline the jobs may take. The primary keeps assigning work
 * to a faulty replica that still sends heartbeats, and each such attempt has to fail or time out
 * first. The factor is generous, since this mode looks for hangs and not for slowness. It covers a
 * slow disk too, which delays only a small part of an attempt.
 */
export function deadlineFactor({ faults }: Minority): number {
  let slowdown = 1;
  for (const fault of faults)
    if (fault.kind === 'slow') slowdown = Math.max(slowdown, fault.factor);
  return faults.size === 0 ? 1 : Math.ceil(SLACK + slowdown);
}

/** The deadline factor is this number plus the largest slowdown that stays active. */
const SLACK = 5;

/**
 * Control messages share a connection, so one kind of them cannot be held forever while others
 * pass.
 */
function canStayActive(fault: Fault): boolean {
  return PERMANENT_KINDS.has(fault.kind) && !('message' in fault);
}

function neverRestarts(fault: Fault): boolean {
  if (fault.kind === 'crash') return fault.until === null;
  return fault.kind === 'crash-at-write' && fault.down === null;
}

/** The replica that a fault targets, or the ends of its link that consist only of replicas. */
function replicaGroups({ target }: Fault): (readonly string[])[] {
  const link = splitLink(target);
  const groups = link === null ? [[target]] : [link.left, link.right];
  return groups.filter((group) => group.every((name) => name.startsWith('replica-')));
}
