// The parts of `--resume`: the identity of a run, its log, and the choice between keeping and deleting its data.
import { LispingError, type ErrorCode } from '@lisping/core';
import { resolveSettings, type PassPlan, type ResolvedInputs } from '@lisping/driver';
import {
  contentOf,
  FileSystems,
  readAll,
  fileAt,
  type FileRef,
  type FileSystem,
} from '@lisping/io';
import { beforeEach, describe, expect, test } from 'vitest';
import { changesBetween, describeChanges, identityOf, type RunDescription } from './identity.ts';
import { keepOrAbort } from './keep-or-abort.ts';
import { createRun, findRun, type OpenRequest } from './open-run.ts';
import { RunLog, type RunStart } from './run-log.ts';

const FILE: FileRef = { path: '/in/a', location: 'hdfs:///in/a', size: 1, version: '1' };

describe('the identity of a run', () => {
  type Scan = NonNullable<ResolvedInputs['tables']>[number];
  const withFiles = (...files: FileRef[]) => ({ files: new Map([['', files]]) });
  const withTable = (table: object, file: object = {}) => {
    const scan = {
      input: 't',
      location: '/t',
      table: { kind: 'Delta Lake', version: 1, columns: [], ...table },
      files: [{ ...FILE, ...file }],
    };
    return { tables: [scan as unknown as Scan] }; // the identity reads no other member
  };
  const INPUTS = { ...withFiles(FILE), sideFiles: { side: FILE }, ...withTable({}) };
  const identify = (run: Partial<RunDescription>, inputs: Partial<typeof INPUTS> = {}) =>
    identityOf({
      program: 'a',
      settings: resolveSettings(),
      flags: { '--compress': undefined },
      inputs: { ...INPUTS, ...inputs },
      ...run,
    });

  test.each<[string, Partial<RunDescription>]>([
    ['the program', { program: 'b' }],
    ['--compress', { flags: { '--compress': 'gzip' } }],
    ['--reduces', { settings: resolveSettings({ reduces: 2 }) }],
    ['--parts', { settings: resolveSettings({ parts: 2 }) }],
    ['--split-bytes', { settings: resolveSettings({ splitBytes: 2 }) }],
    ['--no-optimize', { settings: resolveSettings({ optimize: false }) }],
    ['--param a', { settings: resolveSettings({ parameters: { a: 'SECRET' } }) }],
    ['--env A', { settings: resolveSettings({ env: { A: 'SECRET' } }) }],
    ['the schema of the output table', { targets: {} }],
  ])('has %s, but not its value', (name, run) => {
    expect(changesBetween(identify({}), identify(run))).toEqual([expect.stringContaining(name)]);
    expect(JSON.stringify(identify(run))).not.toContain('SECRET');
  });

  test.each<Partial<FileRef>>([
    { location: 'hdfs://other/in/a' },
    { size: 2 },
    { version: '2' },
    { base: { directory: '/in' } },
  ])('changes with %j of an input file or a side file', (change) => {
    const file = { ...FILE, ...change };
    const changed = identify({}, { ...withFiles(file), sideFiles: { side: file } });
    expect(changesBetween(identify({}), changed)).toEqual([
      '--file side has changed',
      'the input file /in/a has changed',
    ]);
  });

  const TABLE_CHANGED = 'the table /t of "t" has changed';
  test.each<[string, Partial<typeof INPUTS>]>([
    ['the input file /in/a has changed', withFiles(FILE, FILE)],
    ['the input file /in/a is missing', withFiles()],
    ['the input file /in/a of "b" is new', { files: new Map([...INPUTS.files, ['b', [FILE]]]) }],
    [TABLE_CHANGED, withTable({ version: 2 })],
    [TABLE_CHANGED, withTable({ columns: [{ name: 'a' }] })],
    [TABLE_CHANGED, withTable({}, { version: '2' })],
    [TABLE_CHANGED, withTable({}, { location: '/t/b' })],
    [TABLE_CHANGED, withTable({ kind: 'Hive', version: null })],
    ['the table /t of "t" is missing', withTable({ version: null })],
  ])('says that %s', (change, inputs) => {
    expect(changesBetween(identify({}), identify({}, inputs))).toEqual([change]);
  });

  test("changes with the partition values and the text layout of a table's file", () => {
    const identities = [{}, { constants: { a: 1 } }, { textLayout: {} }].map((table) =>
      JSON.stringify(identify({}, withTable({}, { base: { table } }))),
    );
    expect(new Set(identities).size).toBe(3);
  });

  test('does not change with --strict, and lists five changes at most', () => {
    expect(identify({ settings: resolveSettings({ strict: true }) })).toEqual(identify({}));
    expect(describeChanges('abcde'.split(''))).toBe('a, b, c, d, e');
    expect(describeChanges('abcdef'.split(''))).toBe('a, b, c, d, e, and 1 more');
  });
});

const START: RunStart = {
  identity: { a: '1' },
  taskMemoryBytes: 7,
  loading: resolveSettings().loading,
  runId: 'run',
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
const planWith = (changes: object = {}) => ({ ...PLANNED, ...changes }) as unknown as PassPlan; // the log reads no other member
const SUBMITTED = { application: 'application_1_1', target: '/work/é' };
const FINISHED = { ...SUBMITTED, counters: { n: 1 }, parts: [FILE] };

let files: FileSystem;
beforeEach(() => {
  files = new FileSystems(() => expect.unreachable()).memory;
});
const createLog = async (): Promise<RunLog> => (await RunLog.create(files, '/run', START))!;
const readLog = async (): Promise<RunLog> => (await RunLog.read(files, '/run'))!;

describe('the log of a run', () => {
  const stateOf = (log: RunLog) => ({
    start: log.start,
    staging: log.staging,
    pending: log.pending?.application,
    finished: [0, 1].map((step) => log.finished(planWith({ step }))),
    finishedCount: log.finishedCount,
    isPublishing: log.isPublishing,
  });

  test('is read back as it was written, after each of more than ten entries', async () => {
    const log = await createLog();
    const second = planWith({ step: 1 });
    const id = SUBMITTED.application;
    const steps: [() => Promise<void>, pending: string | undefined, finishedCount: number][] = [
      [() => log.recordSubmitted(planWith(), SUBMITTED), id, 0],
      [() => log.takeOver(), id, 0],
      [() => log.recordAbandoned(), undefined, 0],
      [() => log.takeOver(), undefined, 0],
      [() => log.recordSubmitted(planWith(), SUBMITTED), id, 0],
      [() => log.recordFinished(planWith(), FINISHED), undefined, 1],
      [() => log.recordSubmitted(second, SUBMITTED), id, 1],
      [() => log.takeOver(), id, 1],
      [() => log.takeOver(), id, 1],
      [() => log.recordFinished(second, { ...FINISHED, counters: null }), undefined, 2],
    ];
    for (const [append, pending, finishedCount] of steps) {
      await append();
      expect(stateOf(log)).toMatchObject({ pending, finishedCount, isPublishing: false });
      expect(stateOf(await readLog())).toEqual(stateOf(log));
    }
    await log.recordPublishing();
    expect(stateOf(await readLog())).toMatchObject({
      start: START,
      finished: [FINISHED, { counters: null }],
      isPublishing: true,
    });
  });

  test('never takes an entry that is cut short for a finished pass', async () => {
    await (await createLog()).recordFinished(planWith(), FINISHED);
    const entry = await readAll(files, fileAt('/run/log/1', (await files.status('/run/log/1'))!));
    for (let length = 0; length < entry.length; length++) {
      await files.create('/run/log/1', contentOf(entry.subarray(0, length)));
      expect((await readLog()).finishedCount).toBe(0);
    }
  });

  test.each(['/run/log/0', '/run/log/1'])('is no log without %s', async (path) => {
    const log = await createLog();
    await Promise.all([log.takeOver(), log.takeOver()]);
    await files.delete(path);
    expect(await RunLog.read(files, '/run')).toBeNull();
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
    ['deleted', () => files.delete('/run/log')],
    ['started again', () => files.delete('/run/log').then(createLog)],
  ])('fences a client whose run another has %s', async (_, interfere) => {
    await files.create('/run/data', contentOf(''));
    const log = await createLog();
    expect(await RunLog.create(files, '/run', START)).toBeNull();
    await interfere();
    expect(await log.ownership()).toBe('lost');
    await expect(log.recordPublishing()).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_TAKEN' });
    await log.delete();
    expect(await files.status('/run/data')).not.toBeNull();
  });

  test('gives each client its own directory for work, and all the same one for the output', async () => {
    const first = await createLog();
    const second = await readLog();
    expect([first.isResumed, second.isResumed]).toEqual([false, true]);
    expect(second.staging).toBe(first.staging);
    expect(second.work).not.toBe(first.work);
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
    const log = (await RunLog.create(faulty, '/run', START))!;
    await log.recordAbandoned();
    fault = 'throws';
    await expect(log.recordAbandoned()).rejects.toBe(outage);
    expect(await log.ownership()).toBe('owned');
    fault = 'unreadable';
    expect(await log.ownership()).toBe('unknown');
    await log.delete();
    expect(await readLog()).not.toBeNull();
  });
});

describe('the data of a failed run', () => {
  const FAILED = 'LISPING_E_HADOOP_JOB';
  const finish = (log: RunLog) => log.recordFinished(planWith(), FINISHED);
  const RUNS = {
    'has finished nothing': createLog,
    'has finished a pass': async () => {
      const log = await createLog();
      await finish(log);
      return log;
    },
    'is resumed': async () => {
      await createLog();
      const log = await readLog();
      await log.takeOver();
      return log;
    },
    'is publishing': async () => {
      const log = await createLog();
      await Promise.all([finish(log), log.recordPublishing()]);
      return log;
    },
    'is taken over': async () => {
      const log = await createLog();
      await (await readLog()).takeOver();
      return log;
    },
  };

  test.each<[keyof typeof RUNS, ErrorCode, boolean, 'deleted' | 'kept' | 'left']>([
    ['has finished nothing', FAILED, false, 'deleted'],
    ['has finished nothing', FAILED, true, 'kept'],
    ['has finished a pass', FAILED, false, 'kept'],
    ['has finished a pass', 'LISPING_E_STRICT', true, 'kept'],
    ['has finished a pass', 'LISPING_E_STRICT', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_ITERATIONS', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_EXPECTATION', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_LOOKUP', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_MERGE', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_INPUT_CHANGED', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_OTHER_PARTITION', false, 'deleted'],
    ['has finished a pass', 'LISPING_E_TABLE_MISMATCH', false, 'deleted'],
    ['is resumed', 'LISPING_E_STRICT', false, 'kept'],
    ['is publishing', FAILED, false, 'deleted'],
    ['is taken over', FAILED, false, 'left'],
  ])('that %s, after %s (may run: %s), is %s', async (name, code, mayRun, fate) => {
    const run = { log: await RUNS[name](), commands: { nameNode: 'http://nn' } };
    let isDeleted = false;
    const abort = async (): Promise<void> => {
      isDeleted = true;
    };
    const settled = await keepOrAbort({ error: new LispingError(code, 'No'), run, mayRun, abort });
    expect(isDeleted).toBe(fate === 'deleted');
    expect(settled).toMatchObject({
      run: fate === 'kept' ? run : null,
      error: { code, hint: (fate === 'kept' ? expect : expect.not).stringContaining('`--resume`') },
    });
  });
});

describe('the run to resume', () => {
  const requestWith = (changes: Partial<OpenRequest>): OpenRequest => ({
    ...START,
    files,
    createWorkspace: async (_, name) => `/data/${name}`,
    output: '/data/out',
    near: '/data/out',
    isShared: false,
    resume: true,
    nameNode: 'http://nn',
    onNote() {},
    ...changes,
  });

  test('is found beside or inside its own output, with all that it was started with', async () => {
    const tableVersions = {} as RunStart['tableVersions'];
    const createWorkspace = async (near: string, name: string) => `${near}/${name}`;
    await createRun(requestWith({ createWorkspace, tableVersions }));
    expect(await findRun(requestWith({ output: '/data/other' }))).toBeNull();
    expect((await findRun(requestWith({})))?.start).toMatchObject({ ...START, tableVersions });
  });

  test('is created by only one of two clients', async () => {
    await createRun(requestWith({}));
    await expect(createRun(requestWith({ identity: {} }))).rejects.toThrow('has just started');
  });

  test('has the job file evaluated with its clock and seed, if the job file uses them', async () => {
    await createRun(requestWith({}));
    const { loading } = resolveSettings();
    await expect(findRun(requestWith({ loading }))).rejects.toMatchObject({
      changes: { loading: START.loading },
    });
    expect(await findRun(requestWith({ loading: undefined }))).not.toBeNull();
  });

  test.each([
    ['LISPING_E_HDFS_DENIED', null],
    ['LISPING_E_NETWORK', 'LISPING_E_NETWORK'],
  ] as const)('is missed after %s only if the directory is private', async (code, outcome) => {
    const failing = { ...files, list: () => Promise.reject(new LispingError(code, code)) };
    const found = findRun(requestWith({ files: failing }));
    expect(await found.catch((error: LispingError) => error.code)).toBe(outcome);
  });
});
