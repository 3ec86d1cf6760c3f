// Runs a job over a real HDFS through a fault-injecting proxy. The job must either produce the same
// output as a fault-free run, or fail without output.
import { readFileSync } from 'node:fs';
import { webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../support/hadoop/index.ts';
import {
  startFaultProxy,
  type FaultProxy,
} from '../../packages/storage/test/hdfs/support/fault-proxy.ts';
import type { PlannedFault } from '../../packages/storage/test/hdfs/support/fault.ts';
import { WORD_COUNT } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

const LINES = Array.from({ length: 60_000 }, (_, i) => `word${i % 97} and ${i}\r\n`).join('');
const CUT: PlannedFault['fault'] = { kind: 'cut', afterBytes: 100_001 };

/** The name, the fault, the server it affects, its repetitions, and whether the job survives. */
const FAULTS: readonly [string, PlannedFault['fault'], PlannedFault['side'], number, boolean][] = [
  ['a connection reset mid-body', CUT, 'dataNode', 3, true],
  ['a truncated body', { kind: 'closed', afterBytes: 70_000 }, 'dataNode', 3, true],
  [
    'a truncated body without Content-Length',
    { kind: 'closed-without-length', afterBytes: 9 },
    'dataNode',
    3,
    true,
  ],
  [
    'a Content-Length that is too small',
    { kind: 'short-length', afterBytes: 50_000 },
    'dataNode',
    3,
    true,
  ],
  ['a redirect to a dead DataNode', { kind: 'dead-redirect' }, 'nameNode', 1, true],
  [
    'a NameNode in standby',
    { kind: 'exception', exception: 'StandbyException' },
    'nameNode',
    2,
    true,
  ],
  ['safe mode', { kind: 'exception', exception: 'SafeModeException' }, 'nameNode', 2, true],
  ['an HTML page from a captive portal', { kind: 'page' }, 'dataNode', 1, true],
  ['a reset on every request', { kind: 'cut', afterBytes: 0 }, 'dataNode', 1000, false],
];

describe('on a real HDFS', () => {
  let cluster: HadoopCluster;
  let hdfs: Hdfs;
  let proxy: FaultProxy;
  let sandbox: Sandbox;
  const root = `/broken-${process.pid}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
    hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    await hdfs.create(`${root}/words`, Buffer.from(LINES), { blockSize: 512 * 1024 });
    sandbox = createSandbox({ 'job.ts': WORD_COUNT, words: LINES });
    await sandbox.lisping('run', 'job.ts', '--input', 'words', '--output', 'right', '--quiet');
  }, STARTING_MS);
  beforeEach(async () => {
    proxy = await startFaultProxy(cluster);
  });
  afterEach(async () => await proxy.close());
  afterAll(async () => {
    await hdfs.delete(root, { recursive: true });
    await hdfs.close();
    sandbox.remove();
  });

  const given = (output: string): string[] => {
    const url = `${proxy.nameNode.replace('http:', 'webhdfs:')}${root}`;
    return ['run', 'job.ts', '--input', url, '--output', output];
  };

  test.each(FAULTS)('%s', async (what, fault, side, times, survives) => {
    proxy.plan(...Array.from({ length: times }, () => ({ side, op: 'OPEN', fault })));
    const [output, before] = [what.replaceAll(' ', '-'), sandbox.listFiles()];
    const result = await sandbox.lispingWithEnv(
      { HADOOP_USER_NAME: cluster.user },
      ...given(output),
    );
    if (survives) {
      expect(result).toMatchObject({ code: 0 });
      expect(result.stderr).toContain('retrying in');
      expect(readFileSync(sandbox.file(`${output}/part-00000`))).toEqual(
        readFileSync(sandbox.file('right/part-00000')),
      );
    } else {
      expect(result).toMatchObject({ code: 4 });
      expect(result.stderr).toContain('LISPING_E_HDFS_INTERRUPTED');
      expect(sandbox.listFiles()).toEqual(before);
    }
  });

  test.each([
    ['while a DataNode hangs', { side: 'dataNode', fault: { kind: 'stall', afterBytes: 9 } }],
    ['while the NameNode hangs', { side: 'nameNode', fault: { kind: 'silence' } }],
  ] as const)('Ctrl-C %s leaves no files', async (_, fault) => {
    proxy.plan(...Array.from({ length: 9 }, () => fault));
    const before = sandbox.listFiles();
    const { process: child, result } = sandbox.start(...given('none'), '--json');
    while (!proxy.seen.some((op) => op.startsWith(fault.side))) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    child.kill('SIGINT');
    const exited = await result;
    expect(parseJson(exited)).toMatchObject({ error: { code: 'LISPING_E_INTERRUPTED' } });
    expect(exited.code).toBe(130);
    expect(sandbox.listFiles()).toEqual(before);
  });
});
