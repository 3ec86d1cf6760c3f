// The client marks the passes of jobs and datasets whose values may wait for a custom fold.
import { createAnalyzer } from '@lisping/runtime/bundle/analysis';
import { job, outlineProgram, sum, type ProgramHost } from '@lisping/core';
import { compileExport } from '@lisping/runtime/host';
import { expect, test } from 'vitest';
import { fromRows } from '../../src/dataset/index.ts';

const analyzer = createAnalyzer();

function mayValuesWait(program: unknown, host: Partial<ProgramHost> = { analyzer }): boolean {
  const compiled = compileExport(program, {}, host) ?? expect.unreachable();
  return outlineProgram(compiled).passes.some((pass) => pass.mayValuesWait);
}

const counting = {
  start: (): number => 0,
  add: (n: number): number => n + 1,
  merge: (left: number, right: number): number => left + right,
};
const now = (): number => Date.now();
const timing = { ...counting, add: now };

test('the values of a job wait only if an analyzer finds no shared state in its custom fold', () => {
  const folding = (combine: typeof counting) => job({ map() {}, combine, reduce() {} });
  expect(mayValuesWait(folding(counting))).toBe(true);
  expect(mayValuesWait(folding(counting), {})).toBe(false);
  expect(mayValuesWait(folding(timing))).toBe(false);
  expect(mayValuesWait(folding({ ...counting, start: now }))).toBe(false);
  expect(mayValuesWait(job({ map() {}, combine: sum, reduce() {} }))).toBe(false);
});

test('the key and the fold of a pivot count', () => {
  const waits = (key: () => number, fold: typeof counting): boolean =>
    mayValuesWait(fromRows([1]).aggregate((a) => ({ n: a.pivot(key, (a) => a.fold(fold)) })));
  expect(waits(() => 1, counting)).toBe(true);
  expect(waits(() => 1, timing)).toBe(false);
  expect(waits(now, counting)).toBe(false);
});

test.each([true, false])('in a dataset, all aggregates count, with optimize: %s', (optimize) => {
  const waits = (fold: typeof counting, select: () => number): boolean => {
    const program = fromRows([1]).aggregate((a) => ({ n: a.fold(fold), most: a.max(select) }));
    return mayValuesWait(program, { analyzer, optimize });
  };
  expect(waits(counting, () => 1)).toBe(true);
  expect(waits(timing, () => 1)).toBe(false);
  expect(waits(counting, now)).toBe(false);
});
