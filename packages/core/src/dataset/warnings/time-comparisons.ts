// Finds the places where a program compares a `day`, `timestamp` or `datetime` with text of another
// spelling. These types are strings, so such a comparison is silently wrong for some values.
//
// For example, `row.at <= '2026-03-02'` is false for the timestamp '2026-03-02T00:00:00.000000Z',
// which is longer.
import { createWarning, type Comparison, type ProgramHost, type Warning } from '@lisping/core';
import {
  explainSpelling,
  isMisordered,
  isWellSpelled,
  TIME_SPELLINGS,
  type TimeType,
} from '@lisping/core/formats';
import { ColumnTypes, isTimeType } from './column-types.ts';
import type { Plan } from '../logical/nodes.ts';
import { nodesOf } from '../logical/traverse.ts';

type Path = readonly string[];

/** Returns the warnings for a plan as the API has built it. */
export function timeWarningsOf(plan: Plan, { analyzer, parameter }: ProgramHost): Warning[] {
  if (analyzer === undefined) return [];
  const types = new ColumnTypes(analyzer);
  return nodesOf(plan).flatMap((node) =>
    types.listFunctions(node).flatMap(({ f, rowAt, typeOf }) => {
      if (rowAt === undefined) return [];
      const timeTypeOf = (path: Path): TimeType | undefined => {
        const type = typeOf(path);
        return isTimeType(type) ? type : undefined;
      };
      const isTime = (path: Path): boolean => timeTypeOf(path) !== undefined;
      return withoutAlternatives(analyzer.comparisonsIn(f, rowAt, isTime, parameter)).flatMap(
        (comparison) => checkComparison(node.call.method, timeTypeOf, comparison),
      );
    }),
  );
}

/** Omits the `===` of `day === period || day.startsWith(period)`, which is for a whole day. */
function withoutAlternatives(comparisons: readonly Comparison[]): Comparison[] {
  const operandsOf = ({ path, other }: Comparison): string => JSON.stringify([path, other]);
  const prefixTests = new Set(
    comparisons.filter(({ operator }) => operator === 'startsWith').map(operandsOf),
  );
  return comparisons.filter(
    (each) => each.operator !== '===' || !prefixTests.has(operandsOf(each)),
  );
}

/** Returns a warning if the spelling of a time can decide a comparison. */
function checkComparison(
  method: string,
  typeOf: (path: Path) => TimeType | undefined,
  { path, operator, other, allowed }: Comparison,
): Warning[] {
  if (allowed.includes('LISPING_W_TIME_SPELLING')) return [];
  const type = typeOf(path);
  if (type === undefined || other.kind === 'number') return [];
  const warn = (operand: string, remedy?: string): Warning[] => {
    const message = `${method}() compares the ${type} "${path.at(-1)}" with ${operand}, which is not spelled like it`;
    return [createWarning('LISPING_W_TIME_SPELLING', message, explainSpelling(type, remedy))];
  };
  if (other.kind === 'new-object')
    return other.isDate ? warn('a Date', `Convert the Date with ${type}(…).`) : [];
  if (other.kind === 'text') {
    if (!isMisordered(other.text, operator, type)) return [];
    return warn(other.call === undefined ? `'${other.text}'` : `the result of ${other.call}()`);
  }
  // A comparison of two columns is found once from each side. It is judged from the side with the
  // longer text, of which the other is a prefix.
  const otherType = typeOf(other.path);
  if (otherType === undefined || TIME_SPELLINGS[otherType].length > TIME_SPELLINGS[type].length)
    return [];
  if (isWellSpelled(TIME_SPELLINGS[otherType], operator, type)) return [];
  const name = other.path.at(-1);
  const forDays = ` That is the start of the day, as in SQL. To compare whole days, convert "${path.at(-1)}" with day(…) instead.`;
  return warn(
    `the ${otherType} "${name}"`,
    `Convert "${name}" with ${type}(…).${otherType === 'day' ? forDays : ''}`,
  );
}
