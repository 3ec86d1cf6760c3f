// Finds the places where a program tests a Decimal or a Date with `===` or `!==`, as in
// `row.vat === decimal(0)` or `row.billed !== row.paid`. Both are objects, so `===` is false even
// for equal values, and the compiler accepts it.
import { createWarning, type SourceAnalyzer, type Warning } from '@lisping/core';
import { findType } from './column-types.ts';
import type { Node, Plan } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

type Path = readonly string[];

const PROBLEM = 'using === or !==, which compare objects and not their values';

const FOR_NULLS = 'If they may be null, test for that first.';
const DECIMAL_HINT = `Use compare(), as in \`a.compare(b) === 0\`. ${FOR_NULLS}`;
const DATE_HINT = `Compare their times, as in \`a.getTime() === b.getTime()\`. ${FOR_NULLS}`;

/** Returns at most one warning, for a plan as the API has built it. */
export function identityWarningsOf(plan: Plan, analyzer: SourceAnalyzer | undefined): Warning[] {
  if (analyzer === undefined) return [];
  const onePerNode = nodesOf(plan).flatMap((node) => checkNode(node, analyzer).slice(0, 1));
  const [first] = onePerNode;
  return first === undefined ? [] : [{ ...first, count: onePerNode.length }];
}

function checkNode(node: Node, analyzer: SourceAnalyzer): Warning[] {
  const { method } = node.call;
  return usesOf(node).flatMap(({ parent, functions }) =>
    functions.flatMap(({ f, rowAt }) => {
      if (analyzer.testsDecimalIdentity(f, rowAt ?? 0))
        return createWarning(
          'LISPING_W_DECIMAL_EQUALITY',
          `${method}() tests a Decimal ${PROBLEM}`,
        );
      if (rowAt === undefined) return [];
      const typeOf = (path: Path) => findType(parent, path, analyzer);
      const isObject = (path: Path): boolean => ['decimal', 'date'].includes(typeOf(path));
      return analyzer.comparisonsIn(f, rowAt, isObject).flatMap(({ path, operator, other }) => {
        // The analyzer reports `!==` as `===` too.
        if (operator !== '===' || other.kind === 'text') return [];
        // Beside a test of the values, `===` is there for two nulls, as in
        // `a === null || b === null ? a === b : a.compare(b) === 0`.
        if (other.kind === 'part' && other.hasValueTest) return [];
        const isDate = typeOf(path) === 'date';
        const operand = other.kind === 'part' ? `"${other.path.at(-1)}"` : 'a computed value';
        const message = `${method}() compares the ${isDate ? 'Date' : 'Decimal'} "${path.at(-1)}" with ${operand} ${PROBLEM}`;
        return createWarning(
          'LISPING_W_DECIMAL_EQUALITY',
          message,
          isDate ? DATE_HINT : DECIMAL_HINT,
        );
      });
    }),
  );
}
