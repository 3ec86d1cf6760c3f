// Submits a program of two passes to the shared cluster. Its input, its side file and its output
// are on a real SeaweedFS.
import { gzipSync } from 'node:zlib';
import { s3Connector } from '@lisping/storage/s3';
import { afterAll, beforeAll, expect } from 'vitest';
import { startSeaweedFs, type S3Server } from '../../support/seaweedfs.ts';
import { treeOf } from '../../../packages/storage/test/io/support/contract.ts';
import { useSandbox, type Sandbox } from '../../support/lisping.ts';
import { useSubmitter } from './submitter.ts';

const OBJECTS = {
  'sales/1.csv.gz': gzipSync(
    'day,item,n\nmon,axe,1\na/b é,axe,2\nmon,axe,4\nmon,axe,4\nmon,rope,8\n',
  ),
  'unit.txt': 'kg',
  'totals/part-00007': 'old',
};

/**
 * The unit of a row is the side file, followed by the names of any credentials in the task's
 * environment.
 */
const PROGRAM = `import { csv, read, sideFile } from 'lisping';
const unit = sideFile('unit', (bytes) => new TextDecoder().decode(bytes));
const secrets = () => Object.keys(process.env).filter((name) => /^aws.(access|secret)/i.test(name));
export default read('sales', csv({ header: true, schema: { day: 'string', item: 'string', n: 'int' } }))
  .map((row, context) => ({ ...row, unit: unit.get(context) + secrets() }))
  .distinct()
  .groupBy('day', 'item', 'unit')
  .aggregate((a) => ({ n: a.sum('n') }))
  .write(csv({ schema: { n: 'int', unit: 'string' } }), { partitionBy: ['day', 'item'] });`;

/** The output of the program. */
export const TOTALS: Readonly<Record<string, string>> = {
  _SUCCESS: '',
  'day=a%2Fb é/item=axe/part-00000': '2,kg\n',
  'day=mon/item=axe/part-00000': '5,kg\n',
  'day=mon/item=rope/part-00000': '8,kg\n',
};

export function useS3Submitter(name: string) {
  const sandbox = useSandbox({ 'totals.ts': PROGRAM });
  const { fixture } = useSubmitter(name);
  let server: S3Server;
  beforeAll(async () => {
    server = await startSeaweedFs();
    for (const [key, body] of Object.entries(OBJECTS))
      await server.fetch(key, { method: 'PUT', body });
  });
  afterAll(() => server.stop());

  function start(...flags: readonly string[]): ReturnType<Sandbox['start']> {
    const { cluster, user } = fixture();
    const paths = [
      '--input=s3://lake/sales',
      '--file=unit=s3://lake/unit.txt',
      '--output=s3://lake/totals',
    ];
    const site = ['--resource-manager', cluster.resourceManager, '--namenode', cluster.nameNode];
    const env = { ...server.env, HADOOP_USER_NAME: user, LISPING_DEBUG: '1' };
    return sandbox.startWithEnv(
      env,
      'submit',
      'totals.ts',
      ...paths,
      '--overwrite',
      ...site,
      ...flags,
    );
  }

  /** Returns the files of the output, and checks that no upload is pending. */
  async function readOutput(): Promise<Record<string, string>> {
    expect(await server.pending('totals/')).toEqual([]);
    const files = await s3Connector({ environment: server.env, onWait() {} })('s3://lake', null);
    try {
      return await treeOf(files, 's3://lake/totals');
    } finally {
      await files.close?.();
    }
  }

  function expectNoSecrets(text: string): void {
    expect(server.secrets.filter((secret) => text.includes(secret))).toEqual([]);
  }

  return { fixture, start, readOutput, expectNoSecrets };
}
