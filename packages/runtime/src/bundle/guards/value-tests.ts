// Finds out whether an equality is only the first of two tests of its operands. Two Decimals are a
// mistake in `a !== b`, but not in `a === b || a.compare(b) === 0`, where `===` is a shortcut.
//
// The second test must be in the same chain of `||` or `&&`, or in the code that the first test
// selects for operands that differ. All tests are indexed once by their operands, so the time is
// linear in the length of a function.
import type { AnyNode, BinaryExpression, CallExpression, VariableDeclarator } from 'acorn';
import { Decimal } from '@lisping/core';
import { countBelow } from './locator.ts';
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

/** The methods of a Decimal that tell its value. The others compute a new Decimal. */
const VALUE_METHOD = /^(compare|to[A-Z])/;
const EXIT = /^(Return|Continue|Break|Throw)Statement$/;
/** The most arguments of a call that count as its operands. */
const OPERANDS_MAX = 3;

/**
 * What an expression tells about two values: whether they are `equal`, only their `order` in one
 * direction, or something `other`, as a difference or the result of a helper does.
 */
type Strength = 'equal' | 'order' | 'other';

interface Span {
  readonly start: number;
  readonly end: number;
}

/** The code that runs if the operands of an equality differ, and the result if they do not. */
interface Branches {
  readonly differing: Span;
  readonly result?: AnyNode | undefined;
}

export class ValueTests {
  readonly #tree: Tree;
  /** The sorted offsets of the tests, by their strength and their operands. */
  readonly #offsets = new Map<string, number[]>();
  readonly #chains = new Map<AnyNode, readonly AnyNode[]>();

  constructor(tree: Tree, nodes: readonly AnyNode[]) {
    this.#tree = tree;
    for (const node of nodes) {
      const parent = tree.parentOf(node);
      if (parent?.type === 'LogicalExpression') {
        const outer = this.listChains(parent);
        const above = tree.parentOf(parent);
        const isLink = above?.type === 'LogicalExpression' && above.operator === parent.operator;
        this.#chains.set(node, isLink ? outer : [parent, ...outer]);
      }
      if (node.type === 'BinaryExpression') this.#addOperator(node);
      if (node.type === 'CallExpression') this.#addCall(node);
    }
    for (const offsets of this.#offsets.values()) offsets.sort((a, b) => a - b);
  }

  /** Returns the chains of `||` or of `&&` directly around an expression, the innermost first. */
  listChains(node: AnyNode): readonly AnyNode[] {
    return this.#chains.get(node) ?? [];
  }

  /** `test` is an equality of `a` and `b`, or a search of the list `a` for `b`. */
  hasSecondTest(test: AnyNode, a: AnyNode, b: AnyNode): boolean {
    // `value === +value` and `timestamp(text) === text` ask for the type or the spelling.
    const converts = (one: AnyNode, other: AnyNode): boolean =>
      !this.#tree.isSame(one, other) && this.#subjectOf(one, false) === this.#tree.keyOf(other);
    if (converts(a, b) || converts(b, a)) return true;
    const chain = this.listChains(test).at(-1) ?? test;
    const { differing, result } = this.#findBranches(test, chain);
    const beside = [
      { start: chain.start, end: test.start },
      { start: test.end, end: chain.end },
    ];
    const count = (strength: Strength, operands = [a, b], spans = [...beside, differing]): number =>
      spans.reduce((sum, span) => sum + this.#count(strength, operands, span), 0);
    // A comparator returns 0 for equal operands, and otherwise whatever it computes from both.
    const isShortcut = result !== undefined && /^(0|true|false)$/.test(this.#textOf(result));
    // The sum of no Decimals is the number 0, which `total === 0 ? … : total.plus(…)` tells apart.
    const sum = this.#textOf(b) === '0' ? a : this.#textOf(a) === '0' ? b : undefined;
    return (
      count('equal') + count('other', [a, b], beside) > 0 ||
      count('order') > 1 ||
      (isShortcut && count('order') + count('other') > 0) ||
      (sum !== undefined && count('other', [sum]) > 0)
    );
  }

  #findBranches(test: AnyNode, chain: AnyNode): Branches {
    const none = { differing: { start: 0, end: 0 } };
    const choice = this.#tree.parentOf(chain);
    if (choice?.type !== 'IfStatement' && choice?.type !== 'ConditionalExpression') return none;
    if (!contains(choice.test, chain)) return none;
    const { consequent, alternate } = choice;
    const block = this.#tree.parentOf(choice);
    // After an early return, the rest of the block is the other branch.
    const isExit = EXIT.test(lastStatementOf(consequent).type);
    const rest = isExit && block !== undefined ? { start: consequent.end, end: block.end } : null;
    if (test.type === 'BinaryExpression' && test.operator.startsWith('!')) {
      const equal = alternate ?? (isExit ? findNextStatement(this.#tree, choice) : undefined);
      return { differing: consequent, result: equal && resultOf(equal) };
    }
    return { differing: rest ?? alternate ?? none.differing, result: resultOf(consequent) };
  }

  #addOperator(node: BinaryExpression): void {
    const { operator, left, right } = node;
    if (isNullish(left) || isNullish(right)) return;
    if (/^[=!]=/.test(operator)) this.#add('equal', [left, right], node);
    else if (/^[<>]=?$/.test(operator)) this.#add('order', [left, right], node);
    else if (operator === '-') this.#add('other', [left, right], node);
  }

  #addCall(node: CallExpression): void {
    const callee = unwrap(node.callee);
    const receiver = callee.type === 'MemberExpression' ? [callee.object] : [];
    if (receiver.length > 0) this.#add('other', receiver, node);
    if (computesDecimal(callee) || this.#tree.parentOf(node)?.type === 'ExpressionStatement')
      return;
    const operands = [...receiver, ...node.arguments].slice(0, OPERANDS_MAX);
    const strength = this.#judgeResult(node);
    for (const [at, one] of operands.entries())
      for (const other of operands.slice(at + 1)) this.#add(strength, [one, other], node);
  }

  /** The use of a call's result decides what the call tells about its operands. */
  #judgeResult(call: CallExpression): Strength {
    const parent = this.#tree.parentOf(call);
    if (parent === undefined) return 'other';
    if (parent.type === 'BinaryExpression' && /^[<>]/.test(parent.operator)) return 'order';
    const isCondition =
      parent.type === 'LogicalExpression' ||
      (parent.type === 'VariableDeclarator' && methodOf(call.callee) === 'compare') ||
      ('operator' in parent && /^(!|[=!]==?)$/.test(parent.operator)) ||
      ('test' in parent && contains(parent.test ?? call, call));
    return isCondition ? 'equal' : 'other';
  }

  #add(strength: Strength, operands: readonly AnyNode[], { start }: AnyNode): void {
    this.#offsets.getOrInsert(this.#keyOf(strength, operands), []).push(start);
  }

  #count(strength: Strength, operands: readonly AnyNode[], { start, end }: Span): number {
    const offsets = this.#offsets.get(this.#keyOf(strength, operands)) ?? [];
    return countBelow(offsets, end) - countBelow(offsets, start);
  }

  #keyOf(strength: Strength, operands: readonly AnyNode[]): string {
    return [strength, ...operands.map((each) => this.#subjectOf(each)).sort((a, b) => a - b)].join(
      ' ',
    );
  }

  /**
   * Returns the key of the value that an expression converts: that of `a` for `+a`, `String(a)`,
   * `a.getTime()`, and a constant with such a value.
   */
  #subjectOf(expression: AnyNode, followsVariable = true): number {
    const node = unwrap(expression);
    const inner = findConverted(node);
    if (inner !== undefined) return this.#subjectOf(inner, followsVariable);
    const initial = followsVariable ? findInitialValue(this.#tree, node) : undefined;
    const converted = initial && findConverted(unwrap(initial));
    return converted ? this.#subjectOf(converted, false) : this.#tree.keyOf(node);
  }

  #textOf(node: AnyNode): string {
    const literal = unwrap(node);
    return literal.type === 'Literal' ? (literal.raw ?? '') : '';
  }
}

/** Returns `a` for the variable `x`, after `const x = a` or `const [x, y] = [a, b]`. */
function findInitialValue(tree: Tree, identifier: AnyNode): AnyNode | null | undefined {
  const definition = tree.variables.get(identifier)?.defs[0];
  if (definition?.type !== 'Variable') return undefined;
  const { id, init } = definition.node as VariableDeclarator; // acorn has made the node
  if (id.type === 'Identifier') return init;
  if (id.type !== 'ArrayPattern' || init?.type !== 'ArrayExpression') return undefined;
  return init.elements[id.elements.findIndex((each) => each === definition.name)];
}

/** Returns the operand of a conversion, or undefined for another expression. */
function findConverted(node: AnyNode): AnyNode | undefined {
  if (node.type === 'UnaryExpression') return node.operator === '+' ? node.argument : undefined;
  if (node.type !== 'CallExpression' && node.type !== 'NewExpression') return undefined;
  const callee = unwrap(node.callee);
  if (computesDecimal(callee) || methodOf(callee) === 'compare') return undefined;
  const operands = node.arguments.filter(({ type }) => type !== 'Literal');
  if (operands.length === 0) return callee.type === 'MemberExpression' ? callee.object : undefined;
  return operands.length === 1 ? operands[0] : undefined;
}

function computesDecimal(callee: AnyNode): boolean {
  const method = methodOf(callee);
  return Object.hasOwn(Decimal.prototype, method) && !VALUE_METHOD.test(method);
}
