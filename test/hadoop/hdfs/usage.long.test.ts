// Mistakes in the arguments and the variables of the commands that reach HDFS, found before any
// request.
import { expect, test } from 'vitest';
import { parseJson, useSandbox } from '../../support/lisping.ts';

const sandbox = useSandbox({});

test('an empty path is a usage error, before any request', async () => {
  // Any request to this address would fail with LISPING_E_NETWORK instead.
  const nowhere = { LISPING_NAMENODE: 'http://127.0.0.1:1' };
  const result = await sandbox.lispingWithEnv(nowhere, 'hdfs', 'rm', '', '--recursive', '--json');
  expect(result.code).toBe(2);
  expect(parseJson(result)['error']).toMatchObject({
    code: 'LISPING_E_USAGE',
    message: 'A path argument is empty',
  });
});

test.each([
  ['hdfs cat webhdfs://127.0.0.1:1/p?delegation=SECRET', {}, 'has a token in its query'],
  ['doctor --resource-manager ann:SECRET@localhost:1', {}, '"…@localhost:1"'],
  ['hdfs ls', { LISPING_HDFS_TOKEN: '{"Token":{"urlString":"SECRET"}}' }, 'TOKEN is malformed'],
  [
    'hdfs ls',
    { HADOOP_CONF_DIR: '/none', LISPING_NAMENODE: '' },
    '(HADOOP_CONF_DIR) does not exist',
  ],
])('%s with %j explains the mistake, and prints no secret', async (line, environment, message) => {
  const { stdout, stderr } = await sandbox.lispingWithEnv(environment, ...line.split(' '));
  expect(stderr).toContain(message);
  expect(stdout + stderr).not.toContain('SECRET');
});
