// expect(rows)  →  the same rows, which wait for a pass that tests them all and gives the verdict
//
// The verdict is a second consumer of the rows, and needs all of them. So no later filter or join can remove a row
// before it (ADR 87). Consecutive calls of `expect()` share one verdict, and so one pass.
import type { Expectation, RowExpectation } from '../logical/expressions.ts';
import type { ExpectNode, Node, Plan } from '../logical/nodes.ts';
import { countUses, parentsOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function addVerdicts(plan: Plan, { isPreview }: RuleContext): Plan {
  // A preview shows the first rows without reading the rest.
  if (isPreview === true) return plan;
  return transformUp(mergeTests(plan), (node) => {
    if (node.kind !== 'expect') return node;
    const { call, expectations } = node;
    return { ...node, verdict: { kind: 'verdict', call, parent: findingsOf(node), expectations } };
  });
}

function mergeTests(plan: Plan): Plan {
  const uses = countUses(plan);
  return transformUp(plan, (node, original) => {
    if (!hasOnlyTests(node) || !hasOnlyTests(node.parent)) return node;
    if (parentsOf(original).some((parent) => uses.get(parent) !== 1)) return node;
    return { ...node.parent, expectations: [...node.parent.expectations, ...node.expectations] };
  });
}

/** Returns true for calls of `expect()`, unlike those of `expectUnique()` and the limits on rejected rows. */
function hasOnlyTests(node: Node): node is ExpectNode {
  return node.kind === 'expect' && node.expectations.every(({ kind }) => kind === 'test');
}

/** Returns a node that has one finding for each row. A `unique` rule is the only rule of its node. */
function findingsOf({ call, parent, expectations }: ExpectNode): Node {
  const key = expectations.find((each) => each.kind === 'unique')?.key;
  if (key === undefined)
    return { kind: 'findings', call, parent, expectations: expectations.filter(judgesSingleRows) };
  return {
    kind: 'flatMapGroups',
    call,
    parent,
    key,
    groupOrders: [],
    body: { kind: 'duplicates' },
  };
}

function judgesSingleRows(expectation: Expectation): expectation is RowExpectation {
  return expectation.kind !== 'unique';
}
