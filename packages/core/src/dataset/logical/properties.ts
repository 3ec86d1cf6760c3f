// What rules and the planner need to know about each kind of node.
import { isEmptyKey } from './expressions.ts';
import type { JoinSide } from '@lisping/core';
import type { Join, JoinNode, Node, ReadNode, ShuffleNode, StepNode } from './nodes.ts';

interface StepProperties {
  /**
   * The step preserves the order of sorted rows. No join guarantees that, whatever its strategy.
   */
  readonly keepsOrder: boolean;
  /** The step produces exactly one output row per input row. */
  readonly isOneToOne: boolean;
  /** A result of the user's function becomes a row, or a part of one. Such a row may be invalid. */
  readonly emitsUsersValues: boolean;
  /**
   * The summary of a run lists the node. It omits those that are only a part of an operator, or
   * that the planner adds.
   */
  readonly isListed: boolean;
}

const STEPS: Readonly<Record<StepNode['kind'], StepProperties>> = {
  map: { keepsOrder: true, isOneToOne: true, emitsUsersValues: true, isListed: true },
  updateWhere: { keepsOrder: true, isOneToOne: true, emitsUsersValues: true, isListed: true },
  flatMap: { keepsOrder: true, isOneToOne: false, emitsUsersValues: true, isListed: true },
  tryMap: { keepsOrder: true, isOneToOne: true, emitsUsersValues: true, isListed: true },
  outcome: { keepsOrder: true, isOneToOne: false, emitsUsersValues: false, isListed: false },
  filter: { keepsOrder: true, isOneToOne: false, emitsUsersValues: false, isListed: true },
  keyFilter: { keepsOrder: true, isOneToOne: false, emitsUsersValues: false, isListed: true },
  select: { keepsOrder: true, isOneToOne: true, emitsUsersValues: false, isListed: true },
  drop: { keepsOrder: true, isOneToOne: true, emitsUsersValues: false, isListed: true },
  attach: { keepsOrder: false, isOneToOne: true, emitsUsersValues: false, isListed: false },
  expect: { keepsOrder: true, isOneToOne: true, emitsUsersValues: false, isListed: false },
  findings: { keepsOrder: false, isOneToOne: true, emitsUsersValues: false, isListed: false },
  search: { keepsOrder: false, isOneToOne: false, emitsUsersValues: false, isListed: false },
  copy: { keepsOrder: true, isOneToOne: true, emitsUsersValues: false, isListed: false },
  broadcastJoin: { keepsOrder: false, isOneToOne: false, emitsUsersValues: false, isListed: true },
  runtimeFilter: { keepsOrder: false, isOneToOne: false, emitsUsersValues: false, isListed: false },
  trial: { keepsOrder: false, isOneToOne: false, emitsUsersValues: false, isListed: false },
};

interface ShuffleProperties extends Pick<StepProperties, 'isListed'> {
  /**
   * Null unless the shuffle groups rows by a key that the user chose. For `distinct`, the key is
   * the whole row. A group is either combined into one row, or streamed in the order of its last
   * `sortBy`.
   */
  readonly groups: 'combined' | 'streamed' | null;
  /** The shuffle always needs a single reduce task. */
  readonly hasOneReduce: boolean;
}

const SHUFFLES: Readonly<Record<ShuffleNode['kind'], ShuffleProperties>> = {
  aggregate: { groups: 'combined', hasOneReduce: false, isListed: true },
  distinct: { groups: 'combined', hasOneReduce: false, isListed: true },
  flatMapGroups: { groups: 'streamed', hasOneReduce: false, isListed: true },
  join: { groups: null, hasOneReduce: false, isListed: true },
  verdict: { groups: null, hasOneReduce: true, isListed: false },
  top: { groups: null, hasOneReduce: true, isListed: true },
  totalSort: { groups: null, hasOneReduce: false, isListed: true },
  sample: { groups: null, hasOneReduce: true, isListed: false },
  exactTrial: { groups: null, hasOneReduce: true, isListed: false },
  joinKeys: { groups: null, hasOneReduce: true, isListed: false },
  joinSample: { groups: null, hasOneReduce: true, isListed: false },
  byteOrder: { groups: null, hasOneReduce: false, isListed: false },
};

export function isStep(node: Node): node is StepNode {
  return node.kind in STEPS;
}

export function isShuffle(node: Node): node is ShuffleNode {
  return node.kind in SHUFFLES;
}

/** Returns the parent whose rows pass through a step. */
export function streamedParent(step: StepNode): Node {
  if (step.kind === 'trial' || step.kind === 'runtimeFilter') return step[step.side];
  return step.kind === 'broadcastJoin' ? step.left : step.parent;
}

export function keepsOrder(node: Node): node is Exclude<StepNode, Join> {
  return isStep(node) && STEPS[node.kind].keepsOrder;
}

export function isOneToOne({ kind }: StepNode): boolean {
  return STEPS[kind].isOneToOne;
}

export function emitsUsersValues({ kind }: StepNode): boolean {
  return STEPS[kind].emitsUsersValues;
}

/**
 * Returns true for a join whose strategy the driver chooses at run time. Its row order may then
 * depend on the host.
 */
export function isAdaptiveJoin(node: Node): node is JoinNode & { readonly strategy: 'auto' } {
  return node.kind === 'join' && node.strategy === 'auto';
}

/** Returns true for a semi or anti join, which produces left rows, not pairs. */
export function isSemiOrAntiJoin({ type }: Join): boolean {
  return type === 'semi' || type === 'anti';
}

/** Returns true if a join only asks whether `other` has a key, and so needs none of its rows. */
export function needsOnlyKeys(join: Join): boolean {
  return isSemiOrAntiJoin(join) && join.where === undefined;
}

/** Returns true if a join outputs the rows of `side` that have no match. */
export function keepsUnmatched({ type }: Join, side: JoinSide): boolean {
  return side === 'left'
    ? type !== 'inner' && type !== 'semi'
    : type === 'full' || type === 'merge';
}

/**
 * Returns the node that determines the row order of `node`: itself, or the ancestor before its
 * order-keeping steps.
 */
export function sourceOfOrder(node: Node): Node {
  let source = node;
  while (keepsOrder(source)) source = source.parent;
  return source;
}

/**
 * Returns true if a read leaves out the records that it cannot parse, as `tryRead` and
 * `malformed: 'skip'` do.
 */
export function dropsRecords({ keeps, format }: ReadNode): boolean {
  return keeps !== undefined || format.skipsMalformed === true;
}

/**
 * Returns true for an aggregate without a key, which produces exactly one row even from an empty
 * input.
 */
export function isGlobalAggregate(node: Node): boolean {
  return node.kind === 'aggregate' && node.key === null;
}

/**
 * Returns true if the reduce side of a shuffle must run even without rows: to give its one row, or
 * to find too few.
 */
export function reducesEmptyInput(node: ShuffleNode): boolean {
  if (node.kind === 'verdict') return node.expectations.some(({ kind }) => kind === 'count');
  return isGlobalAggregate(node);
}

/** Whether a shuffle must have a single reduce task. */
export function hasOneReduce(node: ShuffleNode): boolean {
  if (node.kind === 'byteOrder') return node.isInOnePart;
  if (node.kind === 'flatMapGroups') return isEmptyKey(node.key);
  return SHUFFLES[node.kind].hasOneReduce || isGlobalAggregate(node);
}

export function groupsOf(node: Node): ShuffleProperties['groups'] {
  return isShuffle(node) ? SHUFFLES[node.kind].groups : null;
}

export function isListed(node: Node): boolean {
  if (isStep(node)) return STEPS[node.kind].isListed;
  return !isShuffle(node) || SHUFFLES[node.kind].isListed;
}

/** Returns true if the files of a read may store each column apart, with its range. */
export function isColumnar({ format }: ReadNode): boolean {
  return ['parquet', 'orc', 'hive'].includes(format.name);
}
