// Finds out from the code directly around an operator whether the program is prepared for a null
// or a NaN there. Each excuse can be stated in a sentence, which docs/guide/guards.md has. A right
// program that needs more says so in a comment (allow-comments.ts).
import type { AnyNode, BinaryExpression } from 'acorn';
import {
  contains,
  findNextStatement,
  isNullish,
  lastStatementOf,
  methodOf,
  resultOf,
  unwrap,
  type Tree,
} from './tree.ts';

/** A maximum is stored within the first statements of its branch. */
const STATEMENTS_MAX = 16;
const NUMBER_TEST = /^is(NaN|Finite|(Safe)?Integer)$/;

/** Returns true if a result is tested for NaN, or is a conversion with a fallback: `+text || 0`. */
export function expectsNaN(tree: Tree, operation: AnyNode): boolean {
  // In `b.at - a.at || a.id - b.id`, the `||` is there for a difference of 0.
  const isConversion = operation.type !== 'BinaryExpression' || operation.right.type === 'Literal';
  const isTested = (node: AnyNode): boolean => {
    const parent = tree.parentOf(node);
    if (parent?.type === 'LogicalExpression')
      return isConversion && parent.operator === '||' && contains(parent.left, node);
    if (parent?.type !== 'CallExpression') return false;
    const { callee } = parent;
    const isGlobal = callee.type === 'Identifier' && !tree.variables.has(callee);
    return NUMBER_TEST.test(isGlobal ? callee.name : methodOf(callee));
  };
  const parent = tree.parentOf(operation);
  if (parent?.type === 'VariableDeclarator') return tree.listReferences(parent.id).some(isTested);
  if (parent?.type === 'AssignmentExpression')
    return tree.listReferences(parent.left).some(isTested);
  return isTested(operation);
}

/**
 * Returns the keys of the values for which a null decides a chain of `&&` or `||`, whatever its
 * other parts give. For `x <= 10 && x >= 1`, that is the key of `x`.
 */
export function findDecidingNulls(tree: Tree, chain: AnyNode): Set<number> {
  const keys = new Set<number>();
  if (chain.type !== 'LogicalExpression') return keys;
  const parts: AnyNode[] = [chain];
  for (const part of parts) {
    const node = unwrap(part);
    if (node.type === 'LogicalExpression' && node.operator === chain.operator) {
      parts.push(node.left, node.right);
      continue;
    }
    const decided = chain.operator === '&&' ? findFalseForNull(node) : findTrueForNull(node);
    if (decided !== undefined) keys.add(tree.keyOf(decided));
  }
  return keys;
}

function findTrueForNull(test: AnyNode): AnyNode | undefined {
  if (test.type === 'UnaryExpression') return test.operator === '!' ? test.argument : undefined;
  return test.type === 'BinaryExpression' && test.operator.startsWith('=')
    ? findComparedWithNull(test)
    : undefined;
}

function findFalseForNull(test: AnyNode): AnyNode | undefined {
  if (test.type === 'CallExpression' && test.callee.type === 'MemberExpression')
    return /^is(Finite|(Safe)?Integer)$/.test(methodOf(test.callee)) ? test.arguments[0] : test;
  if (test.type !== 'BinaryExpression') return test;
  const { left, operator, right } = test;
  if (operator.startsWith('!')) return findComparedWithNull(test);
  if (left.type === 'UnaryExpression' && left.operator === 'typeof')
    return right.type === 'Literal' && right.value !== 'object' ? left.argument : undefined;
  const [value, bound] = operator.startsWith('<') ? [right, left] : [left, right];
  const least = bound.type === 'Literal' && /^[<>]=?$/.test(operator) ? Number(bound.value) : NaN;
  return least > 0 || (least === 0 && !operator.endsWith('=')) ? value : undefined;
}

function findComparedWithNull({ left, operator, right }: BinaryExpression): AnyNode | undefined {
  // Only the loose operators take `undefined` for null.
  const isNull = (node: AnyNode): boolean =>
    isNullish(node) && (node.type === 'Literal' || operator.length === 2);
  if (isNull(left)) return right;
  return isNull(right) ? left : undefined;
}

/**
 * Returns true if a comparison that holds replaces `operand` by `other`, as `if (x > best) best =
 * x` does. A null then loses, as it does in SQL's `MAX`. `test` is the whole condition.
 */
export function isReplaced(tree: Tree, test: AnyNode, operand: AnyNode, other: AnyNode): boolean {
  const choice = tree.parentOf(test);
  if (choice?.type !== 'IfStatement' && choice?.type !== 'ConditionalExpression') return false;
  // `best = row` also replaces `best.score`, or `score(best)`.
  const ofOperand = listOwners(tree, operand);
  const ofOther = listOwners(tree, other);
  const losers = ofOperand.difference(ofOther);
  const winners = ofOther.difference(ofOperand);
  const has = (node: AnyNode, keys: ReadonlySet<number>): boolean =>
    listHeld(node).some((each) => keys.has(tree.keyOf(each)));
  const stores = (
    statement: AnyNode | undefined,
    targets: Set<number>,
    values: Set<number>,
  ): boolean => {
    const node = statement?.type === 'ExpressionStatement' ? statement.expression : undefined;
    if (node?.type === 'CallExpression')
      return methodOf(node.callee) === 'set' && has(node, values);
    return (
      node?.type === 'AssignmentExpression' && has(node.left, targets) && has(node.right, values)
    );
  };
  const { consequent } = choice;
  if (choice.type === 'ConditionalExpression')
    return has(consequent, winners) && has(choice.alternate, losers);
  // In `if (x <= best) continue`, a null is skipped, and the next statement replaces `best`.
  if (/^(Continue|Return)Statement$/.test(resultOf(consequent).type))
    return stores(findNextStatement(tree, choice), winners, losers);
  if (lastStatementOf(consequent).type === 'ReturnStatement')
    return winners.has(tree.keyOf(resultOf(consequent)));
  const statements = consequent.type === 'BlockStatement' ? consequent.body : [consequent];
  return statements.slice(0, STATEMENTS_MAX).some((each) => stores(each, losers, winners));
}

/** Returns an expression, and the values in it if it is an object, an array or a call. */
function listHeld(expression: AnyNode): AnyNode[] {
  const node = unwrap(expression);
  if (node.type === 'CallExpression') return [node, ...node.arguments];
  if ('elements' in node) return node.elements.filter((each) => each !== null);
  if (node.type !== 'ObjectExpression') return [node];
  return node.properties.map((each) => (each.type === 'Property' ? each.value : each.argument));
}

/** Returns the keys of an expression and of what it is a part of: `a.b.c`, `a.b` and `a`. */
function listOwners(tree: Tree, expression: AnyNode): Set<number> {
  const nodes = [unwrap(expression)];
  for (const node of nodes) {
    if (node.type === 'MemberExpression') nodes.push(unwrap(node.object));
    if (node.type === 'MemberExpression' && node.computed) nodes.push(unwrap(node.property));
    if (node.type === 'CallExpression') nodes.push(...node.arguments.map(unwrap));
  }
  return new Set(nodes.map((node) => tree.keyOf(node)));
}

/**
 * Returns true if a result of 0 has the effect that a null has in SQL: as a term of a sum, or
 * before a fallback. `operation` is `*`, `/` or `-`, of which the operand at this index may be
 * null.
 */
export function isZeroHarmless(tree: Tree, operation: BinaryExpression, at: number): boolean {
  if (operation.operator === '-')
    return at === 1 && isOfReduce(tree, findFold(tree, operation.left));
  if (operation.operator === '/' && at === 1) return false;
  const parent = tree.parentOf(operation);
  if (parent?.type === 'AssignmentExpression') return /^[-+]=$/.test(parent.operator);
  if (parent?.type === 'LogicalExpression')
    return parent.operator === '||' && contains(parent.left, operation);
  if (parent?.type !== 'BinaryExpression') return false;
  if (parent.operator === '+') return findFold(tree, parent.left) !== undefined;
  return (
    /^[-*/]$/.test(parent.operator) &&
    isZeroHarmless(tree, parent, contains(parent.left, operation) ? 0 : 1)
  );
}

/** Returns the function of which a variable is the first of several parameters: a sum so far. */
function findFold(tree: Tree, node: AnyNode): AnyNode | undefined {
  const definition = tree.variables.get(unwrap(node))?.defs[0];
  if (definition?.type !== 'Parameter') return undefined;
  const { params } = definition.node;
  const isFirst = params.length > 1 && params[0] === definition.name;
  return isFirst ? (definition.node as AnyNode) : undefined; // acorn has made the node
}

/** `(a, b) => a - b` is as often a comparator, so it must be given to `reduce`, or be a method. */
function isOfReduce(tree: Tree, fold: AnyNode | undefined): boolean {
  const owner = fold && tree.parentOf(fold);
  return owner?.type === 'CallExpression'
    ? methodOf(owner.callee) === 'reduce'
    : owner?.type === 'Property';
}
