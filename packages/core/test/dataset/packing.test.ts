// Map tasks that read several files.
import { csv, jsonLines, lines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const fileOf = (path: string, text: string) => ({
  path,
  base: { directory: 't/' },
  bytes: Buffer.from(text),
});
const numbers = (count: number) =>
  Array.from({ length: count }, (_, n) => fileOf(`t/${n}`, `${n}\n`));

test('each file of a task has its own name, header and partition columns', async () => {
  const program = read('t', csv({ header: true, schema: { day: 'int', a: 'int', b: 'int' } }))
    .map(({ day, a, b }, { input }) => `${input.file} ${day} ${a} ${b}`)
    .write(jsonLines());
  const t = [fileOf('t/day=1/x', 'a,b\n1,2\n'), fileOf('t/day=2/y', 'b,a\n3,4\n')];
  expect((await runInMemory(program, { t })).parts).toEqual({
    'part-00000': '"t/day=1/x 1 1 2"\n"t/day=2/y 2 4 3"\n',
  });
});

test('an error names the file of its record', async () => {
  const program = read('t', lines()).map((line) => (line === 'bad' ? expect.unreachable() : line));
  const t = [fileOf('t/a', 'first\n'), fileOf('t/b', 'ok\nbad\n'), fileOf('t/c', 'last\n')];
  await expect(runInMemory(program, { t })).rejects.toMatchObject({
    record: { input: 't/b', offset: 3 },
  });
});

test('the parts that maps write do not depend on the engine', async () => {
  const program = read('t', lines());
  const { parts, tasks } = await runInMemory(program, { t: numbers(200) }, { parallelism: 8 });
  expect(tasks).toEqual([2]);
  expect(parts).toEqual(
    (await runInMemory(program, { t: numbers(200) }, { parallelism: 1 })).parts,
  );
});

test('other maps use every slot', async () => {
  const program = read('t', lines()).distinct();
  expect((await runInMemory(program, { t: numbers(40) }, { parallelism: 4 })).tasks).toEqual([4]);
});

// With so small a split, no two files share a task.
const UNPACKED = { parallelism: 8, splitBytes: 1000 };

test.each([
  ['one row', '1', 1],
  ['no rows', 'none', 0],
])('empty parts get no task, with %s', async (_, wanted, count) => {
  const rows = read('t', lines())
    .filter((line) => line === wanted)
    .distinct();
  const t = numbers(2);
  const grouped = rows.groupBy((line) => line.length).aggregate((a) => ({ n: a.count() }));
  expect((await runInMemory(grouped, { t }, UNPACKED)).tasks).toEqual([2, 1]);

  const total = rows.aggregate((a) => ({ n: a.count() })).write(jsonLines());
  const { parts, tasks } = await runInMemory(total, { t }, UNPACKED);
  expect(parts).toEqual({ 'part-00000': `{"n":${count}}\n` });
  expect(tasks).toEqual([2, count + 1]); // with the task that seeds the aggregate
});

test('a join is broadcast to small files, since few tasks load its table', async () => {
  const table = fileOf('u/a', Array.from({ length: 20_000 }, (_, n) => `${n}\n`).join(''));
  const key = (line: string): string => line;
  const program = read('t', lines()).semiJoin(read('u', lines()), key, key);
  const options = { optimize: true, taskMemoryBytes: 2 ** 28 };
  const { summary } = await runInMemory(program, { t: numbers(100), u: [table] }, options);
  expect(summary.joins).toMatchObject([{ loaded: { dataset: 'second', rows: 20_000 } }]);
});
