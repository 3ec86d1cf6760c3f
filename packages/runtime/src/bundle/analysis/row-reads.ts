// Finds the parts of its row that a user's function reads, so that Lisping can warn of a column
// that the row lacks.
//
// For example, `([sale, shop]) => isOpen(shop) && sale.price > 0` reads ['0', 'price']. The part
// ['1'] is uncertain, because `isOpen` may add a column to the shop, or test whether the shop has
// one.
import type { RowReads } from '@lisping/core';
import type { Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { RowParts } from './row-parts.ts';
import {
  allowedAt,
  childrenOf,
  parseFunction,
  type Script,
  type SourceFunction,
} from './script.ts';

/** The answer for a function that may do anything with its row. */
export const UNKNOWN_READS: RowReads = { paths: [], uncertain: [[]], withFallback: [] };

/**
 * The answers for each function, by the index of the row. A property test compiles a program
 * hundreds of times.
 */
const answers = new WeakMap<SourceFunction, RowReads[]>();

/** Implements `SourceAnalyzer.readsIn`. */
export function readsIn(f: object, at: number): RowReads {
  const parsed = parseFunction(f);
  if (parsed === undefined) return UNKNOWN_READS;
  const known = answers.getOrInsert(parsed, []);
  known[at] ??= isOpaque(parsed) ? UNKNOWN_READS : findReads(parsed, at);
  return known[at];
}

function findReads({ node: { params, body }, script }: SourceFunction, at: number): RowReads {
  const parts = new RowParts(script);
  const paths: (readonly string[])[] = [];
  const uncertain: (readonly string[])[] = [];
  const withFallback: (readonly string[])[] = [];
  const context = new RowParts(script);
  for (const pattern of params.slice(at + 1, at + 2)) context.bind(pattern, []);
  const visit = (node: Node, isHandedOn: boolean): void => {
    if (node.type === 'VariableDeclarator' && node.init) {
      const initial = parts.pathOf(node.init);
      if (initial !== undefined) parts.bind(node.id, initial);
      visit(node.init, initial === undefined);
      return;
    }
    const path = parts.pathOf(node);
    if (path !== undefined && !allowedAt(script, node).includes('LISPING_W_MISSING_COLUMN'))
      paths.push(path);
    if (path !== undefined && isHandedOn) uncertain.push(path);
    for (const target of changedOrProbedBy(node)) {
      const owner = parts.pathOf(target)?.slice(0, -1);
      if (owner !== undefined) uncertain.push(owner);
    }
    for (const operand of [
      ...listOperandsWithFallback(node),
      ...listTestedBeforeUse(node, parts),
    ]) {
      const optional = parts.pathOf(operand);
      if (optional !== undefined) withFallback.push(optional);
    }
    if (branchesOnSetting(node, script, context)) uncertain.push([]);
    for (const child of childrenOf(node)) visit(child, handsOn(node, child) ?? isHandedOn);
  };
  const row = params[at];
  if (row !== undefined) parts.bind(row, []);
  visit(body, false);
  return { paths, uncertain: [...uncertain, ...parts.untracked], withFallback };
}

/**
 * Returns whether the value of `child` goes where the search cannot follow, or undefined if it goes
 * where `node` does.
 */
function handsOn(node: Node, child: Node): boolean | undefined {
  if (node.type === 'BinaryExpression') return node.operator === 'in';
  if (node.type === 'MemberExpression' || ('test' in node && node.test === child)) return false;
  // The nodes with these properties are calls, assignments, defaults, loops over a value, and
  // tagged templates.
  const isReceiver = 'callee' in node || 'right' in node || 'tag' in node;
  return isReceiver && node.type !== 'LogicalExpression' ? true : undefined;
}

/**
 * Returns the operands that a node assigns, deletes, calls as a method, or tests for being
 * undefined.
 */
function changedOrProbedBy(node: Node): readonly Node[] {
  if (node.type === 'CallExpression') return [node.callee];
  if (node.type === 'UpdateExpression' || node.type === 'RestElement') return [node.argument];
  if (node.type === 'UnaryExpression')
    return ['delete', 'typeof'].includes(node.operator) ? [node.argument] : [];
  if (node.type === 'BinaryExpression')
    return childrenOf(node).some(isUndefined) ? childrenOf(node) : [];
  if (node.type === 'ArrayPattern') return childrenOf(node);
  if (node.type === 'ObjectPattern') return node.properties.flatMap(childrenOf);
  return 'left' in node && node.type !== 'LogicalExpression' ? [node.left] : [];
}

/**
 * Returns the operands for which a node has a fallback: the `a` of `a ?? b` or `a?.b`, for example.
 */
function listOperandsWithFallback(node: Node): readonly Node[] {
  if (node.type === 'MemberExpression') return node.optional ? [node.object] : [];
  if (node.type === 'LogicalExpression' && node.operator !== '&&')
    return node.left.type === 'LogicalExpression' ? [node.left.right] : [node.left];
  if (node.type !== 'BinaryExpression' || !['==', '!='].includes(node.operator)) return [];
  const sides = childrenOf(node);
  return sides.some((side) => side.type === 'Literal' && side.raw === 'null') ? sides : [];
}

/**
 * Returns the parts of the row that a branch tests before it uses them, as in
 * `row.tags && row.tags.length` or `Array.isArray(row.tags) ? row.tags.length : 0`.
 */
function listTestedBeforeUse(node: Node, parts: RowParts): Node[] {
  const isBranch =
    'alternate' in node || (node.type === 'LogicalExpression' && node.operator === '&&');
  if (!isBranch) return [];
  const [test, ...branches] = childrenOf(node);
  const uses = (inner: Node, path: string): boolean =>
    parts.pathOf(inner)?.join() === path || childrenOf(inner).some((each) => uses(each, path));
  return (test === undefined ? [] : listTested(test)).filter((tested) => {
    const path = parts.pathOf(tested)?.join();
    return path !== undefined && branches.some((branch) => uses(branch, path));
  });
}

/** Adds to `tested` the values whose presence a condition may test, and returns it. */
function listTested(test: Node, tested: Node[] = []): Node[] {
  if (test.type === 'CallExpression') tested.push(...test.arguments);
  else if (test.type !== 'LogicalExpression' && test.type !== 'UnaryExpression') tested.push(test);
  else for (const operand of childrenOf(test)) listTested(operand, tested);
  return tested;
}

/** Returns true for `undefined`, and for `void 0`, which a bundler writes in its place. */
function isUndefined(node: Node): boolean {
  if (node.type === 'UnaryExpression') return node.operator === 'void';
  return node.type === 'Identifier' && node.name === 'undefined';
}

/**
 * Returns true for a branch such as `hasTax ? row.tax : 0`. The same outer variable, or parameter
 * of the `context`, may have chosen the schema.
 */
function branchesOnSetting(node: Node, script: Script, context: RowParts): boolean {
  const isOuter = (each: Node): boolean =>
    context.pathOf(each)?.join() === 'parameter' ||
    (!script.variables.has(each) && childrenOf(each).every(isOuter));
  if (node.type === 'LogicalExpression')
    return isOuter(node.left) || (node.operator === '&&' && isOuter(node.right));
  if (node.type === 'SwitchStatement') return isOuter(node.discriminant);
  return 'alternate' in node && isOuter(node.test);
}
