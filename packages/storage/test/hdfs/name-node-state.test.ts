// What the client concludes from a NameNode's state: whether it is active, and whether a file in a
// snapshot is still open.
import { expect, onTestFinished, test } from 'vitest';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';
import { serve } from './support/serve.ts';

const FILE = {
  accessTime: 1,
  blockSize: 128,
  fileId: 7,
  group: 'g',
  length: 2,
  modificationTime: 1,
  owner: 'ada',
  pathSuffix: '',
  permission: '644',
  replication: 1,
  type: 'FILE',
};
const json = (value: object, status = 200): [number, string] => [status, JSON.stringify(value)];

async function connect(answer: (url: string) => [number, string]) {
  const retry = { maxAttempts: 1, unavailableTimeoutMs: 0 };
  const hdfs = webHdfs({ nameNodes: [await serve(answer)], user: 'ada', retry });
  onTestFinished(() => hdfs.close());
  return hdfs;
}

test.each([
  ['observer', json({ beans: [{ State: 'observer' }] }), 'LISPING_E_HDFS_STANDBY'],
  ['active', json({ beans: [{ State: 'active' }] }), 'file'],
  ['a router', json({ beans: [] }), 'file'],
  ['a gateway', json({}, 404), 'file'],
])('without /isActive, the state comes from /jmx: %s', async (_, jmx, expected) => {
  const hdfs = await connect((url) => {
    if (url.startsWith('/isActive')) return [404, ''];
    return url.endsWith('name=NameNodeStatus&user.name=ada') ? jmx : json({ FileStatus: FILE });
  });
  const outcome = await hdfs.status('/a').then(
    ({ kind }) => kind,
    ({ code }: { code: string }) => code,
  );
  expect(outcome).toBe(expected);
});

test.each([
  ['open', FILE, true, '/in/a is still open for writing, so it may be incomplete'],
  ['closed', FILE, false, undefined],
  ['longer', { ...FILE, length: 3 }, true, undefined],
  ['replaced', { ...FILE, fileId: 8 }, true, undefined],
  ['deleted', null, true, undefined],
])('checks a file in a snapshot whose original is %s', async (_, original, isOpen, expected) => {
  const hdfs = await connect((url) => {
    const isSnapshot = url.includes('.snapshot');
    const FileStatus = isSnapshot ? FILE : original;
    if (FileStatus === null)
      return json(
        {
          RemoteException: {
            exception: 'FileNotFoundException',
            javaClassName: 'java.io.FileNotFoundException',
            message: 'no',
          },
        },
        404,
      );
    const LocatedBlocks = { isUnderConstruction: isOpen && !isSnapshot, fileLength: 2 };
    return json({ FileStatus, LocatedBlocks });
  });
  const checked = hdfs.assertClosed(await hdfs.status('/in/.snapshot/monday/a'));
  expect(await checked.catch(({ message }: Error) => message)).toBe(expected);
});
