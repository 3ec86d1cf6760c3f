// Finds the calls of `sortBy` that have no effect, in a plan as the API has built it. An order is
// used only by an output, by `limit`, or by sorted groups, which includes their `collect`.
//
// For example, in `sales.sortBy('day').groupBy('shop').flatMapGroups(f)`, the shuffle loses the
// order before `f` runs.
import { createWarning, type Warning } from '@lisping/core';
import { describeNode, describeOrder } from '../logical/describe.ts';
import type { Order } from '../logical/expressions.ts';
import type { Aggregation } from '../logical/aggregations.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { groupsOf, keepsOrder, sourceOfOrder } from '../logical/properties.ts';
import { nodesOf, parentsOf } from '../logical/traverse.ts';

/** An order that a node receives, and neither keeps nor uses. */
interface LostOrder {
  readonly order: Order;
  readonly problem: string;
}

const REPLACED = 'has no effect, since a later sortBy() replaces its order';

/**
 * Returns one warning for each `sortBy` that has no effect, in program order. It is a stop if the
 * `sortBy` can have been written only for a step that depends on order.
 */
export function sortWarningsOf(plan: Plan): Warning[] {
  const nodes = nodesOf(plan);
  const used = new Set(nodes.flatMap(ordersUsedBy));
  const warnings = new Map<Order, Warning>();
  for (const node of nodes) {
    for (const { order, problem } of ordersLostAt(node)) {
      const message = `sortBy(${describeOrder(order)}) ${problem}`;
      if (mayDependOnOrder(node) && !used.has(order))
        warnings.set(order, createWarning('LISPING_W_SORT_IGNORED.lost', message));
      else if ((mayDependOnOrder(node) || !used.has(order)) && !warnings.has(order))
        warnings.set(order, createWarning('LISPING_W_SORT_IGNORED', message));
    }
  }
  return [...warnings.values()];
}

/** Returns the `sortBy` orders in which a node receives the rows of its parents. */
function ordersReceivedBy(node: Node): Order[] {
  return parentsOf(node)
    .map(sourceOfOrder)
    .flatMap((source) => (source.kind === 'sort' ? [source.order] : []));
}

function usesOrderOfRows({ kind }: Node): boolean {
  return kind === 'write' || kind === 'limit';
}

function groupOrdersOf(node: Node): readonly Order[] {
  return 'groupOrders' in node ? node.groupOrders : [];
}

function ordersUsedBy(node: Node): readonly Order[] {
  if (groupsOf(node) === 'streamed') return groupOrdersOf(node).slice(-1);
  // A fold does not follow the order, so it must still stop the run beside a `collect` that does.
  if (node.kind === 'aggregate' && !mayDependOnOrder(node))
    return Object.values(node.columns).flatMap((each) => orderOf(each) ?? []);
  return usesOrderOfRows(node) ? ordersReceivedBy(node) : [];
}

function orderOf(aggregation: Aggregation): Order | null {
  if (aggregation.kind === 'pivot') return orderOf(aggregation.inner);
  return 'order' in aggregation ? aggregation.order : null;
}

function ordersLostAt(node: Node): LostOrder[] {
  if (keepsOrder(node) || usesOrderOfRows(node)) return [];
  const ignored = `has no effect on "${describeNode(node)}"`;
  const groupOrders = groupOrdersOf(node);
  return [
    ...ordersReceivedBy(node).map((order) => ({
      order,
      problem: node.kind === 'sort' ? REPLACED : ignored,
    })),
    ...groupOrders.map((order) => ({
      order,
      problem: order === groupOrders.at(-1) ? ignored : REPLACED,
    })),
  ];
}

/**
 * Returns true if a node's result may depend on row order, but the node specifies no order. The
 * user may expect such a node to follow an earlier `sortBy`, so that `sortBy` is reported even if
 * another node uses its order.
 */
function mayDependOnOrder(node: Node): boolean {
  if (groupsOf(node) === 'streamed') return groupOrdersOf(node).length === 0;
  return node.kind === 'aggregate' && Object.values(node.columns).some(lacksOrder);
}

/**
 * Returns true for an aggregation that the user may expect to follow row order: a fold, or `first`
 * without an order.
 */
function lacksOrder(aggregation: Aggregation): boolean {
  if (aggregation.kind === 'pivot') return lacksOrder(aggregation.inner);
  if (aggregation.kind === 'first') return aggregation.order.columns.length === 0;
  return aggregation.kind === 'fold';
}
