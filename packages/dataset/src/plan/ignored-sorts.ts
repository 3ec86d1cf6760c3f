// Finds the calls of `sortBy` that have no effect. An order is used only by an output, by `limit`, or
// by the `flatMapGroups` of sorted groups.
import { parentsOf, type Node } from '../operators/node.ts';
import type { Operator } from '../operators/operator.ts';
import { sortChainOf, type Sink } from './sinks.ts';

/** An operator that receives sorted rows, and does not keep their order. */
interface Loss {
  readonly sort: Operator;
  readonly message: string;
  /** Its result may depend on the order, so it is a mistake even if the order has another use. */
  readonly wantsOrder: boolean;
}

const REPLACED = 'has no effect, since a later sortBy() replaces its order';

/** Returns one message for each such call, in the order of the program. */
export function findIgnoredSorts(sinks: readonly Sink[]): string[] {
  const nodes = new Set<Node>();
  const visit = (node: Node): void => {
    if (nodes.has(node)) return;
    parentsOf(node).forEach(visit);
    nodes.add(node);
  };
  for (const { node } of sinks) visit(node);
  const used = new Set([
    ...sinks.map(({ node }) => sortChainOf(node)?.sort.operator),
    ...[...nodes].map(sortUsedBy),
  ]);
  const messages = new Map<Operator, string>();
  for (const { sort, message, wantsOrder } of [...nodes].flatMap(lossesAt))
    if ((wantsOrder || !used.has(sort)) && !messages.has(sort)) messages.set(sort, message);
  return [...messages.values()];
}

function sortUsedBy(node: Node): Operator | undefined {
  if (node.kind === 'sort' && node.isInOrder) return node.operator;
  if (node.kind === 'shuffle' && node.sortsValues) return node.groupSorts?.at(-1)?.operator;
  return undefined;
}

function lossesAt(node: Node): Loss[] {
  if (node.kind === 'step' && node.side === undefined) return [];
  const wantsOrder = node.kind === 'shuffle' && node.wantsOrder === true;
  const groupSorts = node.kind === 'shuffle' ? (node.groupSorts ?? []) : [];
  // The sort of a `limit` has had its effect.
  const rowSorts = parentsOf(node)
    .flatMap((parent) => sortChainOf(parent)?.sort ?? [])
    .filter((sort) => !sort.isInOrder);
  const ignored = `has no effect on "${node.text}"`;
  // A `limit` takes the place of its sort, so the user has written sortBy() here too.
  const isSort = node.kind === 'sort' || node.operator.name === 'limit';
  return [
    ...rowSorts.map((sort) => ({ sort, problem: isSort ? REPLACED : ignored })),
    ...groupSorts.map((sort) => ({
      sort,
      problem: sort === groupSorts.at(-1) ? ignored : REPLACED,
    })),
  ].map(({ sort: { operator, ordering }, problem }) => ({
    sort: operator,
    message: `sortBy(${ordering.text}) ${problem}`,
    wantsOrder,
  }));
}
