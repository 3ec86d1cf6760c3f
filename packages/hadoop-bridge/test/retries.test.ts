// Repeats a command of `lisping submit` on a stub cluster. Each case takes several runs, so most
// are in retries.long.test.ts.
import { describe, expect, test } from 'vitest';
import { runToEnd, runUntil } from './support/pausable-client.ts';
import { useScenarios } from './support/scenarios.ts';

const prepare = useScenarios();

describe('a client that was only paused', () => {
  test('cannot move old files into a backup that has been restored', async () => {
    const stage = await prepare(['directory', 'update']);
    const { cluster, command } = stage;
    const first = await runUntil(cluster, command, /destination=\S*backup\/\d/);
    const second = await runUntil(cluster, command, /_lisping.intent\?op=RENAME/);
    expect([first.isPaused, second.isPaused]).toEqual([true, true]);
    await first.release();
    await second.release();
    await stage.expectRows();
  });

  test('may still commit to a lake table, which the new run then leaves as it is', async () => {
    const stage = await prepare(['Delta Lake', 'update']);
    const { cluster, command } = stage;
    const first = await runUntil(cluster, command, /destination=\S*1\.json/);
    const second = await runUntil(cluster, command, /"kind":"committing"/);
    await first.release();
    expect(await second.release()).toMatchObject({ commit: { version: '1', isDuplicate: true } });
    await stage.expectRows();
  });
});

test('after a death that follows the commit, changed input is loaded', async () => {
  const stage = await prepare(['directory', 'replace a day']);
  await runUntil(stage.cluster, stage.command, /"kind":"committed"/);
  stage.cluster.hdfs.write('/in/b', 'b9\n');
  await runToEnd(stage.cluster, stage.command);
  await stage.expectRows(['a1', 'b9']);
});

test('after a death that follows the commit, an update with changed input needs --no-resume', async () => {
  const stage = await prepare(['directory', 'update']);
  const { cluster } = stage;
  const { program } = stage.command;
  const options = { ...stage.command.options, settings: { files: { side: 'hdfs:///in/c' } } };
  await runUntil(cluster, { program, options }, /"kind":"committed"/);
  cluster.hdfs.write('/in/c', 'new');
  await expect(runToEnd(cluster, { program, options })).rejects.toMatchObject({
    code: 'LISPING_E_STOPPED',
    hint: expect.stringContaining('`--no-resume`'),
  });
  await runToEnd(cluster, { program, options: { ...options, resume: false } });
  await stage.expectRows(['a1', 'b200']);
  expect(cluster.remains()).toEqual(['out']);
});

test('a client that cannot delete its log fails, since the next use of the command will be a retry', async () => {
  const stage = await prepare(['directory', 'update']);
  const { cluster, command } = stage;
  cluster.intercept = ({ method, path }) =>
    method === 'DELETE' && /-log-\w+$/.test(path) ? [503] : undefined;
  await expect(cluster.run(command.program, command.options)).rejects.toThrow(
    'The output is committed, but',
  );
  cluster.intercept = () => undefined;
  expect(await runToEnd(cluster, command)).toMatchObject({ isOfEarlierRun: true });
  await stage.expectRows();
});
