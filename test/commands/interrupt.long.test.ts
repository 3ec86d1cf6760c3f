// Ctrl-C exits with 130, reports the progress so far and leaves no partial output, even while the
// job's code is in an infinite loop.
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox, type ProcessResult } from '../support/lisping.ts';

const sandbox = useSandbox({
  'in.txt': 'a\nb\n',
  'endless.ts': jobFile(`map() { for (;;); }, reduce() {},`),
  'endless-reduce.ts': jobFile(`map(line, emit) { emit(line, 1); }, reduce() { for (;;); },`),
  'word-count.ts': WORD_COUNT,
  'old/part-00000': 'old\n',
});

async function interruptOnceRunning(...args: readonly string[]): Promise<ProcessResult> {
  const { process: child, result } = sandbox.start(...args);
  // The work directory is created just before the first task starts.
  while (!readdirSync(sandbox.path).some((name) => name.includes('.lisping-'))) await sleep(20);
  await sleep(100);
  child.kill('SIGINT');
  return await result;
}

describe('Ctrl-C', () => {
  it('stops a map in an infinite loop, reports the current record, and keeps the old output', async () => {
    const before = sandbox.listFiles();
    const result = await interruptOnceRunning(
      'run',
      'endless.ts',
      '--input',
      'in.txt',
      '--output',
      'old',
      '--overwrite',
    );
    expect(result).toMatchObject({ code: 130, signal: null, stdout: '' });
    expect(result.stderr).toMatch(
      /Interrupted after 0 of 1 map tasks, at the record at\s+byte 0 of in\.txt/,
    );
    expect(sandbox.listFiles()).toEqual(before);
  });

  it('stops a reduce in an infinite loop and prints one JSON object', async () => {
    const before = sandbox.listFiles();
    const args = ['run', 'endless-reduce.ts', '--input', 'in.txt', '--output', 'a/b/out', '--json'];
    const { process: child, result } = sandbox.start(...args);
    while (!sandbox.listFiles().includes('a/b')) await sleep(20);
    await sleep(200);
    child.kill('SIGINT');
    const exited = await result;
    expect(exited.code).toBe(130);
    expect(parseJson(exited)).toMatchObject({ error: { code: 'LISPING_E_INTERRUPTED' } });
    expect(sandbox.listFiles()).toEqual(before);
  });

  it('is not triggered by SIGHUP without a terminal, as under nohup', async () => {
    const { process: child, result } = sandbox.start(
      'sim',
      '--schedules',
      '3',
      '--trace',
      'h.ndjson',
    );
    while (!sandbox.listFiles().includes('h.ndjson.partial')) await sleep(20);
    child.kill('SIGHUP');
    expect(await result).toMatchObject({ code: 0, signal: null });
  });

  it('stops a simulation and prints its seed', async () => {
    const before = sandbox.listFiles();
    const args = [
      'sim',
      '--seed',
      'four',
      '--schedules',
      '1000000',
      '--output',
      'out',
      '--trace',
      't.ndjson',
      '--json',
    ];
    const { process: child, result } = sandbox.start(...args);
    while (!sandbox.listFiles().includes('t.ndjson.partial')) await sleep(20);
    await sleep(300);
    child.kill('SIGINT');
    const exited = await result;
    expect(exited.code).toBe(130);
    expect(parseJson(exited)).toMatchObject({
      seed: 'four',
      error: {
        code: 'LISPING_E_INTERRUPTED',
        hint: expect.stringMatching(/lisping sim .*--seed four$/),
      },
    });
    expect(sandbox.listFiles()).toEqual(before);
  });

  it('prints the figures of the schedules that have finished', async () => {
    const args = ['--replicas=4', '--fail-rate=1', '--schedules=1000000', '--seed=a'];
    const { process: child, result } = sandbox.start('sim', ...args);
    child.stderr?.on('data', (chunk: Buffer) => {
      if (!child.killed && /Schedules [1-9]/.test(chunk.toString())) child.kill('SIGINT');
    });
    const { code, stdout } = await result;
    expect(code).toBe(130);
    expect(stdout).toMatch(
      /Schedules .* of 1,000,000\n.*crashes.*\n.*Job time [^]* without faults/,
    );
  });
});
