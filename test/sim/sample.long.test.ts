// `sim` and `check` test the properties of a job on a sample, unless they get `--sample all`.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

/** A sample has at most 5,000 records, so it never shows a bug that needs all of these. */
const RECORDS = 5001;
const lines = (count: number): string =>
  Array.from({ length: count }, (_, number) => `${number}\n`).join('');
const FIRST_OF_MANY = `
  map(line, emit) { emit('all', line); },
  reduce(key, values, emit) { const all = [...values]; emit(key, all.length < ${RECORDS} ? 'few' : all[0]); },`;

const sandbox = useSandbox({
  'large.txt': lines(RECORDS),
  'small.txt': lines(10),
  'job.ts': jobFile(FIRST_OF_MANY),
  'two-passes.ts': `import { job, pipeline } from 'lisping';
    export default pipeline([
      job({ map(line, emit) { if (line === '0') for (let n = 0; n < ${RECORDS}; n++) emit(n); } }),
      job({ ${FIRST_OF_MANY} }),
    ]);`,
});

const SIM = ['--replicas=2', '--seed=s'];
const VALUE_ORDER = { error: { code: 'LISPING_E_VALUE_ORDER' } };

async function json(...args: readonly string[]): Promise<Record<string, unknown>> {
  return parseJson(await sandbox.lisping(...args, '--json'));
}

test('sim reports a sample only if there is one', async () => {
  const { stdout } = await sandbox.lisping('sim', 'job.ts', '--input=large.txt', ...SIM);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /properties were tested on .* --sample all.*PASSED/,
  );
  expect(await json('sim', 'job.ts', '--input=small.txt', ...SIM)).toMatchObject({
    verdict: 'passed',
    checked: { isWhole: true },
  });
});

test('the check command of a failure keeps --sample all', async () => {
  const args = ['sim', 'two-passes.ts', '--input=small.txt', ...SIM, '--sample=all'];
  const { stdout } = await sandbox.lisping(...args, '--no-shrink');
  expect(stdout).toMatch(/\n +Check {2}lisping check two-passes\.ts .*--sample[ =]all/);
});

test('check tests every record with --sample all', async () => {
  const args = ['check', 'job.ts', '--input=large.txt', '--seed=s', '--no-types'];
  expect(await json(...args, '--sample=all', '--as-test=check.test.ts')).toMatchObject({
    ...VALUE_ORDER,
    sample: { records: RECORDS, isWhole: true },
  });
  expect(readFileSync(sandbox.file('check.test.ts'), 'utf8')).toContain("sample: 'all'");
});
