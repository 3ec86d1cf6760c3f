// Finds out whether a program is prepared for the values to which a guard would object. The same
// two values are a mistake in `a !== b`, but not in `a === b || a.compare(b) === 0`, so only the
// code around an operator can tell. Everything here can only excuse a program, and never stop one.
import type { AnyNode, BinaryExpression, LogicalExpression } from 'acorn';
import { Decimal } from '@lisping/core';
import { contains, isFunction, isNullish, nameOf, unwrap, type Tree } from './tree.ts';

const COMPARISON = /^([=!]==?|[<>]=?)$/;
/** The methods of a Decimal that tell its value. The others compute a new Decimal. */
const VALUE_METHOD = /^(compare|to[A-Z])/;

/**
 * Returns true if the function tests both operands of an equality a second time. The first test is
 * then a shortcut, or one of two for a value that has either of two types.
 */
export function hasSecondTest(
  tree: Tree,
  test: AnyNode,
  operands: readonly [AnyNode, AnyNode],
): boolean {
  const a = unwrap(operands[0]);
  const b = unwrap(operands[1]);
  const others = tree.listNeighbors(test).filter((node) => !contains(test, node));
  const listUses = (operand: AnyNode): AnyNode[] =>
    others.filter((node) => isSame(tree, node, operand));
  return [[a, b] as const, [b, a] as const].some(([one, other]) => {
    // `value === +value` and `timestamp(text) === text` ask for the type or the spelling.
    if (one.type !== 'Literal' && mentions(tree, other, one)) return true;
    // The sum of no Decimals is the number 0, which `total === 0 ? … : total.plus(…)` tells apart.
    if (
      other.type === 'Literal' &&
      other.value === 0 &&
      listUses(one).some((use) => tree.parentOf(use)?.type === 'MemberExpression')
    )
      return true;
    // The second test of `flag === 1` has the literal '1'.
    const isOtherTested =
      other.type === 'Literal'
        ? others.some(
            (node) => node.type === 'Literal' && String(node.value) === String(other.value),
          )
        : listUses(other).some((use) => isTested(tree, use));
    return isOtherTested && listUses(one).some((use) => isTested(tree, use));
  });
}

/**
 * Returns true if an expression is compared, converted, or given to a call whose result is used.
 */
function isTested(tree: Tree, node: AnyNode): boolean {
  const parent = tree.parentOf(node);
  if (parent?.type === 'UnaryExpression') return parent.operator === '+';
  if (parent?.type === 'BinaryExpression')
    return (
      (COMPARISON.test(parent.operator) || parent.operator === '-') &&
      ![parent.left, parent.right].some(isNullish)
    );
  const call = parent?.type === 'MemberExpression' ? tree.parentOf(parent) : parent;
  if (call?.type !== 'CallExpression' || tree.parentOf(call)?.type === 'ExpressionStatement')
    return false;
  const method = (call.callee.type === 'MemberExpression' && nameOf(call.callee)) || '';
  return !Object.hasOwn(Decimal.prototype, method) || VALUE_METHOD.test(method);
}

/** Returns true if the program expects NaN, as in `isNaN(+text)` or `+text || text`. */
export function expectsNaN(tree: Tree, operation: AnyNode, operand: AnyNode): boolean {
  const parent = tree.parentOf(operation);
  if (
    parent?.type === 'LogicalExpression' &&
    parent.operator === '||' &&
    !contains(parent.right, operation) &&
    mentions(tree, parent.right, operand)
  )
    return true;
  const isTest = (node: AnyNode): boolean =>
    node.type === 'Identifier' && /^is(NaN|Finite|(Safe)?Integer)$/.test(node.name);
  return tree.listNeighbors(operation).some(isTest);
}

/** Returns a test for the variables to which the program assigns null, as in `let best = null`. */
export function findNullVariables(
  tree: Tree,
  nodes: readonly AnyNode[],
): (operand: AnyNode) => boolean {
  const targets = nodes.flatMap((node) => {
    const [target, value] = splitAssignment(node);
    return target?.type === 'Identifier' && value && isNullish(value) ? [target] : [];
  });
  return (operand) =>
    targets.some((target) => {
      if (!isSame(tree, target, operand)) return false;
      const [scope = target] = tree.listNeighbors(target);
      return !isFunction(scope) || contains(scope, operand);
    });
}

/** Returns true if the function compares an operand with null, even after it has used it. */
export function testsForNull(tree: Tree, operand: AnyNode): boolean {
  return tree.listNeighbors(operand).some((node) => {
    const parent = tree.parentOf(node);
    if (parent?.type !== 'BinaryExpression' || !/^[=!]=/.test(parent.operator)) return false;
    return [parent.left, parent.right].some(isNullish) && isSame(tree, node, operand);
  });
}

/** Returns true if a null fails another part of the same `&&`, as in `x <= 10 && x >= 1`. */
export function failsBeside(tree: Tree, comparison: AnyNode, operand: AnyNode): boolean {
  const isAnd = (node?: AnyNode): node is LogicalExpression =>
    node?.type === 'LogicalExpression' && node.operator === '&&';
  const failsForNull = (part: AnyNode): boolean => {
    const node = unwrap(part);
    if (isAnd(node)) return failsForNull(node.left) || failsForNull(node.right);
    if (node === comparison) return false;
    if (node.type === 'CallExpression')
      return node.arguments.some((each) => isSame(tree, each, operand));
    if (node.type !== 'BinaryExpression') return isSame(tree, node, operand);
    const bound =
      isSame(tree, node.left, operand) && node.right.type === 'Literal'
        ? Number(node.right.value)
        : NaN;
    return (node.operator === '>' && bound >= 0) || (node.operator === '>=' && bound > 0);
  };
  let whole = comparison;
  for (let parent = tree.parentOf(whole); isAnd(parent); parent = tree.parentOf(whole))
    whole = parent;
  return failsForNull(whole);
}

/**
 * Returns true if a comparison that holds selects `operand`, as `if (x > best) best = x` selects
 * `x`. A null on the `other` side then loses, as it does in SQL's `MAX`.
 */
export function isSelected(
  tree: Tree,
  comparison: BinaryExpression,
  operand: AnyNode,
  other: AnyNode,
): boolean {
  let choice = tree.parentOf(comparison);
  while (choice?.type === 'LogicalExpression') choice = tree.parentOf(choice);
  if (choice?.type !== 'IfStatement' && choice?.type !== 'ConditionalExpression') return false;
  const listNames = (node: AnyNode): Set<string> =>
    new Set(tree.listInside(node).flatMap((each) => (each.type === 'Identifier' ? each.name : [])));
  // `best = row` also selects `row.score`, or `score(row)`.
  const own = listNames(operand).difference(listNames(other));
  // In `if (x <= best) continue`, the code that follows selects the other side.
  if (/^\{?\s*(continue|return);?\s*\}?$/.test(tree.textOf(choice.consequent)))
    return tree
      .listNeighbors(comparison)
      .some((node) => node.type === 'AssignmentExpression' && isSame(tree, node.left, other));
  return !own.isDisjointFrom(listNames(choice.consequent));
}

/**
 * Returns true if a result of 0 has the effect that a null has in SQL: as a term of a sum, or
 * before a fallback. `operation` is `*`, `/` or `-`, of which the operand at this index may be
 * null.
 */
export function isZeroHarmless(tree: Tree, operation: BinaryExpression, at: number): boolean {
  // The first parameter of a fold is its sum so far.
  const [scope] = tree.listNeighbors(operation);
  const isSum = (node: AnyNode): boolean =>
    scope !== undefined &&
    'params' in scope &&
    scope.params.length > 1 &&
    isSame(tree, scope.params[0]!, node);
  if (operation.operator === '-') return at === 1 && isSum(operation.left);
  if (operation.operator === '/' && at === 1) return false;
  const parent = tree.parentOf(operation);
  if (parent?.type === 'AssignmentExpression') return /^[-+]=$/.test(parent.operator);
  if (parent?.type === 'LogicalExpression')
    return parent.operator === '||' && contains(parent.left, operation);
  if (parent?.type !== 'BinaryExpression') return false;
  if (parent.operator === '+') return isSum(parent.left);
  return (
    /^[-*/]$/.test(parent.operator) &&
    isZeroHarmless(tree, parent, contains(parent.left, operation) ? 0 : 1)
  );
}

function mentions(tree: Tree, expression: AnyNode, operand: AnyNode): boolean {
  return tree.listInside(expression).some((node) => isSame(tree, node, operand));
}

function splitAssignment(node: AnyNode): [target?: AnyNode, value?: AnyNode | null | undefined] {
  if (node.type === 'VariableDeclarator') return [node.id, node.init];
  const isAssignment = node.type === 'AssignmentExpression' || node.type === 'AssignmentPattern';
  return isAssignment ? [node.left, node.right] : [];
}

function isSame(tree: Tree, node: AnyNode, operand: AnyNode): boolean {
  return node.type === unwrap(operand).type && tree.textOf(node) === tree.textOf(operand);
}
