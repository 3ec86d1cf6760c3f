// What rules and the planner need to know about each kind of node.
import type { BroadcastJoinNode, Join, JoinNode, Node, ShuffleNode, StepNode } from './nodes.ts';

interface StepProperties {
  /** Sorted rows are still sorted after it. No join promises that, however it runs. */
  readonly keepsOrder: boolean;
  /** It gives exactly one row for each that it takes. */
  readonly isOneToOne: boolean;
}

const STEPS: Readonly<Record<StepNode['kind'], StepProperties>> = {
  map: { keepsOrder: true, isOneToOne: true },
  flatMap: { keepsOrder: true, isOneToOne: false },
  tryMap: { keepsOrder: true, isOneToOne: true },
  outcome: { keepsOrder: true, isOneToOne: false },
  filter: { keepsOrder: true, isOneToOne: false },
  keyFilter: { keepsOrder: true, isOneToOne: false },
  select: { keepsOrder: true, isOneToOne: true },
  copy: { keepsOrder: true, isOneToOne: true },
  broadcastJoin: { keepsOrder: false, isOneToOne: false },
};

interface ShuffleProperties {
  /** Its result has a group for each of the user's keys. */
  readonly groupsByKey: boolean;
  /** It needs a single reduce task, whatever its arguments. */
  readonly hasOneReduce: boolean;
}

const SHUFFLES: Readonly<Record<ShuffleNode['kind'], ShuffleProperties>> = {
  aggregate: { groupsByKey: true, hasOneReduce: false },
  distinct: { groupsByKey: true, hasOneReduce: false },
  flatMapGroups: { groupsByKey: true, hasOneReduce: false },
  join: { groupsByKey: false, hasOneReduce: false },
  top: { groupsByKey: false, hasOneReduce: true },
  totalSort: { groupsByKey: false, hasOneReduce: false },
  sample: { groupsByKey: false, hasOneReduce: true },
  trial: { groupsByKey: false, hasOneReduce: true },
  byteOrder: { groupsByKey: false, hasOneReduce: false },
};

export function isStep(node: Node): node is StepNode {
  return node.kind in STEPS;
}

export function isShuffle(node: Node): node is ShuffleNode {
  return node.kind in SHUFFLES;
}

/** Returns the parent whose rows pass through a step. */
export function streamedParent(step: StepNode): Node {
  return step.kind === 'broadcastJoin' ? step.left : step.parent;
}

export function keepsOrder(node: Node): node is Exclude<StepNode, BroadcastJoinNode> {
  return isStep(node) && STEPS[node.kind].keepsOrder;
}

export function isOneToOne({ kind }: StepNode): boolean {
  return STEPS[kind].isOneToOne;
}

/** Whether the driver chooses how a node runs. The order of its rows then depends on the host. */
export function isAdaptiveJoin(node: Node): node is JoinNode & { readonly strategy: 'auto' } {
  return node.kind === 'join' && node.strategy === 'auto';
}

/** Whether the rows of a join are those of its left side, and not pairs. */
export function usesOnlyKeys({ type }: Join): boolean {
  return type === 'semi' || type === 'anti';
}

/** Returns the nearest node, at or above this one, that decides the order of its rows. */
export function sourceOfOrder(node: Node): Node {
  return keepsOrder(node) ? sourceOfOrder(node.parent) : node;
}

/** Whether a node gives exactly one row from its reduce, even if its parent has none. */
export function isGlobalAggregate(node: Node): boolean {
  return node.kind === 'aggregate' && node.key === null;
}

/** Whether a shuffle must have a single reduce task. */
export function hasOneReduce(node: ShuffleNode): boolean {
  if (node.kind === 'byteOrder') return node.isInOnePart;
  return SHUFFLES[node.kind].hasOneReduce || isGlobalAggregate(node);
}

export function groupsByKey({ kind }: ShuffleNode): boolean {
  return SHUFFLES[kind].groupsByKey;
}
