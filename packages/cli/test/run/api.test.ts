// The public `run()`, as an application calls it.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import type * as Lisping from 'lisping';
import type { Emit, RunProgress } from 'lisping';
import { expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const { job, pipeline, run, sum } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox({
  'in/a.txt': 'b a\n',
  'in/b.txt': 'b\n',
  'word-count.ts': WORD_COUNT,
  'endless.ts': jobFile('map() { for (;;); },'),
});

const input = sandbox.file('in');
const wordCount = job({
  map(line, emit: Emit<string, number>) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});
const JOBS = [
  ['a job file', sandbox.file('word-count.ts')],
  ['a job object', wordCount],
] as const;

test.each(JOBS)(
  '%s yields its results once if there is no output',
  { tags: 'long' },
  async (_kind, given) => {
    const results = await run(given, { input });
    const collect = async (): Promise<unknown[]> => {
      const pairs: unknown[] = [];
      for await (const pair of results) pairs.push(pair);
      return pairs;
    };
    expect(await collect()).toEqual([
      ['a', 1],
      ['b', 2],
    ]);
    await expect(collect()).rejects.toMatchObject({ code: 'LISPING_E_USAGE' });
  },
);

test('a program in `node --input-type=module --eval` can run a job file', { tags: 'long' }, () => {
  const program = `import { run } from 'lisping';
    const [file, input] = process.argv.slice(1);
    for await (const pair of await run(file, { input })) console.log(pair.join(' '));`;
  const args = ['--input-type=module', '--eval', program, sandbox.file('word-count.ts'), input];
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
  expect(execFileSync(process.execPath, args, options)).toBe('a 1\nb 2\n');
});

test('several runs at once each report their own progress', { tags: 'long' }, async () => {
  const runs = [...JOBS, ...JOBS].map(async ([, given], index) => {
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

test.each([
  ['a job file in an infinite loop', sandbox.file('endless.ts')],
  ['a job object', wordCount],
])('a signal stops %s and removes its files', async (_kind, given) => {
  const before = sandbox.listFiles();
  const controller = new AbortController();
  const options = { input, output: sandbox.file('stopped'), signal: controller.signal };
  const running = run(given, { ...options, onProgress: () => controller.abort('enough') });
  await expect(running).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED', cause: 'enough' });
  expect(sandbox.listFiles()).toEqual(before);
});

test('an exception in onProgress fails the run', async () => {
  const output = sandbox.file('failed');
  const onProgress = (): never => {
    throw new Error('mine');
  };
  await expect(run(wordCount, { input, output, onProgress })).rejects.toThrow('mine');
  expect(existsSync(output)).toBe(false);
});

test('timers that onProgress starts are not blamed on a job object', async () => {
  const onProgress = (): void => void setTimeout(() => undefined, 10);
  const output = sandbox.file('timers');
  await expect(run(wordCount, { input, output, onProgress })).resolves.toMatchObject({ output });
});

test('a memory limit in bytes is a usage error', async () => {
  await expect(run(wordCount, { input, maxMemory: 512 * 2 ** 20 })).rejects.toMatchObject({
    code: 'LISPING_E_USAGE',
    hint: expect.stringContaining('in MiB, not bytes'),
  });
});

test('takes a file URL, and fails if an async callback rejects', { tags: 'long' }, async () => {
  const error = new Error('from the callback');
  const onProgress = (): unknown => Promise.reject(error);
  const url = pathToFileURL(sandbox.file('word-count.ts'));
  await expect(run(url, { input, onProgress })).rejects.toBe(error);
});

test.each([1, 7])(
  'a job without map refuses a key that is both 1 and 1n, with %d reduces',
  async (reduces) => {
    const keys = job({
      source: [0],
      map: (_, emit: Emit<unknown, string>) => [1, 2n, 1n].forEach((key) => emit(key, '')),
    });
    const group = job({ reduce: (key: unknown, _, emit) => emit(String(key)) });
    await expect(run(pipeline([keys, group]), { reduces })).rejects.toMatchObject({
      code: 'LISPING_E_KEY',
      message: expect.stringContaining('with two numeric types'),
    });
  },
);
