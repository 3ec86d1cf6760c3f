// The number of parts of an output, and how a sort fills them.
import { jsonLines, lines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { outputs, read, tryRead } from '../../src/dataset/index.ts';
import { linesOf, rowsOf } from './support/lines.ts';
import { runInMemory } from './support/run-in-memory.ts';

const text = read('t', lines());

test('a sort fills its parts evenly and in order, whatever the splits', async () => {
  const sorted = text.sortBy((line) => line);
  const inputs = { t: linesOf(600, (at) => `${1000 + ((at * 7) % 600)}`) };
  const { parts } = await runInMemory(sorted, inputs, { parts: 3 });
  expect(Object.values(parts).join('')).toBe(linesOf(600, (at) => `"${1000 + at}"`)[0]);
  expect(Math.max(...rowsOf(parts))).toBeLessThan(230);
  expect((await runInMemory(sorted, inputs, { parts: 3, splitBytes: 900 })).parts).toEqual(parts);
});

test('`parts` adds a shuffle to an output without one', async () => {
  const { parts, summary } = await runInMemory(
    text.filter((_, c) => (c.counter('rows'), true)),
    { t: linesOf(90, String) },
    { parts: 3 },
  );
  expect(rowsOf(parts).filter((rows) => rows > 0)).toHaveLength(3);
  expect(summary).toMatchObject({
    inputRecords: 90,
    passes: [{ index: 0 }],
    counters: { rows: 90 },
  });
});

test('the sample of a sort has the number of its pass', async () => {
  const sorted = text.distinct().sortBy((line) => line);
  const passesWith = async (parts: number) =>
    (await runInMemory(sorted, { t: linesOf(9, String) }, { parts })).summary.passes;
  expect(await passesWith(1)).toMatchObject([{ index: 0 }, { index: 1 }]);
  expect(await passesWith(2)).toMatchObject([
    { index: 0 },
    { index: 1, role: 'sample' },
    { index: 1 },
  ]);
});

test.each([
  ['two outputs', outputs({ a: text, b: text })],
  ['two reads', text.union(read('t', lines()))],
  ['a sort', text.sortBy((line) => line)],
  [
    'a join with itself',
    text.join(
      text,
      (line) => line,
      (line) => line,
    ),
  ],
])('an input that is read twice counts once: %s', async (_, program) => {
  for (const taskMemoryBytes of [0, 1e6]) {
    const options = { parts: 2, optimize: true, taskMemoryBytes };
    const { summary } = await runInMemory(program, { t: linesOf(9, String) }, options);
    expect(summary.inputRecords).toBe(9);
  }
});

test('the input of tryRead() counts once, with its rejected records', async () => {
  const { rows, rejected } = tryRead('t', jsonLines());
  for (const results of [{ rows }, { rejected }, { rejected, rows }, { text, rows }]) {
    const { summary } = await runInMemory(outputs(results), { t: ['1\n2\nbad\n'] });
    expect(summary.inputRecords).toBe(3);
  }
});
