// `lisping run` on several workers: the same bytes, one clear error, and no partial output.
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { caseCount } from '../support/cases.ts';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

const LINES = 60_000;
const TEXT = Array.from({ length: LINES }, (_, i) => `w${(i * 7919) % 50_021} x${i % 13}\n`).join(
  '',
);
const EMIT = 'map(line, emit) { emit(line, 1); }';
const failOnB = (action: string): string =>
  jobFile(`map(line, emit) { if (line === 'b') { ${action} } emit(line, 1); }, reduce() {},`);

const sandbox = useSandbox({
  'big.txt': TEXT,
  'in/a.txt': 'header\na\n',
  'in/b.txt': 'header\nb\n',
  'edited.txt': 'a\n',
  'fold.ts': WORD_COUNT,
  'group.ts': jobFile(`map(line, emit) { const [a, b] = line.split(' '); emit(b, a.repeat(9)); },
    reduce(key, values, emit) { for (const value of values) emit(key, value); },`),
  'map-only.ts': jobFile(`${EMIT},`),
  'state.ts': jobFile(
    `map(line, emit) { if (seen++ > 0) emit(line, text); }, reduce(key, [value], emit) { emit(key + seen, value); },`,
    'let seen = await Promise.resolve(0); const text = `\nimport { a } from "node:fs";\n`.trim();',
  ),
  'global.ts': jobFile(
    'map(line, emit) { emit(line, (globalThis.n = (globalThis.n ?? 0) + 1)); },',
  ),
  'throws.ts': failOnB(`throw new Error('bad');`),
  'exits.ts': failOnB('process.exit(3);'),
  'hoards.ts': failOnB('for (const all = []; ; ) all.push(new Array(1e5).fill(1.5));'),
  // The large group is not among the first of its task.
  'large-group.ts': jobFile(
    `map(line, emit) { for (let i = 0; i < 20_000; i++) emit(i < 1000 ? 'a' + i : 'large', i); },
    reduce(key, values, emit) { emit(key, Array.from(values, (n) => new Array(1000).fill(n)).length); },`,
  ),
  'both-throw.ts': jobFile(
    `map(line) { if (line === 'a') for (const end = Date.now() + 200; Date.now() < end; ); if (line !== 'header') throw new Error(line); },`,
  ),
  'edits.ts': jobFile(
    `map(line, emit) { writeFileSync('edited.txt', 'b\\n'); emit(line); },`,
    `import { writeFileSync } from 'node:fs';`,
  ),
  // The combiner runs while the engine spills, so its time does not count against a record.
  'slow.ts': jobFile(
    `map(line, emit, context) { if (context.input.file === 'edited.txt') sleep(); emit(line, 1); },
    combine(key, values, emit, context) { if (context.task === 0 && !hasSlept) sleep(); emit(key, 1); }, reduce() {},`,
    `let hasSlept = false;
    function sleep() { hasSlept = true; Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 13_000); }`,
  ),
  'endless.ts': jobFile(
    'map() { for (const sleep = new Int32Array(new SharedArrayBuffer(4)); ; ) Atomics.wait(sleep, 0, 0); },',
  ),
});

const workspaces = (): string[] =>
  readdirSync(sandbox.path).filter((name) => name.includes('.lisping-'));

async function partsOf(job: string, ...flags: readonly string[]): Promise<unknown> {
  const args = [job, '--input', 'big.txt', '--output', 'out', '--overwrite', '--json', ...flags];
  const result = await sandbox.lisping('run', ...args);
  expect(result.code, result.stdout).toBe(0);
  return parseJson(result)['parts'];
}

test.each(['fold.ts', 'group.ts', 'map-only.ts'])(
  '%s writes the same bytes for 1, 2 and 7 workers and any memory limit',
  async (job) => {
    const settings = fc.record({
      splitBytes: fc.integer({ min: 50_000, max: 400_000 }),
      reduces: fc.integer({ min: 1, max: 4 }),
      memory: fc.integer({ min: 1024, max: 4096 }),
    });
    const property = fc.asyncProperty(settings, async ({ splitBytes, reduces, memory }) => {
      const shared = [
        `--split-bytes=${splitBytes}`,
        `--reduces=${job === 'map-only.ts' ? 0 : reduces}`,
      ];
      const expected = await partsOf(job, ...shared, '--workers=1');
      expect(await partsOf(job, ...shared, '--workers=2', '--max-memory=1')).toEqual(expected);
      expect(await partsOf(job, ...shared, '--workers=7', `--max-memory=${memory}KB`)).toEqual(
        expected,
      );
    });
    await fc.assert(property, { numRuns: 1, endOnFailure: true });
  },
);

test('every task gets a fresh instance of the job module', async () => {
  const result = await sandbox.lisping(
    'run',
    'state.ts',
    '--input=in',
    '--output=-',
    '--workers=1',
    '--quiet',
  );
  const text = 'import { a } from "node:fs";';
  expect(result).toMatchObject({ code: 0, stdout: `a0\t${text}\nb0\t${text}\n`, stderr: '' });
});

test('tasks do not share global variables', async () => {
  const args = ['global.ts', '--input=in', '--output=-', '--workers=1'];
  const { stdout } = await sandbox.lisping('run', ...args);
  expect(stdout).toBe('header\t1\na\t2\nheader\t1\nb\t2\n');
});

test.each([
  ['throws.ts', 'LISPING_E_JOB_THREW', /bad \(map task 1 failed 4 times\)/],
  ['exits.ts', 'LISPING_E_TASK_DIED', /process\.exit\(3\)/],
  [
    'hoards.ts',
    'LISPING_E_TASK_DIED',
    /out of memory in map task \d, on the record at byte \d+ of in/,
  ],
  ['large-group.ts', 'LISPING_E_TASK_DIED', /memory in reduce task 0, on the key "large"$/],
  ['both-throw.ts', 'LISPING_E_JOB_THREW', /map task 0 failed/],
])('%s gives one error and leaves nothing', async (job, code, message) => {
  const before = sandbox.listFiles();
  const environment = { NODE_OPTIONS: '--max-old-space-size=64' };
  const args = [job, '--input=in', '--output=failed', '--workers=2', '--json'];
  const result = await sandbox.lispingWithEnv(environment, 'run', ...args);
  expect(parseJson(result)['error']).toMatchObject({
    code,
    message: expect.stringMatching(message),
  });
  expect(result).toMatchObject({ code: 1, stderr: '' });
  expect(sandbox.listFiles()).toEqual(before);
});

test('an input that is rewritten with the same size fails the run', async () => {
  const result = await sandbox.lisping(
    'run',
    'edits.ts',
    '--input=edited.txt',
    '--output=e',
    '--json',
  );
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_INPUT_CHANGED' } });
  expect(existsSync(sandbox.file('e'))).toBe(false);
});

describe('kill -9', () => {
  const KILLS = caseCount(4);

  test('leaves the output absent or complete', async () => {
    const args = [
      'run',
      'group.ts',
      '--input=big.txt',
      '--split-bytes=100KB',
      '--reduces=3',
      '--max-memory=1',
    ];
    const contents = (directory: string): string[] =>
      readdirSync(sandbox.file(directory)).map(
        (name) => name + readFileSync(sandbox.file(`${directory}/${name}`), 'utf8'),
      );
    const began = performance.now();
    // The duration includes start-up, as that of the killed runs does.
    await sandbox.start(...args, '--output=whole').result;
    const duration = performance.now() - began;
    for (let kill = 0; kill < KILLS; kill++) {
      const { process: child, result } = sandbox.start(...args, '--output=killed');
      await sleep(duration * (0.4 + (0.7 * (kill + 0.5)) / KILLS));
      child.kill('SIGKILL');
      await result;
      if (existsSync(sandbox.file('killed'))) expect(contents('killed')).toEqual(contents('whole'));
      rmSync(sandbox.file('killed'), { recursive: true, force: true });
    }
    await sandbox.lisping(...args, '--output=killed');
    expect(contents('killed')).toEqual(contents('whole'));
    expect(workspaces()).toEqual([]);
  });

  test("the next run removes a killed run's files, but not a live run's", async () => {
    const rerun = () =>
      sandbox.lisping('run', 'fold.ts', '--input=in', '--output=other', '--overwrite');
    const live = sandbox.start('run', 'endless.ts', '--input=in', '--output=shared');
    try {
      while (workspaces().length === 0) await sleep(20);
      const ofLiveRun = workspaces();
      expect((await rerun()).code).toBe(0);
      expect(workspaces()).toEqual(ofLiveRun);
    } finally {
      live.process.kill('SIGKILL');
      await live.result;
    }
    await rerun();
    expect(workspaces()).toEqual([]);
  });
});

test('the stall notice names a slow record, and not the record at which a spill began', async () => {
  const inputs = ['--input', 'big.txt', '--input', 'edited.txt'];
  const flags = ['--output', 'slow', '--workers', '2', '--max-memory', '16'];
  const { code, stderr } = await sandbox.lisping('run', 'slow.ts', ...inputs, ...flags);
  expect(code, stderr).toBe(0);
  expect(stderr.match(/The job has spent.*/g)).toEqual([
    'The job has spent 10s on the record at byte 0 of edited.txt (Ctrl-C to stop)',
  ]);
});
