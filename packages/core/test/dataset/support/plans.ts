// Applies the rules to a program without running it, for tests that assert on plans.
import { jsonLines } from '@lisping/core/formats';
import type { Dataset, Output } from '../../../src/dataset/index.ts';
import type { Node, Plan } from '../../../src/dataset/logical/nodes.ts';
import { nodesOf } from '../../../src/dataset/logical/traverse.ts';
import type { RuleContext } from '../../../src/dataset/rules/context.ts';
import { applyRules } from '../../../src/dataset/rules/index.ts';
import { analyzer } from './run-in-memory.ts';

export type Program = Dataset<unknown> | Output;

/** The context of the rules when the optimizer is on. */
export const OPTIMIZER: RuleContext = { analyzer, analysis: analyzer };

/** Returns the plan that the API has built. */
export function planOf(program: Program): Plan {
  const output = 'write' in program ? program.write(jsonLines()) : program;
  return (output as Output & { readonly plan: Plan }).plan; // the public type hides the plan
}

/** Returns the plan after all rules. */
export function rewrite(program: Program, context: RuleContext = OPTIMIZER): Plan {
  return applyRules(planOf(program), context);
}

/** Lists the nodes of one kind, each after its parents. */
export function nodesOfKind<Kind extends Node['kind']>(plan: Plan, kind: Kind) {
  return nodesOf(plan).filter((node): node is Extract<Node, { kind: Kind }> => node.kind === kind);
}
