// Runs the conformance cases that differ on a gateway against a real HttpFS behind the fault proxy.
// It also tests delegation tokens, which HttpFS issues without Kerberos.
import { describe, expect, test } from 'vitest';
import { hadoopCluster } from '@lisping/test-support/hadoop';
import { CONFORMANCE_CASES } from './support/conformance/index.ts';
import {
  differsOnGateway,
  testThroughGateway,
  useGateway,
} from './support/conformance/transports.ts';
import { collect, type Fixture } from './support/fixture.ts';
import { webHdfs } from '../../src/hdfs/client/webhdfs.ts';

describe('through HttpFS', () => {
  const gateway = useGateway();

  testThroughGateway(gateway, CONFORMANCE_CASES.filter(differsOnGateway));

  // HttpFS cannot overwrite, so the client moves the old file aside. It must never get lost.
  test.each([1, 2])(
    'keeps the old file if HDFS becomes unreachable after %i renames',
    async (after) => {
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
      await gateway.withFixture(trial);
    },
  );

  test('never replaces a non-empty directory', async () => {
    const trial = async ({ open, dir, oracle }: Fixture): Promise<void> => {
      const hdfs = await open();
      await hdfs.create(`${dir}/new/data/a`, Buffer.from('new'));
      await hdfs.create(`${dir}/kept/data/a`, Buffer.from('precious'));
      const replacing = hdfs.rename(`${dir}/new/data`, `${dir}/kept`, { overwrite: true });
      await expect(replacing).rejects.toMatchObject({ code: 'LISPING_E_HDFS_EXISTS' });
      expect(String(await oracle.read(`${dir}/kept/data/a`))).toBe('precious');
      expect(String(await oracle.read(`${dir}/new/data/a`))).toBe('new');
    };
    await gateway.withFixture(trial);
  });

  test('authenticates with a delegation token until it is canceled', async () => {
    const cluster = await hadoopCluster();
    const token = await tokenOf(gateway.url(), 'ann');
    const ann = webHdfs({ nameNodes: [gateway.url()], token });
    const path = `/tmp/token-${process.pid}`;
    try {
      expect((await ann.create(path, Buffer.from('hers'))).owner).toBe('ann');
      expect(String(await collect(ann.open(path)))).toBe('hers');
      const cancel = `op=CANCELDELEGATIONTOKEN&token=${token}&user.name=ann`;
      await fetch(`${gateway.url()}/webhdfs/v1/?${cancel}`, { method: 'PUT' });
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
