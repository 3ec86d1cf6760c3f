/**
 * The node ids and names of a simulated cluster. Ids are small consecutive integers, so that they
 * can index arrays. Fault lists and output use the names.
 */
import { nodeId, type NodeId } from '@lisping/core/protocol';

export const CLIENT: NodeId = nodeId(0);
export const STORE: NodeId = nodeId(1);
export const PRIMARY: NodeId = nodeId(2);
/** A standby primary, which runs only after a `successor` fault starts it. */
export const SUCCESSOR: NodeId = nodeId(3);

const FIRST_REPLICA = 4;
const FIXED_NAMES: readonly string[] = ['client', 'store', 'primary', 'successor'];

/** Returns the node id of the replica with this zero-based index. */
export function replicaNode(index: number): NodeId {
  return nodeId(FIRST_REPLICA + index);
}

/** Returns the index of the replica at this node, or -1 if the node is not a replica. */
export function replicaIndex(node: NodeId): number {
  return node < FIRST_REPLICA ? -1 : node - FIRST_REPLICA;
}

/** Node roles, as small integers for lookup tables. */
export const ROLE = { other: 0, primary: 1, replica: 2 } as const;
type Role = (typeof ROLE)[keyof typeof ROLE];

export function roleOf(node: NodeId): Role {
  if (node >= FIRST_REPLICA) return ROLE.replica;
  return isPrimary(node) ? ROLE.primary : ROLE.other;
}

/** Whether the node is the primary or its successor. */
export function isPrimary(node: NodeId): boolean {
  return node === PRIMARY || node === SUCCESSOR;
}

export function nodeCount(replicas: number): number {
  return FIRST_REPLICA + replicas;
}

/** Returns `client`, `store`, `primary`, `successor` or `replica-N`. */
export function nodeName(node: NodeId): string {
  return FIXED_NAMES[node] ?? `replica-${replicaIndex(node)}`;
}

/** The inverse of {@link nodeName}. Returns null if a cluster of this size has no such node. */
export function nodeOfName(name: string, replicas: number): NodeId | null {
  const fixed = FIXED_NAMES.indexOf(name);
  if (fixed >= 0) return nodeId(fixed);
  const match = /^replica-(0|[1-9]\d{0,8})$/.exec(name);
  if (match === null) return null;
  const index = Number(match[1]);
  return index < replicas ? replicaNode(index) : null;
}
