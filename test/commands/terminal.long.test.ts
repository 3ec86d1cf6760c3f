// Color, stack traces, and write errors on stdout.
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { BIN, useSandbox } from '../support/lisping.ts';

const FULL = '/dev/full'; // Every write to this Linux device fails with ENOSPC.

const sandbox = useSandbox({
  'in.txt': 'a\nb\n',
  'word-count.ts': WORD_COUNT,
  'prints.ts': jobFile(
    `map(line, emit) { console.log(line); const end = Date.now() + 400; while (Date.now() < end); emit(line, 1); }, reduce() { for (;;); },`,
  ),
});
let names: string[];
beforeAll(() => {
  names = sandbox.listFiles();
});

async function runWithFullStdout(
  ...args: readonly string[]
): Promise<{ code: number | null; stderr: string }> {
  const full = openSync(FULL, 'w');
  try {
    const stdio: ['ignore', number, 'pipe'] = ['ignore', full, 'pipe'];
    const child = spawn(process.execPath, [BIN, ...args], { cwd: sandbox.path, stdio });
    let stderr = '';
    child.stderr?.on('data', (chunk: Buffer) => void (stderr += chunk.toString()));
    const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
    return { code, stderr };
  } finally {
    closeSync(full);
  }
}

describe('stdout on a full disk', { tags: 'needs-dev-full' }, () => {
  test.each([
    ['help'],
    ['--version'],
    ['version', '--json'],
    ['sim', '--replicas', '5', '--seed', '1'],
    ['sim', '--replicas', '5', '--seed', '1', '--json'],
    ['run', 'prints.ts', '--input', 'in.txt', '--output', 'out'],
    ['run', 'word-count.ts', '--input', 'nowhere.txt', '--output', 'out', '--json'],
  ])('%s %s %s exits with 4, reports it once and leaves no files', async (...args) => {
    const { code, stderr } = await runWithFullStdout(...args);
    expect(stderr.match(/error Cannot write to stdout: no space left/g)).toHaveLength(1);
    expect(stderr).not.toMatch(/^\s+at /m);
    expect(code).toBe(4);
    expect(sandbox.listFiles()).toEqual(names);
  });
});

test.each([
  [{}, false],
  [{ FORCE_COLOR: '1' }, true],
  [{ FORCE_COLOR: '1', NO_COLOR: '1' }, false],
])('color in a pipe with %j: %s', async (environment, hasColor) => {
  const help = await sandbox.lispingWithEnv(environment, '--help');
  const error = await sandbox.lispingWithEnv(environment, 'nonsense');
  expect([help.stdout, error.stderr].map((text) => text.includes('\u001B['))).toEqual([
    hasColor,
    hasColor,
  ]);
});

test('errors include a stack trace only under LISPING_DEBUG=1', async () => {
  const frame = /at .*\.js:\d+/;
  expect((await sandbox.lisping('run')).stderr).not.toMatch(frame);
  expect((await sandbox.lispingWithEnv({ LISPING_DEBUG: '1' }, 'run')).stderr).toMatch(frame);
});
