// filter(read)  →  filter(read, with the filter recorded in its `uses`)
//
// The driver can then skip the partitions that the filters reject (partition-filters.ts). The
// filters stay in the plan, so that tasks, which run without this rule, have the same passes.
//
// Skipping a partition would be wrong if another consumer of the read needed its rows. So the rule
// records every use, including those without a filter. It follows a use only through filters,
// selects and unions, because any other step could change a column, or must see all rows.
import { NOTHING, type SourceAnalyzer } from '@lisping/core';
import type { LeadingStep, Node, Plan } from '../logical/nodes.ts';
import { nodesOf, parentsOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function pushFiltersIntoRead(plan: Plan, { analyzer }: RuleContext): Plan {
  if (analyzer === undefined) return plan;
  const nodes = nodesOf(plan);
  const usesOf = (node: Node): LeadingStep[][] =>
    nodes
      .filter((child) => parentsOf(child).includes(node))
      .flatMap((child) => {
        if (child.kind === 'union') return usesOf(child);
        const step = asLeadingStep(child, analyzer);
        return step === null ? [[]] : usesOf(child).map((later) => [step, ...later]);
      });
  return transformUp(plan, (node, original) =>
    node.kind === 'read' && node.format.table ? { ...node, uses: usesOf(original) } : node,
  );
}

function asLeadingStep(node: Node, analyzer: SourceAnalyzer): LeadingStep | null {
  if (node.kind === 'select') return { kind: 'select', columns: node.columns };
  if (node.kind !== 'filter') return null;
  const { f, isDelete, call } = node;
  const mayUseContext = analyzer.mayUseContext(f);
  const observes = analyzer.projectionOf(f, NOTHING);
  const compared = analyzer.assignsOutside(f) ? [] : analyzer.comparedColumnsOf(f);
  // Only a task knows its values of captured constants.
  const compares = compared.filter(({ captured }) => captured.length === 0);
  return { kind: 'filter', f, isDelete, call, mayUseContext, observes, compares };
}
