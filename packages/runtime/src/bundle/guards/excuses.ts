// Finds out from the code directly around an operator whether the program is prepared for a null
// or a NaN there. Each excuse can be stated in a sentence, which docs/guide/guards.md has. A right
// program that needs more says so in a comment (allow-comments.ts).
import type { AnyNode, BinaryExpression } from 'acorn';
import { contains, isNullish, nameOf, unwrap, type Tree } from './tree.ts';
import { lastStatementOf, resultOf } from './value-tests.ts';

const NUMBER_TEST = /^is(NaN|Finite|(Safe)?Integer)$/;

/** Returns true if a result that is NaN gets a fallback, as in `+text || 0`, or is tested. */
export function expectsNaN(tree: Tree, operation: AnyNode): boolean {
  const isTested = (node: AnyNode): boolean => {
    const parent = tree.parentOf(node);
    if (parent?.type === 'LogicalExpression')
      return parent.operator === '||' && contains(parent.left, node);
    return (
      parent?.type === 'CallExpression' && NUMBER_TEST.test(builtInNameOf(tree, parent.callee))
    );
  };
  const parent = tree.parentOf(operation);
  return parent?.type === 'VariableDeclarator'
    ? tree.listReferences(parent.id).some(isTested)
    : isTested(operation);
}

/** Returns `isNaN` for `Number.isNaN` and for the global `isNaN`. */
function builtInNameOf(tree: Tree, callee: AnyNode): string {
  if (callee.type === 'MemberExpression') return nameOf(callee) ?? '';
  return callee.type === 'Identifier' && !tree.variables.has(callee) ? callee.name : '';
}

/**
 * Returns the keys of the values for which a null decides a chain of `&&` or `||`, whatever its
 * other parts give. For `x <= 10 && x >= 1`, that is the key of `x`.
 */
export function findDecidingNulls(tree: Tree, chain: AnyNode): Set<string> {
  const keys = new Set<string>();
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
    return /^is(Finite|(Safe)?Integer)$/.test(nameOf(test.callee) ?? '') ? test.arguments[0] : test;
  if (test.type !== 'BinaryExpression') return test;
  const { left, operator, right } = test;
  if (operator.startsWith('!')) return findComparedWithNull(test);
  if (left.type === 'UnaryExpression' && left.operator === 'typeof') return left.argument;
  const [value, bound] = operator.startsWith('<') ? [right, left] : [left, right];
  const least = bound.type === 'Literal' && /^[<>]=?$/.test(operator) ? Number(bound.value) : NaN;
  return least > 0 || (least === 0 && !operator.endsWith('=')) ? value : undefined;
}

function findComparedWithNull({ left, right }: BinaryExpression): AnyNode | undefined {
  if (isNullish(left)) return right;
  return isNullish(right) ? left : undefined;
}

/**
 * Returns true if a comparison that holds replaces `operand` by `other`, as `if (x > best) best =
 * x` does. A null then loses, as it does in SQL's `MAX`. `test` is the whole condition.
 */
export function isReplaced(tree: Tree, test: AnyNode, operand: AnyNode, other: AnyNode): boolean {
  const choice = tree.parentOf(test);
  if (choice?.type !== 'IfStatement' && choice?.type !== 'ConditionalExpression') return false;
  // `best = row` also replaces `best.score`, or `score(best)`.
  const standsFor = (side: AnyNode, rival: AnyNode) => (node: AnyNode) =>
    listOwners(tree, side).difference(listOwners(tree, rival)).has(tree.keyOf(node));
  const isLoser = standsFor(operand, other);
  const isWinner = standsFor(other, operand);
  const assigns = (statement: AnyNode | undefined, isTarget: typeof isLoser): boolean =>
    statement?.type === 'ExpressionStatement' &&
    statement.expression.type === 'AssignmentExpression' &&
    isTarget(statement.expression.left);
  const { consequent } = choice;
  if (choice.type === 'ConditionalExpression')
    return isWinner(consequent) && isLoser(choice.alternate);
  // In `if (x <= best) continue`, a null is skipped, and the next statement replaces `best`.
  if (/^(Continue|Return)Statement$/.test(resultOf(consequent).type))
    return assigns(findNextStatement(tree, choice), isWinner);
  if (lastStatementOf(consequent).type === 'ReturnStatement') return isWinner(resultOf(consequent));
  const statements = consequent.type === 'BlockStatement' ? consequent.body : [consequent];
  return statements.some((each) => assigns(each, isLoser));
}

/** Returns the keys of an expression and of what it is a part of: `a.b.c`, `a.b` and `a`. */
function listOwners(tree: Tree, expression: AnyNode): Set<string> {
  const nodes = [unwrap(expression)];
  for (const node of nodes) {
    if (node.type === 'MemberExpression') nodes.push(unwrap(node.object));
    if (node.type === 'MemberExpression' && node.computed) nodes.push(unwrap(node.property));
    if (node.type === 'CallExpression') nodes.push(...node.arguments.map(unwrap));
  }
  return new Set(nodes.map((node) => tree.keyOf(node)));
}

function findNextStatement(tree: Tree, statement: AnyNode): AnyNode | undefined {
  const block = tree.parentOf(statement);
  if (block?.type !== 'BlockStatement') return undefined;
  return block.body.find(({ start }) => start > statement.start);
}

/**
 * Returns true if a result of 0 has the effect that a null has in SQL: as a term of a sum, or
 * before a fallback. `operation` is `*`, `/` or `-`, of which the operand at this index may be
 * null.
 */
export function isZeroHarmless(tree: Tree, operation: BinaryExpression, at: number): boolean {
  if (operation.operator === '-') return at === 1 && isSumSoFar(tree, operation.left);
  if (operation.operator === '/' && at === 1) return false;
  const parent = tree.parentOf(operation);
  if (parent?.type === 'AssignmentExpression') return /^[-+]=$/.test(parent.operator);
  if (parent?.type === 'LogicalExpression')
    return parent.operator === '||' && contains(parent.left, operation);
  if (parent?.type !== 'BinaryExpression') return false;
  if (parent.operator === '+') return isSumSoFar(tree, parent.left);
  return (
    /^[-*/]$/.test(parent.operator) &&
    isZeroHarmless(tree, parent, contains(parent.left, operation) ? 0 : 1)
  );
}

/** Returns true for the first of several parameters, which in a fold is the sum so far. */
function isSumSoFar(tree: Tree, node: AnyNode): boolean {
  const definition = tree.variables.get(unwrap(node))?.defs[0];
  if (definition?.type !== 'Parameter') return false;
  const { params } = definition.node;
  return params.length > 1 && params[0] === definition.name;
}
