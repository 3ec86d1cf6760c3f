// Lists the operators through which the rows of a pass flow, for its tasks to count and for the
// summary of a run to show. Unlike `lisping explain`, the lists cover the branches of every join
// strategy.
import type { ChainStep, PassChains } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import { nameOfPass } from '../logical/describe.ts';
import type { Node } from '../logical/nodes.ts';
import { toleratesFailures } from '../logical/program-operators.ts';
import { isListed } from '../logical/properties.ts';
import { branchesOf, type FusedStep, type Pass, type Source } from '../planner/pass.ts';

export interface CountingOptions {
  /** The call of each of `ProgramFacts.operators`, and the index of each call. */
  readonly operatorCalls: readonly MethodCall[];
  readonly operatorIndexes: ReadonlyMap<MethodCall, number>;
  /** Whether the records of a source count as the input of the run. */
  readonly isCounted: (source: Source) => boolean;
}

export function describeChains(pass: Pass, options: CountingOptions): PassChains {
  const describe = (call: MethodCall, name: string, isCounted: boolean): ChainStep[] => {
    const index = options.operatorIndexes.get(call);
    return index === undefined ? [] : [{ index, name, isCounted }];
  };
  const describeNode = (node: Node, isCounted: boolean): ChainStep[] =>
    isListed(node) ? describe(node.call, nameOfPass(node), isCounted) : [];
  const describeStep = ({ node, isRepeated }: FusedStep) => describeNode(node, !isRepeated);
  const inputs = branchesOf(pass).map(({ source, steps }) => [
    ...(source.kind === 'input' ? describeNode(source.node, options.isCounted(source)) : []),
    ...steps.flatMap(describeStep),
  ]);
  if (pass.kind === 'map-only') return { inputs, reduce: [] };
  const { shuffle, steps } = pass;
  // One verdict tests several expectations, each of which is an operator.
  const rules = shuffle.kind === 'verdict' ? shuffle.expectations.filter(toleratesFailures) : [];
  const reduce = [
    ...describeNode(shuffle, true),
    ...rules.flatMap(({ call }) => describe(call, call.method, true)),
    ...steps.flatMap(describeStep),
  ];
  return { inputs, reduce };
}
