// Repeats a command of `lisping submit` on a stub cluster, after its client has died or while that
// is still running. retries.test.ts has a few further cases, which `npm test` runs.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLispingError, job, pipeline, type LispingError } from '@lisping/core';
import { toLocation } from '@lisping/storage/io';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { readSettings } from '../src/streaming/program.ts';
import type { SubmitResult } from '../src/submit/result.ts';
import { runToEnd, runUntil, type Command, type Position } from './support/pausable-client.ts';
import {
  checkRetry,
  checkTermination,
  countWrites,
  SCENARIOS,
  useScenarios,
  type Scenario,
  type Stage,
} from './support/scenarios.ts';
import { LOGS, StubCluster, type StubSubmitOptions } from './support/stub-cluster.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const prepare = useScenarios();
const AFTER_COMMIT = /"kind":"committed"/;
const IN_CLEANUP = /"kind":"discarded"/;
const DAY_MS = 86_400_000;

const withOptions = ({ program, options }: Command, changes: StubSubmitOptions): Command => ({
  program,
  options: { ...options, ...changes },
});

/** Runs two clients up to their positions, one after the other, and then both to their ends. */
async function race(
  { cluster }: Stage,
  ...clients: (readonly [Command, Position])[]
): Promise<(SubmitResult | LispingError)[]> {
  const paused = [];
  for (const [command, position] of clients)
    paused.push(await runUntil(cluster, command, position));
  return await Promise.all(paused.map((client) => client.release()));
}

/** Restores version 0 of the Delta Lake table /out after version 1, as Spark would. */
function restoreFirstVersion({ hdfs }: StubCluster): void {
  const [first = '', second = ''] = Object.values(hdfs.texts('/out/_delta_log'));
  const adds = (commit: string): string[] => commit.match(/^{"add".*/gm) ?? [];
  const lines = [
    '{"commitInfo":{"operation":"RESTORE"}}',
    ...adds(second).map((line) => line.replace('add', 'remove')),
    ...adds(first).filter((line) => second.includes('"remove"') && line.includes('day=b')),
  ];
  hdfs.write(`/out/_delta_log/${'2'.padStart(20, '0')}.json`, lines.join('\n'));
}

const writeCounts = new Map<Scenario, number>();

/**
 * Runs `check` on random scenarios, with two random writes of the scenario's command. Neither is
 * the first write, before which a client has read nothing, so that its run would simply come after
 * the other one.
 */
async function checkRandomWrites(
  scenarios: readonly Scenario[],
  check: (stage: Stage, first: number, second: number) => Promise<void>,
): Promise<void> {
  const number = fc.noBias(fc.nat());
  const property = fc.asyncProperty(
    fc.noBias(fc.constantFrom(...scenarios)),
    number,
    number,
    async (scenario, first, second) => {
      const count = writeCounts.get(scenario) ?? (await countWrites(await prepare(scenario)));
      writeCounts.set(scenario, count);
      const toWrite = (random: number): number => 1 + (random % (count - 1));
      await check(await prepare(scenario), toWrite(first), toWrite(second));
    },
  );
  await fc.assert(property, { numRuns: caseCount(8), endOnFailure: true });
}

test('after a death at any write, the same command completes the run', async () => {
  await checkRandomWrites(SCENARIOS, checkRetry);
});

test('after SIGTERM at any write, the client succeeds, or the same command completes the run', async () => {
  await checkTermination(await prepare(['directory', 'update']), /-log-\w+\?op=DELETE/);
  await checkRandomWrites(SCENARIOS, checkTermination);
});

test('two equal clients apply their change once', async () => {
  await checkRandomWrites(SCENARIOS, async (stage, first, second) => {
    const { cluster, command } = stage;
    const outcomes = await race(stage, [command, first], [command, second]);
    if (outcomes.every(isLispingError)) await runToEnd(cluster, command);
    await stage.expectRows();
  });
});

test('the loads of two days both arrive', async () => {
  const daily = SCENARIOS.filter(([, change]) => change === 'replace a day');
  await checkRandomWrites(daily, async (stage, first, second) => {
    const days = [stage.loadDay('b'), stage.loadDay('c')] as const;
    const outcomes = await race(stage, [days[0], first], [days[1], second]);
    // A client that is paused while it holds the table's lock loses the lock, and is repeated.
    for (const [at, day] of days.entries())
      if (isLispingError(outcomes[at])) await runToEnd(stage.cluster, day);
    await stage.expectRows(['a1', 'b3', 'b4', 'c5']);
    expect(stage.cluster.remains()).toEqual(['out']);
  });
});

describe('a client that was only paused', () => {
  test.each([
    ['before its commit', /"kind":"committing"/],
    ['as it records its intent', /destination=\/out\/_lisping.intent/],
    ['as it moves old files away', /destination=\S*backup\/0/],
    ['as it publishes', /destination=\/out\/day=/],
    ['at its commit point', /destination=\S*\/committed/],
  ])('%s says that it was displaced, and changes nothing', async (_, position) => {
    const stage = await prepare(['directory', 'update']);
    const { cluster, command } = stage;
    const first = await runUntil(cluster, command, position);
    await runToEnd(cluster, command);
    const table = cluster.hdfs.texts('/out');
    expect(await first.release()).toMatchObject({
      code: 'LISPING_E_OUTPUT_TAKEN',
      message: expect.stringContaining('has taken over this run'),
    });
    expect(cluster.hdfs.texts('/out')).toEqual(table);
    await stage.expectRows();
  });
});

describe('after a death that follows the commit', () => {
  test.each<Scenario>([
    ['directory', 'create'],
    ['Delta Lake', 'replace a day'],
    ['Iceberg', 'update'],
  ])('the same command only reports the run: %s, %s', async (...scenario) => {
    const stage = await prepare(scenario);
    const { cluster, command } = stage;
    await runUntil(cluster, command, AFTER_COMMIT);
    const started = cluster.applications.length;
    const { isOfEarlierRun, parts, inputRecords } = await runToEnd(cluster, command);
    expect([isOfEarlierRun, cluster.applications.length]).toEqual([true, started]);
    expect(inputRecords).toBeGreaterThan(0);
    expect(parts[0]?.records).toBeGreaterThan(0);
    await stage.expectRows();
  });

  test.each(['directory', 'Delta Lake'] as const)(
    'a day of a %s that was since replaced is loaded again',
    async (store) => {
      const stage = await prepare([store, 'replace a day']);
      const { cluster, command } = stage;
      await runUntil(cluster, command, AFTER_COMMIT);
      cluster.hdfs.write('/in/other', 'b7\n');
      await runToEnd(cluster, withOptions(command, { inputs: ['/in/other'] }));
      expect(await runToEnd(cluster, command)).toMatchObject({ isOfEarlierRun: false });
      await stage.expectRows();
    },
  );

  test('an update whose input has changed stops every time, unless that is allowed', async () => {
    const stage = await prepare(['directory', 'update']);
    const { cluster } = stage;
    const settings = { files: { side: 'hdfs:///in/c' } };
    const command = withOptions(stage.command, { settings });
    await runUntil(cluster, command, AFTER_COMMIT);
    cluster.hdfs.write('/in/c', 'new');
    const code = 'LISPING_W_ALREADY_COMMITTED';
    await expect(runToEnd(cluster, command)).rejects.toThrow(code);
    await expect(runToEnd(cluster, command)).rejects.toThrow(code);
    await stage.expectRows();
    const allowed = withOptions(command, { settings: { ...settings, allow: [code] } });
    expect((await runToEnd(cluster, allowed)).warnings).toContainEqual(
      expect.objectContaining({ code }),
    );
    await stage.expectRows(['a1', 'b200']);
  });

  test('an update with a moved side file stops, unless it has other parameters', async () => {
    const stage = await prepare(['Delta Lake', 'update']);
    const { cluster } = stage;
    const command = (side: string, day = '1') =>
      withOptions(stage.command, {
        settings: {
          files: { side },
          parameters: { day },
        },
      });
    await runUntil(cluster, command('hdfs:///in/b'), AFTER_COMMIT);
    await expect(runToEnd(cluster, command('hdfs:///in/c'))).rejects.toThrow(
      'LISPING_W_ALREADY_COMMITTED',
    );
    await runToEnd(cluster, command('hdfs:///in/c', '2'));
    expect(await runToEnd(cluster, command('hdfs:///in/b'))).toMatchObject({
      isOfEarlierRun: true,
    });
    await stage.expectRows(['a1', 'b200']);
  });

  test('an update that another tool has restored runs again', async () => {
    const stage = await prepare(['Delta Lake', 'update']);
    const { cluster, command } = stage;
    await runUntil(cluster, command, IN_CLEANUP);
    restoreFirstVersion(cluster);
    expect(await runToEnd(cluster, command)).toMatchObject({ isOfEarlierRun: false });
    await stage.expectRows();
  });

  test.each([{}, { TOKEN: 'a' }])(
    'an append that is undone, but keeps its name, is refused with the variables %j',
    async (env) => {
      const { cluster, command: plain } = await prepare(['Delta Lake', 'append']);
      const command = withOptions(plain, { settings: { env } });
      await runUntil(cluster, command, AFTER_COMMIT);
      restoreFirstVersion(cluster);
      await expect(runToEnd(cluster, command)).rejects.toThrow('still has its name');
    },
  );

  test('a directory that was emptied is not reported as written', async () => {
    const stage = await prepare(['directory', 'create']);
    const { cluster, command } = stage;
    await runUntil(cluster, command, IN_CLEANUP);
    for (const name of cluster.hdfs.list('/out')) cluster.hdfs.delete(`/out/${name}`);
    await expect(runToEnd(cluster, command)).rejects.toThrow('already exists');
    await runToEnd(cluster, withOptions(command, { mode: { kind: 'replace-unpartitioned' } }));
    await stage.expectRows();
  });

  test('an update of a directory outlasts a later load, but is in doubt once the directory is replaced', async () => {
    const stage = await prepare(['directory', 'update']);
    const { cluster, command } = stage;
    await runUntil(cluster, command, IN_CLEANUP);
    await runToEnd(cluster, stage.loadDay('b'));
    expect(await runToEnd(cluster, command)).toMatchObject({ isOfEarlierRun: true });
    await runUntil(cluster, command, IN_CLEANUP);
    cluster.hdfs.delete('/out');
    await runToEnd(cluster, stage.loadDay('b'));
    await expect(runToEnd(cluster, command)).rejects.toThrow('may or may not have that change');
  });

  test('the directory of --fetch may exist, if it has the same bytes', async () => {
    const stage = await prepare(['directory', 'create']);
    const fetch = toLocation(join(temporaryDirectory(), 'copy'));
    const command = withOptions(stage.command, { fetch });
    await runUntil(stage.cluster, command, /-log-\w+\?op=DELETE/);
    const part = join(fetch, 'day=b/part-00000.parquet');
    const reverse = (): void => writeFileSync(part, readFileSync(part).reverse());
    reverse();
    await expect(runToEnd(stage.cluster, command)).rejects.toThrow('already exists');
    reverse();
    expect(await runToEnd(stage.cluster, command)).toMatchObject({ isOfEarlierRun: true });
  });

  test.each([
    ['replace a day', false],
    ['update', true],
  ] as const)(
    'a program that reads the clock, to %s, is only reported: %s',
    async (change, isOfEarlierRun) => {
      const stage = await prepare(['directory', change]);
      const command = withOptions(stage.command, { readsClock: true });
      await runUntil(stage.cluster, command, AFTER_COMMIT);
      expect(await runToEnd(stage.cluster, command)).toMatchObject({ isOfEarlierRun });
      await stage.expectRows();
    },
  );

  test('an update is applied again with --no-resume, and once the run has cleaned up', async () => {
    const stage = await prepare(['directory', 'update']);
    const { cluster, command } = stage;
    await runUntil(cluster, command, AFTER_COMMIT);
    await runToEnd(cluster, withOptions(command, { resume: false }));
    await runToEnd(cluster, command);
    await stage.expectRows(['a1', 'b2000']);
  });

  test('of the first of two tables, the same command commits the second', async () => {
    const stage = await prepare(['two Delta Lake tables', 'create']);
    await runUntil(stage.cluster, stage.command, /destination=\/out\/y\/_delta_log/);
    const { commits } = await runToEnd(stage.cluster, stage.command);
    expect(commits).toMatchObject({ x: { isDuplicate: true }, y: { addedRows: 2 } });
    await stage.expectRows();
  });

  test('to a Hive table, the same command registers the files', async () => {
    const stage = await prepare(['Hive', 'replace a day']);
    await runUntil(stage.cluster, stage.loadDay('c'), /destination=\/out\/_SUCCESS/);
    const { metastore } = await runToEnd(stage.cluster, stage.loadDay('c'));
    expect(metastore).toEqual({ registered: 1, updated: 0, dropped: 0, isOfEarlierRun: true });
    await stage.expectRows(['a1', 'b2', 'c5']);
  });
});

const TWO_PASSES = pipeline([
  job({ name: 'first', map: (line, emit) => emit(line, 1) }),
  job({ name: 'second', map: ([line]: readonly [string, number], emit) => emit(line) }),
]);

/** Returns a cluster whose only client has lost contact while its second application is running. */
async function loseSecondPass(options: StubSubmitOptions = {}): Promise<StubCluster> {
  const cluster = await StubCluster.start({ '/in/1': 'a\n', '/tmp/side': '1' });
  cluster.intercept = ({ path }) => (path.endsWith('/application_1_2') ? [503] : undefined);
  await expect(cluster.run(TWO_PASSES, options)).rejects.toThrow('Lost contact');
  cluster.intercept = () => undefined;
  return cluster;
}

const isResumed = ({ passes }: SubmitResult): boolean => passes.some(({ reused }) => reused);

describe('an unfinished run', () => {
  const SIDE = { settings: { files: { side: 'hdfs:///tmp/side' } } };

  test.each<[string, StubSubmitOptions, (cluster: StubCluster) => unknown]>([
    ['`--no-resume` is set', { resume: false }, () => {}],
    ['as it loads, in lodash.js', { readsClock: true }, () => {}],
    ['the input has changed', { resume: true }, ({ hdfs }) => hdfs.write('/in/1', 'a\n')],
    ['--file side has changed', SIDE, ({ hdfs }) => hdfs.write('/tmp/side', '2')],
    ['its files were deleted', {}, ({ hdfs }) => hdfs.delete(`/${hdfs.list('/')[0]}`)],
  ])('is killed and replaced if %s', async (reason, options, change) => {
    const cluster = await loseSecondPass(options);
    change(cluster);
    expect(isResumed(await cluster.run(TWO_PASSES, options))).toBe(false);
    expect(cluster.events).toContainEqual({ kind: 'note', text: expect.stringContaining(reason) });
    expect(cluster.applications[1]?.status.state).toBe('KILLED');
    expect(cluster.remains()).toEqual(['out']);
  });

  test('is not replaced by a client that is interrupted during its preflight checks', async () => {
    const cluster = await loseSecondPass();
    const submission = cluster.submit(TWO_PASSES, { resume: false });
    cluster.intercept = ({ target }) => {
      if (target.includes('op=CHECKACCESS')) void submission.kill();
      return undefined;
    };
    await expect(submission.result).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED' });
    expect(isResumed(await cluster.run(TWO_PASSES))).toBe(true);
  });

  test('neither blocks another command, nor is disturbed by it', async () => {
    const mode = { kind: 'replace-unpartitioned' } as const;
    const cluster = await loseSecondPass({ mode });
    const other = { mode, resume: true, settings: { env: { A: '1' } } };
    expect(isResumed(await cluster.run(TWO_PASSES, other))).toBe(false);
    expect((await cluster.run(TWO_PASSES, { mode })).applications).toEqual([
      'application_1_1',
      'application_1_2',
    ]);
  });

  test.each([
    ['1', true],
    ['2', false],
  ])('whose local side file 1 is rewritten as %s is resumed: %s', async (text, resumes) => {
    const side = join(temporaryDirectory(), 'side');
    const options = { settings: { files: { side } } };
    writeFileSync(side, '1');
    const cluster = await loseSecondPass(options);
    writeFileSync(side, text);
    expect(isResumed(await cluster.run(TWO_PASSES, options))).toBe(resumes);
  });

  test.each([true, false])(
    'passes on its clock with --resume only if it is resumed: %s',
    async (resumes) => {
      const cluster = await loseSecondPass({ readsClock: true });
      cluster.applications.pop();
      if (!resumes) cluster.hdfs.write('/in/2', 'b\n');
      expect(isResumed(await cluster.run(TWO_PASSES, { readsClock: true, resume: true }))).toBe(
        resumes,
      );
      const seeds = cluster.applications.map(
        ({ cache }) => readSettings(cache.get('lisping-job.mjs')!).environment.loading?.seed,
      );
      expect(new Set(seeds).size).toBe(resumes ? 1 : 2);
    },
  );

  test.each([
    [8, 'KILLED', []],
    [6, 'KILLED', ['run', 'job_1_2', 'log']],
    [8, 'UNDEFINED', ['run', 'job_1_2', 'log']],
  ] as const)(
    'of %i days ago, whose application is %s, leaves %j',
    async (days, finalStatus, remains) => {
      const cluster = await loseSecondPass();
      if (finalStatus === 'KILLED')
        cluster.applications[1]!.status = { state: 'KILLED', finalStatus };
      cluster.hdfs.advanceClock(days * DAY_MS);
      await cluster.run(TWO_PASSES, { output: '/tmp/other' });
      expect(cluster.remains()).toEqual(remains);
    },
  );

  test('is never removed while its client lives', async () => {
    const intervals = vi.spyOn(globalThis, 'setInterval');
    onTestFinished(() => intervals.mockRestore());
    const cluster = await StubCluster.start({ '/in/1': 'a\n' });
    const answer = cluster.answer.bind(cluster);
    // A week passes between the two passes, when the run has no application.
    cluster.answer = async (request) => {
      if (cluster.applications.length !== 1 || !request.path.endsWith('/new-application'))
        return await answer(request);
      cluster.answer = answer;
      cluster.hdfs.advanceClock(8 * DAY_MS);
      // Only the hourly timer fires. With fake timers, the pending request would time out too.
      for (const [onTick, delay] of intervals.mock.calls) if (delay === 3_600_000) onTick();
      await vi.waitUntil(
        () => Object.keys(cluster.hdfs.texts(LOGS)).join().includes('heartbeat'),
        60_000,
      );
      await cluster.run(TWO_PASSES, { output: '/tmp/other' });
      return await answer(request);
    };
    await cluster.run(TWO_PASSES);
    expect(cluster.hdfs.texts('/out')).toEqual(cluster.hdfs.texts('/tmp/other'));
  });
});
