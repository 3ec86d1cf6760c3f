// The commands on a local table of which a filter skips some partitions.
import { symlinkSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'job.mjs': `import { csv, jsonLines, read } from 'lisping';
export default read('t', csv({ header: true }))
  .filter((row, { parameter }) => row.day === parameter('day'))
  .write(jsonLines());`,
  't/day=1/part-00000': 'n\n1\n',
  't/day=2/part-00000': 'n\n2\n',
  'linked/day=1/part-00000': 'n\n1\n',
  'old/part-00000': 'n\n3\n',
});
beforeAll(() => {
  symlinkSync('day=1', sandbox.file('linked/day=latest'));
  symlinkSync('../../old/part-00000', sandbox.file('t/day=2/part-00001'));
});

const run = (...flags: string[]) => sandbox.lisping('run', 'job.mjs', ...flags);
const ALLOW = '--allow=LISPING_W_INPUT_SKIPPED';

test('explain names the skipped partitions', async () => {
  const { stdout } = await sandbox.lisping('explain', 'job.mjs', '--input=t', '--param=day=1');
  expect(stdout).toMatch(/1 partition read \| 1 skipped\n +Skipped {2}t\/day=2\n/);
});

test('the summary counts them, and a parameter that only the planner has read is used', async () => {
  const { stdout, stderr } = await run('--input=t', '--param=day=9', '--output=none', ALLOW);
  expect(stdout).toContain('0 records | 2 partitions skipped');
  expect(stdout + stderr).not.toContain('--param');
});

test.each(['t/day=2', 'old'])(
  '%s, which holds a skipped file, is not overwritten',
  async (output) => {
    const { stderr } = await run('--input=t', '--param=day=1', `--output=${output}`, '--overwrite');
    expect(stderr).toContain('would delete t/day=2/part-0000');
  },
);

test('a link to a skipped partition does not take its place', async () => {
  const result = await run(
    '--input=linked',
    '--param=day=latest',
    '--output=latest',
    '--json',
    ALLOW,
  );
  expect(parseJson(result)).toMatchObject({ inputFiles: 0, skippedPartitions: 1 });
});
