// `lisping run --on`, `run({ on })` and `lisping cancel`, against a real primary and replica.
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { run } from 'lisping';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { useSandbox, parseJson, type ProcessResult } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';
import { attemptDetails, readReport } from '../support/run-report.ts';
import { CLIENT_FILES, compareWithLocalRun, startRun } from './support/client-runs.ts';

/** More files than the client transfers at a time, each larger than a socket's buffers. */
const largeFiles = (): string[] =>
  Array.from({ length: 6 }, (_, file) => `${String(file).repeat(99_999)}\n`.repeat(30));

const sandbox = useSandbox(CLIENT_FILES);

let cluster: LiveCluster;
/** A primary without replicas, on which a job waits. */
let idle: LiveCluster;
beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 1, replica: { flags: ['--slots', '2'] } });
  idle = await startLiveCluster({ replicas: 0 });
}, 300_000);
afterAll(async () => {
  await Promise.all([cluster.stop(), idle.stop()]);
});

let outputs = 0;
const newOutput = (): string => `out-${outputs++}`;
const errorOf = (result: ProcessResult): unknown => parseJson(result)['error'];
const cancel = (id: string, on: LiveCluster): Promise<ProcessResult> =>
  sandbox.lisping('cancel', id, ...on.flags);

test('source, parameters, a partition function and final give the output of a local run', () =>
  compareWithLocalRun(sandbox, cluster, 'source.ts', '--param', 'unit=kg'));

test.each([
  [
    'a failed task',
    'jobs/throws.ts',
    { where: { file: 'jobs/throws.ts', line: 4 }, record: { text: 'd' } },
  ],
  ['a job that does not load', 'broken.ts', { code: 'LISPING_E_JOB_LOAD' }],
])('reports %s as a local run does', async (_what, file, expected) => {
  const args = ['run', file, '--input', 'in', '--output', 'failed', '--json'];
  const local = await sandbox.lisping(...args);
  const live = await sandbox.lisping(...args, ...cluster.flags);
  expect(errorOf(live)).toMatchObject(expected);
  expect(live.code).toBe(local.code);
  expect(live.stdout).toBe(local.stdout);
  expect(readdirSync(sandbox.path).filter((name) => name.includes('failed'))).toEqual([]);
});

test('a repeated run uploads nothing', async () => {
  let sent = 0;
  const proxy = createServer((client) => {
    const primary = connect(Number(cluster.primary.address.split(':')[1]), '127.0.0.1');
    client.on('data', (chunk) => (sent += chunk.length));
    client.pipe(primary).pipe(client);
    for (const socket of [client, primary]) socket.on('error', () => undefined);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  const on = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  writeFileSync(sandbox.file('fresh.txt'), 'only in this test\n'.repeat(20_000));
  const bytesSent = async (): Promise<number> => {
    sent = 0;
    const paths = { input: sandbox.file('fresh.txt'), output: sandbox.file(newOutput()) };
    await run(sandbox.file('copy.ts'), { ...cluster.options, ...paths, on });
    return sent;
  };
  expect(await bytesSent()).toBeGreaterThan(360_000);
  expect(await bytesSent()).toBeLessThan(50_000); // less than the job's code
});

test('survives a restart of the primary at every step, and runs the job once', async () => {
  const large = largeFiles();
  mkdirSync(sandbox.file('large'));
  for (const [file, text] of large.entries()) writeFileSync(sandbox.file(`large/${file}`), text);
  const restarts = new Map<string, Promise<void>>();
  // The kill is synchronous, so the step cannot complete on the old primary.
  const restartAt = (step: string): void => {
    if (!restarts.has(step)) restarts.set(step, cluster.primary.restart());
  };
  const notices: string[] = [];
  const output = newOutput();
  const { jobId } = await run(sandbox.file('copy.ts'), {
    ...cluster.options,
    input: sandbox.file('large'),
    output: sandbox.file(output),
    onNotice(message) {
      notices.push(message);
      if (message.startsWith('Running')) restartAt('submit');
    },
    onProgress({ phase, tasks }) {
      if (phase === 'map' ? tasks.done < tasks.total : tasks.done === 1) restartAt(phase);
    },
  });
  await Promise.all(restarts.values());
  expect([...restarts.keys()]).toEqual(['upload', 'submit', 'map', 'download']);
  expect(notices.join('\n')).toMatch(/Lost the primary[^]*Reconnected/);
  const parts = Object.values(sandbox.readDirectory(output)).filter((text) => text !== '');
  expect(parts.join('') === large.join('').replaceAll('\n', '\t1\n')).toBe(true);
  const submissions = cluster.primary.events.filter(
    (event) => event['event'] === 'job-submitted' && event['job'] === jobId,
  );
  expect(submissions).toHaveLength(1);
});

test('publishes nothing if a downloaded part is corrupt', async () => {
  const output = sandbox.file(newOutput());
  let id = '';
  const outcome = run(sandbox.file('count.ts'), {
    ...cluster.options,
    input: sandbox.file('one.txt'),
    output,
    onNotice: (message) => void (id ||= /as job (\S+)/.exec(message)?.[1] ?? ''),
    onProgress({ phase, tasks }) {
      if (phase !== 'download' || tasks.done > 0) return;
      const part = join(cluster.primary.dataDir, 'jobs', id, 'part-00000');
      writeFileSync(part, readFileSync(part, 'latin1').replace('a\t2', 'a\t3'), 'latin1');
    },
  });
  await expect(outcome).rejects.toMatchObject({
    code: 'LISPING_E_CLUSTER_CORRUPT',
    message: expect.stringContaining('part-00000'),
  });
  expect(existsSync(output)).toBe(false);
});

describe('canceling', () => {
  const args = ['count.ts', '--input', 'one.txt', '--output', 'canceled'];

  test('Ctrl-C cancels a job that waits for a replica', async () => {
    const { process, result, id } = await startRun(
      sandbox,
      /Waiting for a replica.*\n/,
      ...args,
      ...idle.flags,
    );
    process.kill('SIGINT');
    const { code, stderr } = await result;
    expect(code).toBe(130);
    expect(stderr).toContain(`lisping replica --join ${idle.primary.address} --secret-file`);
    expect(await cancel(id, idle)).toMatchObject({
      code: 0,
      stdout: `Job ${id} was already canceled\n`,
    });
    expect(readdirSync(sandbox.path).filter((name) => name.includes('canceled'))).toEqual([]);
  });

  test('Ctrl-C says so if the primary cannot be told', async () => {
    const { process, result, id } = await startRun(
      sandbox,
      /Waiting for a replica/,
      ...args,
      ...idle.flags,
    );
    await idle.primary.kill();
    process.kill('SIGINT');
    const { code, stderr } = await result;
    await idle.primary.start();
    expect(code).toBe(130);
    expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`lisping cancel ${id} --on`);
    expect(await cancel(id, idle)).toMatchObject({ code: 0, stdout: `Canceled job ${id}\n` });
  });

  test('a pipeline can be canceled between two passes', async () => {
    const { result, id } = await startRun(
      sandbox,
      /job \w+-\w+-1\b/,
      'pauses.ts',
      ...args.slice(1),
      ...cluster.flags,
    );
    const hasEnded = (): boolean =>
      cluster.primary.events.some((event) => event['event'] === 'job-ended' && event['job'] === id);
    await expect.poll(hasEnded, { timeout: 120_000 }).toBe(true);
    expect(await cancel(id, cluster)).toMatchObject({ code: 0, stdout: `Canceled job ${id}\n` });
    writeFileSync(sandbox.file('resume'), '');
    expect(await result).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('-2 was canceled'),
    });
  });

  test('the id of a later pass cancels the one that runs', async () => {
    const { result, id } = await startRun(
      sandbox,
      /job \w+-\w+-1\b/,
      'pipeline.ts',
      ...args.slice(1),
      ...idle.flags,
    );
    const isSubmitted = (): boolean => idle.primary.events.some((event) => event['job'] === id);
    await expect.poll(isSubmitted, { timeout: 120_000 }).toBe(true);
    const later = id.replace(/-1$/, '-2');
    expect(await cancel(later, idle)).toMatchObject({ code: 0, stdout: `Canceled job ${later}\n` });
    expect((await result).stderr).toContain('-1 was canceled');
  });

  test.each(['0123456789-0123456789abcdef', '../x'])(
    'the unknown job %s is an error',
    async (id) => {
      const result = await sandbox.lisping('cancel', id, ...idle.flags, '--json');
      expect([result.code, errorOf(result)]).toMatchObject([2, { code: 'LISPING_E_JOB_UNKNOWN' }]);
    },
  );
});

test('gives up on a primary that stays away, and attaches again with the same command', async () => {
  const away = await startLiveCluster({ replicas: 0 });
  onTestFinished(() => away.stop());
  const args = [
    'pipeline.ts',
    '--input',
    'one.txt',
    '--output',
    'attached',
    '--overwrite',
    ...away.flags,
  ];
  const { result, id } = await startRun(
    sandbox,
    /Waiting for a replica/,
    ...args,
    '--reconnect-timeout=3',
  );
  await away.primary.kill();
  const { code, stderr } = await result;
  expect(code).toBe(4);
  expect(stderr.replaceAll(/\s+/g, ' ')).toContain(`--attach ${id}`);

  const attach = (...more: string[]) =>
    sandbox.lisping('run', ...args, '--attach', id, '--json', ...more);
  expect(errorOf(await attach())).toMatchObject({ code: 'LISPING_E_CLUSTER_UNREACHABLE' });
  await away.primary.start();
  await away.addReplica();
  const differs = { message: expect.stringContaining('differ') };
  expect(errorOf(await attach('--param', 'a=b'))).toMatchObject(differs);
  for (const file of ['one.txt', 'pipeline.ts']) {
    const text = readFileSync(sandbox.file(file), 'utf8');
    writeFileSync(sandbox.file(file), text.replace(/a b a|'second'/, "'abc'"));
    const refused = await attach();
    writeFileSync(sandbox.file(file), text);
    expect(errorOf(refused)).toMatchObject(differs);
  }

  expect(await attach()).toMatchObject({ code: 0 });
  expect(Object.values(sandbox.readDirectory('attached')).join('')).toMatch(
    /^a b a\tpass-1\/part-\d+\n$/,
  );
  expect(await cancel(id, away)).toMatchObject({
    code: 0,
    stdout: `Job ${id} has already succeeded\n`,
  });
  expect(errorOf(await attach())).toMatchObject({
    message: expect.stringContaining('deleted the output'),
  });
});

test('a wrong secret is an error at once', async () => {
  const options = {
    ...idle.options,
    input: sandbox.file('in'),
    secretFile: sandbox.file('secret'),
  };
  await expect(run(sandbox.file('count.ts'), options)).rejects.toMatchObject({
    code: 'LISPING_E_CLUSTER_SECRET',
  });
});

test('a report shows the attempts that the primary saw', async () => {
  const [output, report] = [sandbox.file(newOutput()), sandbox.file('report.html')];
  const input = sandbox.file('one.txt');
  await run(sandbox.file('count.ts'), { ...cluster.options, input, output, report });
  const data = readReport(report);
  expect(data.runs[0]?.details?.nodes[1]).toEqual([['address', cluster.replicas[0]?.address]]);
  expect(data.runs[0]?.partitions).toMatchObject([{ records: 2 }]);
  expect(attemptDetails(data)).toContainEqual(expect.objectContaining({ input: '1 record, 6 B' }));
  const secret = readFileSync(cluster.secretFile, 'utf8').trim();
  expect(readFileSync(report, 'utf8')).not.toContain(secret);
});
