// Runs the conformance suite against a real HttpFS gateway behind the fault proxy. It also tests
// delegation tokens, which HttpFS issues without Kerberos.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import {
  hadoopCluster,
  skipReason,
  startGateway,
  STARTING_MS,
  type HadoopCluster,
  type HadoopGateway,
} from '@lisping/test-support/hadoop';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import { collect, withFixture, type Fixture } from './support/fixture.ts';
import { webHdfs } from '../src/client/webhdfs.ts';

/** Cases that HttpFS itself cannot pass. Each one must fail. */
const HTTPFS_FAILURES: readonly string[] = [
  // It trims the `destination` parameter.
  'preserves the file name " edges "',
  // It ignores `createparent`, so a late upload recreates the temporary directory.
  'an upload that reaches HDFS after the client gave up leaves no files',
  // It serves the data itself, so the client never contacts a DataNode.
  'a read fails if every attempt hits a dead DataNode',
  'reaches a DataNode through the host map',
];

describe.skipIf(skipReason() !== null)('through HttpFS', () => {
  let cluster: HadoopCluster;
  let gateway: HadoopGateway;
  beforeAll(async () => {
    cluster = await hadoopCluster();
    gateway = await startGateway(cluster);
  }, STARTING_MS);
  afterAll(async () => await gateway.stop());

  // The full suite takes two minutes. Outside a soak, run only the cases that differ on a gateway.
  const isSelected = (name: string): boolean =>
    RUNS_ALL_CASES || /rename|upload|without a length/.test(name);
  for (const { name, run } of CONFORMANCE_CASES.filter((conformanceCase) =>
    isSelected(conformanceCase.name),
  )) {
    const isExpectedFailure = HTTPFS_FAILURES.includes(name);
    test(isExpectedFailure ? `expected failure: ${name}` : name, async () => {
      const real = { nameNode: gateway.url, dataNode: gateway.url, user: cluster.user };
      const trial = withFixture(real, webHdfs, run, { isGateway: true });
      if (isExpectedFailure) await expect(trial).rejects.toThrow();
      else await trial;
    });
  }

  // HttpFS cannot overwrite, so the client moves the old file aside. It must never get lost.
  test.each([1, 2])(
    'keeps the old file if HDFS becomes unreachable after %i renames',
    async (after) => {
      const real = { nameNode: gateway.url, dataNode: gateway.url, user: cluster.user };
      const trial = async ({ open, dir, proxy, oracle }: Fixture): Promise<void> => {
        const hdfs = await open();
        await hdfs.create(`${dir}/a`, Buffer.from('old'));
        const lost = { side: 'nameNode', op: 'RENAME', fault: { kind: 'reset' } } as const;
        proxy.plan({ ...lost, after }, ...Array.from({ length: 100 }, () => lost));
        await expect(
          hdfs.create(`${dir}/a`, Buffer.from('new'), { overwrite: true }),
        ).rejects.toThrow();
        const [name, ...others] = await oracle.names(dir);
        expect(others).toEqual([]);
        expect(String(await oracle.read(`${dir}/${name}`))).toBe('old');
      };
      await withFixture(real, webHdfs, trial, { isGateway: true });
    },
  );

  test('never replaces a non-empty directory', async () => {
    const real = { nameNode: gateway.url, dataNode: gateway.url, user: cluster.user };
    const trial = async ({ open, dir, oracle }: Fixture): Promise<void> => {
      const hdfs = await open();
      await hdfs.create(`${dir}/new/data/a`, Buffer.from('new'));
      await hdfs.create(`${dir}/kept/data/a`, Buffer.from('precious'));
      const replacing = hdfs.rename(`${dir}/new/data`, `${dir}/kept`, { overwrite: true });
      await expect(replacing).rejects.toMatchObject({ code: 'LISPING_E_HDFS_EXISTS' });
      expect(String(await oracle.read(`${dir}/kept/data/a`))).toBe('precious');
      expect(String(await oracle.read(`${dir}/new/data/a`))).toBe('new');
    };
    await withFixture(real, webHdfs, trial, { isGateway: true });
  });

  test('authenticates with a delegation token until it is canceled', async () => {
    const token = await tokenOf(gateway.url, 'ann');
    const ann = webHdfs({ nameNodes: [gateway.url], token });
    const path = `/tmp/token-${process.pid}`;
    try {
      expect((await ann.create(path, Buffer.from('hers'))).owner).toBe('ann');
      expect(String(await collect(ann.open(path)))).toBe('hers');
      const cancel = `op=CANCELDELEGATIONTOKEN&token=${token}&user.name=ann`;
      await fetch(`${gateway.url}/webhdfs/v1/?${cancel}`, { method: 'PUT' });
      await expect(ann.status(path)).rejects.toMatchObject({ code: 'LISPING_E_HDFS_DENIED' });
    } finally {
      const root = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
      await root.delete(path);
      for (const hdfs of [ann, root]) await hdfs.close();
    }
  });
});

async function tokenOf(url: string, user: string): Promise<string> {
  const answer = await fetch(`${url}/webhdfs/v1/?op=GETDELEGATIONTOKEN&user.name=${user}`);
  // The cast gives the documented response shape.
  const { Token } = (await answer.json()) as { Token: { urlString: string } };
  return Token.urlString;
}
