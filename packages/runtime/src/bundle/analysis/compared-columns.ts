// Finds the columns for which a filter may be given a symbolic value: an object that stands for
// many values, as in symbolic execution.
//
// An object notices `>=`, which converts it to a primitive, and the reading of a property. It does
// not notice `=== 'a'`, but behaves there like every value except 'a', so the filter is also tried
// with that constant. For `(row) => row.day >= from && row.shop === 'a' && isLate(row.at)`, the
// result has `day`, and `shop` with 'a'.
import { hashWords, toConstant, type ComparedColumn, type Constant } from '@lisping/core';
import type { BinaryExpression, MemberExpression, Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { findConstant, isCapturedConstant } from './constants.ts';
import type { Locator } from './locator.ts';
import { childrenOf, parseFunction, type Script, type SourceFunction } from './script.ts';
import { nameOf } from './syntax.ts';

const ORDERINGS = ['<', '<=', '>', '>='];
const ARITHMETIC = ['+', '-', '*', '/', '%', '**'];
const STRICT_EQUALITIES = ['===', '!=='];
const LOOSE_EQUALITIES = ['==', '!='];
const SYMBOLIC_METHODS = ['slice', 'startsWith'];
const FALSY = [null, false, 0, 0n, Number.NaN, ''].flatMap((value) => toConstant(value) ?? []);

/**
 * What a filter does with a value. A `comparison` is any use that a symbolic value and the
 * `constants` cover together. An `outer variable` is tested with `===`, and declared outside the
 * parsed text. The whole script may show that it is a `captured constant`.
 */
type Effect =
  | { readonly kind: 'comparison'; readonly constants: readonly Constant[] }
  | { readonly kind: 'captured constant'; readonly name: string }
  | { readonly kind: 'arithmetic' | 'outer variable' | 'other' };

interface Filter extends SourceFunction {
  readonly parents: ReadonlyMap<Node, Node>;
}

/** An expression whose value is a column of the row. */
interface Use {
  readonly column: string;
  readonly value: Node;
}

/** Implements `FunctionAnalyzer.comparedColumnsOf`. */
export function comparedColumnsOf(f: object, locator: Locator): ComparedColumn[] {
  const parsed = parseFunction(f);
  if (parsed === undefined || isOpaque(parsed)) return [];
  const alone = findEffects(parsed);
  // Parsing the whole script takes milliseconds, so it is done only if it can help.
  const needsScript = [...alone.values()].flat().some(({ kind }) => kind === 'outer variable');
  const located = needsScript ? locator.locate(f) : undefined;
  return [...(located === undefined ? alone : findEffects(located))]
    .filter(([, effects]) =>
      effects.every(({ kind }) => kind !== 'outer variable' && kind !== 'other'),
    )
    .map(([column, effects]) => ({
      column,
      constants: effects.flatMap((effect) =>
        effect.kind === 'comparison' ? effect.constants : [],
      ),
      captured: effects.flatMap((effect) =>
        effect.kind === 'captured constant'
          ? { name: effect.name, functionHash: hashWords(f) }
          : [],
      ),
      isInArithmetic: effects.some(({ kind }) => kind === 'arithmetic'),
    }));
}

/**
 * Returns what a filter does with each column. The result is empty if it may use its row in any
 * other way.
 */
function findEffects(parsed: SourceFunction): Map<string, Effect[]> {
  const effects = new Map<string, Effect[]>();
  const [row] = parsed.node.params;
  if (row === undefined) return effects;
  const parents = new Map<Node, Node>();
  const link = (node: Node): void => {
    for (const child of childrenOf(node)) {
      parents.set(child, node);
      link(child);
    }
  };
  link(parsed.node);
  for (const { column, value } of findUses(row, parsed.script, parents) ?? [])
    effects.set(column, [
      ...(effects.get(column) ?? []),
      classifyUse(value, { ...parsed, parents }),
    ]);
  return effects;
}

/** Returns all uses of the parameter `row`, or null if one of them does not name a column. */
function findUses(row: Node, script: Script, parents: ReadonlyMap<Node, Node>): Use[] | null {
  const referencesTo = (name: Node): Node[] =>
    // The cast is safe: JSX is never parsed.
    (script.variables.get(name)?.references ?? []).map(({ identifier }) => identifier as Node);
  const uses: Use[] = [];
  if (row.type === 'Identifier') {
    for (const reference of referencesTo(row)) {
      const member = parents.get(reference);
      if (member?.type !== 'MemberExpression' || member.object !== reference) return null;
      const column = nameOf(member);
      if (column === undefined) return null;
      uses.push({ column, value: member });
    }
  } else if (row.type === 'ObjectPattern') {
    for (const property of row.properties) {
      if (property.type !== 'Property' || property.value.type !== 'Identifier') return null;
      const column = nameOf(property);
      if (column === undefined) return null;
      uses.push(...referencesTo(property.value).map((value) => ({ column, value })));
    }
  }
  return uses;
}

function classifyUse(value: Node, filter: Filter): Effect {
  const parent = filter.parents.get(value);
  if (parent?.type === 'MemberExpression' && parent.object === value)
    return classifyMember(parent, filter);
  if (parent?.type === 'BinaryExpression') return classifyOperand(value, parent, filter);
  return isCondition(value, filter) ? { kind: 'comparison', constants: FALSY } : { kind: 'other' };
}

/**
 * Classifies an access such as `row.at.slice`. A symbolic value aborts the filter at any property
 * but its own methods, and those give the right result only if they are called on that value.
 */
function classifyMember(member: MemberExpression, { parents }: Filter): Effect {
  const name = nameOf(member);
  const parent = parents.get(member);
  const isCalled = parent?.type === 'CallExpression' && parent.callee === member;
  if (name === undefined || (SYMBOLIC_METHODS.includes(name) && !isCalled))
    return { kind: 'other' };
  return { kind: 'comparison', constants: member.optional ? [{ type: 'nullish' }] : [] };
}

function classifyOperand(
  value: Node,
  { operator, left, right }: BinaryExpression,
  filter: Filter,
): Effect {
  if (ORDERINGS.includes(operator)) return { kind: 'comparison', constants: [] };
  if (ARITHMETIC.includes(operator)) return { kind: 'arithmetic' };
  const other = left === value ? right : left;
  const constant = findConstant(other, filter.script);
  const isNullTest = LOOSE_EQUALITIES.includes(operator) && constant?.type === 'nullish';
  if (!STRICT_EQUALITIES.includes(operator) && !isNullTest) return { kind: 'other' };
  if (constant !== undefined) return { kind: 'comparison', constants: [constant] };
  if (other.type !== 'Identifier') return { kind: 'other' };
  if (isCapturedConstant(other, filter)) return { kind: 'captured constant', name: other.name };
  return { kind: filter.script.variables.has(other) ? 'other' : 'outer variable' };
}

/** Returns true if all that matters about an expression is whether it is truthy. */
function isCondition(node: Node, filter: Filter): boolean {
  const parent = filter.parents.get(node);
  if (parent?.type === 'UnaryExpression') return parent.operator === '!';
  if (parent?.type === 'IfStatement' || parent?.type === 'ConditionalExpression')
    return parent.test === node;
  if (parent?.type === 'LogicalExpression') return isCondition(parent, filter);
  return node === filter.node.body;
}
