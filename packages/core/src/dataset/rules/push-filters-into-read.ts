// filter(read)  →  filter(read, with the filter recorded in its `uses`)
//
// The driver can then skip the partitions that the filters reject (partition-filters.ts). The
// filters stay in the plan, so that tasks, which run without this rule, have the same passes.
//
// Skipping a partition would be wrong if another consumer of the read needed its rows. So the rule
// records every use, including those without a filter. It follows a use only through the steps
// whose effect on each column is known. It also runs without the optimizer, so that a missing
// partition stops a run under every plan.
import { NOTHING, type SourceAnalyzer } from '@lisping/core';
import { findPassedColumns } from '../logical/passed-columns.ts';
import type { LeadingStep, Node, Plan } from '../logical/nodes.ts';
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';
import { listConsumers, nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function pushFiltersIntoRead(plan: Plan, context: RuleContext): Plan {
  const { analyzer } = context;
  if (analyzer === undefined) return plan;
  const consumers = listConsumers(plan);
  const steps = new Map<Node, LeadingStep | null>();
  const stepOf = (node: Node): LeadingStep | null => {
    return steps.getOrInsertComputed(node, () => asLeadingStep(node, analyzer, context));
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
        } else if (step.kind === 'expect' && step.isVerdict === true) {
          uses.push([...path, step]);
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

function asLeadingStep(
  node: Node,
  analyzer: SourceAnalyzer,
  { analysis = analyzer, parameter }: RuleContext,
): LeadingStep | null {
  const { call } = node;
  if (node.kind === 'filter') {
    const { f, isDelete } = node;
    return {
      kind: 'filter',
      f,
      isDelete,
      call,
      mayUseContext: analyzer.mayUseContext(f),
      assignsOutside: analyzer.assignsOutside(f),
      observes: analyzer.projectionOf(f, NOTHING),
      analyze: once(() => analysis.analyzeFilter(f, parameter)),
    };
  }
  if (node.kind === 'map') {
    const analyze = once(() => analysis.analyzeMap(node.f, parameter));
    return { kind: 'map', call, needsAllRows: analyzer.mayUseContext(node.f), analyze };
  }
  const analyze = once(() => findPassedColumns(node));
  if (node.kind === 'select' || node.kind === 'drop')
    return { kind: node.kind, call, needsAllRows: false, analyze };
  const isVerdict =
    node.kind === 'findings' || (node.kind === 'flatMapGroups' && node.body.kind === 'duplicates');
  if (node.kind !== 'expect' && !isVerdict) return null;
  return { kind: 'expect', call, needsAllRows: true, isVerdict, analyze };
}

function once<T>(compute: () => T): () => T {
  let known: { readonly value: T } | undefined;
  return () => (known ??= { value: compute() }).value;
}
