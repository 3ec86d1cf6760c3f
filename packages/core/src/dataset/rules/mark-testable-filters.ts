// filter(read)  →  filter(read), with the columns that the filter can observe, and its condition
//
// The reader can then ask the filter about the value of one column, and drop the rows that have
// that value (operators/reader-tests.ts). A map in between gets the columns that it passes on.
//
// The rule would be wrong for a filter or a map that counts its calls or uses its context, because
// the reader asks once per value, and not once per row. It would also be wrong after any other
// step, where a column may no longer have the value in the file.
import { NOTHING, WHOLE } from '@lisping/core';
import type { Node, Plan } from '../logical/nodes.ts';
import { isColumnar, isSemiOrAntiJoin } from '../logical/properties.ts';
import { nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function markTestableFilters(plan: Plan, { analysis, parameter }: RuleContext): Plan {
  if (analysis === undefined) return plan;
  const nodes = nodesOf(plan);
  const ofTables = listFollowers(nodes, (read) => read.kind === 'read' && !!read.format.table);
  // The analysis of a condition takes milliseconds, and a task has no use for it in a text file.
  const ofColumns = listFollowers(nodes, (read) => read.kind === 'read' && isColumnar(read));
  const beforeFilters = new Set<Node>();
  for (const node of nodes.toReversed()) {
    if (node.kind !== 'filter' && !beforeFilters.has(node)) continue;
    for (const parent of listRowSources(node)) beforeFilters.add(parent);
  }
  return transformUp(plan, (node, original) => {
    const hasRanges = ofColumns.has(original);
    if (node.kind === 'map' && hasRanges && beforeFilters.has(original)) {
      if (analysis.mayUseContext(node.f)) return node;
      return { ...node, passed: analysis.analyzeMap(node.f, parameter) };
    }
    if (node.kind !== 'filter' || !ofTables.has(original)) return node;
    const found = hasRanges ? analysis.analyzeFilter(node.f, parameter) : undefined;
    // A task may lack `found`, and must still ask the client's questions in their order.
    const mayUseContext = analysis.mayUseContext(node.f);
    const assignsOutside = analysis.assignsOutside(node.f);
    const observed = analysis.projectionOf(node.f, NOTHING);
    // A filter that uses its context may count the rows that it drops.
    if (mayUseContext && found?.hasEffect !== false) return node;
    // A filter such as `(row) => row.x > 0 && taken++ < 100` must be called once for each row.
    if (assignsOutside || observed === WHOLE || observed.size === 0) return node;
    return { ...node, observedColumns: [...observed.keys()], analysis: found };
  });
}

/** Returns the nodes that have the rows of a wanted `read`, some of them, or a map of them. */
function listFollowers(nodes: readonly Node[], isWanted: (read: Node) => boolean): Set<Node> {
  const found = new Set<Node>();
  for (const node of nodes)
    if (isWanted(node) || listRowSources(node).some((parent) => found.has(parent))) found.add(node);
  return found;
}

/** Returns the parents through which a later filter may reach the reader. */
function listRowSources(node: Node): readonly Node[] {
  if (node.kind === 'union') return node.parents;
  if (node.kind === 'join') return isSemiOrAntiJoin(node) ? [node.left] : [];
  const { kind } = node;
  const isStep = kind === 'filter' || kind === 'select' || kind === 'drop' || kind === 'map';
  return isStep ? [node.parent] : [];
}
