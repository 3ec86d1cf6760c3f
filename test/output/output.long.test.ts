// The output of `lisping run`, and its JSON result. output.test.ts has the rules for the parts.
import { readFileSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

function part(number: number): string {
  return readFileSync(sandbox.file(`out/part-0000${number}`), 'utf8');
}

async function run(...args: readonly string[]): Promise<Record<string, unknown>> {
  const result = await sandbox.lisping('run', ...args, '--output', 'out', '--json');
  expect(result.stderr).toBe('');
  expect(result.code).toBe(0);
  return parseJson(result);
}

test('--json reports the job, its counters and its parts', async () => {
  sandbox = createSandbox({ 'wc.ts': WORD_COUNT, a: 'a the\n', b: 'the\n', c: 'the\n' });
  const json = await run('wc.ts', '--input', 'a,b', '--input', 'c', '--reduces', '2');
  expect([part(0), part(1)]).toEqual(['a\t1\nthe\t3\n', '']);
  expect(json).toMatchObject({
    job: 'word-count',
    output: 'out',
    counters: { 'lisping.map_input_records': 3, 'lisping.map_output_records': 4 },
    parts: [
      { name: 'part-00000', bytes: 10, records: 2 },
      { name: 'part-00001', records: 0 },
    ],
  });
  expect(json['wallMilliseconds']).toBeGreaterThan(0);
});

test('replaces and reports invalid UTF-8 in the input and in an imported file', async () => {
  sandbox = createSandbox({
    'job.ts': `import names from './names.txt';\n${jobFile('map(line, emit) { emit(line, names); },')}`,
    'names.txt': Buffer.from('Müller', 'latin1'),
    'in.txt': Buffer.from('a\nö\nä\n', 'latin1'),
  });
  const allowed = ['--allow=LISPING_W_IMPORT_ENCODING', '--allow=LISPING_W_ENCODING'];
  const json = await run('job.ts', '--input', 'in.txt', ...allowed);
  expect(part(0)).toBe('a\tM\uFFFDller\n' + '\uFFFD\tM\uFFFDller\n'.repeat(2));
  expect(json['counters']).toMatchObject({ 'lisping.invalid_utf8_lines': 2 });
  expect(json['warnings']).toMatchObject([
    { count: 1, message: 'Invalid UTF-8 in names.txt at byte 1 was replaced by U+FFFD' },
    { count: 2, message: 'Invalid UTF-8 in in.txt at byte 2 was replaced by U+FFFD' },
  ]);
});

test("feeds each pass of a pipeline the previous pass's output", async () => {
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

test('reads records from source, and passes --param values to the job', async () => {
  sandbox = createSandbox({
    'job.ts': jobFile(
      `source: ['b', 'a'], map(record, emit, context) { emit(record + context.parameter('suffix'), context.input.offset); }, reduce(key, values, emit) { emit(key, [...values]); },`,
    ),
  });
  await run('job.ts', '--param', 'suffix=!=');
  expect(part(0)).toBe('a!=\t[1]\nb!=\t[0]\n');
});

test('accepts a directory that contains job.ts, and resolves its imports', async () => {
  sandbox = createSandbox({
    'deep/er/job.ts': `import { word } from '../word.ts';\n${jobFile(`map(line, emit) { emit(line + word); },`)}`,
    'deep/word.ts': `export const word: string = '!';\n`,
    'in.txt': 'a\n',
  });
  await run('deep/er', '--input', 'in.txt');
  expect(part(0)).toBe('a!\n');
});

test("redirects the job's console output to stderr under --json", async () => {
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

test("notes that an output's name does not choose its format, unless the two agree", async () => {
  sandbox = createSandbox({
    'job.mjs': `import { fromRows, parquet } from 'lisping';
      export default fromRows([{ id: 1 }]).write(parquet({ schema: { id: 'int' } }));`,
  });
  const summaryFor = async (output: string): Promise<string> =>
    (await sandbox.lisping('run', 'job.mjs', '--output', output)).stdout;
  expect(await summaryFor('sales.csv')).toContain('sales.csv is a directory');
  expect(await summaryFor('sales.parquet')).not.toContain('is a directory');
});
