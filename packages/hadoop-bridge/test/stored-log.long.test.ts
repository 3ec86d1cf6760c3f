// Submits to a stub cluster that has the log of a client of the first release. That client died
// after it had committed an update of the Delta Lake table /out, which multiplied day b by 10.
import { locateStored, readTree } from '@lisping/test-support/stored';
import { expect, test } from 'vitest';
import { runToEnd } from './support/pausable-client.ts';
import { useScenarios } from './support/scenarios.ts';
import { LOGS } from './support/stub-cluster.ts';

const prepare = useScenarios();
const LOG = `${LOGS}/.lisping-log-883afa46f081941561ded003ac479d84`;
const WORKSPACE = '/.lisping-run-45683fba5342f3eb-aca1223d30aa';
const WEEK_MS = 7 * 86_400_000;

/** Returns the stage of the same update by another build. `change` edits the log's first entry. */
async function prepareUpgrade(change = (entry: string): string => entry) {
  const stage = await prepare(['Delta Lake', 'update']);
  const { hdfs } = stage.cluster;
  hdfs.delete('/out');
  for (const [path, bytes] of Object.entries(readTree(locateStored('resume-log'))))
    hdfs.write(`/${path}`.replace(/^\/logs/, LOGS), bytes);
  hdfs.mkdirs(`${WORKSPACE}/intact`);
  hdfs.write(`${LOG}/first`, change(hdfs.read(`${LOG}/first`).toString()));
  const bundle = {
    code: Buffer.from(''),
    hash: 'new',
    programHash: 'new',
    sources: { own: [], usesFiles: false },
    exports: [],
    warnings: [],
  };
  const { program, options } = stage.command;
  return { ...stage, hdfs, command: { program, options: { ...options, bundle } } };
}

test('the update is not applied twice, until the hinted files are deleted', async () => {
  const stage = await prepareUpgrade();
  const { cluster, hdfs, command } = stage;
  const before = hdfs.texts(LOG);
  await expect(runToEnd(cluster, command)).rejects.toMatchObject({
    code: 'LISPING_E_STOPPED',
    message: expect.stringContaining('LISPING_W_ALREADY_COMMITTED'),
    hint: expect.stringContaining(
      `lisping hdfs rm --recursive ${LOG} ${WORKSPACE} --namenode http`,
    ),
  });
  expect(hdfs.texts(LOG)).toEqual(before);
  hdfs.delete(LOG);
  hdfs.delete(WORKSPACE);
  await runToEnd(cluster, command);
  await stage.expectRows(['a1', 'b200']);
  expect(cluster.remains()).toEqual(['out']);
});

test('another load is not stopped, and deletes the run once it is abandoned', async () => {
  const stage = await prepareUpgrade();
  const { cluster, hdfs } = stage;
  hdfs.advanceClock(2 * WEEK_MS);
  await runToEnd(cluster, stage.loadDay('c'));
  expect(cluster.remains()).toEqual(['out']);
  await stage.expectRows(['a1', 'b20', 'c5']);
});

test.each<[string, (entry: string) => string, string]>([
  ['a later format', () => '{"format":2}', 'LISPING_E_LATER_FORMAT'],
  ['a missing field', (entry) => entry.replace('"near"', '"other"'), 'LISPING_E_JOURNAL'],
  ['an unknown kind', (entry) => entry.replace('started', 'begun'), 'LISPING_E_JOURNAL'],
])('a log with %s fails the update, and no cleanup deletes it', async (_, change, code) => {
  const { cluster, hdfs, command } = await prepareUpgrade(change);
  const before = hdfs.texts(LOG);
  hdfs.advanceClock(2 * WEEK_MS);
  await expect(runToEnd(cluster, command)).rejects.toMatchObject({ code });
  await runToEnd(cluster, { ...command, options: { ...command.options, resume: false } });
  expect(hdfs.texts(LOG)).toEqual(before);
  expect(hdfs.list(WORKSPACE)).toEqual(['intact']);
});
