// filter(read)  →  filter(read), with the columns that the filter can observe
//
// The reader can then ask the filter about the value of one column, and drop the rows that have
// that value (operators/reader-tests.ts).
//
// The rule would be wrong for a filter that counts its calls or uses its context, because the
// reader asks once per value, and not once per row. It would also be wrong after a step such as
// `map`, where a column may no longer have the value in the file.
import { NOTHING, WHOLE } from '@lisping/core';
import type { Node, Plan } from '../logical/nodes.ts';
import { isSemiOrAntiJoin } from '../logical/properties.ts';
import { nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function markTestableFilters(plan: Plan, { analysis }: RuleContext): Plan {
  if (analysis === undefined) return plan;
  const ofTables = new Set<Node>();
  for (const node of nodesOf(plan)) if (followsTable(node, ofTables)) ofTables.add(node);
  return transformUp(plan, (node, original) => {
    if (node.kind !== 'filter' || !ofTables.has(original)) return node;
    // A filter that uses its context may count the rows that it drops.
    if (analysis.mayUseContext(node.f)) return node;
    // A filter such as `(row) => row.x > 0 && taken++ < 100` must be called once for each row.
    if (analysis.assignsOutside(node.f)) return node;
    const observed = analysis.projectionOf(node.f, NOTHING);
    if (observed === WHOLE || observed.size === 0) return node;
    return {
      ...node,
      observedColumns: [...observed.keys()],
      compares: analysis.comparedColumnsOf(node.f),
    };
  });
}

/**
 * Returns true if a node has the rows of a table's `read`, or some of them. `earlier` holds the
 * parents for which that is true.
 */
function followsTable(node: Node, earlier: ReadonlySet<Node>): boolean {
  if (node.kind === 'read') return node.format.table !== undefined;
  if (node.kind === 'union') return node.parents.some((parent) => earlier.has(parent));
  if (node.kind === 'join') return isSemiOrAntiJoin(node) && earlier.has(node.left);
  return (node.kind === 'filter' || node.kind === 'select') && earlier.has(node.parent);
}
