// Finds the places where a program tests a Decimal or a Date with `===` or `!==`, as in
// `row.vat === decimal(0)` or `row.billed !== row.paid`. Both are objects, so `===` is false even
// for equal values, and the compiler accepts it.
//
// It also finds `row.balance !== 0` for a sum of Decimals or bigints. The sum of no values is the
// number 0, so the compiler accepts that too, but the test is true for a balance of 0.00 or 0n.
import {
  createWarning,
  type Comparison,
  type ProgramHost,
  type SourceAnalyzer,
  type Warning,
} from '@lisping/core';
import { ColumnTypes, type ComparedType } from './column-types.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { nodesOf } from '../logical/traverse.ts';

type Path = readonly string[];

const PROBLEM = 'using === or !==, which compare objects and not their values';

const DECIMAL_ZERO_HINT =
  'Put `decimal(total).compare(0)` in place of the sum, and keep your `=== 0` or `!== 0`. That also works for the sum of no values.';
const BIGINT_ZERO_HINT =
  'Compare `BigInt(total)` with `0n` instead. That also works for the sum of no values.';

/** The types that `===` can compare wrongly, as a message names them. */
const TYPE_NAMES: Partial<Record<ComparedType, string>> = {
  decimal: 'Decimal',
  bigint: 'bigint',
  date: 'Date',
};

/** Returns the warnings for a plan as the API has built it, at most one for each node. */
export function identityWarningsOf(plan: Plan, { analyzer, parameter }: ProgramHost): Warning[] {
  if (analyzer === undefined) return [];
  const types = new ColumnTypes(analyzer);
  return nodesOf(plan).flatMap((node) => checkNode(node, types, analyzer, parameter)[0] ?? []);
}

function checkNode(
  node: Node,
  types: ColumnTypes,
  analyzer: SourceAnalyzer,
  parameter: ProgramHost['parameter'],
): Warning[] {
  const { method } = node.call;
  return types.listFunctions(node).flatMap(({ f, rowAt, typeOf }) => {
    if (analyzer.testsDecimalIdentity(f, rowAt ?? 0))
      return createWarning('LISPING_W_DECIMAL_EQUALITY', `${method}() tests a Decimal ${PROBLEM}`);
    if (rowAt === undefined) return [];
    const isWanted = (path: Path): boolean => typeOf(path) in TYPE_NAMES;
    return analyzer
      .comparisonsIn(f, rowAt, isWanted, parameter)
      .flatMap((comparison) => checkComparison(method, typeOf(comparison.path), comparison));
  });
}

function checkComparison(
  method: string,
  type: ComparedType,
  { path, operator, other, isStrict, allowed }: Comparison,
): Warning[] {
  // The analyzer reports `!==` as `===` too.
  if (operator !== '===' || allowed.includes('LISPING_W_DECIMAL_EQUALITY')) return [];
  const name = TYPE_NAMES[type];
  const warn = (problem: string, hint?: string): Warning[] => {
    const message = `${method}() compares the ${name} "${path.at(-1)}" with ${problem}`;
    return [createWarning('LISPING_W_DECIMAL_EQUALITY', message, hint)];
  };
  if (other.kind === 'text') {
    // A test for another text, such as '', may belong to code that also handles unparsed rows.
    if (type !== 'decimal' || !isStrict || !/^-?\d+(?:\.\d+)?$/.test(other.text)) return [];
    const hint = `Write \`value.compare(decimal('${other.text}')) === 0\`.`;
    return warn(`'${other.text}' using === or !==, but a Decimal is never a string`, hint);
  }
  if (other.kind === 'number') {
    if (type === 'date') return [];
    const { value } = other;
    if (value !== 0) {
      const remedy =
        type === 'bigint' ? `\`BigInt(${value})\`` : `\`value.compare(decimal('${value}')) === 0\``;
      return warn(`${value} using === or !==, but a ${name} is never a number`, `Write ${remedy}.`);
    }
    const problem = `0 using === or !==, but a ${name} that is zero is not the number 0`;
    return warn(problem, type === 'bigint' ? BIGINT_ZERO_HINT : DECIMAL_ZERO_HINT);
  }
  // Two bigints are compared by their values.
  if (type === 'bigint') return [];
  // Beside a test of the values, `===` is there for two nulls, as in `a === b || isEqual(a, b)`.
  if (other.kind === 'part' && other.hasValueTest) return [];
  const operand = other.kind === 'part' ? `"${other.path.at(-1)}"` : 'a computed value';
  return warn(`${operand} ${PROBLEM}`);
}
