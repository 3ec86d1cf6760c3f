// The syntax tree of a module, with each node's parent and each identifier's variable.
import type { AnyNode, MemberExpression } from 'acorn';
import type { Variable } from 'eslint-scope';
import { isNode } from '../code-edits.ts';

export class Tree {
  readonly code: string;
  /** All nodes. A parent comes before its children. */
  readonly nodes: readonly AnyNode[];
  /** The variable of each identifier. A global variable has no entry. */
  readonly variables: ReadonlyMap<object, Variable>;
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #ids = new Map<unknown, number>();

  constructor(code: string, program: AnyNode, variables: ReadonlyMap<object, Variable>) {
    this.code = code;
    this.variables = variables;
    // The walk does not recurse, since generated code can be deeply nested.
    const nodes = [program];
    for (const node of nodes) {
      for (const child of Object.values(node).flat().filter(isNode)) {
        this.#parents.set(child, node);
        nodes.push(child);
      }
    }
    this.nodes = nodes;
  }

  /** Returns the nearest ancestor that is more than a pair of parentheses. */
  parentOf(node: AnyNode): AnyNode | undefined {
    const parent = this.#parents.get(node);
    return parent !== undefined && isWrapper(parent) ? this.parentOf(parent) : parent;
  }

  /** Returns the identifiers that read or assign the variable of an identifier. */
  listReferences(identifier: AnyNode): AnyNode[] {
    const references = this.variables.get(identifier)?.references ?? [];
    return references.map((each) => each.identifier as AnyNode); // acorn has made the node
  }

  /**
   * Returns a key that is equal for two spellings of one value, such as `a.b` and `(a?.b)`, or `1`
   * and `'1'`. A variable counts by its declaration, so no name can change a verdict.
   */
  keyOf(expression: AnyNode): string {
    const node = unwrap(expression);
    if (node.type === 'Literal') return JSON.stringify(String(node.value));
    if (node.type === 'ThisExpression') return 'this';
    if (node.type === 'MemberExpression')
      return `${this.keyOf(node.object)}[${JSON.stringify(nameOf(node)) ?? this.keyOf(node.property)}]`;
    if (node.type === 'CallExpression')
      return `${this.keyOf(node.callee)}(${node.arguments.map((each) => this.keyOf(each)).join()})`;
    const identity = node.type === 'Identifier' ? (this.variables.get(node) ?? node.name) : node;
    return String(this.#ids.getOrInsert(identity, this.#ids.size));
  }

  isSame(a: AnyNode, b: AnyNode): boolean {
    return this.keyOf(a) === this.keyOf(b);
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
