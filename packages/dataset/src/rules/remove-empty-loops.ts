// loop(initial, 0 rounds)  →  union(initial)
//
// The rows of a loop have no order, even if it has no round. The union keeps it that way.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function removeEmptyLoops(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'loop' || node.rounds > 0) return node;
    return { kind: 'union', call: node.call, parents: [node.initial] };
  });
}
