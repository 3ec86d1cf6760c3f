// `lisping sim` minimizes a failing schedule and its input. The replay ID of the result embeds the
// remaining input.
import { createHash } from 'node:crypto';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
beforeEach(() => {
  const lines = Array.from(
    { length: 400 },
    (_, i) => `${i} ${i % 7} ${i === 333 ? 'oops' : 'fine'}`,
  );
  sandbox = createSandbox({
    'in/lines.txt': `${lines.join('\n')}\n`,
    'first.ts': FIRST,
    'oops.ts': OOPS,
    'two.ts': SECOND_PASS,
  });
});
afterEach(() => sandbox.remove());

/** A job whose output depends on the order of values. */
const FIRST = jobFile(`
  map(line, emit, { input }) { for (const word of line.split(' ')) emit(word, input.offset); },
  reduce(key, values, emit) { for (const value of values) return emit(key, value); },`);

/** A job that throws on one input line. */
const OOPS = jobFile(`
  map(line, emit) { if (line.includes('oops')) throw new Error('a bad line: ' + line); emit(line, 1); },
  reduce(key, values, emit) { emit(key); },`);

/** The same, but slow enough that the worker reports intermediate results while minimizing. */
const SLOW_OOPS = jobFile(
  `
  map(line, emit) { wait(); if (line === 'oops') throw new Error('a bad line'); emit(line, 1); },
  reduce(key, values, emit) { emit(key); },`,
  'function wait() { const end = performance.now() + 0.1; while (performance.now() < end); }',
);

/** A pipeline whose second pass throws. */
const SECOND_PASS = `import { job, keyValue, pipeline, sum } from 'lisping';
export default pipeline([
  job({ name: 'count', map(line, emit) { for (const word of line.split(' ')) emit(word, 1); },
    combine: sum, reduce(word, counts, emit) { emit(word, sum(counts)); } }),
  job({ name: 'last', input: keyValue(), map([word, count], emit) { emit(count, word); },
    reduce(count, words, emit) { throw new Error('no'); } }),
]);`;

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

const ARGS = ['--input', 'in', '--split-bytes', '800', '--replicas', '9', '--seed', 's'];

interface Shrunk {
  readonly faults: number;
  readonly events: number;
  readonly replay: string;
  readonly schedule: readonly unknown[];
  readonly input: { readonly lines: number };
}

async function shrunkOf(...args: readonly string[]): Promise<Shrunk> {
  return parseJson(await sandbox.lisping('sim', ...args, '--json'))['shrunk'] as Shrunk;
}

describe('lisping sim', () => {
  it('finds the one record that makes a map throw', async () => {
    const shrunk = await shrunkOf('oops.ts', ...ARGS, '--fail-rate', '0.3');
    expect(shrunk).toMatchObject({ faults: 0, replicas: 1, check: null, input: { lines: 1 } });
    expect(JSON.stringify(shrunk.input)).toContain('oops');
  });

  it('keeps the one Parquet file on which a job throws, and replays it', async () => {
    const table = `import { fromRows, parquet, read } from 'lisping';
      const table = parquet({ schema: { id: 'int', note: 'string' } });`;
    const rows = "Array.from({ length: 40 }, (_, id) => ({ id, note: 'a\\nb' }))";
    writeFileSync(
      sandbox.file('make.ts'),
      `${table} export default fromRows(${rows}).sortBy('id').write(table);`,
    );
    writeFileSync(
      sandbox.file('rate.ts'),
      `${table} export default read('t', table).map((row) => { if (row.id === 17) throw new Error('no rate'); return row; });`,
    );
    await sandbox.lisping('run', 'make.ts', '--output', 'table', '--reduces', '2');
    const shrunk = await shrunkOf(
      'rate.ts',
      '--input',
      'table',
      '--seed',
      's',
      '--split-bytes',
      '9',
    );
    expect(shrunk.input).toMatchObject({
      linesBefore: 40,
      shown: expect.arrayContaining([
        { path: expect.any(String), text: expect.stringContaining('"note":"a\\nb"') },
      ]),
    });
    expect(shrunk.input.lines).toBeLessThan(40);
    const replay = await sandbox.lisping('replay', shrunk.replay, 'rate.ts');
    expect(replay).toMatchObject({ code: 1, stdout: expect.stringContaining('no rate') });
  });

  it('keeps the verdict and the report if the job exits on a smaller input', async () => {
    const exits = jobFile(`map(line, emit, { input }) {
      if (line.includes('oops') && input.offset === 0) process.exit(3);
      if (line.includes('oops')) throw new Error('a bad line');
    },`);
    writeFileSync(sandbox.file('exits.ts'), exits);
    const result = await sandbox.lisping(
      'sim',
      'exits.ts',
      ...ARGS,
      '--report',
      'r.html',
      '--json',
    );
    expect(parseJson(result)).toMatchObject({
      verdict: 'failed',
      error: { code: 'LISPING_E_JOB_THREW' },
      warnings: [{ code: 'LISPING_W_NOT_MINIMIZED' }],
    });
    expect(existsSync(sandbox.file('r.html'))).toBe(true);
  });

  it('prints an ID that replays the minimized schedule without the input files', async () => {
    const shrunk = await shrunkOf('oops.ts', ...ARGS);
    rmSync(sandbox.file('in'), { recursive: true });
    const replays = [1, 2].map(() => sandbox.lisping('replay', shrunk.replay, 'oops.ts', '--json'));
    const [one, two] = (await Promise.all(replays)).map(parseJson);
    expect(one).toMatchObject({
      verdict: 'failed',
      events: shrunk.events,
      error: { code: 'LISPING_E_JOB_THREW' },
    });
    expect(one?.['traceHash']).toBe(two?.['traceHash']);
  });

  it('marks record offsets in a replay as relative to the minimized input', async () => {
    const shrunk = await shrunkOf('oops.ts', ...ARGS, '--fail-rate', '0.3');
    const { stdout } = await sandbox.lisping('replay', shrunk.replay, 'oops.ts');
    expect(stdout).toMatch(/in\/lines\.txt\s+\(minimized\)\s+at\s+byte\s+0/);
  });

  it('saves only the final ID, in a file that `lisping replay` accepts', async () => {
    const noise = Array.from({ length: 400 }, (_, i) => sha256(String(i)));
    writeFileSync(sandbox.file('noise.txt'), `${noise.join('\n')}\noops\n`);
    writeFileSync(sandbox.file('slow.ts'), SLOW_OOPS);
    const home = { HOME: sandbox.path, XDG_CACHE_HOME: '' };
    const args = ['slow.ts', '--input', 'noise.txt', '--replicas', '1', '--seed', 's'];
    const { stdout } = await sandbox.lispingWithEnv(home, 'sim', ...args);
    const path = /Replay {2}lisping replay ~\/(\S+)/.exec(stdout)?.[1];
    expect(sandbox.listFiles().filter((name) => name.endsWith('.replay'))).toEqual([path]);
    expect((await sandbox.lispingWithEnv(home, 'replay', `~/${path}`, 'slow.ts')).stdout).toContain(
      'a bad line',
    );
  });

  it('minimizes only the failing pass of a pipeline', async () => {
    const shrunk = await shrunkOf('two.ts', ...ARGS);
    const again = parseJson(await sandbox.lisping('replay', shrunk.replay, 'two.ts', '--json'));
    expect(again).toMatchObject({ job: 'last', verdict: 'failed', events: shrunk.events });
  });

  it.each([
    ['Math.random()', 'Math.random()'],
    ['Date.now()', 'the clock'],
  ])('explains a job that calls %s with a record, two outputs and a line', async (call, cause) => {
    writeFileSync(
      sandbox.file('impure.ts'),
      jobFile(`
  map(line, emit) { emit(line, 1); },
  reduce(key, values, emit) { emit(key, ${call}); },`),
    );
    const { stdout } = await sandbox.lisping('sim', 'impure.ts', ...ARGS, '--check-determinism');
    expect(stdout).toContain(`FAILED  The output depends on ${cause}`);
    expect(stdout).toMatch(/At {2}impure\.ts:\d+[^]*Input {2}1 [^]*(first attempt|on \d{4}-)/);
  });

  it('reports where two runs diverge if no property finds the cause', async () => {
    // `retry` and `state` run only the first map task.
    writeFileSync(
      sandbox.file('random.ts'),
      jobFile(`
  map(line, emit, { task }) { emit(line, task > 0 ? Math.random() : 0); },
  reduce(key, values, emit) { emit(key, [...values].sort()); },`),
    );
    const json = parseJson(
      await sandbox.lisping('sim', 'random.ts', ...ARGS, '--check-determinism', '--json'),
    );
    expect(json).toMatchObject({
      verdict: 'failed',
      error: { code: 'LISPING_E_NONDETERMINISTIC' },
    });
    expect(json['divergence']).toEqual([
      'The two runs diverge at this event:',
      expect.stringMatching(/^first .* executed map-\d+/),
      expect.stringMatching(/^second .* executed map-\d+/),
    ]);
    expect(json).not.toHaveProperty('shrunk');
    const twice = ['--replicas', '3', '--seed', 's', '--check-determinism'];
    expect(parseJson(await sandbox.lisping('sim', ...twice, '--json'))['verdict']).toBe('passed');
  });

  it('fails a job that keeps state between records only if that changes the output', async () => {
    const deduplicating = (result: string): string =>
      jobFile(
        `
  map(line, emit) { const word = line.split(' ')[2]; if (!seen.has(word)) emit(word, 1); seen.add(word); },
  reduce(key, values, emit) { emit(key, ${result}); },`,
        'const seen = new Set();',
      );
    writeFileSync(sandbox.file('harmless.ts'), deduplicating('1'));
    const harmless = parseJson(await sandbox.lisping('sim', 'harmless.ts', ...ARGS, '--json'));
    expect(harmless['verdict']).toBe('passed');
    expect(harmless).not.toMatchObject({ output: { records: 0 } });
    writeFileSync(sandbox.file('seen.ts'), deduplicating('[...values].length'));
    const json = parseJson(
      await sandbox.lisping('sim', 'seen.ts', ...ARGS, '--output', 'o', '--json'),
    );
    expect(json).toMatchObject({
      verdict: 'failed',
      error: {
        code: 'LISPING_E_NONDETERMINISTIC',
        message: expect.stringContaining('state that the job keeps between records'),
      },
    });
    expect(json).not.toHaveProperty('shrunk');
    expect(existsSync(sandbox.file('o'))).toBe(false);
  });

  it('does not minimize with --no-shrink, or after a pass', async () => {
    expect(await shrunkOf('oops.ts', ...ARGS, '--no-shrink')).toBeUndefined();
    expect(await shrunkOf('--replicas', '3', '--seed', 's')).toBeUndefined();
  });

  it('states the failure once, with the input, the fix and the follow-up commands', async () => {
    const { stdout } = await sandbox.lisping('sim', 'first.ts', ...ARGS);
    expect(stdout.match(/Output depends on the order of values/g)).toHaveLength(1);
    expect(stdout).toMatch(
      /FAILED {2}Output depends[^]*LISPING_E_VALUE_ORDER\n[^]*Input {2}2 [^]*values reversed[^]*Fix {2}\S/,
    );
    expect(stdout).toMatch(/\n +Check {2}lisping check first\.ts --input in .*--seed s\n/);
    expect(stdout).toMatch(/\n +Save test {2}lisping check first\.ts .* --as-test \S+\.test\.ts\n/);
    expect(stdout).not.toContain('lisping replay');
    expect(stdout).toMatch(/\n +Rerun {2}lisping sim first\.ts .*--seed s\n/);
  });
});
