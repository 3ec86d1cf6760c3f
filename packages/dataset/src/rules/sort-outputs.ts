// write(steps(sort(rows)))  →  write(steps(totalSort(rows)))
//
// The steps are those that keep the order. The output gets copies of them, so that their other users do
// not wait for a sort.
import type { Node, Plan } from '../logical/nodes.ts';
import { keepsOrder, sourceOfOrder } from '../logical/properties.ts';

export function sortOutputs(plan: Plan): Plan {
  return plan.map((write) =>
    sourceOfOrder(write.parent).kind === 'sort'
      ? { ...write, parent: withTotalSort(write.parent) }
      : write,
  );
}

function withTotalSort(node: Node): Node {
  if (node.kind === 'sort') return { ...node, kind: 'totalSort' };
  return keepsOrder(node) ? { ...node, parent: withTotalSort(node.parent) } : node;
}
