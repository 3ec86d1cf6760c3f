// sort(rows)  →  rows
//
// After `limitToTop` and `sortOutputs`, no remaining sort has an order that anything uses.
//
// Running this rule before those two would be wrong, because it would also remove the sorts that a
// limit or an output needs.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function removeUnusedSorts(plan: Plan): Plan {
  return transformUp(plan, (node) => (node.kind === 'sort' ? node.parent : node));
}
