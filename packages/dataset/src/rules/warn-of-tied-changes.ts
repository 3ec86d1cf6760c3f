// merge(rows, limit for each key)  →  the same, with a warning if the limit has to break a tie
//
// A limit breaks ties by the bytes of the rows. That suits a "top 3", but of two changes in one
// second it may keep the older.
//
// The warning would be wrong for a limit whose rows do not become the changes that `merge` applies,
// such as one in the table of a lookup, or before an aggregate. The rule does not follow those
// parents.
import type { Node, Plan } from '../logical/nodes.ts';
import { isSemiOrAntiJoin } from '../logical/properties.ts';
import { nodesOf, parentsOf, transformUp } from '../logical/traverse.ts';

export function warnOfTiedChanges(plan: Plan): Plan {
  const changes = new Set<Node>();
  // In this order, each node comes before its parents.
  for (const node of nodesOf(plan).toReversed()) {
    if (node.kind === 'join' && node.type === 'merge') changes.add(node.other);
    if (changes.has(node)) for (const source of rowSourcesOf(node)) changes.add(source);
  }
  return transformUp(plan, (node, original): Node => {
    if (node.kind !== 'flatMapGroups' || node.body.kind !== 'limit') return node;
    return changes.has(original) ? { ...node, body: { ...node.body, warnsOfTies: true } } : node;
  });
}

/**
 * Returns the parents whose rows a node passes on or transforms, without those that it only
 * consults or summarizes.
 */
function rowSourcesOf(node: Node): readonly Node[] {
  if (node.kind === 'aggregate') return [];
  if (node.kind !== 'join') return parentsOf(node);
  const isLookup = node.matches !== undefined;
  return isLookup || isSemiOrAntiJoin(node) ? [node.left] : [node.left, node.other];
}
