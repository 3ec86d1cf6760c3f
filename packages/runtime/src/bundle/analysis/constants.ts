// Finds the value of an expression from the source alone, so that every task is sure to see the
// same value.
//
// For example, `ID` is a constant after `const ID = -5`. After `const ID = Number(process.env.ID)`,
// it is a "captured constant", whose value each task must read itself. An assigned variable, or a
// property such as `limits.id`, is neither.
import { toConstant, type Constant } from '@lisping/core';
import type { Node } from 'estree';
import { fixedValueOf, isDeclaredIn } from './bindings.ts';
import { mayBeGlobal } from './locator.ts';
import type { Script, SourceFunction } from './script.ts';

/** Returns the value of a literal, or of a variable that always holds one. */
export function findConstant(node: Node, script: Script): Constant | undefined {
  const variable = script.variables.get(node);
  if (variable === undefined) return parseLiteral(node);
  const value = mayBeGlobal(variable, script) ? undefined : fixedValueOf(variable);
  return value && parseLiteral(value);
}

function parseLiteral(node: Node): Constant | undefined {
  if (node.type === 'Literal') return toConstant(node.value);
  if (node.type !== 'UnaryExpression' || node.operator !== '-') return undefined;
  const value = node.argument.type === 'Literal' ? node.argument.value : undefined;
  return typeof value === 'number' || typeof value === 'bigint' ? toConstant(-value) : undefined;
}

/**
 * Returns true if `node` names a variable outside the function, which keeps the value that it is
 * declared with.
 */
export function isCapturedConstant(node: Node, { node: f, script }: SourceFunction): boolean {
  const variable = script.variables.get(node);
  if (variable === undefined || isDeclaredIn(variable, f) || mayBeGlobal(variable, script))
    return false;
  return fixedValueOf(variable) !== undefined;
}
