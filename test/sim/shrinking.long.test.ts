// `lisping sim` minimizes a failing schedule and its input, and reports the result. The replay ID
// of the result embeds the remaining input. shrinking.full.test.ts has variations.
import { rmSync } from 'node:fs';
import type { SimulateResult } from 'lisping';
import { expect, it } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

/** A job whose output depends on the order of values. */
const FIRST = jobFile(`
  map(line, emit, { input }) { for (const word of line.split(' ')) emit(word, input.offset); },
  reduce(key, values, emit) { for (const value of values) return emit(key, value); },`);

/** A slow job whose reduce throws. */
const SLOW = jobFile(
  `
  map(line, emit) { wait(); for (const word of line.split(' ')) emit(word, line); },
  reduce(key, values, emit) { if ([...values].length > 1) throw new Error('a duplicate'); },`,
  'function wait() { const end = performance.now() + 2; while (performance.now() < end); }',
);

const sandbox = useSandbox({
  'in/lines.txt': Array.from({ length: 300 }, (_, i) => `a ${i}\n`).join(''),
  'dates.txt': `${'2020-01-01\n'.repeat(30)}never\n${'2020-01-02\n'.repeat(10)}`,
  'dates.ts': jobFile('map: (line, emit) => emit(new Date(line).toISOString(), 1), reduce() {},'),
  'first.ts': FIRST,
  'slow.ts': SLOW,
});

const ARGS = ['--input', 'in', '--split-bytes', '800', '--replicas', '3', '--seed', 's'];

it('finds the one record that makes a map throw, and replays it without the input', async () => {
  const flags = [
    '--input=dates.txt',
    '--split-bytes=100',
    '--replicas=5',
    '--fail-rate=0.3',
    '--seed=s',
  ];
  const failed = await sandbox.lisping('sim', 'dates.ts', ...flags, '--json');
  const { shrunk = expect.unreachable() } = JSON.parse(failed.stdout) as SimulateResult;
  expect(shrunk).toMatchObject({
    faults: 0,
    replicas: 1,
    check: null,
    input: { lines: 1, shown: [{ text: 'never' }] },
  });

  rmSync(sandbox.file('dates.txt'));
  const replay = ['replay', shrunk.replay, 'dates.ts'];
  expect(parseJson(await sandbox.lisping(...replay, '--json'))).toMatchObject({
    verdict: 'failed',
    events: shrunk.events,
    error: { code: 'LISPING_E_JOB_THREW' },
  });
  const { stdout } = await sandbox.lisping(...replay);
  expect(stdout).toMatch(/dates\.txt\s+\(minimized\)\s+at\s+byte\s+0/);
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

it('announces the failure, and prints its summary when interrupted', async () => {
  const args = ['slow.ts', '--input', 'in', '--replicas', '3', '--seed', 's'];
  const { process, result } = sandbox.start('sim', ...args);
  let isInterrupted = false;
  process.stderr?.on('data', (chunk: Buffer) => {
    if (isInterrupted || !chunk.toString().includes('Ctrl-C to stop')) return;
    isInterrupted = true;
    process.kill('SIGINT');
  });
  const { code, stdout, stderr } = await result;
  expect(code).toBe(130);
  expect(stderr).toContain('Interrupted while minimizing');
  expect(stderr).toContain('Found a failure. Minimizing it');
  expect(stdout).toContain('FAILED');
  expect(stdout).toMatch(/Replay {2}lisping replay \S+\.replay slow\.ts\n/);
});
