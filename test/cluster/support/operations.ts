// The jobs and steps that the tests of a cluster's operation share.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { jobFile, WORD_COUNT } from '../../support/jobs.ts';
import { parseJson, type Sandbox } from '../../support/lisping.ts';
import { startLiveCluster, type Daemon, type LiveCluster } from '../../support/live-cluster.ts';

export const POLL = { timeout: 120_000, interval: 50 };
const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0';

export const OPERATIONS_FILES = {
  'in/1': 'a b c d\n',
  'in/2': 'a b c d\n',
  'in/3': 'a b c d\n',
  'count.ts': WORD_COUNT,
  'hangs.ts': jobFile(`map() { ${BLOCK}); },`),
  'hangs-once.ts': jobFile(
    `map(line, emit, context) { if (context.task === 0 && context.attempt === 0) ${BLOCK}); },`,
  ),
  'flaky.ts': jobFile(
    `map(line, emit, context) { if (context.attempt === 0) throw new Error('once'); ${BLOCK}, 1500); },`,
  ),
  'pipeline.ts': `import { job, keyValue, pipeline } from 'lisping';
    export default pipeline([
      job({ name: 'first', reduces: 2, map(line, emit) { for (const word of line.split(' ')) emit(word, 1); }, reduce(key, _, emit) { emit(key, 1); } }),
      job({ name: 'second', input: keyValue(), map([key], emit) { emit(key); } }),
    ]);`,
};

export async function start(options: Parameters<typeof startLiveCluster>[0]): Promise<LiveCluster> {
  const cluster = await startLiveCluster(options);
  onTestFinished(() => cluster.stop());
  return cluster;
}

let outputs = 0;
export function startRun(sandbox: Sandbox, cluster: LiveCluster, job: string, ...flags: string[]) {
  const output = `out-${outputs++}`;
  const args = [job, '--input', 'in', '--output', output, ...cluster.flags, ...flags];
  const started = sandbox.start('run', ...args);
  onTestFinished(() => void started.process.kill('SIGKILL'));
  let stderr = '';
  started.process.stderr?.on('data', (chunk: Buffer) => void (stderr += chunk.toString()));
  return { ...started, output, stderr: () => stderr };
}

export async function logged(daemon: Daemon, event: string): Promise<Daemon['events'][number]> {
  const find = () => daemon.events.find((each) => each['event'] === event);
  await expect.poll(find, POLL).toBeDefined();
  return find()!;
}

export async function statusOf(
  sandbox: Sandbox,
  { primary, secretFile }: LiveCluster,
): Promise<string> {
  return (await sandbox.lisping('status', primary.address, '--secret-file', secretFile)).stdout;
}

/** Changes a part that the first pass has committed, and expects the client to refuse it. */
export async function expectCorruption(
  sandbox: Sandbox,
  job: string,
  message: string,
  change: (part: string) => void,
): Promise<void> {
  const cluster = await start({ replicas: 0 });
  const flags = job === 'count.ts' ? ['--reduces', '2'] : [];
  const first = startRun(sandbox, cluster, job, ...flags);
  const id = String((await logged(cluster.primary, 'job-submitted'))['job']);
  first.process.kill('SIGKILL');
  await cluster.addReplica();
  await logged(cluster.primary, 'job-ended');
  change(join(cluster.primary.dataDir, 'jobs', id, 'part-00001'));
  const attached = startRun(sandbox, cluster, job, ...flags, '--attach', id, '--json');
  expect(parseJson(await attached.result)['error']).toMatchObject({
    code: 'LISPING_E_CLUSTER_CORRUPT',
    message: expect.stringContaining(message) as unknown,
  });
  expect(existsSync(sandbox.file(attached.output))).toBe(false);
}
