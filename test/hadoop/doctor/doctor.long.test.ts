// Without a cluster, `lisping doctor` reports each failed check with a hint, and still runs the
// independent checks.
import { createServer } from 'node:http';
import { expect, test } from 'vitest';
import { states } from '../support/doctor.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { listen } from '../../support/listen.ts';
import { parseJson, useSandbox } from '../../support/lisping.ts';

const sandbox = useSandbox({
  'word.ts': WORD_COUNT,
  'broken.ts': 'export default job({ map( });\n',
});
const nowhere = { HADOOP_CONF_DIR: '', HADOOP_HOME: '', PATH: '/nowhere', LISPING_NAMENODE: '' };

test('explains how to specify a cluster', async () => {
  const result = await sandbox.lispingWithEnv(nowhere, 'doctor', 'word.ts', '--json');
  expect(result).toMatchObject({ code: 2, stderr: '' });
  expect(states(result)).toMatchObject({ node: 'ok', job: 'ok', route: 'failed' });
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_CONFIG', hint: expect.stringMatching(/--resource-manager/) },
  });
});

test('checks a configured metastore, and goes on', async () => {
  const env = { ...nowhere, LISPING_CATALOG: 'thrift://127.0.0.1:1' };
  const result = await sandbox.lispingWithEnv(env, 'doctor', '--json');
  expect(states(result)).toMatchObject({ metastore: 'failed', route: 'failed' });
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_CONFIG', message: expect.stringContaining('thrift://127.0.0.1:1') },
  });
});

test('reports a compile error in the job with its location', async () => {
  const result = await sandbox.lispingWithEnv(nowhere, 'doctor', 'broken.ts');
  expect(result.code).toBe(2);
  expect(result.stdout).toMatch(/✗ job .*\n +broken\.ts:1:27\n/);
  expect(result.stdout).toMatch(/✗ route/);
});

test('reports a 401 as a failed login, not as a wrong port', async () => {
  const gateway = createServer((_, response) => response.writeHead(401).end());
  const site = ['--resource-manager', `http://127.0.0.1:${await listen(gateway)}`];
  const result = await sandbox.lispingWithEnv(nowhere, 'doctor', ...site, '--json');
  expect(parseJson(result)).toMatchObject({
    error: { message: expect.stringContaining('requires authentication') },
  });
});

test('exits with 4 if the ResourceManager is unreachable', async () => {
  const down = ['--resource-manager', 'http://127.0.0.1:1'];
  const result = await sandbox.lispingWithEnv(nowhere, 'doctor', ...down, '--json');
  expect(result.code).toBe(4);
  expect(states(result)).toMatchObject({ 'resource-manager': 'failed', nodes: 'skipped' });
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_NETWORK' } });
});
