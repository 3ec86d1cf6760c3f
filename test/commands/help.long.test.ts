// Help, version, shell completion, and the modules that are loaded at startup.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/cli.ts';
import { expect, test } from 'vitest';
import { COMMANDS } from '../../packages/cli/src/commands/index.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});

test.each([[[]], [['help']], [['-h']]])('%j lists the commands', async (args) => {
  const result = await sandbox.lisping(...args);
  expect(result).toMatchObject({ code: 0, stderr: '' });
  expect(result.stdout).toMatch(
    /\n {2}run +Run [^]*\n {2}sim [^]*\n {2}hdfs +Manage [^]*\n {2}table history [^]*\n {2}version /,
  );
});

test.each([
  ['help sim', '--fail-rate=P'],
  ['sim job.ts --replicas 3 --help', '--fail-rate=P'],
  ['hdfs --help', 'hdfs mkdir'],
  ['hdfs rm -h', '--recursive'],
])('%s prints help within 80 columns', async (line, expected) => {
  const result = await sandbox.lisping(...line.split(' '));
  expect(result).toMatchObject({ code: 0, stderr: '' });
  expect(result.stdout).toContain(expected);
  expect(result.stdout).not.toMatch(/^.{81}/m);
});

test('the help, the README, the package and the site describe Lisping in the same sentence', async () => {
  const textOf = (path: string) => readFileSync(join(ROOT, path), 'utf8');
  const [sentence] = (await sandbox.lisping('--help')).stdout.split('\n');
  expect(textOf('README.md')).toContain(`\n\n${sentence}`);
  expect(textOf('site/.vitepress/config.mjs')).toContain(`description: '${sentence}'`);
  expect(JSON.parse(textOf('package.json'))).toHaveProperty('description', sentence);
});

test.each(Object.entries(COMMANDS))('%s has at most 10 flags under one heading', (_, command) => {
  const flags = Object.values<{ helpGroup?: string }>(command.flags ?? {});
  const groups = flags.map(({ helpGroup }) => helpGroup);
  for (const group of new Set(groups))
    expect(groups.filter((other) => other === group).length).toBeLessThanOrEqual(10);
});

test('the help of run orders its groups of flags, and has one term for the program', async () => {
  const { stdout } = await sandbox.lisping('run', '--help');
  const groups = stdout.match(/^\w+(?= FLAGS$)/gm);
  expect(groups?.join(' ')).toBe('INPUT OUTPUT TABLE PROGRAM DEBUGGING TUNING CLUSTER GLOBAL');
  expect(stdout).not.toMatch(/\bjob\b(?!\.ts|\(\))/i);
});

test.each(['version', '--version', '-v'])('%s prints the version', async (arg) => {
  const result = await sandbox.lisping(arg);
  expect(result).toMatchObject({ code: 0, stderr: '' });
  expect(result.stdout).toMatch(/^lisping \d+\.\d+\.\d+\+[0-9a-f]{8}\n$/);
});

test.each([
  ['--json', 'help'],
  ['help run --json', 'help'],
  ['sim --help --json', 'help'],
  ['-v --json', 'version'],
])('%s prints one object with "%s"', async (line, field) => {
  const result = await sandbox.lisping(...line.split(' '));
  expect(result.code).toBe(0);
  expect(parseJson(result)).toHaveProperty(field);
});

test('autocomplete generates a script with the commands and their flags', async () => {
  const result = await sandbox.lispingWithEnv(
    { LISPING_CACHE_DIR: sandbox.path },
    'autocomplete',
    'bash',
  );
  expect(result.code).toBe(0);
  const script = readFileSync(sandbox.file('autocomplete/functions/bash/lisping.bash'), 'utf8');
  expect(script).toMatch(/^hdfs:rm .*--recursive/m);
});

test('startup loads only the record engine, and three small modules of other folders', async () => {
  // A coverage report lists every script that ran.
  await sandbox.startWithEnv({ NODE_V8_COVERAGE: sandbox.file('coverage') }, '--help').result;
  const [report] = readdirSync(sandbox.file('coverage'));
  const coverage = readFileSync(sandbox.file(`coverage/${report}`), 'utf8');
  const chunks = new Set(coverage.match(/file:\/\/[^"]*\.script\.js/g));
  // esbuild precedes each module in a chunk with a comment that gives its path.
  const code = [...chunks].map((url) => readFileSync(new URL(url), 'utf8')).join('\n');
  const modules = code.match(/(?<=^\/\/! dist\/node_modules\/@lisping\/).*/gm) ?? [];
  expect(modules.filter((path) => !path.startsWith('core/dist/records/'))).toEqual([
    'runtime/dist/host/stdout.js',
    'runtime/dist/driver/inputs/input-forms.js',
    'core/dist/protocol/limits.js',
  ]);
});
