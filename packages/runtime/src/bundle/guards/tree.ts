// The syntax tree of a bundle, with each node's parent and text.
import type { AnyNode, MemberExpression } from 'acorn';
import { isNode } from '../code-edits.ts';

export class Tree {
  readonly code: string;
  /** All nodes. A parent comes before its children. */
  readonly nodes: readonly AnyNode[];
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #bodies = new Map<AnyNode, readonly AnyNode[]>();

  constructor(code: string, program: AnyNode) {
    this.code = code;
    this.nodes = this.#walk(program);
  }

  /** Returns the nearest ancestor that is more than a pair of parentheses. */
  parentOf(node: AnyNode): AnyNode | undefined {
    const parent = this.#parents.get(node);
    return parent !== undefined && isWrapper(parent) ? this.parentOf(parent) : parent;
  }

  /** Returns a text that is equal for `a.b`, `a?.b` and `(a.b)`. */
  textOf(node: AnyNode): string {
    const { start, end } = unwrap(node);
    return this.code.slice(start, end).replaceAll('?.', '.');
  }

  /** Returns the nodes of the innermost function around a node, or else of its statement. */
  listNeighbors(node: AnyNode): readonly AnyNode[] {
    let scope = node;
    for (
      let parent = this.#parents.get(scope);
      parent !== undefined;
      parent = this.#parents.get(scope)
    ) {
      if (isFunction(scope) || parent.type === 'Program') break;
      scope = parent;
    }
    return this.#bodies.getOrInsertComputed(scope, () => this.#walk(scope));
  }

  /** Returns a node and all that are inside it. */
  listInside(outer: AnyNode): AnyNode[] {
    return this.listNeighbors(outer).filter((node) => contains(outer, node));
  }

  /** It does not recurse, since generated code can be deeply nested. */
  #walk(root: AnyNode): AnyNode[] {
    const nodes = [root];
    for (const node of nodes) {
      for (const child of Object.values(node).flat().filter(isNode)) {
        this.#parents.set(child, node);
        nodes.push(child);
      }
    }
    return nodes;
  }
}

/** Returns the expression inside parentheses, or inside the node that ends an optional chain. */
export function unwrap(node: AnyNode): AnyNode {
  return isWrapper(node) ? unwrap(node.expression) : node;
}

export function contains(outer: AnyNode, inner: AnyNode): boolean {
  return inner.start >= outer.start && inner.end <= outer.end;
}

/** Returns the name in `a.name` or `a['name']`. */
export function nameOf({ property, computed }: MemberExpression): string | undefined {
  if (!computed) return property.type === 'Identifier' ? property.name : undefined;
  return property.type === 'Literal' && typeof property.value === 'string'
    ? property.value
    : undefined;
}

/** Returns true for `null` and `undefined`, which esbuild writes as `void 0`. */
export function isNullish(node: AnyNode): boolean {
  return node.type === 'Literal'
    ? node.raw === 'null'
    : node.type === 'UnaryExpression' && node.operator === 'void';
}

function isWrapper(
  node: AnyNode,
): node is Extract<AnyNode, { type: 'ParenthesizedExpression' | 'ChainExpression' }> {
  return node.type === 'ParenthesizedExpression' || node.type === 'ChainExpression';
}

export function isFunction({ type }: AnyNode): boolean {
  return type.startsWith('Function') || type === 'ArrowFunctionExpression';
}
