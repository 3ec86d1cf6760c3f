// Finds the places where a program tests a Decimal with `===` or `!==`, as in
// `row.vat === decimal(0)`. A Decimal is an object, so that test is false even for equal values,
// and the compiler accepts it.
import { createWarning, type SourceAnalyzer, type Warning } from '@lisping/core';
import type { Plan } from './nodes.ts';
import { functionsOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/** Returns at most one warning, for a plan as the API has built it. */
export function decimalWarningsOf(plan: Plan, analyzer: SourceAnalyzer | undefined): Warning[] {
  const nodes = nodesOf(plan).filter((node) =>
    functionsOf(node).some(({ f, rowAt = 0 }) => analyzer?.testsDecimalIdentity(f, rowAt) === true),
  );
  const [first] = nodes;
  if (first === undefined) return [];
  const message = `${first.call.method}() tests a Decimal with === or !==, which compare objects and not their values`;
  return [{ ...createWarning('LISPING_W_DECIMAL_EQUALITY', message), count: nodes.length }];
}
