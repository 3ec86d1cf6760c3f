// `run()` in an application: streams as input, typed and disposable results, and the progress of the whole run.
import { execFileSync } from 'node:child_process';
import { createReadStream, mkdirSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { Readable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import type * as Lisping from 'lisping';
import { expect, expectTypeOf, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { csv, read, run } = require('lisping') as typeof Lisping;

const sandbox = useSandbox({
  'names.csv': 'id,name\n1,Ada\n2,Bo\n',
  'count.ts': `import { csv, read } from 'lisping';
const names = read('names', csv({ header: true, schema: { id: 'int', name: 'string' } }));
export default read('visits', csv({ header: true, schema: { id: 'int' } }))
  .lookup(names, 'id', 'id', ['name'], { required: true })
  .groupBy('name').aggregate((a) => ({ n: a.count() })).sortBy('name');`,
  'forget.mjs': `import { readdirSync } from 'node:fs';
import { fromRows, run } from '${pathToFileURL(require.resolve('lisping')).href}';
const count = () => console.log(readdirSync(process.env.TMPDIR, { recursive: true }).filter((name) => name.includes('results-')).length);
const [disposed] = [await run(fromRows([1])), await run(fromRows([2]))];
count();
await disposed[Symbol.asyncDispose]();
count();`,
});

const ids = read('ids', csv({ header: true, schema: { id: 'int' } }));

async function collect<T>(rows: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const row of rows) all.push(row);
  return all;
}

test(
  'a job file reads a generator of rows and a stream of bytes, and reports the fraction of the run',
  { tags: 'long' },
  async () => {
    async function* visits(): AsyncGenerator<{ id: number }> {
      for (let at = 0; at < 30_000; at++) yield { id: 1 + (at % 2) };
    }
    const fractions: number[] = [];
    const result = await run<Lisping.Dataset<{ name: string; n: number }>>(
      sandbox.file('count.ts'),
      {
        input: { visits: visits(), names: createReadStream(sandbox.file('names.csv')) },
        onProgress: ({ fraction }) => fractions.push(fraction),
      },
    );
    const rows = await collect(result);
    expectTypeOf(rows).toEqualTypeOf<{ name: string; n: number }[]>();
    expect(rows).toEqual([
      { name: 'Ada', n: 15_000 },
      { name: 'Bo', n: 15_000 },
    ]);
    expect(fractions).toEqual(fractions.toSorted((a, b) => a - b));
    expect([fractions[0], fractions.at(-1)]).toEqual([0, 1]);
  },
);

test('any iterable is an input, even an empty one or the result of another run', async () => {
  expect(await collect(await run(ids, { input: new Set<object>() }))).toEqual([]);
  const first = await run(ids, { input: [{ id: 1 }].values() });
  expect(await collect(await run(ids, { input: { ids: first } }))).toEqual([{ id: 1 }]);
});

test('a stream that fails, or that has strings or an invalid row, fails the run', async () => {
  const cause = new Error('The connection was lost');
  function* failing(): Generator<object> {
    yield { id: 1 };
    throw cause;
  }
  await expect(run(ids, { input: failing() })).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_READ',
    cause,
  });
  await expect(run(ids, { input: Readable.from(['id', '1']) })).rejects.toThrow(
    'only rows or only bytes',
  );
  await expect(run(ids, { input: { ids: new Set([{ id: 1 }, { id: 'x' }]) } })).rejects.toThrow(
    'Invalid row ids[1]',
  );
});

test('an iterator can be read once, and a collection many times', async () => {
  const rows = new Set([{ id: 1 }]);
  const iterator = rows.values();
  for (const input of [rows, rows, iterator]) await run(ids, { input });
  await expect(run(ids, { input: iterator })).rejects.toThrow('has already been read');
});

test(
  'unread results are removed when they are disposed, or when the process ends',
  { tags: 'long' },
  () => {
    const TMPDIR = sandbox.file('temporary');
    mkdirSync(TMPDIR);
    const printed = execFileSync(process.execPath, [sandbox.file('forget.mjs')], {
      env: { TMPDIR },
      encoding: 'utf8',
    });
    expect(printed).toBe('2\n1\n');
    expect(readdirSync(TMPDIR).filter((name) => name.startsWith('.lisping-'))).toEqual([]);
  },
);
