// Tests `lisping primary` as a process: its start-up errors, its lock, its journal and its
// shutdown.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox, parseJson, type ProcessResult } from '../support/lisping.ts';
import { Daemon } from '../support/live-cluster.ts';
import { mountSmallDisk, unmount } from '../support/small-disk.ts';

const POLL = { timeout: 120_000 };
const JOB = `import { job, sum } from 'lisping';
export default job({ name: 'lines', map: (line, emit) => emit(line, 1), reduce: (line, ones, emit) => emit(line, sum(ones)) });`;

/** Starts a primary, whose data directory has a path that is too long for a Unix socket. */
async function startPrimary(...flags: string[]) {
  const sandbox = createSandbox({ 'job.ts': JOB, in: 'a\nb\na\n', other: 'x'.repeat(32) });
  const primary = new Daemon(sandbox, 'p'.repeat(100), ['primary'], { flags });
  onTestFinished(async () => {
    await primary.kill();
    sandbox.remove();
  });
  await primary.start();
  return {
    sandbox,
    primary,
    /** Runs a daemon that is expected to exit by itself. */
    daemon: (dataDir: string, ...command: string[]) =>
      sandbox.lisping(...command, '--secret-file', 'secret', '--data-dir', dataDir, '--json'),
    journalFile: (): string => {
      const directory = join(primary.dataDir, 'journal');
      return join(directory, readdirSync(directory).sort().at(-1)!);
    },
  };
}

/** The exit code and the error of a daemon. Every line of its output must be a JSON object. */
function failureOf(result: ProcessResult | null): object {
  const lines = result!.stdout.trim().split('\n');
  const error = lines.map((stdout) => parseJson({ ...result!, stdout })).at(-1)?.['error'];
  return Object.assign({ exit: result!.code }, error);
}

const PRIMARY = ['primary', '--listen', '127.0.0.1:0'];

test('runs a job on local replicas, logs it without the secret, and exits with 0', async () => {
  const { sandbox, primary } = await startPrimary('--local-replicas', '2');
  const flags = ['--on', primary.address, '--secret-file', 'secret', '--reduces', '2'];
  const run = await sandbox.lisping('run', 'job.ts', ...flags, '--input', 'in', '--output', '-');
  expect(run.stdout.split('\n').sort(), run.stderr).toEqual(['', 'a\t2', 'b\t1']);
  expect(readdirSync(join(primary.dataDir, 'jobs'))).toEqual([]);

  const { code, stdout, stderr } = (await primary.kill('SIGTERM'))!;
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const events = primary.events.map(({ event }) => String(event));
  expect(
    events.filter((event) => /^(listening|secret|replica-j|job-|stopped)/.test(event)).sort(),
  ).toEqual([
    'job-ended',
    'job-submitted',
    'listening',
    'replica-joined',
    'replica-joined',
    'secret-created',
    'stopped',
  ]);
  expect(stdout).toContain(`lisping replica --join ${primary.address} --secret-file `);
  expect(stdout).not.toContain(readFileSync(sandbox.file('secret'), 'utf8').trim());
  expect(statSync(sandbox.file('secret')).mode & 0o777).toBe(0o600);
});

test('refuses a short secret, and warns about one that everyone can read', async () => {
  const { sandbox, primary, daemon } = await startPrimary();
  chmodSync(sandbox.file('secret'), 0o644);
  await primary.restart();
  await expect
    .poll(() => primary.events.map(({ event }) => event), POLL)
    .toContain('secret-exposed');
  writeFileSync(sandbox.file('secret'), 'hunter2\n');
  expect(failureOf(await daemon('second', ...PRIMARY))).toMatchObject({
    exit: 2,
    message: 'The secret in secret is shorter than 32 characters',
  });
});

test('reports a port in use, a wrong secret, and a replica of another cluster', async () => {
  const { sandbox, primary, daemon } = await startPrimary();
  const { address } = primary;
  expect(failureOf(await daemon('second', 'primary', '--listen', address))).toMatchObject({
    exit: 4,
    code: 'LISPING_E_PORT_IN_USE',
    message: `${address} is already in use`,
  });
  const flags = ['--join', address, '--secret-file', 'other', '--data-dir', 'replica', '--json'];
  expect(failureOf(await sandbox.lisping('replica', ...flags))).toMatchObject({
    exit: 4,
    code: 'LISPING_E_CLUSTER_SECRET',
    message: `The server at ${address} does not have the same secret`,
  });

  const identity = { node: 2, incarnation: 1, cluster: 'other' };
  writeFileSync(sandbox.file('replica/replica.json'), JSON.stringify(identity));
  expect(failureOf(await daemon('replica', 'replica', '--join', address))).toMatchObject({
    exit: 4,
    code: 'LISPING_E_CLUSTER_MISMATCH',
  });
  expect(failureOf(await daemon('replica', ...PRIMARY))).toMatchObject({
    exit: 2,
    message: 'replica is not the data directory of a primary, but contains replica.json',
  });
});

test('keeps its data directory while it is stopped, and frees it when it is killed', async () => {
  const { primary, daemon } = await startPrimary();
  primary.process.kill('SIGSTOP');
  expect(failureOf(await daemon(primary.dataDir, ...PRIMARY))).toMatchObject({
    exit: 2,
    code: 'LISPING_E_DATA_DIR_IN_USE',
    message: expect.stringContaining(`in use by process ${primary.process.pid}`),
  });
  await primary.restart();
  expect(readdirSync(primary.dataDir).filter((name) => name.startsWith('lock-'))).toHaveLength(1);
});

test('ignores a torn tail, refuses a corrupt journal, and steps down if superseded', async () => {
  const { primary, daemon, journalFile } = await startPrimary('--lease', '1');
  await primary.kill();
  appendFileSync(journalFile(), '\n0123456789abcdef\t{"kind":"job-sub');
  await primary.start();
  const file = journalFile();

  writeFileSync(join(primary.dataDir, 'journal', 'epoch-9'), '');
  await once(primary.process, 'exit');
  expect(failureOf(await primary.kill())).toMatchObject({
    exit: 4,
    message: `Another primary has taken over the journal in ${primary.dataDir}`,
  });

  writeFileSync(file, readFileSync(file, 'utf8').replace('kind', 'kinD'));
  expect(failureOf(await daemon(primary.dataDir, ...PRIMARY))).toMatchObject({
    exit: 4,
    code: 'LISPING_E_JOURNAL',
    message: `The journal ${file} is corrupt at record 1`,
  });
});

test(
  'refuses an upload that would fill its disk, and keeps running',
  { tags: 'needs-mount' },
  async () => {
    const sandbox = createSandbox({ 'job.ts': JOB, large: 'a\n'.repeat(1_000_000) });
    onTestFinished(() => sandbox.remove());
    mountSmallDisk(sandbox.file('disk'), 1_500_000);
    const primary = new Daemon(sandbox, 'disk', ['primary'], {});
    onTestFinished(async () => {
      await primary.kill();
      unmount(primary.dataDir);
    });
    await primary.start();
    const flags = ['--on', primary.address, '--secret-file', 'secret', '--output', 'out', '--json'];
    const run = await sandbox.lisping('run', 'job.ts', ...flags, '--input', 'large');
    expect(parseJson(run)['error']).toMatchObject({ message: "The primary's disk is full" });
    expect(readdirSync(join(primary.dataDir, 'staging'))).toEqual([]);
    expect(await primary.kill('SIGTERM')).toMatchObject({ code: 0 });
  },
);

test('a server with a trusted certificate but no secret cannot pose as the primary', async () => {
  const sandbox = createSandbox({ 'job.ts': JOB, in: 'a\n', secret: 'x'.repeat(32) });
  onTestFinished(() => sandbox.remove());
  const [key, cert] = [sandbox.file('key.pem'), sandbox.file('cert.pem')];
  const request =
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=x -addext subjectAltName=IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', cert], {
    stdio: 'ignore',
  });
  let received = '';
  const impostor = createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (socket) => {
    socket
      .on('error', () => undefined)
      .on('data', (data) => {
        received += String(data);
        socket.end('HTTP/1.1 204 No Content\r\n\r\n');
      });
  });
  await once(impostor.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void impostor.close());
  const address = `127.0.0.1:${(impostor.address() as AddressInfo).port}`;

  const run = ['run', 'job.ts', '--on', address, '--input', 'in', '--output', 'out'];
  const replica = ['replica', '--join', address, '--data-dir', 'replica'];
  for (const [environment, command] of [
    [{ NODE_EXTRA_CA_CERTS: cert }, run],
    [{ NODE_EXTRA_CA_CERTS: cert }, replica],
    [{ NODE_TLS_REJECT_UNAUTHORIZED: '0' }, run],
  ] as const) {
    const result = await sandbox.lispingWithEnv(environment, ...command, '--secret-file', 'secret');
    expect(result.stderr).toContain(`The server at ${address} does not have the same secret`);
  }
  expect(received).toBe('');
});
