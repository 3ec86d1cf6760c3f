// Lisping must work for a user ID without a passwd entry, as under `docker run --user 12345` or on
// OpenShift.
import { createServer } from 'node:http';
import { describe, expect, onTestFinished, test } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { listen } from '../support/listen.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'word-count.ts': WORD_COUNT,
  'in.txt': 'a b a\n',
  'conf/core-site.xml':
    '<configuration><property><name>fs.defaultFS</name><value>hdfs://nn-${user.name}</value></property></configuration>',
});

/** Makes Node behave as it does for such a user. Switching the real user ID would need root. */
const UNKNOWN_USER = `
  import os from 'node:os';
  import { syncBuiltinESMExports } from 'node:module';
  const fail = () => { throw new Error('uv_os_get_passwd returned ENOENT'); };
  os.userInfo = fail;
  os.homedir = () => process.env.HOME || fail();
  syncBuiltinESMExports();
  process.getuid = () => 12345;
  delete process.env.SHELL;`;

const unknownUser = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(UNKNOWN_USER)}`,
  HOME: '',
  HADOOP_USER_NAME: '',
  HADOOP_CONF_DIR: sandbox.file('conf'),
  HADOOP_HOME: '',
  PATH: '/nowhere',
  LISPING_NAMENODE: '',
  USER: '',
};

test('run reads local files', async () => {
  const args = ['run', 'word-count.ts', '--input', 'in.txt', '--output', 'out'];
  expect(await sandbox.lispingWithEnv(unknownUser, ...args)).toMatchObject({ code: 0 });
});

test('doctor runs its checks', async () => {
  const result = await sandbox.lispingWithEnv(unknownUser, 'doctor');
  expect(result).toMatchObject({ code: 2, stderr: '' });
  expect(result.stdout).toMatch(/✗ route/);
});

describe('the HDFS user name', () => {
  // A path with a colon is rejected once the home directory is known, and the error shows the
  // resolved path.
  test.each([
    [{}, '/user/12345/a:b'],
    [{ USER: 'ann' }, '/user/ann/a:b'],
    [{ USER: 'ann', HADOOP_USER_NAME: 'hdfs' }, '/user/hdfs/a:b'],
  ])('%j', async (environment, path) => {
    const nameNode = createServer(({ url = '' }, response) => {
      const user = new URL(url, 'http://nn').searchParams.get('user.name');
      response.end(JSON.stringify({ Path: `/user/${user}` }));
    });
    onTestFinished(() => {
      nameNode.close();
    });
    const LISPING_NAMENODE = `http://127.0.0.1:${await listen(nameNode)}`;
    const result = await sandbox.lispingWithEnv(
      { ...unknownUser, ...environment, LISPING_NAMENODE },
      'hdfs',
      'ls',
      'a:b',
    );
    expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(`"${path}"`) });
  });
});
