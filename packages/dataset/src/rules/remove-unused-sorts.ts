// sort(rows)  →  rows
//
// After `limitToTop` and `sortOutputs`, no remaining sort has an order that anything uses.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function removeUnusedSorts(plan: Plan): Plan {
  return transformUp(plan, (node) => (node.kind === 'sort' ? node.parent : node));
}
