// Finds the value of an expression from the source alone, so that every task is sure to see the same value.
//
// For example, `ID` is a constant after `const ID = -5`. It is none after `const ID = Number(process.env.ID)`, or if
// any code assigns it. A property such as `limits.id` never is one.
import type { Constant } from '@lisping/core';
import type { Literal, Node } from 'estree';
import { fixedValueOf } from './bindings.ts';
import { mayBeGlobal } from './locator.ts';
import type { Script } from './script.ts';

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

export function toConstant(value: Literal['value']): Constant | undefined {
  if (value === null) return { type: 'nullish' };
  const type = typeof value;
  const isPrimitive =
    type === 'string' || type === 'number' || type === 'bigint' || type === 'boolean';
  return isPrimitive ? { type, text: String(value) } : undefined;
}
