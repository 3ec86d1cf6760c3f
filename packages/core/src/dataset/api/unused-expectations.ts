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
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';
import { nodesOf, parentsOf } from '../logical/traverse.ts';

/** Records an expectation about the rows of `parent` as unused. */
export function declareExpectation(parent: Node, expectation: Expectation): void {
  declarations()?.unusedExpectations.set(expectation.call.site, {
    name: describeExpectation(expectation),
    sources: evaluate(sourcesOf(parent)),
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
  const read = new Set(nodesOf(plan).flatMap(ownSourceOf));
  const unused = [...(declarations()?.unusedExpectations ?? [])];
  return unused
    .filter(([, { sources }]) => sources.some((source) => read.has(source)))
    .map(([site, { name }]) => {
      const call = analyzer && locate?.(errorAt(site));
      const isDropped = call !== undefined && analyzer?.isResultDropped(call) === true;
      return createWarning(
        isDropped ? 'LISPING_W_EXPECTATION_UNUSED.dropped' : 'LISPING_W_EXPECTATION_UNUSED',
        `The expectation ${name} is not tested, since no output uses the rows that it returns`,
      );
    });
}

/** A program may have thousands of expectations, each after the one before. */
const knownSources = new WeakMap<Node, readonly string[]>();

/** Identifies where the rows of a node come from. */
function* sourcesOf(node: Node): Recursion<readonly string[]> {
  const known = knownSources.get(node);
  if (known !== undefined) return known;
  let sources: readonly string[] = ownSourceOf(node);
  for (const parent of parentsOf(node)) {
    const ofParent = yield* descend(sourcesOf(parent));
    sources = sources.length === 0 ? ofParent : [...new Set([...sources, ...ofParent])];
  }
  knownSources.set(node, sources);
  return sources;
}

/** Returns the name of a node's input, or the call site of its `fromRows()`, or nothing. */
function ownSourceOf(node: Node): string[] {
  if (node.kind === 'read') return [node.name];
  return node.kind === 'rows' ? [node.call.site] : [];
}
