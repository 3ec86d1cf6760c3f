// Tests programs that are built in a loop. Planning them must neither overflow the stack, nor take
// time that grows much faster than their length.
import { compileProgram, type ProgramHost } from '@lisping/core';
import { csv, lines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, read, type Dataset } from '../../src/dataset/index.ts';
import { listPasses } from '../../src/dataset/planner/pass.ts';
import { planPasses } from '../../src/dataset/planner/planner.ts';
import { nodesOfKind, rewrite } from './support/plans.ts';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './support/run-in-memory.ts';

const schema = { k: 'int', n: 'int' } as const;
type Row = Record<keyof typeof schema, number>;
type Rows = Dataset<Row>;
const table: Rows = read('t', csv({ schema, header: true }));

function repeat(times: number, extend: (rows: Rows) => Rows, first = table): Rows {
  let rows = first;
  for (let time = 0; time < times; time++) rows = extend(rows);
  return rows;
}

const compile = (rows: Parameters<typeof compileProgram>[0], host: Partial<ProgramHost> = {}) =>
  compileProgram(rows, { ...HOST_WITHOUT_FILES, analyzer, ...host });
const isLarge = (row: Row): boolean => row.n > 9;
const split = (rows: Rows): Rows => rows.filter(isLarge).union(rows.filter((row) => row.n <= 9));
const joined = (rows: Rows): Rows =>
  rows.join(table, 'k', 'k').map(([a, b]) => ({ k: a.k, n: a.n + b.n }));

test('thousands of unions and shuffles are planned', () => {
  const unions = repeat(1000, (rows) => rows.union(table.filter(isLarge)));
  const program = repeat(1000, (rows) => rows.distinct(), unions);
  expect(listPasses(planPasses(rewrite(program)))).toHaveLength(1000);
});

test('thousands of steps are compiled', () => {
  const program = repeat(4000, (rows) => rows.select('k', 'n'), table.sortBy('k'));
  expect(compile(program.filter((row) => row.k === 1)).facts.warnings).toEqual([]);
});

describe('a pass that is too large', () => {
  const wide = repeat(12, split);
  test.each([
    ['10,000 branches', 50, split, table],
    ['500,000 steps', 200, (rows: Rows) => rows.filter(isLarge), wide],
    ['1,000 consecutive flatMap()', 1001, (rows: Rows) => rows.flatMap((row) => [row]), table],
  ])('is refused for more than %s', (limit, times, extend, first) => {
    expect(() => compile(repeat(times, extend, first))).toThrow(limit);
  });

  test.each([false, true])('is avoided by cache(), isPreview: %s', (isPreview) => {
    const program = repeat(50, (rows) => split(rows).cache());
    expect(() => compile(program, { isPreview })).not.toThrow();
  });

  test('does not count the branches of a join that is stored', () => {
    const shared = joined(table);
    const program = repeat(12, split, shared);
    expect(() => rewrite(program, {})).not.toThrow();
  });
});

describe('a chain of joins', () => {
  const cachesOf = (joins: number) => nodesOfKind(rewrite(repeat(joins, joined)), 'cache');

  test('is cut only if it is long', () => {
    expect(cachesOf(32)).toHaveLength(0);
    expect(cachesOf(33)).toHaveLength(4);
  });

  test('gives the same rows after a cut', async () => {
    const inputs = { t: ['k,n\n1,1\n'] };
    const { parts } = await runInMemory(repeat(33, joined), inputs, { optimize: true });
    expect(Object.values(parts).join('')).toBe('{"k":1,"n":34}\n');
  });
});

describe('the tasks of a program', () => {
  const mayShare = (rows: Rows, shuffles = 30): boolean =>
    compile(repeat(shuffles, (each) => each.distinct(), rows)).facts.mayShareInstance === true;

  test("share no instance if the output format wraps one of Lisping's", () => {
    const long = repeat(30, (each) => each.distinct(), table);
    const own = csv({ schema });
    const wrapped: typeof own = { ...own, openOutput: (warn) => own.openOutput(warn) };
    expect(compile(long.write(own)).facts.mayShareInstance).toBe(true);
    expect(compile(long.write(wrapped)).facts.mayShareInstance).toBeUndefined();
  });

  test('share an instance if the program is long and has no state', () => {
    expect(mayShare(table.filter((row) => row.n > 9))).toBe(true);
    expect(mayShare(table, 3)).toBe(false);
  });

  test('do not share one that may have state', () => {
    let next = 0;
    expect(mayShare(table.map((row) => ({ ...row, n: next++ })))).toBe(false);
    expect(mayShare(fromRows([{ k: 1, n: 1 }]))).toBe(false);
    expect(mayShare(read('t', lines()).map(() => ({ k: 1, n: 1 })))).toBe(false);
  });
});
