// Finds how a script uses an expression, by looking at the syntax around it.
import type { MemberExpression, Node } from 'estree';
import { childrenOf, type Script } from './script.ts';

/** A node in its place. In `table.get(key)`, the `outer` use of `table` is `table.get`. */
export interface Use {
  readonly node: Node;
  readonly outer: Use | undefined;
}

/** Returns the use of a node of `script`. Syntax trees have no links to parents, so it searches. */
export function useOf(target: Pick<Node, 'range'>, script: Script): Use {
  const [start = 0, end = 0] = target.range ?? [];
  const search = (node: Node, outer: Use | undefined): Use | undefined => {
    if (node === target) return { node, outer };
    if (node.range === undefined || node.range[0] > start || node.range[1] < end) return undefined;
    const use = { node, outer };
    for (const child of childrenOf(node)) {
      const found = search(child, use);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  const program = script.scopes.globalScope?.block;
  const found = program && search(program, undefined);
  if (!found) throw new Error('The node is not in the script');
  return found;
}

/** Returns true for the `a` in `a.b` or `a[b]`. */
export function isObjectOf(use: Use): use is Use & { outer: { node: MemberExpression } } {
  const parent = use.outer?.node;
  return parent?.type === 'MemberExpression' && parent.object === use.node;
}

/** Returns true for the `f` in `f()`. */
export function isCalled({ node, outer }: Use): boolean {
  return outer?.node.type === 'CallExpression' && outer.node.callee === node;
}

/** Returns true if the expression is assigned, updated or deleted. */
export function isWritten({ node, outer }: Use): boolean {
  if (outer === undefined) return false;
  const parent = outer.node;
  if (parent.type === 'ChainExpression') return isWritten(outer);
  if (parent.type === 'UnaryExpression') return parent.operator === 'delete';
  if (parent.type === 'Property')
    return parent.value === node && outer.outer?.node.type === 'ObjectPattern';
  // An assignment, a default value in a pattern and a `for` loop have their target on the left.
  if ('left' in parent)
    return parent.left === node && !['BinaryExpression', 'LogicalExpression'].includes(parent.type);
  return ['UpdateExpression', 'ArrayPattern', 'RestElement'].includes(parent.type);
}
