// Finds the expectations whose results the program has dropped, as in the statement `sales.expect(…);`. No plan has
// such an expectation, so the loader's declarations keep track of it.
import { createWarning, declarations, type Warning } from '@lisping/core';
import { describeExpectation } from '../logical/describe.ts';
import type { Expectation } from '../logical/expressions.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { nodesOf } from '../logical/traverse.ts';

/** Records an expectation about the rows of `parent` as unused. */
export function declareExpectation(parent: Node, expectation: Expectation): void {
  declarations()?.unusedExpectations.set(expectation.call.site, {
    name: describeExpectation(expectation),
    inputs: inputNamesOf([parent]),
  });
}

/** Records that an output uses the expectations of `plan`. */
export function markExpectationsUsed(plan: Plan): void {
  const unused = declarations()?.unusedExpectations;
  if (unused === undefined) return;
  for (const node of nodesOf(plan)) {
    if (node.kind === 'expect') unused.delete(node.call.site);
  }
}

/**
 * Warns of each unused expectation about inputs that `plan` reads. An expectation about other inputs belongs to another
 * program, as in a module of tables that several programs share.
 */
export function unusedExpectationWarnings(plan: Plan): Warning[] {
  const read = inputNamesOf(plan);
  const unused = [...(declarations()?.unusedExpectations.values() ?? [])];
  return unused
    .filter(({ inputs }) => inputs.every((name) => read.includes(name)))
    .map(({ name }) =>
      createWarning(
        'LISPING_W_EXPECTATION_UNUSED',
        `The expectation ${name} is not tested, since no output uses the rows that it returns`,
      ),
    );
}

function inputNamesOf(roots: readonly Node[]): string[] {
  return nodesOf(roots).flatMap((node) => (node.kind === 'read' ? [node.name] : []));
}
