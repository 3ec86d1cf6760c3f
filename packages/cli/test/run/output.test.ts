// The output of `lisping run`: the names, order and contents of its parts, and its JSON result.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { afterEach, describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

const lisping = createRequire(import.meta.url)('lisping') as typeof Lisping;

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

function part(number: number, output = 'out'): string {
  return readFileSync(sandbox.file(`${output}/part-0000${number}`), 'utf8');
}

async function run(...args: readonly string[]): Promise<Record<string, unknown>> {
  const result = await sandbox.lisping('run', ...args, '--output', 'out', '--json');
  expect(result.stderr).toBe('');
  expect(result.code).toBe(0);
  return parseJson(result);
}

describe('lisping run', () => {
  it(
    "sorts by bytes, partitions by Hadoop's hash, writes empty parts, and reports each part",
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({ 'wc.ts': WORD_COUNT, 'in.txt': 'the é a\nhello the 世界 𝒳\n' });
      const json = await run('wc.ts', '--input', 'in.txt', '--reduces', '7');
      // A real Hadoop assigned these partitions: a 2, the 0, hello 5, é 0, 世界 4, 𝒳 3.
      expect([0, 1, 2, 3, 4, 5, 6].map((number) => part(number))).toEqual([
        'the\t2\né\t1\n',
        '',
        'a\t1\n',
        '𝒳\t1\n',
        '世界\t1\n',
        'hello\t1\n',
        '',
      ]);
      expect(readdirSync(sandbox.file('out'))).toHaveLength(8);
      expect(readFileSync(sandbox.file('out/_SUCCESS'))).toHaveLength(0);
      expect(json).toMatchObject({ job: 'word-count', output: 'out' });
      expect(json['wallMilliseconds']).toBeGreaterThan(0);
      expect(json['counters']).toMatchObject({
        'lisping.map_input_records': 2,
        'lisping.map_output_records': 7,
      });
      const expected = [0, 1, 2, 3, 4, 5, 6].map((number) => {
        const name = `part-0000${number}`;
        const bytes = readFileSync(sandbox.file(`out/${name}`));
        const records = bytes.toString().split('\n').length - 1;
        return {
          name,
          bytes: bytes.length,
          records,
          sha256: createHash('sha256').update(bytes).digest('hex'),
        };
      });
      expect(json['parts']).toEqual(expected);
    },
  );

  it('separates key and value by a tab, and omits the tab if there is no value', async () => {
    sandbox = createSandbox({ 'in.txt': 'k\n' });
    const job = lisping.job({
      map: (line, emit) => emit(line, 1),
      reduce(key, _, emit: Lisping.Emit<unknown, unknown>) {
        emit(key, undefined);
        emit(key, '');
        emit(key, [1, 'x']);
      },
    });
    await lisping.run(job, { input: sandbox.file('in.txt'), output: sandbox.file('out') });
    expect(part(0)).toBe('k\nk\t\nk\t[1,"x"]\n');
  });

  it('gives a map-only job one part per split, numbered longest split first', async () => {
    sandbox = createSandbox({ 'short.txt': 'short\n', 'long.txt': 'a longer file\n' });
    const job = lisping.job({ map: (line, emit) => emit(line) });
    const input = [sandbox.file('short.txt'), sandbox.file('long.txt')];
    await lisping.run(job, { input, output: sandbox.file('out') });
    expect([part(0), part(1)]).toEqual(['a longer file\n', 'short\n']);
  });

  it('produces the same output for any split size', async () => {
    const text = Array.from({ length: 50 }, (_, i) => `w${i % 7} w${i % 11}\r\nx${i}`).join('\r');
    sandbox = createSandbox({ 'in.txt': text });
    const job = lisping.job({
      map: (line, emit) => emit(line, 1),
      reduce: (line, ones, emit) => emit(line, [...ones].length),
    });
    const input = sandbox.file('in.txt');
    await lisping.run(job, { input, output: sandbox.file('out') });
    await lisping.run(job, { input, output: sandbox.file('cut'), splitBytes: 13 });
    expect(part(0)).toContain('x49\t1\n');
    expect(part(0, 'cut')).toBe(part(0));
  });

  it(
    'reads inputs in argument order, skips hidden files, and keeps duplicates',
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({
        'job.ts': jobFile(`map(line, emit, context) { emit(context.input.file + ':' + line); },`),
        'd/b': 'b\n',
        'd/a': 'a\n',
        'd/_x': 'x\n',
        'd/.y': 'y\n',
        c: 'c\n',
      });
      await run('job.ts', '--input', 'c,d', '--input', 'c');
      expect([0, 1, 2, 3].map((number) => part(number))).toEqual([
        'c:c\n',
        'd/a:a\n',
        'd/b:b\n',
        'c:c\n',
      ]);
    },
  );

  it(
    'replaces and reports invalid UTF-8 in the input and in an imported file',
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({
        'job.ts': `import names from './names.txt';\n${jobFile('map(line, emit) { emit(line, names); },')}`,
        'names.txt': Buffer.from('Müller', 'latin1'),
        'in.txt': Buffer.from('a\nö\nä\n', 'latin1'),
      });
      const json = await run('job.ts', '--input', 'in.txt');
      expect(part(0)).toBe('a\tM\uFFFDller\n' + '\uFFFD\tM\uFFFDller\n'.repeat(2));
      expect(json['counters']).toMatchObject({ 'lisping.invalid_utf8_lines': 2 });
      expect(json['warnings']).toMatchObject([
        { count: 1, message: 'Invalid UTF-8 in names.txt at byte 1 was replaced by U+FFFD' },
        { count: 2, message: 'Invalid UTF-8 in in.txt at byte 2 was replaced by U+FFFD' },
      ]);
    },
  );

  it("feeds each pass of a pipeline the previous pass's output", { tags: 'long' }, async () => {
    const passes = `const count = job({ name: 'count',
        map(line: string, emit) { for (const word of line.split(' ')) emit(word, 1); },
        combine: sum, reduce(word, counts, emit) { emit(word, sum(counts)); } });
      const swap = job({ name: 'swap', input: keyValue(),
        map([word, count]: readonly [string, string], emit) { emit(count, word); },
        reduce(count, words, emit) { emit(count, [...words].join(',')); } });
      export default pipeline([count, swap]);`;
    sandbox = createSandbox({
      'job.ts': `import { job, keyValue, pipeline, sum } from 'lisping';\n${passes}\n`,
      'in.txt': 'a b a c\n',
    });
    const json = await run('job.ts', '--input', 'in.txt', '--reduces', '1');
    expect(json).toMatchObject({
      job: 'count + swap',
      inputRecords: 1,
      counters: { 'lisping.map_input_records': 4 },
    });
    expect(part(0)).toBe('1\tb,c\n2\ta\n');
    const again = ['job.ts', '--input', 'in.txt', '--output', 'out', '--overwrite'];
    expect((await sandbox.lisping('run', ...again)).stdout).toMatch(/Input +1 record\b/);
    expect(sandbox.listFiles()).toEqual([
      'in.txt',
      'job.ts',
      'out',
      'out/_SUCCESS',
      'out/part-00000',
    ]);
  });

  it(
    'reads records from source, and passes --param values to the job',
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({
        'job.ts': jobFile(
          `source: ['b', 'a'], map(record, emit, context) { emit(record + context.parameter('suffix'), context.input.offset); }, reduce(key, values, emit) { emit(key, [...values]); },`,
        ),
      });
      await run('job.ts', '--param', 'suffix=!=');
      expect(part(0)).toBe('a!=\t[1]\nb!=\t[0]\n');
    },
  );

  it('retries a failed task, and counts its counters once', async () => {
    sandbox = createSandbox({ 'in.txt': 'a\n' });
    const job = lisping.job({
      map(line, emit, context) {
        context.counter('seen');
        if (context.attempt < 3) throw new Error('not yet');
        emit(line, 1);
      },
      reduce: (key, _, emit) => emit(key),
    });
    const options = { input: sandbox.file('in.txt'), output: sandbox.file('out') };
    expect(await lisping.run(job, options)).toMatchObject({ counters: { seen: 1 } });
    expect(part(0)).toBe('a\n');
  });

  it(
    'accepts a directory that contains job.ts, and resolves its imports',
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({
        'deep/er/job.ts': `import { word } from '../word.ts';\n${jobFile(`map(line, emit) { emit(line + word); },`)}`,
        'deep/word.ts': `export const word: string = '!';\n`,
        'in.txt': 'a\n',
      });
      await run('deep/er', '--input', 'in.txt');
      expect(part(0)).toBe('a!\n');
    },
  );

  it("redirects the job's console output to stderr under --json", { tags: 'long' }, async () => {
    sandbox = createSandbox({
      'job.ts': jobFile(`map(line, emit) { console.log('said', line); emit(line); },`),
      'in.txt': 'a\n',
    });
    const result = await sandbox.lisping(
      'run',
      'job.ts',
      '--input',
      'in.txt',
      '--output',
      'out',
      '--json',
    );
    expect(parseJson(result)).toMatchObject({ job: 'job' });
    expect(result.stderr).toBe('said a\n');
  });

  it('refuses an output that exists', async () => {
    sandbox = createSandbox({ 'out/part-00000': 'old\n' });
    await expect(
      lisping.run(lisping.fromRows([1]), { output: sandbox.file('out') }),
    ).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_EXISTS' });
    expect(part(0)).toBe('old\n');
  });

  it(
    'replaces existing output with --overwrite only if the job succeeds',
    { tags: 'long' },
    async () => {
      sandbox = createSandbox({
        'wc.ts': WORD_COUNT,
        'in.txt': 'a\n',
        'bad.ts': jobFile(`map() { throw new Error('no'); }, reduce() {},`),
        'out/part-00000': 'old\n',
        'out/part-00001': 'old\n',
      });
      const failed = await sandbox.lisping(
        'run',
        'bad.ts',
        '--input',
        'in.txt',
        '--output',
        'out',
        '--overwrite',
      );
      expect(failed.code).toBe(1);
      expect(part(1)).toBe('old\n');
      await run('wc.ts', '--input', 'in.txt', '--overwrite');
      expect(part(0)).toBe('a\t1\n');
      expect(existsSync(sandbox.file('out/part-00001'))).toBe(false);
      expect(sandbox.listFiles().filter((name) => name.includes('.lisping-'))).toEqual([]);
    },
  );
});
