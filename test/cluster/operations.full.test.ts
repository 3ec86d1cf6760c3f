// Slow situations on a real cluster, whose rules the tests of the protocol, the simulator and the
// client also cover. Each test starts a cluster of its own.
import { cpSync, renameSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import {
  expectCorruption,
  logged,
  OPERATIONS_FILES,
  POLL,
  start,
  startRun,
  statusOf,
} from './support/operations.ts';

const sandbox = useSandbox(OPERATIONS_FILES);

test.each(['count.ts', 'pipeline.ts'])('%s fails if a committed part is deleted', (job) =>
  expectCorruption(sandbox, job, 'lacks part-00001', (part) => rmSync(part)),
);

test('replicas that cannot reach each other are reported, and fail the job', async () => {
  const cluster = await start({ replicas: 0, primary: { flags: ['--shuffle-timeout', '6'] } });
  for (const host of [1, 2, 3]) {
    const replica = await cluster.addReplica({ flags: ['--advertise', `127.0.0.${host}:1`] });
    await logged(replica, 'unreachable-endpoint');
  }
  const { code, stderr } = await startRun(sandbox, cluster, 'count.ts', '--reduces', '3').result;
  expect(stderr).toMatch(/cannot reach 127.0.0.\d:1.*Retrying on other replicas/);
  expect(stderr).toMatch(/no progress[^]*LISPING_E_SHUFFLE_STALLED[^]*--advertise/);
  expect(code).toBe(4);
});

test('a queued job and a retried task say why they wait', async () => {
  const cluster = await start({ replicas: 1 });
  const hog = startRun(sandbox, cluster, 'hangs.ts');
  const id = String((await logged(cluster.primary, 'job-submitted'))['job']);
  const run = startRun(sandbox, cluster, 'flaky.ts');
  await expect.poll(run.stderr, POLL).toContain(`Queued behind job ${id}`);
  expect(await statusOf(sandbox, cluster)).toContain(`Queued behind job ${id}`);
  hog.process.kill('SIGINT');
  const { code, stderr } = await run.result;
  expect(stderr).toMatch(/Retrying map task \d after LISPING_E_JOB_THREW: .*once/);
  expect(code).toBe(0);
});

test('a primary that was restored from a backup asks for a restart of the replicas', async () => {
  const cluster = await start({ replicas: 1 });
  const [{ primary }, replica] = [cluster, cluster.replicas[0]!];
  await logged(primary, 'replica-joined');
  await primary.kill('SIGTERM');
  cpSync(primary.dataDir, `${primary.dataDir}-backup`, { recursive: true });
  for (let restarts = 0; restarts < 2; restarts++) {
    await primary.start();
    await expect.poll(() => statusOf(sandbox, cluster), POLL).toContain('idle');
    await primary.kill('SIGTERM');
  }
  rmSync(primary.dataDir, { recursive: true });
  renameSync(`${primary.dataDir}-backup`, primary.dataDir);
  await primary.start();
  const run = startRun(sandbox, cluster, 'count.ts');
  await expect.poll(run.stderr, POLL).toContain(`${replica.address} follow a newer epoch`);
  expect(await statusOf(sandbox, cluster)).toMatch(new RegExp(`${replica.address} +newer-epoch`));
  await logged(primary, 'newer-epoch');
  await replica.restart();
  expect(await run.result).toMatchObject({ code: 0 });
});
