// No temporary files remain after a run, however it ends. After SIGKILL, the next run removes them.
import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'in.txt': 'a\nb\n',
  'tmp/keep': '',
  'word-count.ts': WORD_COUNT,
  'waits.ts': jobFile('map() {},', 'await new Promise(() => {});'),
  'loops.ts': jobFile('map() {},', 'for (;;);'),
});
const temporary = (): string[] => readdirSync(sandbox.file('tmp'));
const TMPDIR = sandbox.file('tmp');
const IN_OUT = ['--input', 'in.txt', '--output', 'out'];

async function killWhileLoading(signal: NodeJS.Signals): Promise<void> {
  const { process: child, result } = sandbox.startWithEnv({ TMPDIR }, 'run', 'loops.ts', ...IN_OUT);
  while (temporary().length === 1) await new Promise((resolve) => setTimeout(resolve, 10));
  child.kill(signal);
  await result;
}

describe('temporary files are removed', () => {
  it.each(['run', 'sim'])('%s: after a job file that never finishes loading', async (command) => {
    const rest = command === 'run' ? IN_OUT : IN_OUT.slice(0, 2);
    const result = await sandbox.startWithEnv({ TMPDIR }, command, 'waits.ts', ...rest, '--json')
      .result;
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_JOB_LOAD' } });
    expect(result.code).toBe(2);
    expect(temporary()).toEqual(['keep']);
  });

  it('after Ctrl-C while the job file is loading', async () => {
    await killWhileLoading('SIGINT');
    expect(temporary()).toEqual(['keep']);
  });

  it('by the next run, after SIGKILL', async () => {
    await killWhileLoading('SIGKILL');
    expect(temporary()).toHaveLength(2);
    await sandbox.startWithEnv({ TMPDIR }, 'run', 'word-count.ts', ...IN_OUT).result;
    expect(temporary()).toEqual(['keep']);
  });
});
