// The public `run()`, as an application calls it with a job object. api.long.test.ts has job files.
import { existsSync } from 'node:fs';
import { job, pipeline, run, sum, type Emit } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({ 'in/a.txt': 'b a\n', 'in/b.txt': 'b\n' });

const input = sandbox.file('in');
const wordCount = job({
  map(line, emit: Emit<string, number>) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});

test('yields its results once if there is no output', async () => {
  const results = await run(wordCount, { input });
  expect(await Array.fromAsync(results)).toEqual([
    ['a', 1],
    ['b', 2],
  ]);
  await expect(Array.fromAsync(results)).rejects.toMatchObject({ code: 'LISPING_E_USAGE' });
});

test('a signal stops the run and removes its files', async () => {
  const before = sandbox.listFiles();
  const controller = new AbortController();
  const options = { input, output: sandbox.file('stopped'), signal: controller.signal };
  const running = run(wordCount, { ...options, onProgress: () => controller.abort('enough') });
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
