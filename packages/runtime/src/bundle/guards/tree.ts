// The syntax tree of a module, with each node's parent and each identifier's variable.
import type { AnyNode, MemberExpression } from 'acorn';
import type { Variable } from 'eslint-scope';
import { isNode } from '../code-edits.ts';

const TRIVIA = /(?:\s+|\/\/.*|\/\*[^]*?\*\/)*/y;

export class Tree {
  readonly code: string;
  /** All nodes. A parent comes before its children. */
  readonly nodes: readonly AnyNode[];
  /** The variable of each identifier. A global variable has no entry. */
  readonly variables: ReadonlyMap<object, Variable>;
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #keys = new Map<AnyNode, number>();
  readonly #identities = new Map<unknown, number>();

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

  /** Returns the offset of the first token from `offset` on. An imported module has comments. */
  findToken(offset: number): number {
    TRIVIA.lastIndex = offset;
    TRIVIA.test(this.code);
    return TRIVIA.lastIndex;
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
  keyOf(expression: AnyNode): number {
    const node = unwrap(expression);
    return this.#keys.getOrInsertComputed(node, () => {
      const identity = this.#identify(node);
      return this.#identities.getOrInsert(identity, this.#identities.size);
    });
  }

  #identify(node: AnyNode): unknown {
    const join = (head: string, parts: readonly AnyNode[]): string =>
      `${head} ${parts.map((part) => this.keyOf(part)).join()}`;
    if (node.type === 'Identifier') return this.variables.get(node) ?? `global ${node.name}`;
    if (node.type === 'PrivateIdentifier') return `#${node.name}`;
    if (node.type === 'Literal') return `literal ${String(node.value)}`;
    if (node.type === 'ThisExpression') return 'this';
    if (node.type === 'CallExpression') return join('()', [node.callee, ...node.arguments]);
    if (node.type === 'BinaryExpression' || node.type === 'LogicalExpression')
      return join(node.operator, [node.left, node.right]);
    if (node.type !== 'MemberExpression') return node;
    const name = nameOf(node);
    return name === undefined
      ? join('[]', [node.object, node.property])
      : join(`.${name}`, [node.object]);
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

/** Returns `name` for the callee `a.name`, and an empty text for one that is no method. */
export function methodOf(callee: AnyNode): string {
  const node = unwrap(callee);
  return (node.type === 'MemberExpression' && nameOf(node)) || '';
}

/** Returns the last statement of a block, or any other node as it is. */
export function lastStatementOf(node: AnyNode): AnyNode {
  return node.type === 'BlockStatement' ? (node.body.at(-1) ?? node) : node;
}

/** Returns the value of a branch: that of its `return`, or the branch itself. */
export function resultOf(branch: AnyNode): AnyNode {
  const last = lastStatementOf(branch);
  return last.type === 'ReturnStatement' ? (last.argument ?? last) : last;
}

export function findNextStatement(tree: Tree, statement: AnyNode): AnyNode | undefined {
  const block = tree.parentOf(statement);
  if (block?.type !== 'BlockStatement') return undefined;
  return block.body.find(({ start }) => start > statement.start);
}
