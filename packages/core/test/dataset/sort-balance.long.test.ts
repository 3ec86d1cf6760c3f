// Tests that a sort fills its parts evenly, with enough rows for the sample to leave most of them
// out.
import { csv, lines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { linesOf, rowsOf } from './support/lines.ts';
import { runInMemory } from './support/run-in-memory.ts';

const text = read('t', lines());

describe('a sort into 8 parts', () => {
  const sorted = text.sortBy((line) => line);

  test.each([
    ['40 distinct rows', (at: number) => `city${at % 40}`, 4000, 500],
    ['rows with a long common start', (at: number) => 'x'.repeat(600) + at, 800, 140],
    ['distinct rows', (at: number) => `row${(at * 7919) % 4001}`, 4000, 700],
  ])('balances %s, whatever the splits', async (_, line, rows, largest) => {
    const inputs = { t: linesOf(rows, line) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(largest);
    const splitBytes = inputs.t.join('').length >> 3;
    expect((await runInMemory(sorted, inputs, { parts: 8, splitBytes })).parts).toEqual(parts);
  });

  test('divides equal keys of a table, with a sample of only some columns', async () => {
    const schema = {
      id: 'int',
      a: 'int',
      b: 'int',
      c: 'int',
      d: 'int',
      e: 'int',
      kind: 'int',
    } as const;
    const program = read('t', csv({ schema, header: false }))
      .filter(({ e }) => e > 0)
      .sortBy('kind');
    const inputs = { t: linesOf(4000, (at) => `${at},0,0,0,${at},1,${at % 2}`) };
    const { parts } = await runInMemory(program, inputs, { parts: 8, optimize: true });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(700);
    expect((await runInMemory(program, inputs, { parts: 8, optimize: false })).parts).toEqual(
      parts,
    );
  });

  test('gives a frequent row a part of its own, and balances the others', async () => {
    const inputs = { t: linesOf(4000, (at) => (at < 350 ? `a${at}` : 'frequent')) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(rowsOf(parts)).toEqual([50, 50, 50, 50, 50, 50, 50, 3650]);
  });
});
