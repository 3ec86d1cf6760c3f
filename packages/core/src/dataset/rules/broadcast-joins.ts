// join(left, other)  →  broadcastJoin(left, other)
//
// The rule applies to a join with `broadcast: true`, and to a cross join, which has no key to
// shuffle by. The driver may still broadcast other joins at run time (planner/adaptive-join.ts).
//
// A broadcast would be wrong for a full join or a merge. They also give the unmatched rows of
// `other`, and no single task knows which those are. The API never gives them this strategy.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function broadcastJoins(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'join') return node;
    const { strategy, ...join } = node;
    return strategy === 'broadcast' ? { ...join, kind: 'broadcastJoin' } : node;
  });
}
