// Two jobs are submitted with the same output directory at once. One succeeds and one is rejected.
import { webHdfs } from '@lisping/storage/hdfs';
import { beforeAll, describe, expect, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../../support/hadoop/index.ts';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson, createSandbox } from '../../support/lisping.ts';

const JOB = `import { job } from 'lisping';
export default job({ name: 'NAME', map: (line, emit) => emit('NAME', line) });
`;

describe('on a real cluster', () => {
  let cluster: HadoopCluster;
  const root = `/lisping-two-${process.pid}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  test('only one submission writes the output', { timeout: JOB_TIMEOUT_MS }, async () => {
    const names = ['one', 'two'];
    const sandbox = createSandbox(
      Object.fromEntries(names.map((name) => [`${name}.ts`, JOB.replaceAll('NAME', name)])),
    );
    const hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    try {
      await hdfs.create(`${root}/in`, Buffer.from('a line\n'));
      const result = await Promise.all(
        names.map((name) => {
          const paths = ['--input', `${root}/in`, '--output', `${root}/out`];
          const site = ['--resource-manager', cluster.resourceManager, '--via', 'http', '--json'];
          const environment = { HADOOP_USER_NAME: cluster.user };
          return sandbox.lispingWithEnv(environment, 'submit', `${name}.ts`, ...paths, ...site);
        }),
      );
      expect(result.map(({ code }) => code).toSorted()).toEqual([0, 2]);
      const first = result.findIndex(({ code }) => code === 0);
      const [done, refused] = [result[first]!, result[1 - first]!];
      expect(parseJson(refused)).toMatchObject({ error: { code: 'LISPING_E_OUTPUT_EXISTS' } });
      expect(parseJson(done)).toMatchObject({ parts: [{ records: 1 }] });
      const files = (await hdfs.list(`${root}/out`)).map(({ path }) => path);
      expect(files).toEqual([`${root}/out/_SUCCESS`, `${root}/out/part-00000`]);
      const chunks: Uint8Array[] = [];
      for await (const chunk of hdfs.open(`${root}/out/part-00000`)) chunks.push(chunk);
      expect(Buffer.concat(chunks).toString()).toBe(`${names[first]}\ta line\n`);
      // If the refused run had not yet begun its commit, it keeps its finished pass, and its hint
      // names that directory. Nothing else remains.
      const kept = /--recursive (\S+)/.exec(refused.stdout)?.slice(1) ?? [];
      expect((await hdfs.list(root)).map(({ path }) => path)).toEqual([
        ...kept,
        `${root}/in`,
        `${root}/out`,
      ]);
    } finally {
      await hdfs.delete(root, { recursive: true });
      await hdfs.close();
      sandbox.remove();
    }
  });
});
