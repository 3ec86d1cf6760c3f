// Variations of the tests in client.long.test.ts, against a real primary and replica.
import { run } from 'lisping';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { startLiveCluster, type LiveCluster } from '../support/live-cluster.ts';
import {
  CLIENT_FILES,
  compareWithLocalRun,
  startRun,
  storedOutputs,
} from './support/client-runs.ts';

const sandbox = useSandbox(CLIENT_FILES);

let cluster: LiveCluster;
beforeAll(async () => {
  cluster = await startLiveCluster({ replicas: 1, replica: { flags: ['--slots', '2'] } });
});
afterAll(() => cluster.stop());

describe('gives the output of a local run', () => {
  test.each([
    ['a map-only job on plain and gzip input', 'copy.ts --input in'],
    ['empty input', 'count.ts --input empty.txt --reduces 2'],
    ['a pipeline whose first pass has a final', 'pipeline.ts --input in'],
  ])('for %s', (_what, line) => compareWithLocalRun(sandbox, cluster, ...line.split(' ')));

  test('in a pipe', async () => {
    const piped = sandbox.start(
      'run',
      'count.ts',
      '--input',
      '-',
      '--output',
      '-',
      ...cluster.flags,
    );
    piped.process.stdin?.end('x y x\n');
    expect(await piped.result).toMatchObject({ code: 0, stdout: 'x\t2\ny\t1\n' });
  });

  test('as an iterable', async () => {
    const input = sandbox.file('one.txt');
    const results = await run(sandbox.file('count.ts'), { input, ...cluster.options });
    const pairs: unknown[] = [];
    for await (const pair of results) pairs.push(pair);
    expect(pairs).toEqual([
      ['a', 2],
      ['b', 1],
    ]);
  });
});

test('the id of a finished pass cancels the rest of its pipeline', async () => {
  const before = storedOutputs(cluster);
  const { result, id } = await startRun(
    sandbox,
    /job \w+-\w+-2\b/,
    'stuck.ts',
    '--input=one.txt',
    '--output=canceled',
    ...cluster.flags,
  );
  expect(id).toMatch(/^\w+-\w+-1$/);
  expect(await sandbox.lisping('cancel', id, ...cluster.flags)).toMatchObject({
    code: 0,
    stdout: `Canceled job ${id}\n`,
  });
  expect(await result).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('LISPING_E_CANCELLED'),
  });
  await expect.poll(() => storedOutputs(cluster)).toEqual(before);
});
