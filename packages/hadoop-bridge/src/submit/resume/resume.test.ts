// The identity of a run, and its log. test/retries.test.ts has whole runs.
import { LispingError } from '@lisping/core';
import { resolveSettings, type PassPlan } from '@lisping/runtime/driver';
import {
  asLocation,
  contentOf,
  FileSystems,
  readAll,
  fileAt,
  type FileRef,
  type FileSystem,
} from '@lisping/storage/io';
import { beforeEach, describe, expect, test } from 'vitest';
import { findChangedSource, identifyCommand, identifyInputs, type Command } from './identity.ts';
import { RunLog, type RunStart } from './run-log.ts';

const FILE: FileRef = { path: '/in/a', location: 'hdfs:///in/a', size: 1, version: '1' };

describe('the identity of a command', () => {
  const COMMAND: Command = {
    bundle: { programHash: 'a' },
    settings: resolveSettings(),
    inputs: [],
    mode: { kind: 'create' },
  };
  const identify = (changes: Partial<Command>, output = '/out') =>
    identifyCommand({ ...COMMAND, ...changes }, output);

  test('differs with each flag that determines the output', () => {
    const settings = [
      { reduces: 2 },
      { parts: 2 },
      { splitBytes: 2 },
      { optimize: false },
      { parameters: { a: '1' } },
      { env: { A: '1' } },
      { files: { a: '1' } },
    ];
    const identities = [
      identify({}),
      identify({}, '/other'),
      identify({ bundle: { programHash: 'b' } }),
      identify({ inputs: [asLocation('/in')] }),
      identify({ compress: 'gzip' }),
      identify({ delta: true }),
      identify({ mode: { kind: 'update' } }),
      identify({ mode: { kind: 'replace-written' } }),
      ...['a', 'b'].map((name) => identify({ mode: { kind: 'append', name } })),
      ...['d=1', 'd=2'].map((day) =>
        identify({ mode: { kind: 'replace-named', partitions: [day] } }),
      ),
      ...settings.map((each) => identify({ settings: resolveSettings(each) })),
    ];
    expect(new Set(identities).size).toBe(identities.length);
  });

  test('does not change with --strict or --overwrite', () => {
    const settings = resolveSettings({ strict: true });
    expect(identify({ settings, mode: { kind: 'replace-unpartitioned' } })).toBe(identify({}));
  });
});

describe('the identity of an input', () => {
  const TABLE = { root: '/in/', columns: [], constants: {} };
  const identify = (list: FileRef[], roots = ['hdfs:///out'], targets?: Record<string, never>) =>
    identifyInputs(files, { files: new Map([['t', list]]), sideFiles: {} }, { roots, targets });

  test("differs with each property of a file, and of a table's entry for it", async () => {
    const tables = [{}, { constants: { a: '1' } }, { deletedRows: '1' }].map((each) => ({
      ...TABLE,
      ...each,
    }));
    const changes: Partial<FileRef>[] = [
      {},
      { location: 'hdfs://other/in/a' },
      { size: 2 },
      { version: '2' },
      { base: { directory: '/in' } },
      ...tables.map((table) => ({ base: { table } })),
    ];
    const lists = [[], [FILE, FILE], ...changes.map((change) => [{ ...FILE, ...change }])];
    const identities = await Promise.all(lists.map((list) => identify(list)));
    expect(new Set(identities.map(({ sources }) => sources['the input "t"'])).size).toBe(
      lists.length,
    );
  });

  test("has the output's own files and its schema apart from the sources", async () => {
    const roots = ['hdfs:///in'];
    const before = await identify([FILE], roots);
    for (const after of [await identify([], roots), await identify([FILE], roots, {})]) {
      expect(findChangedSource(before, after)).toBeUndefined();
      expect(after.output).not.toBe(before.output);
    }
  });
});

const START: RunStart = {
  runId: 'run',
  earlierRunIds: [],
  inputs: { sources: { a: '1' }, output: '2' },
  roots: ['/out'],
  readsOutput: false,
  near: '/out',
  taskMemoryBytes: 7,
  loading: resolveSettings().loading,
};
const PLANNED = {
  step: 0,
  index: 0,
  files: [FILE],
  splits: [{ file: 0, start: 0, length: 1 }],
  reduces: 1,
  parameters: { a: '1', b: '2' },
  sideFiles: {},
};
// The log reads no other member.
const planWith = (changes: object = {}) => ({ ...PLANNED, ...changes }) as unknown as PassPlan;
const SUBMITTED = { application: 'application_1_1', target: '/work/é' };
const FINISHED = { ...SUBMITTED, counters: { n: 1 }, parts: [FILE] };

let files: FileSystem;
beforeEach(() => {
  files = new FileSystems(() => expect.unreachable()).memory;
});
const createLog = (): Promise<RunLog> => RunLog.create(files, '/run', START);
const readLog = async (): Promise<RunLog> => (await RunLog.read(files, '/run'))!;

describe('the log of a run', () => {
  const stateOf = (log: RunLog) => ({
    start: log.start,
    pending: log.pending?.application,
    finished: [0, 1].map((step) => log.finished(planWith({ step }))),
    finishedCount: log.finishedCount,
    state: log.state,
  });

  test('is read back as it was written, after each of more than ten entries', async () => {
    let log = await createLog();
    const takeOver = async (): Promise<void> => {
      log = await readLog();
      await log.takeOver();
    };
    const second = planWith({ step: 1 });
    const id = SUBMITTED.application;
    const steps: [() => Promise<void>, pending: string | undefined, finishedCount: number][] = [
      [() => log.recordSubmitted(planWith(), SUBMITTED), id, 0],
      [takeOver, id, 0],
      [() => log.recordFailed(), undefined, 0],
      [takeOver, undefined, 0],
      [() => log.recordSubmitted(planWith(), SUBMITTED), id, 0],
      [() => log.recordFinished(planWith(), FINISHED), undefined, 1],
      [() => log.recordSubmitted(second, SUBMITTED), id, 1],
      [takeOver, id, 1],
      [takeOver, id, 1],
      [() => log.recordFinished(second, { ...FINISHED, counters: null }), undefined, 2],
    ];
    for (const [append, pending, finishedCount] of steps) {
      await append();
      expect(stateOf(log)).toMatchObject({ pending, finishedCount, state: 'running' });
      expect(stateOf(await readLog())).toEqual(stateOf(log));
    }
    await log.recordDiscarded();
    expect(stateOf(await readLog())).toMatchObject({
      start: START,
      finished: [FINISHED, { counters: null }],
      state: 'discarded',
    });
    await log.recordStarted({ ...START, runId: 'next' });
    expect(stateOf(await readLog())).toMatchObject({
      start: { runId: 'next' },
      state: 'running',
      finishedCount: 0,
    });
  });

  test('never takes an entry that is cut short for a finished pass', async () => {
    const log = await createLog();
    await log.recordFinished(planWith(), FINISHED);
    const path = `/run/${log.client}-1`;
    const entry = await readAll(files, fileAt(path, (await files.status(path))!));
    for (let length = 0; length < entry.length; length++) {
      await files.create(path, contentOf(entry.subarray(0, length)));
      expect((await readLog()).finishedCount).toBe(0);
    }
    await (await readLog()).takeOver();
    expect((await readLog()).finishedCount).toBe(0);
  });

  test('is corrupt if a client has continued after an entry that is cut short', async () => {
    const log = await createLog();
    await log.recordFinished(planWith(), FINISHED);
    await log.recordDiscarded();
    await files.create(`/run/${log.client}-1`, contentOf('{'));
    await expect(readLog()).rejects.toMatchObject({ code: 'LISPING_E_JOURNAL' });
  });

  test.each([
    { index: 1 },
    { files: [{ ...FILE, version: '2' }] },
    { splits: [] },
    { reduces: 2 },
    { parameters: { a: '1', b: '3' } },
    { parameters: { a: '1', c: '2' } },
    { sideFiles: { side: FILE } },
  ])('reuses nothing for a plan with %j', async (change) => {
    const log = await createLog();
    const reordered = planWith({ parameters: { b: '2', a: '1' } });
    await log.recordSubmitted(planWith(), SUBMITTED);
    expect(log.submitted(reordered)).toMatchObject(SUBMITTED);
    expect(() => log.submitted(planWith(change))).toThrow('Cannot resume');
    await log.recordFinished(planWith(), FINISHED);
    expect(() => log.finished(planWith(change))).toThrow('Cannot resume');
  });

  test.each<[string, () => Promise<unknown>]>([
    ['resumed', async () => (await readLog()).takeOver()],
    ['deleted', () => files.delete('/run')],
    ['started again', () => files.delete('/run').then(createLog)],
  ])('fences a client whose run another has %s', async (_, interfere) => {
    const log = await createLog();
    await expect(createLog()).rejects.toThrow('has taken over');
    await interfere();
    expect(await log.isDisplaced()).toBe(true);
    await expect(log.recordDiscarded()).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_TAKEN' });
    await expect(log.delete()).rejects.toThrow('has taken over');
  });

  test('is taken over after further passes, but not after its state has changed', async () => {
    const first = await createLog();
    const second = await readLog();
    const third = await readLog();
    await first.recordFinished(planWith(), FINISHED);
    await second.takeOver();
    expect(second.finishedCount).toBe(1);
    await second.recordDiscarded();
    await expect(third.takeOver()).rejects.toThrow('has taken over');
  });

  test('keeps its owner after a lost response, and is not deleted while it is unreadable', async () => {
    const outage = new LispingError('LISPING_E_NETWORK', 'Timed out');
    const memory = files;
    let fault: 'exists' | 'throws' | 'unreadable' = 'exists';
    const faulty: FileSystem = {
      ...memory,
      read: (file, range) => memory.read(file, range),
      delete: (location) => memory.delete(location),
      status: (location) =>
        fault === 'unreadable' ? Promise.reject(outage) : memory.status(location),
      async createExclusive(location, bytes) {
        await memory.createExclusive(location, bytes);
        if (fault === 'throws') throw outage;
        return false;
      },
    };
    const log = await RunLog.create(faulty, '/run', START);
    await log.recordFailed();
    fault = 'throws';
    await expect(log.recordFailed()).rejects.toBe(outage);
    await log.assertOwned();
    fault = 'unreadable';
    expect(await log.isDisplaced()).toBe(false);
    await expect(log.delete()).rejects.toBe(outage);
    expect(await readLog()).not.toBeNull();
  });
});
