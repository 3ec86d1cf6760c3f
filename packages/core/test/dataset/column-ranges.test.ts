// A file of a table is skipped by the ranges of its columns only if its filter rejects every value
// in them.
import { compileProgram, type ColumnRange } from '@lisping/core';
import { parquet } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

type Row = { n: number | null; m: number; day: string };
type Filter = (row: Row) => boolean;

const rows = read('t', parquet({ schema: { n: 'int?', m: 'int', day: 'day' } }));
const DAYS = ['2026-02-28', '2026-03-01', '2026-03-02', '2026-03-10', '2026-04-01'];
const isLate = ({ m }: Row): boolean => m > 2;
const FIXED = 3;
const computed = Number('2');
const limits = { m: 2 };
const wanted = new Set([0, 4]);
const isIn = (values: number[], value: number): boolean => values.indexOf(value) >= 0;
let reassigned = 8;
const growing = [9];

const COMPARING: Filter[] = [
  (r) => r.n !== null && r.n > 1 && r.n < 3,
  (r) => r.n === null,
  (r) => r.m === 2,
  (r) => r.m !== 2,
  (r) => r.m === FIXED,
  (r) => !r.n,
  ({ day, m }) => day === '2026-03-02' && m % 2 === 0,
  ({ m }) => m < 1 || m > 3,
  (r) => !(r.m >= 2),
  (r) => r.day >= '2026-03' && r.day < '2026-04',
  (r) => r.day.startsWith('2026-03-0'),
  (r) => !r.day.startsWith('2026-03'),
  (r) => r.day.slice(0, 7) === '2026-03',
  (r) => r.m === computed,
  (r) => limits.m < r.m,
  (r) => wanted.has(r.m),
  (r) => isIn([0, 4], r.m),
  (r) => ['2026-02', '2026-04'].some((month) => r.day.startsWith(month)),
  (r) => typeof r.m === 'number' && r.m > 2,
  (r) => /-0[23]-/.test(r.day) && isLate(r),
  (r) => {
    if (r.n === null) return false;
    const { m } = r;
    return m === 2;
  },
];
const OTHERS: Filter[] = [
  (r) => r.m === reassigned++,
  (r) => growing.includes(r.m) || growing.push(r.m) < 0,
  (r) => r.m % 10 > 8,
  (r) => (r.m += 9) > 0 && r.m > 8,
  (r) => Math.random() < 2 && r.m === 9,
  (r) => {
    const ids = [9];
    ids.push(r.m);
    return ids.includes(r.m);
  },
];

function createJudge(f: Filter): (ranges: Map<string, ColumnRange>) => boolean {
  const filter = compileProgram(rows.filter(f), {
    ...HOST_WITHOUT_FILES,
    analyzer,
  }).partitionFilters.get('t');
  return (ranges) => filter?.judge({ path: 't/', ranges }) === 'skip';
}

/** The values of a column in a file, as consecutive numbers from 0 to 4. */
const run = fc
  .tuple(fc.nat(4), fc.nat(4))
  .map(([a, b]) => [0, 1, 2, 3, 4].slice(Math.min(a, b), Math.max(a, b) + 1));
const anyFile = fc.record({ n: run, m: run, day: run, mayBeNull: fc.boolean() });
const files = (await fc.sample(anyFile, { numRuns: 200, seed: 1 })).map((file) => {
  const days = file.day.map((at) => DAYS[at] ?? '');
  const rangeOf = (values: readonly unknown[], mayBeNull = false): ColumnRange => ({
    min: String(values[0]),
    max: String(values.at(-1)),
    mayBeNull,
  });
  return {
    ranges: new Map(
      Object.entries({
        n: rangeOf(file.n, file.mayBeNull),
        m: rangeOf(file.m),
        day: rangeOf(days),
      }),
    ),
    rows: [...file.n, ...(file.mayBeNull ? [null] : [])].flatMap((n) =>
      file.m.flatMap((m) => days.map((day): Row => ({ n, m, day }))),
    ),
  };
});

test.each(COMPARING)('%s skips some files, and none with a row that it keeps', (f) => {
  const skips = createJudge(f);
  const skipped = files.filter(({ ranges }) => skips(ranges));
  expect(skipped.length).toBeGreaterThan(0);
  expect(skipped.flatMap((file) => file.rows.filter(f))).toEqual([]);
});

test.each(OTHERS)('%s skips nothing', (f) => {
  const skips = createJudge(f);
  expect(files.filter(({ ranges }) => skips(ranges))).toEqual([]);
});
