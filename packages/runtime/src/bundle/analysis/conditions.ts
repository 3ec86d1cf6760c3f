// Finds the tests that decide whether a piece of a function runs. In
//
//   if (a === null || b === null) return a === b;
//   return a.compare(b) === 0;
//
// both `return` statements have a condition: the first runs only if the test of the `if` is true,
// and the second only if it is false. So one of the operands of `a === b` is certainly null.
import type { Node } from 'estree';
import { fixedValueOf } from './bindings.ts';
import { childrenOf, type Script } from './script.ts';

/** A test, and the outcome that it must have had. */
export interface Condition {
  readonly test: Node;
  readonly isTrue: boolean;
}

const EXITS = new Set(['ReturnStatement', 'ThrowStatement', 'ContinueStatement', 'BreakStatement']);

/** Calls `visit` for a node and all nodes inside it, each with its conditions. */
export function visitWithConditions(
  node: Node,
  visit: (node: Node, conditions: readonly Condition[]) => void,
  conditions: readonly Condition[] = [],
): void {
  visit(node, conditions);
  let inBlock = conditions;
  for (const child of childrenOf(node)) {
    visitWithConditions(child, visit, [...inBlock, ...conditionsOfBranch(node, child)]);
    if (node.type === 'BlockStatement') inBlock = [...inBlock, ...conditionsAfter(child)];
  }
}

function conditionsOfBranch(parent: Node, child: Node): Condition[] {
  if (parent.type === 'IfStatement' || parent.type === 'ConditionalExpression')
    return child === parent.test
      ? []
      : [{ test: parent.test, isTrue: child === parent.consequent }];
  if (parent.type !== 'LogicalExpression' || parent.operator === '??') return [];
  return child === parent.right ? [{ test: parent.left, isTrue: parent.operator === '&&' }] : [];
}

/** Returns the condition of the statements after an `if` whose first branch leaves the block. */
function conditionsAfter(statement: Node): Condition[] {
  if (statement.type !== 'IfStatement') return [];
  const { test, consequent } = statement;
  const last = consequent.type === 'BlockStatement' ? consequent.body.at(-1) : consequent;
  return last !== undefined && EXITS.has(last.type) ? [{ test, isTrue: false }] : [];
}

/** Returns true if a condition shows that at least one of some operands is null. */
export function impliesNull(
  { test, isTrue }: Condition,
  isOperand: (node: Node) => boolean,
  script: Script,
): boolean {
  const implies = (inner: Node, outcome: boolean): boolean =>
    impliesNull({ test: inner, isTrue: outcome }, isOperand, script);
  // A Decimal or a Date is truthy.
  if (isOperand(test)) return !isTrue;
  const value = constantValueOf(test, script);
  if (value !== undefined) return implies(value, isTrue);
  if (test.type === 'UnaryExpression')
    return test.operator === '!' && implies(test.argument, !isTrue);
  if (test.type === 'LogicalExpression' && test.operator !== '??') {
    // If `a && b` is true, both sides are. If it is false, we do not know which side is.
    const knowsBoth = isTrue === (test.operator === '&&');
    const sides = [implies(test.left, isTrue), implies(test.right, isTrue)];
    return knowsBoth ? sides.includes(true) : !sides.includes(false);
  }
  if (test.type !== 'BinaryExpression') return false;
  const operators = isTrue ? ['===', '=='] : ['!==', '!='];
  const sides = childrenOf(test);
  return operators.includes(test.operator) && sides.some(isOperand) && sides.some(isNull);
}

function isNull(node: Node): boolean {
  return node.type === 'Literal' && node.raw === 'null';
}

/** Returns true if `node` is a part of a condition's test, directly or through a constant. */
export function isInTest({ test }: Condition, node: Node, script: Script): boolean {
  const isIn = (outer: Node): boolean => outer === node || childrenOf(outer).some(isIn);
  const usesIt = (outer: Node): boolean => {
    const value = constantValueOf(outer, script);
    return value === undefined ? childrenOf(outer).some(usesIt) : isIn(value);
  };
  return isIn(test) || usesIt(test);
}

/** Returns `a === null` for the name `isNull`, after `const isNull = a === null`. */
function constantValueOf(node: Node, script: Script): Node | undefined {
  const variable = node.type === 'Identifier' ? script.variables.get(node) : undefined;
  return variable && fixedValueOf(variable);
}
