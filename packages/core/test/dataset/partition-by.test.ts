// Tests the directories that `partitionBy` writes.
import { csv, hive, jsonLines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { desc, fromRows } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const partitioned = (p: unknown) =>
  runInMemory(fromRows([{ p, n: 1 }]).write(jsonLines(), { partitionBy: ['p'] }));

test.each([
  ['..', 'p=..'],
  ['/../../a b', 'p=%2F..%2F..%2Fa b'],
  ['..\\a\0\n%2F', 'p=..%5Ca%00%0A%252F'],
  ['a._COPYING_', 'p=a._COPYING%5F'],
  [null, 'p=__HIVE_DEFAULT_PARTITION__'],
  ['__HIVE_DEFAULT_PARTITION__', 'p=%5F_HIVE_DEFAULT_PARTITION__'],
  [new Date('2026-03-02T00:00Z'), 'p=2026-03-02'],
  [new Date('2026-03-02T00:00+01:00'), 'p=2026-03-01 23%3A00%3A00'],
])('the value %j goes to %s', async (value, directory) => {
  expect((await partitioned(value)).parts).toEqual({ [`${directory}/part-00000`]: '{"n":1}\n' });
});

test.each([
  ['timestamp', '2026-03-01T00:00:00.000000Z', 'p=2026-03-01 00%3A00%3A00'],
  ['timestamp', '2026-03-01T08:00:10.250000Z', 'p=2026-03-01 08%3A00%3A10.25'],
  ['datetime', '2026-03-01T08:00:00.000001', 'p=2026-03-01 08%3A00%3A00.000001'],
] as const)('the %s %s is spelled as in Hive', async (type, p, directory) => {
  const format = jsonLines({ schema: { p: type, n: 'int' } });
  const rows = fromRows([{ p, n: 1 }]);
  const { parts } = await runInMemory(rows.write(format, { partitionBy: ['p'] }));
  expect(Object.keys(parts)).toEqual([`${directory}/part-00000`]);
});

test.each([
  ['é'.repeat(127), 'is too long'],
  ['/'.repeat(85), 'is too long'],
  ['\ud800', 'has a lone surrogate'],
  ['', 'cannot tell from null'],
  [['..'], 'cannot name a directory'],
  [Number.NaN, 'cannot name a directory'],
])('rejects a value that no directory can hold (%#)', async (value, message) => {
  await expect(partitioned(value)).rejects.toThrow(message);
});

test('each of many directories gets a header, and its rows in the sorted order', async () => {
  const format = csv({ header: true, schema: { a: 'int', n: 'int', b: 'int' } });
  const rows = Array.from({ length: 400 }, (_, n) => ({ a: n % 25, b: n % 8, n }));
  const sorted = fromRows(rows).sortBy(desc('n'));
  const { parts } = await runInMemory(sorted.write(format, { partitionBy: ['b', 'a'] }));
  expect([Object.keys(parts).length, parts['b=1/a=9/part-00000']]).toEqual([200, 'n\n209\n9\n']);
});

test('interleaved rows keep their order in files that are written in several pieces', async () => {
  const rows = Array.from({ length: 90 }, (_, n) => ({ p: n % 3, n, text: 'x'.repeat(20_000) }));
  const program = fromRows(rows).write(jsonLines(), { partitionBy: ['p'] });
  const { parts, mapOnly } = await runInMemory(program);
  const linesOf = (p: number): string[] =>
    rows.filter((row) => row.p === p).map(({ n, text }) => `${JSON.stringify({ n, text })}\n`);
  expect(mapOnly).toEqual(['']);
  expect(parts).toEqual(
    Object.fromEntries([0, 1, 2].map((p) => [`p=${p}/part-00000`, linesOf(p).join('')])),
  );
});

test('hive() needs no time zone for a datetime that only names a directory', () => {
  const format = hive({ schema: { p: 'datetime', n: 'int' } });
  const rows = fromRows([{ p: '2026-03-01T08:00:00.000000', n: 1 }]);
  expect(() => rows.write(format, { partitionBy: ['p'] })).not.toThrow();
  expect(() => rows.write(format, { partitionBy: ['n'] })).toThrow('needs "timeZone"');
});
