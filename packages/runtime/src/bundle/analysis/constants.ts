// Recognizes an expression whose value the source alone decides, so that every task is sure to see
// the same value. For example, `ID` is one after `const ID = -5`, but not after
// `const ID = Number(process.env.ID)`.
import type { Node } from 'estree';
import { fixedValueOf } from './bindings.ts';
import { mayBeGlobal } from './locator.ts';
import type { Script } from './script.ts';

/** Returns true for a literal, and for a variable that always holds one. */
export function isLiteral(node: Node, script: Script): boolean {
  const variable = script.variables.get(node);
  if (variable !== undefined && mayBeGlobal(variable, script)) return false;
  const value = variable === undefined ? node : fixedValueOf(variable);
  const isNegated = value?.type === 'UnaryExpression' && value.operator === '-';
  return (isNegated ? value.argument : value)?.type === 'Literal';
}
