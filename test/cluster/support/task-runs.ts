// Starts the cluster and runs the jobs of the tests of task processes.
import { writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { parseJson, type Sandbox } from '../../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../../support/live-cluster.ts';

let runs = 0;

/** Starts one replica with one slot, little memory, and a variable that tasks must not see. */
export function startTaskCluster(): Promise<LiveCluster> {
  const replica = { flags: ['--task-memory', '64'], environment: { PRIVATE: 'value' } };
  return startLiveCluster({ replicas: 1, replica });
}

/** Runs a job into a new directory, and returns its JSON. The client has the variable ONLY_HERE. */
export async function runJob(
  sandbox: Sandbox,
  ...args: string[]
): Promise<Record<string, unknown>> {
  const flags = ['--output', `result-${runs++}`, '--json'];
  return parseJson(await sandbox.lispingWithEnv({ ONLY_HERE: 'client' }, 'run', ...args, ...flags));
}

/** Expects a job to stop with this message, because its map evaluates `expression` on line 3. */
export async function expectStop(
  sandbox: Sandbox,
  cluster: LiveCluster,
  expression: string,
  message: string,
): Promise<void> {
  const source = `import { existsSync } from 'node:fs'; import { job } from 'lisping';
const attempt = (action) => { try { action(); } catch {} };
export default job({ map: (_, emit) => emit(String(${expression})) });`;
  writeFileSync(sandbox.file('default.mjs'), source);
  expect(await runJob(sandbox, 'default.mjs', '--input=in.txt', ...cluster.flags)).toMatchObject({
    error: { code: 'LISPING_E_STOPPED', message: expect.stringContaining(message) as unknown },
  });
}

/**
 * Runs `maps` tasks of the job in `REUSE_FILES`, of which the first ones perform the `actions`.
 * Checks that each task found a clean process, and returns their process ids.
 */
export async function processesOf(
  sandbox: Sandbox,
  cluster: LiveCluster,
  actions: readonly string[],
  maps: number,
): Promise<number[]> {
  const input = `lines-${runs++}.txt`;
  writeFileSync(sandbox.file(input), 'a\n'.repeat(maps));
  const flags = [`--input=${input}`, '--split-bytes=2', `--param=do=${actions.join()}`];
  const result = await runJob(sandbox, 'job.ts', ...flags, ...cluster.flags);
  expect(result['error'], JSON.stringify(result)).toBeUndefined();
  const lines = Object.values(sandbox.readDirectory(String(result['output'])))
    .join('')
    .trim()
    .split('\n');
  expect(new Set(lines.map((line) => line.split('\t')[1]))).toEqual(new Set(['[1,1,0]']));
  return lines.map((line) => Number.parseInt(line, 10));
}
