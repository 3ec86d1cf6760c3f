// Builds the nodes that check rows against an expectation, and that separate the rejected rows from
// the others.
import type { MethodCall } from '../logical/call.ts';
import type { Expectation } from '../logical/expressions.ts';
import type { Node } from '../logical/nodes.ts';
import { asFraction, asOptions } from './arguments.ts';

export function rejectionLimitOf(call: MethodCall, options: unknown): number | undefined {
  const { maxRejected } = asOptions(call, options, ['maxRejected']);
  return maxRejected === undefined ? undefined : asFraction(call, maxRejected, 'a maxRejected');
}

/**
 * Returns the two results of a `tryMap` or a `tryRead`. `outcomes` has a result or a rejection for
 * each input row, and `limit` is the option `maxRejected`.
 */
export function separate(
  outcomes: Node,
  limit: number | undefined,
): Record<'rows' | 'rejected', Node> {
  const { call } = outcomes;
  const countsLines = outcomes.kind === 'read' && outcomes.format.csv !== undefined;
  const parent =
    limit === undefined
      ? outcomes
      : expecting(outcomes, { kind: 'accepted', call, limit, countsLines });
  return {
    rows: { kind: 'outcome', call, parent, keeps: 'rows' },
    rejected: { kind: 'outcome', call, parent, keeps: 'rejected' },
  };
}

export function expecting(parent: Node, expectation: Expectation): Node {
  return { kind: 'expect', call: expectation.call, parent, expectations: [expectation] };
}
