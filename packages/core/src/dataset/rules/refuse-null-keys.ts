// union(table, antiJoin(feed, table))  →  the same, which fails at a null in a key of the feed
//
// A null matches no row, so each run of such an update would add that row again. The same holds for
// `table.deleteMatching(feed, …).union(feed)`. Outside an update of that table, the row is right.
import type { Node, Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';
import { listInsertingJoins } from '../logical/update-path.ts';
import type { RuleContext } from './context.ts';

export function refuseNullKeys(plan: Plan, { updatedInput }: RuleContext): Plan {
  if (updatedInput === undefined) return plan;
  const joins = new Set<Node>(
    plan.flatMap(({ parent }) => listInsertingJoins(parent, updatedInput)),
  );
  return transformUp(plan, (node, original): Node => {
    if (node.kind !== 'join' || !joins.has(original)) return node;
    return { ...node, feed: node.isDelete === true ? 'other' : 'left' };
  });
}
