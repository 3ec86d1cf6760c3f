// Finds the operators that need a guard. One whose operands can only be harmless gets none.
import type { AnyNode, BinaryExpression, CallExpression } from 'acorn';
import type { Variable } from 'eslint-scope';
import type { OperatorSite } from '@lisping/runtime/host';
import type { Edit } from '../code-edits.ts';
import { expectsNaN, findDecidingNulls, isReplaced, isZeroHarmless } from './excuses.ts';
import { BINARY, type Kind } from '../guard-kinds.ts';
import { isNullish, nameOf, unwrap, type Tree } from './tree.ts';
import { ValueTests } from './value-tests.ts';

/** An expression that becomes a call of a guard. */
export interface Guarded<Site> {
  readonly node: AnyNode;
  readonly kind: Kind;
  readonly site: Omit<Site, 'place'>;
  /** Turn the expression into the arguments of the call. */
  readonly edits: readonly Edit[];
}

type GuardedOperator = Guarded<OperatorSite>;

/** A module, and what is known of its expressions. */
interface Module {
  readonly tree: Tree;
  readonly valueTests: ValueTests;
  /** The result of `findDecidingNulls`, by the chain. */
  readonly decidingNulls: Map<AnyNode, Set<number>>;
  /** Whether an expression or a variable is always a number. */
  readonly numbers: Map<AnyNode | Variable, boolean>;
}

/** `nodes` are those of the user's own files. */
export function findOperators(tree: Tree, nodes: readonly AnyNode[]): GuardedOperator[] {
  const valueTests = new ValueTests(tree, nodes);
  const module: Module = { tree, valueTests, decidingNulls: new Map(), numbers: new Map() };
  // In the order of their declarations, a long chain of variables needs no deep recursion.
  for (const node of nodes) if (node.type === 'VariableDeclarator') isNumber(module, node.id);
  return nodes.flatMap((node): GuardedOperator | [] => {
    if (node.type === 'BinaryExpression') return guardBinary(module, node) ?? [];
    if (node.type === 'CallExpression') return guardSearch(module, node) ?? [];
    if (
      node.type === 'UnaryExpression' &&
      node.operator === '+' &&
      !isNumber(module, node.argument)
    ) {
      const site = { operator: '+', expectsNaN: expectsNaN(tree, node) };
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
      isNumber(module, node.right)
    )
      return [];
    // `total -= null` skips the null, as a sum does.
    const site = { operator: node.operator, mayBeNull: [node.operator === '-='] };
    return { node: node.right, kind: 'operand', site, edits: [] };
  });
}

function guardBinary(module: Module, node: BinaryExpression): GuardedOperator | undefined {
  const { tree, valueTests, decidingNulls } = module;
  const { operator, left, right } = node;
  if (!hasGuard(operator) || (isNumber(module, left) && isNumber(module, right))) return undefined;
  const start = tree.findToken(left.end);
  const guarded = {
    node,
    kind: BINARY[operator],
    edits: [{ start, end: start + operator.length, text: ',' }],
  };
  if (/^[=!]/.test(operator)) {
    if (isPlain(left) || isPlain(right) || valueTests.hasSecondTest(node, left, right))
      return undefined;
    return { ...guarded, site: { operator } };
  }
  if (!/^[<>]/.test(operator)) {
    const mayBeNull = [0, 1].map((at) => isZeroHarmless(tree, node, at));
    return { ...guarded, site: { operator, mayBeNull, expectsNaN: expectsNaN(tree, node) } };
  }
  const chains = valueTests.listChains(node);
  const condition = chains.at(-1) ?? node;
  const deciding = chains.map((chain) =>
    decidingNulls.getOrInsertComputed(chain, () => findDecidingNulls(tree, chain)),
  );
  const mayBeNull = (operand: AnyNode, other: AnyNode): boolean =>
    deciding.some((keys) => keys.has(tree.keyOf(operand))) ||
    isReplaced(tree, condition, operand, other);
  const site = { operator, mayBeNull: [mayBeNull(left, right), mayBeNull(right, left)] };
  return { ...guarded, site };
}

/** Guards `list.includes(value)` and `list.indexOf(value)`. */
function guardSearch(
  { tree, valueTests }: Module,
  node: CallExpression,
): GuardedOperator | undefined {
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
  if (valueTests.hasSecondTest(node, callee.object, value)) return undefined;
  const edits = [
    { start: callee.object.end, end: tree.findToken(callee.end) + 1, text: ',' },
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
 * for a variable that gets only such values. Most of a tight loop then needs no guard.
 */
function isNumber(module: Module, expression: AnyNode): boolean {
  const node = unwrap(expression);
  if (node.type === 'Literal') return typeof node.value === 'number';
  if (node.type === 'UnaryExpression') return /^[-+~]$/.test(node.operator);
  if (node.type === 'MemberExpression') return nameOf(node) === 'length';
  if (node.type === 'BinaryExpression') {
    if (node.operator !== '+') return /^([-*/%&|^]|\*\*|<<|>>>?)$/.test(node.operator);
    return module.numbers.getOrInsertComputed(
      node,
      () => isNumber(module, node.right) && isNumber(module, node.left),
    );
  }
  if (node.type !== 'Identifier') return node.type === 'UpdateExpression';
  const variable = module.tree.variables.get(node);
  return variable === undefined ? node.name === 'Infinity' : holdsNumbers(module, variable);
}

function holdsNumbers(module: Module, variable: Variable): boolean {
  const { tree, numbers } = module;
  const known = numbers.get(variable);
  if (known !== undefined) return known;
  numbers.set(variable, false); // ends a cycle
  const isItself = (node: AnyNode): boolean => tree.variables.get(node) === variable;
  const isNumeric = (value: AnyNode): boolean =>
    value.type === 'BinaryExpression' && value.operator === '+' && isItself(value.left)
      ? isNumber(module, value.right)
      : isNumber(module, value);
  const writesNumber = (identifier: AnyNode): boolean => {
    const write = tree.parentOf(identifier);
    if (write?.type === 'AssignmentExpression') return isNumeric(write.right);
    if (write?.type === 'VariableDeclarator') return write.init ? isNumeric(write.init) : false;
    return write?.type === 'UpdateExpression';
  };
  const writes = variable.references.filter((each) => each.isWrite());
  const result =
    variable.defs.length > 0 &&
    variable.defs.every((each) => each.type === 'Variable' && each.node.init) &&
    writes.every(({ identifier }) => writesNumber(identifier as AnyNode)); // acorn's node
  numbers.set(variable, result);
  return result;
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
