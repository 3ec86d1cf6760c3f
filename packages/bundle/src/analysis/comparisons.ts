// Finds where a user's function compares a part of its row (its first argument) with a constant, so that Lisping can
// warn of a mistake such as a misspelled timestamp. For `(row) => '2026-03-01' <= row.order.at`, the result is `{ path:
// ['order', 'at'], operator: '>=', constant: '2026-03-01' }`.
//
// The search does not follow calls into other functions. It omits any doubtful case, to avoid false warnings.
import { types } from 'node:util';
import { EXAMPLE_RESULT, type Comparison } from '@lisping/core';
import type { Variable } from 'eslint-scope';
import type { MemberExpression, Node, Property } from 'estree';
import { inspectFunction, type InspectedFunction } from './inspector.ts';
import { childrenOf, parseFunction, type Script } from './script.ts';

/** The property names and array indexes that lead from the row to one of its parts. */
type Path = readonly string[];
type Operator = Comparison['operator'];

/** Each operator as it is reported if the row's part stands on its left, and on its right. */
const OPERATORS: Readonly<Record<string, readonly [Operator, Operator] | undefined>> = {
  '===': ['===', '==='],
  '!==': ['===', '==='],
  '==': ['===', '==='],
  '!=': ['===', '==='],
  '<': ['<', '>'],
  '<=': ['<=', '>='],
  '>': ['>', '<'],
  '>=': ['>=', '<='],
};

/** A comparison that is reported if `part` turns out to be a part of the row, and `other` a constant. */
interface Candidate {
  readonly part: Node;
  readonly operator: Operator;
  readonly other: Node;
}

/** Returns the comparisons that `f` makes of the wanted parts of its row. Implements `SourceAnalyzer.comparisonsIn`. */
export function comparisonsIn(f: object, isWanted: (path: Path) => boolean): Comparison[] {
  const parsed = parseFunction(f);
  const [row] = parsed?.node.params ?? [];
  if (parsed === undefined || row === undefined) return [];
  const parts = new RowParts(parsed.script);
  parts.bind(row, []);
  let inspected: InspectedFunction | undefined;
  const capturedValueOf = (name: string): unknown => {
    inspected ??= inspectFunction(f);
    const scope = inspected?.scopes.find(({ object }) => Object.hasOwn(object, name));
    return scope && Object.getOwnPropertyDescriptor(scope.object, name)?.value;
  };
  const constantOf = (node: Node): unknown => {
    if (node.type === 'Literal') return node.value;
    if (node.type === 'TemplateLiteral' && node.expressions.length === 0)
      return node.quasis[0]?.value.cooked;
    if (node.type === 'MemberExpression') return propertyOf(constantOf(node.object), nameOf(node));
    // A bundler calls an imported function as `(0, module.name)()`.
    if (node.type === 'SequenceExpression') return node.expressions.map(constantOf).at(-1);
    const isCaptured = node.type === 'Identifier' && !parsed.script.variables.has(node);
    return isCaptured ? capturedValueOf(node.name) : undefined;
  };
  const textOf = (node: Node): Pick<Comparison, 'constant' | 'call'> | undefined => {
    if (node.type === 'CallExpression')
      return exampleResultOf(node.callee, constantOf(node.callee));
    const constant = constantOf(node);
    return typeof constant === 'string' ? { constant } : undefined;
  };

  const found: Comparison[] = [];
  const visit = (node: Node): void => {
    const initial =
      node.type === 'VariableDeclarator' && node.init ? parts.pathOf(node.init) : undefined;
    if (node.type === 'VariableDeclarator' && initial !== undefined) parts.bind(node.id, initial);
    for (const { part, operator, other } of candidatesAt(node)) {
      const path = parts.pathOf(part);
      if (path === undefined || !isWanted(path)) continue;
      const text = textOf(other);
      if (text !== undefined) found.push({ path, operator, ...text });
    }
    childrenOf(node).forEach(visit);
  };
  visit(parsed.node.body);
  return found;
}

/** Reads a property without running the user's code, which a getter or a proxy could have. */
function propertyOf(owner: unknown, name: string | undefined): unknown {
  if (typeof owner !== 'object' || owner === null || types.isProxy(owner) || name === undefined)
    return undefined;
  return Object.getOwnPropertyDescriptor(owner, name)?.value;
}

/**
 * Returns an example of a call's result, if all results of the function have one format, as those of `toISOString()`
 * and `timestamp()` do. `value` is the function that `callee` refers to, if known.
 */
function exampleResultOf(
  callee: Node,
  value: unknown,
): Pick<Comparison, 'constant' | 'call'> | undefined {
  if (callee.type === 'MemberExpression' && nameOf(callee) === 'toISOString')
    return { constant: new Date(0).toISOString(), call: 'toISOString' };
  if (typeof value !== 'function' || !(EXAMPLE_RESULT in value)) return undefined;
  return { constant: String(value[EXAMPLE_RESULT]), call: value.name };
}

/** Returns the ways to read a node as the comparison of a row's part with something else. */
function candidatesAt(node: Node): Candidate[] {
  if (node.type === 'BinaryExpression') {
    const operators = OPERATORS[node.operator];
    if (operators === undefined) return [];
    return [
      { part: node.left, operator: operators[0], other: node.right },
      { part: node.right, operator: operators[1], other: node.left },
    ];
  }
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
  const [prefix, position] = node.arguments;
  if (nameOf(node.callee) !== 'startsWith' || prefix === undefined || position !== undefined)
    return [];
  return [{ part: node.callee.object, operator: 'startsWith', other: prefix }];
}

/** Tracks the variables that hold a part of the row. After `const { at } = row.order`, `at` holds `['order', 'at']`. */
class RowParts {
  readonly #script: Script;
  readonly #paths = new Map<Variable | undefined, Path>();

  constructor(script: Script) {
    this.#script = script;
  }

  /** Records that a pattern receives the part at `path`. A variable that is assigned again is left out. */
  bind(pattern: Node, path: Path): void {
    if (pattern.type === 'Identifier') {
      const variable = this.#script.variables.get(pattern);
      const isFixed = variable?.references.every((each) => !each.isWrite() || each.init === true);
      if (isFixed === true) this.#paths.set(variable, path);
    } else if (pattern.type === 'ArrayPattern') {
      for (const [at, item] of pattern.elements.entries())
        if (item !== null) this.bind(item, [...path, String(at)]);
    } else if (pattern.type === 'ObjectPattern') {
      for (const property of pattern.properties) {
        if (property.type !== 'Property') continue;
        const name = nameOf(property);
        if (name !== undefined) this.bind(property.value, [...path, name]);
      }
    }
  }

  /** Returns the path of an expression such as `row.order.at`, or undefined if it is not a known part of the row. */
  pathOf(node: Node): Path | undefined {
    if (node.type === 'Identifier') return this.#paths.get(this.#script.variables.get(node));
    if (node.type === 'ChainExpression') return this.pathOf(node.expression);
    if (node.type !== 'MemberExpression') return undefined;
    const outer = this.pathOf(node.object);
    const name = nameOf(node);
    return outer === undefined || name === undefined ? undefined : [...outer, name];
  }
}

/** Returns the name of a property, unless it is computed at run time. */
export function nameOf(node: MemberExpression | Property): string | undefined {
  const key = node.type === 'Property' ? node.key : node.property;
  if (key.type === 'Literal') return String(key.value);
  return key.type === 'Identifier' && !node.computed ? key.name : undefined;
}
