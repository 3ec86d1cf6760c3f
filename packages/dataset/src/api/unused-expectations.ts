// Finds the expectations whose results the program has dropped, as in the statement
// `sales.expect(…);`. No output leads to such an expectation, so each call is noted in the
// `declarations()` of the job file that is being evaluated.
import {
  createWarning,
  declarations,
  errorAt,
  type ProgramHost,
  type Warning,
} from '@lisping/core';
import { describeExpectation } from '../logical/describe.ts';
import type { Expectation } from '../logical/expressions.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { nodesOf } from '../logical/traverse.ts';

/** Records an expectation about the rows of `parent` as unused. */
export function declareExpectation(parent: Node, expectation: Expectation): void {
  declarations()?.unusedExpectations.set(expectation.call.site, {
    name: describeExpectation(expectation),
    sources: sourcesOf([parent]),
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
 * Warns of each unused expectation that shares a source with `plan`. One that shares none belongs
 * to another program, as in a module of tables that several programs import. Such a module may also
 * export one that shares a source, so the warning is a stop only if the source drops the result.
 */
export function unusedExpectationWarnings(
  plan: Plan,
  { analyzer, locate }: ProgramHost,
): Warning[] {
  const read = sourcesOf(plan);
  const unused = [...(declarations()?.unusedExpectations ?? [])];
  return unused
    .filter(([, { sources }]) => sources.some((source) => read.includes(source)))
    .map(([site, { name }]) => {
      const call = analyzer && locate?.(errorAt(site));
      const isDropped = call !== undefined && analyzer?.isResultDropped(call) === true;
      return createWarning(
        isDropped ? 'LISPING_W_EXPECTATION_UNUSED.dropped' : 'LISPING_W_EXPECTATION_UNUSED',
        `The expectation ${name} is not tested, since no output uses the rows that it returns`,
      );
    });
}

/**
 * Identifies where the rows come from: the name of each input, and the call site of each
 * `fromRows()`.
 */
function sourcesOf(roots: readonly Node[]): string[] {
  return nodesOf(roots).flatMap((node) => {
    if (node.kind === 'read') return [node.name];
    return node.kind === 'rows' ? [node.call.site] : [];
  });
}
