// write(steps(sort(rows)))  →  write(steps(totalSort(rows)))
//
// The rule applies if all the steps preserve order. The output gets its own copies of the steps, so
// that their other consumers do not depend on the sort.
//
// The rule would be wrong across a step that loses the order, such as a union or a shuffle. The
// output would not be sorted, although the run had paid for the sort.
import type { Node, Plan } from '../logical/nodes.ts';
import { keepsOrder, sourceOfOrder } from '../logical/properties.ts';
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';

export function sortOutputs(plan: Plan): Plan {
  return plan.map((write) =>
    sourceOfOrder(write.parent).kind === 'sort'
      ? { ...write, parent: evaluate(withTotalSort(write.parent)) }
      : write,
  );
}

function* withTotalSort(node: Node): Recursion<Node> {
  if (node.kind === 'sort') return { ...node, kind: 'totalSort' };
  return keepsOrder(node) ? { ...node, parent: yield* descend(withTotalSort(node.parent)) } : node;
}
