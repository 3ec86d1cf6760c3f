// Warnings, --strict and the environment of tasks, in `lisping run` and `lisping sim`.
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ENVIRONMENT_JOB } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

// `sim` rejects output that depends on the default locale. So its job formats in Swedish if the
// machine's locale has reached it, and otherwise in English.
const SIMULATED_JOB = ENVIRONMENT_JOB.source
  .replace(
    'const local =',
    "const locale = Intl.Collator().resolvedOptions().locale === 'sv-SE' ? 'sv' : 'en'; $&",
  )
  .replace('toLocaleString()', 'toLocaleString(locale)')
  .replace("localeCompare('z')", "localeCompare('z', locale)");

const INPUT = { 'in/a': 'a\n', 'in/b': 'b\n' };
const sandboxes = {
  run: useSandbox({ 'job.ts': ENVIRONMENT_JOB.source, ...INPUT }),
  sim: useSandbox({ 'job.ts': SIMULATED_JOB, ...INPUT }),
};
const COMMANDS = ['run', 'sim'] as const;

const { machine, flags, output, warnings } = ENVIRONMENT_JOB;
const lisping = (command: 'run' | 'sim', ...args: string[]) =>
  sandboxes[command].lispingWithEnv(machine, command, 'job.ts', '--input', 'in', ...args);

test.each(COMMANDS)('%s gives tasks the standard environment, and warns', async (command) => {
  const json = parseJson(await lisping(command, ...flags, '--output', command, '--json'));
  expect(json).toMatchObject({ warnings });
  expect(sandboxes[command].readDirectory(command)['part-00000']).toBe(output);
  if (command === 'run') return;
  const replayed = await sandboxes[command].lispingWithEnv(
    machine,
    'replay',
    String(json['replay']),
    'job.ts',
    '--env=CITY=Tokyo',
    '--json',
  );
  expect(parseJson(replayed)).toMatchObject({ warnings, output: json['output'] });
});

test.each(COMMANDS)('%s --strict fails and leaves no output', async (command) => {
  const result = await lisping(command, ...flags, '--output', 'strict', '--strict', '--json');
  expect(result.code).toBe(1);
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_STRICT' } });
  expect(existsSync(sandboxes[command].file('strict'))).toBe(false);
});

test('tasks run in UTC by default, and piped output has its warnings on stderr', async () => {
  const { stdout, stderr } = await lisping('run', '--param', 'used=1', '--output', '-', '--quiet');
  expect(stdout).toBe('a\t0 1,234.5 -1 undefined 1\nb\t0 1,234.5 -1 undefined 1\n');
  expect(stderr).toMatch(
    /Warning {2}The job reads NEEDLE[^]*Count {2}1[^]*Hint {2}Pass --env NEEDLE/,
  );
});
