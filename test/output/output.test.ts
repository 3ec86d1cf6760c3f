// The output of `run()`: the names, order and contents of its parts. output.long.test.ts has the
// command.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fromRows, job, run, sum, type Emit } from 'lisping';
import { afterEach, expect, test } from 'vitest';
import { createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

function part(number: number, output = 'out'): string {
  return readFileSync(sandbox.file(`${output}/part-0000${number}`), 'utf8');
}

const wordCount = job({
  map: (line, emit: Emit<string, number>) => line.split(' ').forEach((word) => emit(word, 1)),
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});

test("sorts by bytes, partitions by Hadoop's hash, writes empty parts, and reports each part", async () => {
  sandbox = createSandbox({ 'in.txt': 'the é a\nhello the 世界 𝒳\n' });
  const { parts } = await run(wordCount, {
    input: sandbox.file('in.txt'),
    output: sandbox.file('out'),
    reduces: 7,
  });
  // A real Hadoop assigned these partitions: a 2, the 0, hello 5, é 0, 世界 4, 𝒳 3.
  const texts = ['the\t2\né\t1\n', '', 'a\t1\n', '𝒳\t1\n', '世界\t1\n', 'hello\t1\n', ''];
  expect(texts.map((_, number) => part(number))).toEqual(texts);
  expect(parts).toEqual(
    texts.map((text, number) => ({
      name: `part-0000${number}`,
      bytes: Buffer.byteLength(text),
      records: text.split('\n').length - 1,
      sha256: createHash('sha256').update(text).digest('hex'),
    })),
  );
  expect(Object.keys(sandbox.readDirectory('out'))).toEqual([
    '_SUCCESS',
    ...parts.map(({ name }) => name),
  ]);
  expect(sandbox.readDirectory('out')['_SUCCESS']).toBe('');
});

test('reads inputs in argument order, skips hidden files, and drops duplicates', async () => {
  sandbox = createSandbox({ 'd/b': 'b\n', 'd/a': 'a\n', 'd/_x': 'x\n', 'd/.y': 'y\n', c: 'c\n' });
  const input = ['c', 'd', 'c'].map((name) => sandbox.file(name));
  await run(job({ map: (line, emit) => emit(line) }), { input, output: sandbox.file('out') });
  expect(Object.values(sandbox.readDirectory('out')).join('')).toBe('c\na\nb\n');
});

test('separates key and value by a tab, and omits the tab if there is no value', async () => {
  sandbox = createSandbox({ 'in.txt': 'k\n' });
  const program = job({
    map: (line, emit) => emit(line, 1),
    reduce(key, _, emit: Emit<unknown, unknown>) {
      emit(key, undefined);
      emit(key, '');
      emit(key, [1, 'x']);
    },
  });
  await run(program, { input: sandbox.file('in.txt'), output: sandbox.file('out') });
  expect(part(0)).toBe('k\nk\t\nk\t[1,"x"]\n');
});

test('gives a map-only job one part per split, numbered longest split first', async () => {
  sandbox = createSandbox({ 'short.txt': 'short\n', 'long.txt': 'a longer file\n' });
  const program = job({ map: (line, emit) => emit(line) });
  const input = [sandbox.file('short.txt'), sandbox.file('long.txt')];
  await run(program, { input, output: sandbox.file('out') });
  expect([part(0), part(1)]).toEqual(['a longer file\n', 'short\n']);
});

test('produces the same output for any split size', async () => {
  const text = Array.from({ length: 50 }, (_, i) => `w${i % 7} w${i % 11}\r\nx${i}`).join('\r');
  sandbox = createSandbox({ 'in.txt': text });
  const program = job({
    map: (line, emit) => emit(line, 1),
    reduce: (line, ones, emit) => emit(line, [...ones].length),
  });
  const input = sandbox.file('in.txt');
  await run(program, { input, output: sandbox.file('out') });
  await run(program, { input, output: sandbox.file('cut'), splitBytes: 13 });
  expect(part(0)).toContain('x49\t1\n');
  expect(part(0, 'cut')).toBe(part(0));
});

test('retries a failed task, and counts its counters once', async () => {
  sandbox = createSandbox({ 'in.txt': 'a\n' });
  const program = job({
    map(line, emit, context) {
      context.counter('seen');
      if (context.attempt < 3) throw new Error('not yet');
      emit(line, 1);
    },
    reduce: (key, _, emit) => emit(key),
  });
  const options = { input: sandbox.file('in.txt'), output: sandbox.file('out') };
  expect(await run(program, options)).toMatchObject({ counters: { seen: 1 } });
  expect(part(0)).toBe('a\n');
});

test('refuses an output that exists', async () => {
  sandbox = createSandbox({ 'out/part-00000': 'old\n' });
  await expect(run(fromRows([1]), { output: sandbox.file('out') })).rejects.toMatchObject({
    code: 'LISPING_E_OUTPUT_EXISTS',
  });
  expect(part(0)).toBe('old\n');
});

test('`overwrite` replaces existing output only if the job succeeds', async () => {
  const old = { 'out/part-00000': 'old\n', 'out/part-00001': 'old\n' };
  sandbox = createSandbox({ 'in.txt': 'a\n', ...old });
  const options = { input: sandbox.file('in.txt'), output: sandbox.file('out'), overwrite: true };
  const failing = job({
    map() {
      throw new Error('no');
    },
  });
  await expect(run(failing, options)).rejects.toMatchObject({ code: 'LISPING_E_JOB_THREW' });
  expect([part(0), part(1)]).toEqual(['old\n', 'old\n']);
  await run(wordCount, options);
  expect(part(0)).toBe('a\t1\n');
  expect(sandbox.listFiles()).toEqual(['in.txt', 'out', 'out/_SUCCESS', 'out/part-00000']);
});
