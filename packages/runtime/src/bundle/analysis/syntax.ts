// Recognizes the forms of syntax that the data flow analysis can follow.
import type { MemberExpression, Node, Property } from 'estree';

/**
 * Returns the name of a property, unless it is computed at run time, private, or sets a prototype.
 */
export function nameOf(node: MemberExpression | Property): string | undefined {
  const key = node.type === 'Property' ? node.key : node.property;
  const name = key.type === 'Identifier' && !node.computed ? key.name : constantOf(key);
  return name === '__proto__' ? undefined : name;
}

function constantOf(node: Node): string | undefined {
  if (node.type !== 'Literal') return undefined;
  const { value } = node;
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}

/**
 * Returns true if a property of an object literal is a plain value with a known name. A getter or
 * setter is not, since it can read any other property through `this`. Nor is `__proto__`, from
 * which the object could inherit a getter.
 */
export function isDataProperty(node: Property): boolean {
  return node.kind === 'init' && nameOf(node) !== undefined;
}

/** Returns the expression that a call of `callee` passes as `this`. */
export function receiverOf(callee: Node): Node | undefined {
  if (callee.type === 'ChainExpression') return receiverOf(callee.expression);
  return callee.type === 'MemberExpression' ? callee.object : undefined;
}

export function isIndex(name: string): boolean {
  return /^\d+$/.test(name);
}
