// Finds where a user's function compares a part of its row (one of its arguments) with a constant
// or another part, so that Lisping can warn of a mistake such as a misspelled timestamp. For
// `(row) => '2026-03-01' <= row.order.at`, the result is `{ path: ['order', 'at'], operator: '>=',
// other: { kind: 'text', text: '2026-03-01' } }`.
//
// The search omits any doubtful case, since the guards in ../guards judge the values themselves. It
// exists because it stops a run before the first task, and because a program that is passed as an
// object may have no guards. Do not add patterns to it.
import { types } from 'node:util';
import { isDecimal, type Comparison, type RowPosition } from '@lisping/core';
import type { Node } from 'estree';
import { impliesNull, isInTest, visitWithConditions, type Condition } from './conditions.ts';
import {
  createConstantOf,
  exampleOf,
  settingsAllow,
  type ConstantOf,
  type ReadParameter,
} from './known-values.ts';
import { RowParts, type Path } from './row-parts.ts';
import { allowedAt, childrenOf, parseFunction, type Script } from './script.ts';
import { nameOf } from './syntax.ts';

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

/** The methods of a Decimal that compute another one. */
const ARITHMETIC = new Set(['plus', 'minus', 'times', 'dividedBy', 'round']);

/** A comparison that is reported if `part` turns out to be a part of the row. */
interface Candidate {
  readonly node: Node;
  readonly part: Node;
  readonly operator: Operator;
  readonly other: Node;
}

/** `path` is present if `part` is a part of the function's row, and `otherPath` if `other` is. */
interface FoundComparison
  extends Candidate, Readonly<Record<'path' | 'otherPath', Path | undefined>> {
  readonly conditions: readonly Condition[];
  readonly allowed: readonly string[];
}

/**
 * How many calls deep `testsDecimalIdentity` looks. The limit ends recursion, and keeps it out of
 * the depths of libraries.
 */
const HELPER_DEPTH = 2;

/**
 * Returns the comparisons that `f` makes of the wanted parts of its row. Implements
 * `SourceAnalyzer.comparisonsIn`.
 */
export function comparisonsIn(
  f: object,
  at: RowPosition,
  isWanted: (path: Path) => boolean,
  parameter?: ReadParameter,
): Comparison[] {
  const scan = scanFunction(f, at, parameter);
  const { comparisons, valueTests, constantOf } = scan;
  const describeOther = (found: FoundComparison, path: Path): Comparison['other'] | undefined => {
    const { node, other, otherPath } = found;
    if (otherPath !== undefined) {
      const operands = [path, otherPath].map((each) => JSON.stringify(each));
      const hasValueTest = valueTests.some((parts) => operands.every((each) => parts.has(each)));
      return { kind: 'part', path: otherPath, hasValueTest };
    }
    if (isNewDate(other)) return { kind: 'new-object', isDate: true };
    if (isNewObject(other)) return { kind: 'new-object' };
    const { value, call } = exampleOf(other, constantOf);
    if (typeof value === 'number' && isStrictEquality(node))
      return value === 0 && narrowsSum(node, path, scan) ? undefined : { kind: 'number', value };
    return typeof value === 'string' ? { kind: 'text', text: value, call } : undefined;
  };
  return comparisons.flatMap((found): Comparison | [] => {
    const { path, operator, conditions, allowed } = found;
    if (path === undefined || !isWanted(path)) return [];
    const other = describeOther(found, path);
    if (other === undefined || !scan.canRun(conditions)) return [];
    return { path, operator, other, isStrict: isStrictEquality(found.node), allowed };
  });
}

function isStrictEquality(node: Node): boolean {
  return node.type === 'BinaryExpression' && ['===', '!=='].includes(node.operator);
}

/**
 * Returns true if a comparison with 0 may be meant to find only the sum of no values, which is the
 * number 0. That is so if it decides another use of the sum, as in
 * `sum === 0 ? '' : sum.toFixed(2)`, or if the function also compares the sum with 0n.
 */
function narrowsSum(
  comparison: Node,
  path: Path,
  { uses, comparisons, constantOf }: Scan,
): boolean {
  const isSum = (each: { readonly path: Path | undefined }): boolean =>
    JSON.stringify(each.path) === JSON.stringify(path);
  return (
    uses.filter(isSum).some(({ dependsOn }) => dependsOn(comparison)) ||
    comparisons.filter(isSum).some(({ other }) => constantOf(other) === 0n)
  );
}

/**
 * Finds a test such as `row.vat === decimal(0)`, in `f` or its helpers. Implements
 * `SourceAnalyzer.testsDecimalIdentity`.
 */
export function testsDecimalIdentity(
  f: object,
  at: RowPosition,
  depth: number = HELPER_DEPTH,
): boolean {
  const { comparisons, callees, constantOf } = scanFunction(f, at);
  const isInOwnText = comparisons.some(({ part, path, operator, other, allowed }) => {
    if (allowed.includes('LISPING_W_DECIMAL_EQUALITY')) return false;
    if (operator !== '===') return false; // `!==` is reported as `===` too
    // A local value may be tested against a constant on purpose, as in `(tip ?? ZERO) === ZERO`.
    const isData =
      path !== undefined ||
      ['MemberExpression', 'CallExpression', 'ChainExpression'].includes(part.type);
    if (!isData && other.type !== 'CallExpression') return false;
    const { value } = exampleOf(other, constantOf);
    return !types.isProxy(value) && isDecimal(value);
  });
  if (isInOwnText || depth === 0) return isInOwnText;
  return [...new Set(callees.map(constantOf))].some(
    (helper) => typeof helper === 'function' && testsDecimalIdentity(helper, 0, depth - 1),
  );
}

/** What the text of one function contains. */
interface Scan {
  /** A comparison that runs only if an operand is null is left out, since it is right. */
  readonly comparisons: FoundComparison[];
  /** Each use of a part of the row, which tells whether a test decides if it runs. */
  readonly uses: { readonly path: Path; readonly dependsOn: (test: Node) => boolean }[];
  /** For each test that may compare values, the paths of the parts that it uses, as JSON. */
  readonly valueTests: Set<string>[];
  /** The names by which it calls other functions. */
  readonly callees: Node[];
  readonly constantOf: ConstantOf;
  readonly canRun: (conditions: readonly Condition[]) => boolean;
}

function scanFunction(f: object, at: RowPosition, parameter?: ReadParameter): Scan {
  const parsed = parseFunction(f);
  if (parsed === undefined || parsed.node.params.length === 0)
    return {
      comparisons: [],
      uses: [],
      valueTests: [],
      callees: [],
      constantOf: () => undefined,
      canRun: () => false,
    };
  const parts = new RowParts(parsed.script);
  const rowAt = at === 'pair' ? 1 : at;
  for (const [index, row] of parsed.node.params.slice(0, rowAt + 1).entries()) {
    if (at === 'pair') parts.bind(row, [String(index)]);
    else if (index === rowAt) parts.bind(row, []);
  }
  const constantOf = createConstantOf(
    f,
    parsed.script,
    parameter && { parameter, context: parsed.node.params[rowAt + 1] },
  );
  const scan: Scan = {
    comparisons: [],
    uses: [],
    valueTests: [],
    callees: [],
    constantOf,
    canRun: (conditions) => settingsAllow(conditions, parsed, rowAt, constantOf),
  };
  visitWithConditions(parsed.node.body, (node, conditions) => {
    const initial =
      node.type === 'VariableDeclarator' && node.init ? parts.pathOf(node.init) : undefined;
    if (node.type === 'VariableDeclarator' && initial !== undefined) parts.bind(node.id, initial);
    if (node.type === 'CallExpression' && node.callee.type === 'Identifier')
      scan.callees.push(node.callee);
    if (mayCompareValues(node, parts))
      scan.valueTests.push(new Set(childrenOf(node).flatMap((child) => listParts(child, parts))));
    const path = parts.pathOf(node);
    const dependsOn = (test: Node): boolean =>
      conditions.some((condition) => isInTest(condition, test, parsed.script));
    if (path !== undefined) scan.uses.push({ path, dependsOn });
    if (hasNullOperand(node, conditions, parts, parsed.script)) return;
    for (const each of candidatesAt(node))
      scan.comparisons.push({
        ...each,
        conditions,
        allowed: allowedAt(parsed.script, node),
        path: parts.pathOf(each.part),
        otherPath: parts.pathOf(withoutFallback(each.other)),
      });
  });
  return scan;
}

/** Returns true for a comparison that runs only if one of its operands is null. */
function hasNullOperand(
  node: Node,
  conditions: readonly Condition[],
  parts: RowParts,
  script: Script,
): boolean {
  if (!isComparison(node)) return false;
  const operands = childrenOf(node).flatMap((side) => parts.pathOf(side)?.join('\0') ?? []);
  const isOperand = (each: Node): boolean =>
    operands.some((operand) => operand === parts.pathOf(each)?.join('\0'));
  return conditions.some((condition) => impliesNull(condition, isOperand, script));
}

/**
 * Returns true for `a.compare(b)`, for the call of a helper such as `isSame(a, b)`, and for a
 * comparison of computed values such as `a.getTime() === b.getTime()`.
 */
function mayCompareValues(node: Node, parts: RowParts): boolean {
  if (node.type === 'CallExpression')
    return node.callee.type !== 'MemberExpression' || nameOf(node.callee) === 'compare';
  return (
    isComparison(node) &&
    childrenOf(node).every((side) => parts.pathOf(withoutFallback(side)) === undefined)
  );
}

/** Returns the paths, as JSON, of the parts that an expression uses outside of comparisons. */
function listParts(node: Node, parts: RowParts): string[] {
  if (isComparison(node)) return [];
  const path = parts.pathOf(node);
  const inChildren = childrenOf(node).flatMap((child) => listParts(child, parts));
  return path === undefined ? inChildren : [JSON.stringify(path), ...inChildren];
}

function isComparison(node: Node): boolean {
  return node.type === 'BinaryExpression' && node.operator in OPERATORS;
}

function isNewDate(node: Node): boolean {
  if (node.type !== 'NewExpression') return false;
  return node.callee.type === 'Identifier' && node.callee.name === 'Date';
}

/** Returns true for an expression such as `new Date(0)` or `row.net.plus(row.tax)`. */
function isNewObject(node: Node): boolean {
  if (node.type === 'ChainExpression') return isNewObject(node.expression);
  if (node.type !== 'CallExpression') return node.type === 'NewExpression';
  return node.callee.type === 'MemberExpression' && ARITHMETIC.has(nameOf(node.callee) ?? '');
}

/** Returns `row.last` for `row.last ?? '9999-12-31'`, and any other expression as it is. */
function withoutFallback(node: Node): Node {
  return node.type === 'LogicalExpression' && node.operator === '??' ? node.left : node;
}

/** Returns the ways to read a node as the comparison of a row's part with something else. */
function candidatesAt(node: Node): Candidate[] {
  if (node.type === 'BinaryExpression') {
    const operators = OPERATORS[node.operator];
    if (operators === undefined) return [];
    return [
      { node, part: node.left, operator: operators[0], other: node.right },
      { node, part: node.right, operator: operators[1], other: node.left },
    ];
  }
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
  const [prefix, position] = node.arguments;
  if (nameOf(node.callee) !== 'startsWith' || prefix === undefined || position !== undefined)
    return [];
  return [{ node, part: node.callee.object, operator: 'startsWith', other: prefix }];
}
