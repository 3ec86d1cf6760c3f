// Variations of how `lisping sim` minimizes a failure and explains a divergence.
// shrinking.long.test.ts has the main case, and the tests of packages/sim/src/simulator have the
// algorithms.
import { createHash } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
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
    'oops.ts': OOPS,
    'two.ts': SECOND_PASS,
  });
});
afterEach(() => sandbox.remove());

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
});

// This waits for the ten-second watchdog, and again while minimizing.
it('reports the record on which a map loops forever', async () => {
  writeFileSync(
    sandbox.file('endless.ts'),
    jobFile(`map(line) { if (line === 'y') for (;;); }, reduce() {},`),
  );
  writeFileSync(sandbox.file('in.txt'), 'x\ny\n');
  const result = await sandbox.lisping(
    'sim',
    'endless.ts',
    '--input',
    'in.txt',
    '--replicas',
    '3',
    '--json',
  );
  expect(result.code).toBe(1);
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_TASK_STUCK', record: { input: 'in.txt', offset: 2, text: 'y' } },
    shrunk: { faults: 0, input: { lines: 1, shown: [{ path: 'in.txt', text: 'y' }] } },
  });
});

/** A job whose minimal failing input is still large. */
const NEEDS_LARGE_INPUT = jobFile(
  `
  map(line, emit) { wait(); emit('all', line); },
  reduce(key, lines, emit) { if ([...lines].length > 150) throw new Error('too many'); emit(key); },`,
  'function wait() { const end = performance.now() + 0.3; while (performance.now() < end); }',
);

it('Ctrl-C while minimizing prints a working replay ID, and writes only the file for that ID', async () => {
  const noise = Array.from({ length: 400 }, (_, i) => createHash('sha256').update(`${i}`));
  const lines = noise.map((hash) => hash.digest('hex')).join('\n');
  writeFileSync(sandbox.file('much.ts'), NEEDS_LARGE_INPUT);
  writeFileSync(sandbox.file('in.txt'), `${lines}\n`);
  const args = ['much.ts', '--input', 'in.txt', '--replicas', '1', '--seed', 's'];
  const { process, result } = sandbox.startWithEnv(
    { XDG_CACHE_HOME: sandbox.file('cache') },
    'sim',
    ...args,
  );
  let updates = 0;
  process.stderr?.on('data', (chunk: Buffer) => {
    if (/Minimizing \d+%/.test(chunk.toString()) && ++updates === 2) process.kill('SIGINT');
  });
  const { code, stdout } = await result;
  expect(code).toBe(130);
  const id = /Replay {2}lisping replay (\S+)/.exec(stdout)?.[1] ?? '';
  const files = sandbox.listFiles().filter((name) => name.endsWith('.replay'));
  expect(files.map((name) => sandbox.file(name))).toEqual([id]);
  const again = parseJson(await sandbox.lisping('replay', id, 'much.ts', '--json'));
  expect(again).toMatchObject({ verdict: 'failed', error: { code: 'LISPING_E_JOB_THREW' } });
});
