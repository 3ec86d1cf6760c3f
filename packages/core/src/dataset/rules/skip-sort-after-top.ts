// totalSort(top(rows))  →  top(rows)
//
// A `top` produces its rows in order, so its reduce task can write them directly.
//
// The rule would be wrong if the two nodes had different orders, or if the `top` had another
// consumer. A shared `top` is stored, and a later pass reads stored rows in any order.
import type { Plan } from '../logical/nodes.ts';
import { countUses, parentsOf, transformUp } from '../logical/traverse.ts';

export function skipSortAfterTop(plan: Plan): Plan {
  const uses = countUses(plan);
  return transformUp(plan, (node, original) => {
    if (node.kind !== 'totalSort' || node.parent.kind !== 'top') return node;
    const isOnlyUser = parentsOf(original).every((top) => uses.get(top) === 1);
    return isOnlyUser && node.parent.order === node.order ? node.parent : node;
  });
}
