// The public `run()` with job files, which run on worker threads, and in processes of its own.
import { execFileSync } from 'node:child_process';
import { createReadStream, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type * as Lisping from 'lisping';
import type { Emit, RunProgress } from 'lisping';
import { expect, expectTypeOf, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { job, run, sum } = require('lisping') as typeof Lisping;

const sandbox = useSandbox({
  'in/a.txt': 'b a\n',
  'in/b.txt': 'b\n',
  'word-count.ts': WORD_COUNT,
  'endless.ts': jobFile('map() { for (;;); },'),
  'plain-tsconfig.json': '{}',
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
  'join.ts': `import { csv, outputs, parquet, read } from 'lisping';
const names = read('names', csv({ header: true, schema: { id: 'int', name: 'string' } }));
const visits = read('visits', parquet({ schema: { id: 'int' } }));
export default outputs({ seen: names.semiJoin(visits, 'id', 'id').select('name') });`,
});

const input = sandbox.file('in');
const wordCountFile = sandbox.file('word-count.ts');
const wordCount = job({
  map: (line, emit: Emit<string, number>) => line.split(' ').forEach((word) => emit(word, 1)),
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});

test('a signal stops a job file in an infinite loop and removes its files', async () => {
  const before = sandbox.listFiles();
  const controller = new AbortController();
  const running = run(sandbox.file('endless.ts'), {
    input,
    output: sandbox.file('stopped'),
    signal: controller.signal,
    onProgress: () => controller.abort('enough'),
  });
  await expect(running).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED', cause: 'enough' });
  expect(sandbox.listFiles()).toEqual(before);
});

test('a program in `node --input-type=module --eval` can run a job file', () => {
  const program = `import { run } from 'lisping';
    const [file, input] = process.argv.slice(1);
    for await (const pair of await run(file, { input })) console.log(pair.join(' '));`;
  const args = ['--input-type=module', '--eval', program, wordCountFile, input];
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
  expect(execFileSync(process.execPath, args, options)).toBe('a 1\nb 2\n');
});

test.each([['--import', 'tsx'], ['--import=tsx'], ['-r', 'tsx/cjs']])(
  'a program that preloads a package with %s can run a job file in a directory without that package',
  (...flags) => {
    const program = `const [file, input] = process.argv.slice(1);
      import('lisping').then(async ({ run }) => {
        process.chdir(input);
        for await (const pair of await run(file, { input })) console.log(pair.join(' '));
      });`;
    const args = [...flags, '--max-old-space-size=512', '--eval', program, wordCountFile, input];
    // With the repository's tsconfig.json, tsx would load Lisping's sources, not its build.
    const env = { ...process.env, TSX_TSCONFIG_PATH: sandbox.file('plain-tsconfig.json') };
    const options = { cwd: import.meta.dirname, env, encoding: 'utf8' } as const;
    expect(execFileSync(process.execPath, args, options)).toBe('a 1\nb 2\n');
  },
);

test('several runs at once each report their own progress', async () => {
  const runs = [wordCountFile, wordCount, wordCountFile, wordCount].map(async (given, index) => {
    const output = sandbox.file(`out-${index}`);
    const events: RunProgress[] = [];
    const onProgress = (event: RunProgress): void => void events.push(event);
    expect(await run(given, { input, output, workers: 1, onProgress })).toMatchObject({
      inputFiles: 2,
    });
    expect(readFileSync(`${output}/part-00000`, 'utf8')).toBe('a\t1\nb\t2\n');
    expect(events.findLast(({ phase }) => phase === 'map')).toMatchObject({
      tasks: { done: 2, total: 2 },
      bytes: { done: 6, total: 6 },
    });
    expect(events.at(-1)).toMatchObject({ phase: 'reduce', tasks: { done: 1, total: 1 } });
  });
  await Promise.all(runs);
});

test('takes a file URL, and fails if an async callback rejects', async () => {
  const error = new Error('from the callback');
  const onProgress = (): unknown => Promise.reject(error);
  const url = pathToFileURL(wordCountFile);
  await expect(run(url, { input, onProgress })).rejects.toBe(error);
});

test('a job file reads a generator of rows and a stream of bytes, and reports the fraction of the run', async () => {
  async function* visits(): AsyncGenerator<{ id: number }> {
    for (let at = 0; at < 30_000; at++) yield { id: 1 + (at % 2) };
  }
  const fractions: number[] = [];
  const result = await run<Lisping.Dataset<{ name: string; n: number }>>(sandbox.file('count.ts'), {
    input: { visits: visits(), names: createReadStream(sandbox.file('names.csv')) },
    onProgress: ({ fraction }) => fractions.push(fraction),
  });
  const rows = await Array.fromAsync(result);
  expectTypeOf(rows).toEqualTypeOf<{ name: string; n: number }[]>();
  expect(rows).toEqual([
    { name: 'Ada', n: 15_000 },
    { name: 'Bo', n: 15_000 },
  ]);
  expect(fractions).toEqual(fractions.toSorted((a, b) => a - b));
  expect([fractions[0], fractions.at(-1)]).toEqual([0, 1]);
});

test('unread results are removed when they are disposed, or when the process ends', () => {
  const TMPDIR = sandbox.file('temporary');
  mkdirSync(TMPDIR);
  const printed = execFileSync(process.execPath, [sandbox.file('forget.mjs')], {
    env: { TMPDIR },
    encoding: 'utf8',
  });
  expect(printed).toBe('2\n1\n');
  expect(readdirSync(TMPDIR).filter((name) => name.startsWith('.lisping-'))).toEqual([]);
});

test('a job file takes rows beside paths', async () => {
  const input = { names: sandbox.file('names.csv'), visits: [{ id: 1 }] };
  const result = await run(sandbox.file('join.ts'), { input });
  expect(result.outputs).toEqual({ seen: [{ name: 'Ada' }] });
  expect(() => result[Symbol.asyncIterator]()).toThrow('Cannot iterate');
});
