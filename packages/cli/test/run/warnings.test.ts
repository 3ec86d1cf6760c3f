// Warnings, --strict and the environment of tasks, in `lisping run` and `lisping sim`.
import { existsSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { ENVIRONMENT_JOB } from '../support/jobs.ts';
import { createSandbox, parseJson } from '../support/lisping.ts';

const sandbox = createSandbox({ 'job.ts': ENVIRONMENT_JOB.source, 'in/a': 'a\n', 'in/b': 'b\n' });
afterAll(() => sandbox.remove());

const { machine, flags, output, warnings } = ENVIRONMENT_JOB;
const lisping = (command: string, ...args: string[]) =>
  sandbox.lispingWithEnv(machine, command, 'job.ts', '--input', 'in', ...args);

test.each(['run', 'sim'])('%s gives tasks the standard environment, and warns', async (command) => {
  const json = parseJson(await lisping(command, ...flags, '--output', command, '--json'));
  expect(json).toMatchObject({ warnings });
  expect(sandbox.readDirectory(command)['part-00000']).toBe(output);
  if (command === 'run') return;
  const replayed = await sandbox.lispingWithEnv(
    machine,
    'replay',
    String(json['replay']),
    '--json',
  );
  expect(parseJson(replayed)).toMatchObject({ warnings, output: json['output'] });
});

test.each(['run', 'sim'])('%s --strict fails and leaves no output', async (command) => {
  const result = await lisping(command, ...flags, '--output', 'strict', '--strict', '--json');
  expect(result.code).toBe(1);
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_STRICT' } });
  expect(existsSync(sandbox.file('strict'))).toBe(false);
});

test('tasks run in UTC by default, and piped output has its warnings on stderr', async () => {
  const { stdout, stderr } = await lisping('run', '--param', 'used=1', '--output', '-', '--quiet');
  expect(stdout).toBe('a\t0 1,234.5 -1 undefined 1\nb\t0 1,234.5 -1 undefined 1\n');
  expect(stderr).toMatch(
    /Warning {2}The job reads NEEDLE[^]*Count {2}1[^]*Hint {2}Pass --env NEEDLE/,
  );
});
