// `lisping check` as a command: its text, its JSON, its exit codes and Ctrl-C.
import { expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'in.txt': 'a a a b\na b c\n',
  'count.ts': WORD_COUNT,
  'first.ts': jobFile(`
    map(line, emit) { emit('all', line); },
    reduce(key, values, emit) { for (const value of values) return emit(key, value); },`),
  'skewed.ts': jobFile(`
    map(line, emit) { for (const word of line.split(' ')) emit(word, 1); },
    reduces: 2,
    partition: (word) => (word === 'c' ? 1 : 0),
    combine(word, counts, emit) { emit(word, [...counts].reduce((a, b) => a + b)); },
    reduce(word, counts, emit) { emit(word, [...counts].reduce((a, b) => a + b)); },`),
  'endless.ts': jobFile(`map() { for (;;); }, reduce() {},`),
});

const ARGS = ['--input', 'in.txt', '--seed', 's', '--no-types'];

it('measures the skew', async () => {
  const result = await sandbox.lisping('check', 'skewed.ts', ...ARGS, '--json');
  expect(result.code).toBe(0);
  expect(parseJson(result)['skew']).toEqual([
    {
      pass: 0,
      records: 2,
      pairs: 7,
      keys: 3,
      heaviest: [
        { key: 'a', pairs: 4 },
        { key: 'b', pairs: 2 },
        { key: 'c', pairs: 1 },
      ],
      combined: 3,
      partitions: { count: 2, largest: 2, mean: 1.5 },
    },
  ]);
});

it('states a failure once, with both outputs, within 80 columns', async () => {
  const { code, stdout } = await sandbox.lisping('check', 'first.ts', ...ARGS);
  expect(code).toBe(1);
  expect(stdout.match(/Output depends on the order of values/g)).toHaveLength(1);
  expect(stdout).toMatch(/✗ value-order [^]*Top keys {2}all {2}2 [^]*FAILED[^]*Input {2}2 records/);
  expect(stdout).toMatch(/all\\ta a a b +│ all\\ta b c\n\n +Fix {2}\S/);
  expect(stdout).toContain('Rerun  lisping check first.ts --input in.txt --seed s --no-types\n');
  expect(stdout).not.toMatch(/^(?!.*lisping check).{81}/m);
});

it('fails on a warning only with --strict', async () => {
  const args = ['check', 'count.ts', ...ARGS, '--param', 'unused=1'];
  expect(await sandbox.lisping(...args)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/Warning .*unused[^]*PASSED {2}1 warning/),
  });
  expect(await sandbox.lisping(...args, '--strict')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('LISPING_E_STRICT'),
  });
});

it('stops on Ctrl-C, and prints the command that repeats the run', async () => {
  const { process, result } = sandbox.start(
    'check',
    'endless.ts',
    '--input',
    'in.txt',
    '--no-types',
  );
  process.stdout?.once('data', () => process.kill('SIGINT'));
  const { code, stderr } = await result;
  expect(code).toBe(130);
  expect(stderr).toMatch(/lisping\s+check\s+endless\.ts[^]*--seed\s+\d+/);
});
