// expect(rows)  →  the same rows, which wait for a pass that tests them all and gives the verdict
//
// The verdict is a second consumer of the rows, and needs all of them. So no later filter or join
// can remove a row before it. Consecutive calls of `expect()` and `expectCount()` share one
// verdict, and so one pass.
//
// Sharing would be wrong if the first call had another consumer, because its expectation would then
// be tested and counted twice. It would also be wrong for `expectUnique()`, whose pass groups the
// rows by a key. A preview gets no verdicts, since it must not read all rows.
import { toleratesFailures } from '../logical/program-operators.ts';
import type { Expectation, RowExpectation } from '../logical/expressions.ts';
import type { ExpectNode, Node, Plan } from '../logical/nodes.ts';
import { countUses, parentsOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

/**
 * The most rules with a `maxFailed` in one verdict. Each needs a counter, and Hadoop limits the
 * counters of a pass.
 */
const TOLERANT_RULES_MAX = 16;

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
    if (!canShareVerdict(node) || !canShareVerdict(node.parent)) return node;
    if (parentsOf(original).some((parent) => uses.get(parent) !== 1)) return node;
    const expectations = [...node.parent.expectations, ...node.expectations];
    if (expectations.filter(toleratesFailures).length > TOLERANT_RULES_MAX) return node;
    return { ...node.parent, expectations };
  });
}

/**
 * Returns true for calls of `expect()` and `expectCount()`, unlike those of `expectUnique()` and
 * the limits on rejected rows.
 */
function canShareVerdict(node: Node): node is ExpectNode {
  return (
    node.kind === 'expect' &&
    node.expectations.every(({ kind }) => kind === 'test' || kind === 'count')
  );
}

/**
 * Returns a node with one finding per row, which says what rules it breaks. A `unique` rule is
 * alone in its node.
 */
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
  return expectation.kind === 'test' || expectation.kind === 'accepted';
}
