// loop(initial, 0 rounds)  →  union(initial)
//
// The result of a loop is unordered, even with 0 rounds. The union hides any order that `initial`
// has.
//
// Replacing the loop by `initial` itself would be wrong: a sort before the loop would then order
// the output, which it does for no other number of rounds.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function removeEmptyLoops(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'loop' || node.rounds > 0) return node;
    return { kind: 'union', call: node.call, parents: [node.initial] };
  });
}
