// Finds the operators that need a guard. One whose operands can only be harmless gets none.
import type { AnyNode, BinaryExpression, CallExpression } from 'acorn';
import type { OperatorSite } from '@lisping/runtime/host';
import type { Edit } from '../code-edits.ts';
import {
  expectsNaN,
  failsBeside,
  findNullVariables,
  hasSecondTest,
  isSelected,
  isZeroHarmless,
  testsForNull,
} from './intent.ts';
import { BINARY, type Kind } from './kinds.ts';
import { isNullish, nameOf, unwrap, type Tree } from './tree.ts';

/** An expression that becomes a call of a guard. */
export interface Guarded<Site> {
  readonly node: AnyNode;
  readonly kind: Kind;
  readonly site: Omit<Site, 'place'>;
  /** Turn the expression into the arguments of the call. */
  readonly edits: readonly Edit[];
}

/** The longest chain of variables that `isNumber` follows. */
const VARIABLES_MAX = 3;

type GuardedOperator = Guarded<OperatorSite>;

/** `nodes` are those of the user's own files. */
export function findOperators(tree: Tree, nodes: readonly AnyNode[]): GuardedOperator[] {
  const isNullVariable = findNullVariables(tree, nodes);
  const expectsNull = (operand: AnyNode): boolean =>
    isNullVariable(operand) || testsForNull(tree, operand);
  return nodes.flatMap((node): GuardedOperator | [] => {
    if (node.type === 'BinaryExpression') return guardBinary(tree, node, expectsNull) ?? [];
    if (node.type === 'CallExpression') return guardSearch(tree, node) ?? [];
    if (
      node.type === 'UnaryExpression' &&
      node.operator === '+' &&
      !isNumber(tree, node.argument)
    ) {
      const site = { operator: '+', expectsNaN: expectsNaN(tree, node, node.argument) };
      return {
        node,
        kind: 'plus',
        site,
        edits: [{ start: node.start, end: node.start + 1, text: '' }],
      };
    }
    if (
      node.type !== 'AssignmentExpression' ||
      !/^[-*/]=$/.test(node.operator) ||
      isNumber(tree, node.right)
    )
      return [];
    // `total -= null` skips the null, as a sum does.
    const site = {
      operator: node.operator,
      mayBeNull: [node.operator === '-=' || expectsNull(node.right)],
    };
    return { node: node.right, kind: 'operand', site, edits: [] };
  });
}

function guardBinary(
  tree: Tree,
  node: BinaryExpression,
  expectsNull: (operand: AnyNode) => boolean,
): GuardedOperator | undefined {
  const { operator, left, right } = node;
  if (!hasGuard(operator) || (isNumber(tree, left) && isNumber(tree, right))) return undefined;
  const start = tree.code.indexOf(operator, left.end);
  const guarded = {
    node,
    kind: BINARY[operator],
    edits: [{ start, end: start + operator.length, text: ',' }],
  };
  if (/^[=!]/.test(operator)) {
    if (isPlain(left) || isPlain(right) || hasSecondTest(tree, node, [left, right]))
      return undefined;
    return { ...guarded, site: { operator } };
  }
  const isOrdering = /^[<>]/.test(operator);
  const isExcused = (operand: AnyNode, other: AnyNode, at: number): boolean =>
    isOrdering
      ? isSelected(tree, node, other, operand) || failsBeside(tree, node, operand)
      : isZeroHarmless(tree, node, at);
  const mayBeNull = [
    expectsNull(left) || isExcused(left, right, 0),
    expectsNull(right) || isExcused(right, left, 1),
  ];
  return {
    ...guarded,
    site: { operator, mayBeNull, expectsNaN: !isOrdering && expectsNaN(tree, node, left) },
  };
}

/** Guards `list.includes(value)` and `list.indexOf(value)`. */
function guardSearch(tree: Tree, node: CallExpression): GuardedOperator | undefined {
  const {
    callee,
    arguments: [value, ...others],
  } = node;
  if (callee.type !== 'MemberExpression' || callee.computed || callee.object.type === 'Super')
    return undefined;
  const kind = nameOf(callee);
  if ((kind !== 'includes' && kind !== 'indexOf') || value === undefined || others.length > 0)
    return undefined;
  if (value.type === 'SpreadElement' || isPlain(value) || mayShortCircuit(node)) return undefined;
  if (hasSecondTest(tree, node, [callee.object, value])) return undefined;
  const edits = [
    { start: callee.object.end, end: tree.code.indexOf('(', callee.end) + 1, text: ',' },
    { start: node.end - 1, end: node.end, text: '' },
  ];
  return { node, kind, site: { operator: `${kind}()` }, edits };
}

/** Returns true if a `?.` in a chain may skip its last link. A guard would evaluate that link. */
export function mayShortCircuit(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || mayShortCircuit(node.object);
  return node.type === 'CallExpression' && (node.optional || mayShortCircuit(node.callee));
}

function hasGuard(operator: string): operator is keyof typeof BINARY {
  return Object.hasOwn(BINARY, operator);
}

/**
 * Returns true for an expression whose value is a number or a bigint, whatever its operands, and
 * for a local variable that gets only such values. Most of a tight loop then needs no guard.
 */
function isNumber(tree: Tree, expression: AnyNode, assumed: readonly string[] = []): boolean {
  const node = unwrap(expression);
  if (node.type === 'Literal') return typeof node.value === 'number';
  if (node.type === 'UnaryExpression') return /^[-+~]$/.test(node.operator);
  if (node.type === 'MemberExpression') return nameOf(node) === 'length';
  if (node.type === 'BinaryExpression') {
    if (node.operator === '+')
      return isNumber(tree, node.left, assumed) && isNumber(tree, node.right, assumed);
    return /^([-*/%&|^]|\*\*|<<|>>>?)$/.test(node.operator);
  }
  if (node.type !== 'Identifier') return node.type === 'UpdateExpression';
  const { name } = node;
  if (name === 'Infinity' || assumed.includes(name)) return true;
  if (assumed.length === VARIABLES_MAX) return false;
  const isNamed = (target: AnyNode): boolean =>
    target.type === 'Identifier' && target.name === name;
  const neighbors = tree.listNeighbors(node);
  const declared = neighbors.flatMap((each) =>
    each.type === 'VariableDeclarator' && isNamed(each.id) ? [each.init] : [],
  );
  const assigned = neighbors.flatMap((each) =>
    each.type === 'AssignmentExpression' && isNamed(each.left) ? [each.right] : [],
  );
  return (
    declared.length > 0 &&
    [...declared, ...assigned].every((value) => value && isNumber(tree, value, [...assumed, name]))
  );
}

/** Returns true for an expression that is neither an object, nor a number or a time in any type. */
function isPlain(expression: AnyNode): boolean {
  const node = unwrap(expression);
  if (node.type === 'UnaryExpression') return !/^[-+~]$/.test(node.operator);
  if (node.type !== 'Literal') return false;
  return (
    isNullish(node) ||
    typeof node.value === 'boolean' ||
    (typeof node.value === 'string' && !/^-?\d/.test(node.value))
  );
}
