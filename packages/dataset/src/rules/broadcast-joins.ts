// join(left, other)  →  broadcastJoin(left, other)
//
// This applies if the user has asked for it, and to a cross join, which has no key to shuffle by. The
// driver may choose a broadcast for other joins, among the alternatives that the planner gives them.
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function broadcastJoins(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'join') return node;
    const { strategy, ...join } = node;
    return strategy === 'broadcast' ? { ...join, kind: 'broadcastJoin' } : node;
  });
}
