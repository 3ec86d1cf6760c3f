// Describes the steps through which the rows of a pass flow, so that the summary of a run can list the operators of each
// pass. Unlike `lisping explain`, the description covers the branches of every join strategy.
import type { ChainStep, PassChains } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import { nameOfPass } from '../logical/describe.ts';
import type { Node, ShuffleNode } from '../logical/nodes.ts';
import { isOneToOne } from '../logical/properties.ts';
import { branchesOf, type FusedStep, type Pass, type Source } from '../planner/pass.ts';
import { isCountedShuffle, isCountedStep, takesSecond } from './row-counter.ts';

/** The nodes that are only a part of an operator, or that the planner adds. A summary does not list them. */
const UNLISTED: ReadonlySet<Node['kind']> = new Set([
  'attach',
  'byteOrder',
  'copy',
  'exactTrial',
  'expect',
  'findings',
  'joinKeys',
  'outcome',
  'runtimeFilter',
  'sample',
  'search',
  'trial',
  'verdict',
]);

/** `calls` has the call of each of `ProgramFacts.operators`. `isCounted` tells whether the pass counts a source's rows. */
export function describeChains(
  pass: Pass,
  calls: readonly MethodCall[],
  isCounted: (source: Source) => boolean,
): PassChains {
  const describe = (node: Node, rows: ChainStep['rows']): ChainStep => ({
    operator: UNLISTED.has(node.kind)
      ? null
      : { index: calls.indexOf(node.call), name: nameOfPass(node) },
    rows,
  });
  const describeStep = (step: FusedStep): ChainStep => describe(step.node, rowsOfStep(step));
  const describeSource = (source: Source): ChainStep[] => {
    if (source.kind !== 'input') return [];
    const { node } = source;
    if (node.kind !== 'read' || !isCounted(source)) return [describe(node, 'unknown')];
    return [describe(node, node.call.method === 'tryRead' ? 'input-counted' : 'counted')];
  };
  return {
    inputs: branchesOf(pass).map(({ source, steps }) => [
      ...describeSource(source),
      ...steps.map(describeStep),
    ]),
    reduce:
      pass.kind === 'shuffle'
        ? [describe(pass.shuffle, rowsOfShuffle(pass.shuffle)), ...pass.steps.map(describeStep)]
        : [],
  };
}

function rowsOfStep(step: FusedStep): ChainStep['rows'] {
  const { node } = step;
  // The counts of a runtime filter belong to the join that follows it.
  if (node.kind === 'runtimeFilter') return 'unknown';
  if (!isCountedStep(step)) return isOneToOne(node) ? 'one-to-one' : 'unknown';
  if (node.kind === 'tryMap') return 'input-counted';
  return takesSecond(node) ? 'output-counted' : 'counted';
}

function rowsOfShuffle(node: ShuffleNode): ChainStep['rows'] {
  if (node.kind === 'join') return 'output-counted';
  if (isCountedShuffle(node)) return 'counted';
  return node.kind === 'totalSort' || node.kind === 'byteOrder' ? 'one-to-one' : 'unknown';
}
