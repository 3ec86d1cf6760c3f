// Gives a filter's analysis the values that only a task knows.
//
// After `const wanted = Number(parameter('id'))`, the analysis of `(row) => row.id === wanted` has
// only the name `wanted`. The driver may have computed another value than a task, so each task
// reads its own from the filter's closure.
//
// That takes V8's inspector, which a replica's sandbox denies. So a computed constant skips nothing
// on a live cluster.
import { hashWords, toConstant, type ComparedColumn, type ProgramHost } from '@lisping/core';
import type { TestableFilter } from './range-test.ts';

/**
 * Returns the filter with the value of each captured constant, as far as it can be read and is a
 * primitive.
 */
export function resolveCapturedConstants(
  filter: TestableFilter,
  readCaptured: ProgramHost['readCaptured'],
): TestableFilter {
  const { f, compares } = filter;
  const resolve = (compared: ComparedColumn): ComparedColumn => {
    const constants = [...compared.constants];
    for (const { name, functionHash } of compared.captured) {
      // Another bundle may have renamed the variable, and given its name to a different one.
      const value = functionHash === hashWords(f) ? readCaptured?.(f, name) : undefined;
      const constant = toConstant(value);
      if (constant === undefined) return compared;
      constants.push(constant);
    }
    return { ...compared, constants, captured: [] };
  };
  return { ...filter, compares: compares.map(resolve) };
}
