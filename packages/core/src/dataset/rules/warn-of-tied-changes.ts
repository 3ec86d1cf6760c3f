// merge(rows, limit for each key)  →  the same, with a stop if the limit has to break a tie
//
// A limit breaks ties by the bytes of the rows. That suits a "top 3", but of two changes in one
// second it may keep the older.
//
// The stop would be wrong for a limit whose rows do not become the changes that `merge` applies,
// such as one in the table of a lookup, or before an aggregate. The rule leaves those alone.
import { listChangeLimits } from '../logical/merge-changes.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function warnOfTiedChanges(plan: Plan): Plan {
  const indexes = new Map<Node, number>(listChangeLimits(plan).map((limit, at) => [limit, at]));
  return transformUp(plan, (node, original): Node => {
    const changeIndex = indexes.get(original) ?? -1;
    if (changeIndex < 0 || node.kind !== 'flatMapGroups' || node.body.kind !== 'limit') return node;
    return { ...node, body: { ...node.body, changeIndex } };
  });
}
