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
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';
import { listConsumers, nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function pushFiltersIntoRead(plan: Plan, { analyzer }: RuleContext): Plan {
  if (analyzer === undefined) return plan;
  const consumers = listConsumers(plan);
  const steps = new Map<Node, LeadingStep | null>();
  const stepOf = (node: Node): LeadingStep | null => {
    return steps.getOrInsertComputed(node, () => asLeadingStep(node, analyzer));
  };
  const lastUnions = findLastUnions(plan, consumers);
  const usesOf = (read: Node): LeadingStep[][] => {
    const uses: LeadingStep[][] = [];
    const path: LeadingStep[] = [];
    function* follow(node: Node): Recursion<void> {
      for (const consumer of consumers.get(lastUnions.get(node) ?? node) ?? []) {
        const step = stepOf(consumer);
        if (consumer.kind === 'union') {
          yield* descend(follow(consumer));
        } else if (step === null) {
          uses.push([...path]);
        } else {
          path.push(step);
          yield* descend(follow(consumer));
          path.pop();
        }
      }
    }
    evaluate(follow(read));
    return uses;
  };
  return transformUp(plan, (node, original) =>
    node.kind === 'read' && node.format.table ? { ...node, uses: usesOf(original) } : node,
  );
}

/**
 * For each node whose only consumer is a union, returns the last union of the chain that follows.
 * In `a.union(b).union(c)…`, each of thousands of datasets would otherwise follow that whole chain.
 */
function findLastUnions(
  plan: Plan,
  consumers: ReadonlyMap<Node, readonly Node[]>,
): ReadonlyMap<Node, Node> {
  const last = new Map<Node, Node>();
  for (const node of nodesOf(plan).toReversed()) {
    const [only, other] = consumers.get(node) ?? [];
    if (only?.kind === 'union' && other === undefined) last.set(node, last.get(only) ?? only);
  }
  return last;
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
