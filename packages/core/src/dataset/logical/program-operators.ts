// Lists the operators of a program, for the summary of a run. Optimizer rules copy and replace
// nodes, so an operator is identified by the method call that created it.
import { assert, type ProgramOperator } from '@lisping/core';
import type { MethodCall } from './call.ts';
import { describeExpectation, describeNode, nameOfJoin, nameOfRows } from './describe.ts';
import type { Expectation } from './expressions.ts';
import type { Node, Plan } from './nodes.ts';
import { groupsOf, isListed, isShuffle, isStep, streamedParent } from './properties.ts';
import { listRejectionUses } from './rejection-uses.ts';
import { nodesOf } from './traverse.ts';

/**
 * Returns the operators of a plan as the API has built it, each after its parents. Those of the
 * kind `other` come last, because Hadoop has room for the counts of only the first operators of a
 * pass.
 */
export function listOperators(plan: Plan): Map<MethodCall, ProgramOperator> {
  const nodes = nodesOf(plan);
  const listed = nodes.filter((node) => (isStep(node) || isShuffle(node)) && isListed(node));
  assert(
    new Set(listed.map(({ call }) => call)).size === listed.length,
    'each listed node has a currentCall() of its own, under which its rows are counted',
  );
  const rejections = listRejectionUses(plan);
  const operators = new Map<MethodCall, ProgramOperator>(
    nodes.flatMap((node) => {
      const { call } = node;
      const description = describeOperator(node);
      if (description === null) return [];
      const use = rejections.get(call);
      const operator = {
        ...description,
        site: call.site,
        ...(use?.limit !== undefined && { hasLimit: true }),
        ...(use?.usesRows === false && { usesOnlyRejected: true }),
      };
      return [[call, operator]];
    }),
  );
  for (const { call } of nodes)
    operators.getOrInsert(call, { kind: 'other', name: call.method, site: call.site });
  return operators;
}

function describeOperator(
  node: Node,
): Pick<ProgramOperator, 'kind' | 'name' | 'sides' | 'input'> | null {
  if (node.kind === 'join') {
    const isSymmetric = node.keys !== null && ['inner', 'full', 'merge'].includes(node.type);
    const sides = (isSymmetric ? [node.left, node.other] : [node.left]).map(nameOfRows);
    // A set operation combines equal rows before it matches them. An inner join counts the matches
    // of the side in memory by key, and so does not know which of those rows have failed `where`.
    const isUncounted = node.isSetOperation || (isSymmetric && node.where !== undefined);
    return { kind: 'join', name: nameOfJoin(node), ...(!isUncounted && { sides }) };
  }
  if (node.kind === 'expect') {
    const tolerant = node.expectations.find(toleratesFailures);
    return tolerant ? { kind: 'expect', name: `expect ${describeExpectation(tolerant)}` } : null;
  }
  const name = describeNode(node);
  if (node.kind === 'filter') return { kind: node.kind, name };
  if (node.kind === 'read' || node.kind === 'tryMap') {
    let source: Node = node;
    while (isStep(source)) source = streamedParent(source);
    return { kind: node.kind, name, ...(source.kind === 'read' && { input: source.name }) };
  }
  return groupsOf(node) === null ? null : { kind: 'grouping', name };
}

/**
 * Returns true for an `expect()` with a `maxFailed`. A run that succeeds reports how many rows have
 * failed it.
 */
export function toleratesFailures(expectation: Expectation): boolean {
  return expectation.kind === 'test' && expectation.limit > 0;
}
