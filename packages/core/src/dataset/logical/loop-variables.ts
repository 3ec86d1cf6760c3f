// Finds the loop variables that each node depends on. A node must be computed inside the loops of
// those variables.
//
// In `start.iterate((current) => current.union(extra.filter(f)), …)`, the loop variable is
// `current`. The union depends on it, and runs in every round. The filter does not, and runs once
// before the loop.
import { callError } from './call.ts';
import type { Node, Plan, VariableNode } from './nodes.ts';
import { nodesOf, parentsOf } from './traverse.ts';

const NO_VARIABLES: ReadonlySet<VariableNode> = new Set();

/** The variables of the enclosing loops on which each node of a plan depends. */
export class LoopVariables {
  readonly #variables = new Map<Node, ReadonlySet<VariableNode>>();
  readonly #hasLoop: boolean;

  constructor(plan: Plan) {
    const nodes = nodesOf(plan);
    this.#hasLoop = nodes.some(({ kind }) => kind === 'variable');
    for (const node of nodes) this.of(node);
  }

  of(node: Node): ReadonlySet<VariableNode> {
    if (!this.#hasLoop) return NO_VARIABLES;
    const known = this.#variables.get(node);
    if (known !== undefined) return known;
    const variables = new Set(parentsOf(node).flatMap((parent) => [...this.of(parent)]));
    if (node.kind === 'variable') variables.add(node);
    if (node.kind === 'loop') variables.delete(node.variable);
    this.#variables.set(node, variables);
    return variables;
  }
}

/**
 * @throws `LISPING_E_JOB_SHAPE` if an output depends on a dataset that exists only within a loop.
 */
export function assertNoVariableEscapes(plan: Plan): void {
  const variables = new LoopVariables(plan);
  const [escaped] = plan.flatMap((write) => [...variables.of(write)]);
  if (escaped === undefined) return;
  const message = 'A dataset from inside iterate() is used after the loop';
  const hint = 'Use only the dataset that iterate() returns.';
  throw callError(escaped.call, 'LISPING_E_JOB_SHAPE', message, { hint });
}
