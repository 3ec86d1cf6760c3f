// The real driver, log and client passes on the local disk, with stubs in place of the engines that run tasks.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import {
  compileJobs,
  CounterSet,
  graph,
  job,
  LispingError,
  partName,
  type Counters,
  type ProgramKind,
} from '@lisping/core';
import {
  programOf,
  resolveInputs,
  resolveSettings,
  runPasses,
  type Engine,
  type PassPlan,
} from '@lisping/driver';
import { DEFAULT_NAMING, directoryStaging, FileSystems, localFile, toLocation } from '@lisping/io';
import { beforeEach, describe, expect, test } from 'vitest';
import { ClientPasses } from './client-passes.ts';
import type { YarnRunner } from './pass-runner.ts';
import { identityOf, type RunDescription } from './resume/identity.ts';
import { createRun, findRun, type OpenRequest } from './resume/open-run.ts';
import type { RunLog } from './resume/run-log.ts';
import { loggedStaging } from './resume/staging.ts';
import { SubmissionEngine } from './submission-engine.ts';

const named = (name: string) => job({ name, reduces: 1, map() {}, reduce() {} });

/** Six steps. The rounds are steps 2 to 4. */
const LOOP = graph([
  { job: named('initial'), inputs: [{ origin: { input: '' } }] },
  { job: named('invariant'), inputs: [{ origin: { input: '' } }] },
  {
    job: named('round'),
    inputs: [{ origin: { pass: 0, carried: 2 } }, { origin: { pass: 1 } }],
    loops: [{ first: 2, next: 2, changes: null, rounds: 3, site: '' }],
  },
  {
    job: named('end'),
    inputs: [{ origin: { pass: 2 } }],
    destination: { kind: 'output', directory: '' },
  },
]);
const RESULT = 'end(round(round(round(initial(x) invariant(x)) invariant(x)) invariant(x)))';

/** Writes the entries of a log without waiting for the disk, which would take most of the time of these tests. */
class UnsyncedFiles extends FileSystems {
  override async createExclusive(location: string, bytes: Uint8Array): Promise<boolean> {
    if (existsSync(location)) return false;
    mkdirSync(dirname(location), { recursive: true });
    writeFileSync(location, bytes);
    return true;
  }
}

const files = new UnsyncedFiles(() => expect.unreachable());
const createDirectory = async (path: string): Promise<void> =>
  void mkdirSync(path, { recursive: true });
let root: string;
/** The counters of the applications that have succeeded. */
let succeeded: Map<string, Counters>;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lisping-resume-'));
  writeFileSync(join(root, 'in'), 'x');
  succeeded = new Map();
  return () => rmSync(root, { recursive: true });
});

/** Writes the name of the pass around the content of its files. Like Hadoop, it refuses a part that exists. */
function runTasks({ name, files: inputs }: PassPlan, directory: string): Counters {
  const read = inputs.map(({ location }) => readFileSync(location, 'utf8')).join(' ');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, partName(0)), `${name}(${read})`, { flag: 'wx' });
  return { 'lisping.reduce_output_records': 1, [name]: read.length };
}

const localEngine: Engine = {
  async runPass(plan) {
    const directory = mkdtempSync(join(root, 'local-'));
    const counters = runTasks(plan, directory);
    return { parts: [{ file: localFile(join(directory, partName(0)), '') }], counters };
  },
};

interface Submission extends Partial<Pick<OpenRequest, 'resume' | 'isShared' | 'taskMemoryBytes'>> {
  readonly run?: Partial<RunDescription>;
  readonly splitBytes?: number;
  /** Makes the passes those of a dataset. */
  readonly localBytes?: number;
  readonly localEngine?: Engine;
  /** Further counters of each application. */
  readonly counters?: Counters;
  readonly stop?: AbortSignal;
  /** Called after the tasks of an application, which has succeeded unless the function throws. */
  readonly afterTasks?: (step: number, succeed: () => void) => unknown;
}

const onDay = (day: string) => resolveSettings({ parameters: { day } });

async function submit(submission: Submission = {}) {
  const { localBytes, splitBytes = null, stop = new AbortController().signal } = submission;
  // Only the passes of a dataset run on the client.
  const kind: ProgramKind = localBytes === undefined ? 'job' : 'dataset';
  const compiled = compileJobs(LOOP);
  const program = programOf(
    { ...compiled, passes: compiled.passes.map((pass) => ({ ...pass, kind })) },
    files,
  );
  const inputs = await resolveInputs(
    program,
    { command: 'submit', settings: resolveSettings(), inputs: [toLocation(join(root, 'in'))] },
    files,
  );
  const notes: string[] = [];
  const described = { program: 'a', flags: {}, settings: onDay('1'), inputs };
  const request: OpenRequest = {
    files,
    createWorkspace: async (_near, name) => join(root, name),
    output: join(root, 'out'),
    near: join(root, 'out'),
    isShared: false,
    resume: false,
    resumeCommand: 'lisping submit job.ts --resume',
    nameNode: 'http://nn',
    identity: identityOf({ ...described, ...submission.run }),
    taskMemoryBytes: 1,
    onNote: (text) => notes.push(text),
    ...submission,
  };
  const log = (await findRun(request)) ?? (await createRun(request));
  const started: number[] = [];
  const yarn: YarnRunner = {
    async runPass({ plan, target }, onAllocated) {
      const application = `application_${plan.step}`;
      await onAllocated(application);
      started.push(plan.step);
      const counters = { ...runTasks(plan, target), ...submission.counters };
      await submission.afterTasks?.(plan.step, () => succeeded.set(application, counters));
      return { application, counters };
    },
    async adopt(application) {
      const counters = succeeded.get(application);
      return counters === undefined ? null : { application, counters };
    },
  };
  const runner = new ClientPasses({
    engine: submission.localEngine ?? localEngine,
    files,
    createDirectory,
    namingOf: () => DEFAULT_NAMING,
    s3Of: () => null,
    stop,
  });
  const engine = new SubmissionEngine({
    ...request,
    files,
    program,
    yarn,
    client: { runner, localBytes: localBytes ?? 1_000 },
    log,
    output: join(log.staging, 'output'),
    work: log.work,
    onPass() {},
  });
  const environment = { passed: { TZ: 'UTC' }, unpassed: [] };
  const { summary } = await runPasses(
    program,
    {
      inputs,
      settings: resolveSettings({ splitBytes }),
      environment,
      warnings: [],
    },
    engine,
  );
  const result = readFileSync(join(log.staging, 'output', partName(0)), 'utf8');
  const counters = summary.passes.map((pass) => pass.counters);
  return { result, counters, started, notes, log, engine };
}

const FAILURE = new LispingError('LISPING_E_HADOOP_JOB', 'The pass has failed');

/** With `hasSucceeded`, only the client dies. */
async function failAt(failing: number, submission: Submission = {}, hasSucceeded = false) {
  const afterTasks = (step: number, succeed: () => void): void => {
    if (step !== failing) return;
    if (hasSucceeded) succeed();
    throw FAILURE;
  };
  await expect(submit({ ...submission, afterTasks })).rejects.toThrow(FAILURE.message);
}

const STEPS = [0, 1, 2, 3, 4, 5];
const stagingOf = (log: RunLog) =>
  loggedStaging(directoryStaging(files, join(root, 'out'), log.staging), log);

describe('resume', () => {
  test.each(STEPS)('runs only step %i, which has failed, and those after it', async (step) => {
    const uninterrupted = await submit();
    await uninterrupted.log.delete();
    await failAt(step);
    const { result, counters, started, log } = await submit({ resume: true });
    expect({ result, started }).toEqual({ result: RESULT, started: STEPS.slice(step) });
    expect(counters).toEqual(uninterrupted.counters);
    const staging = stagingOf(log);
    await staging.publish('');
    await staging.discard();
    expect(readdirSync(root).sort()).toEqual(['in', 'out']);
  });

  test.each([3, 5])('takes the result of step %i, which has outlived its client', async (step) => {
    await failAt(step, {}, true);
    const { result, started, engine } = await submit({ resume: true });
    expect({ result, started }).toEqual({ result: RESULT, started: STEPS.slice(step + 1) });
    expect(engine.places.map(({ reused }) => reused)).toEqual(STEPS.map((each) => each <= step));
  });

  test('works twice, and keeps the memory by which the driver has chosen its joins', async () => {
    await failAt(2, { taskMemoryBytes: 7 });
    await failAt(4, { resume: true });
    const { result, started, engine } = await submit({ resume: true });
    expect([result, started, engine.taskMemoryBytes]).toEqual([RESULT, [4, 5], 7]);
  });

  test('starts a new run if there is none', async () => {
    expect(await submit({ resume: true })).toMatchObject({ result: RESULT, started: STEPS });
  });

  test.each<[string, Submission]>([
    ['the program has changed', { run: { program: 'b' } }],
    ['--param day has changed', { run: { settings: onDay('2') } }],
    [
      '--param day is missing, --env A is new',
      { run: { settings: resolveSettings({ env: { A: '' } }) } },
    ],
    ['the tasks of "round" differ', { splitBytes: 5 }],
  ])('refuses if %s, and keeps the run', async (message, changed) => {
    await failAt(3);
    await expect(submit({ ...changed, resume: true })).rejects.toThrow(message);
    expect(await submit({ resume: true })).toMatchObject({ started: [3, 4, 5] });
  });

  test('names an input file that has changed', async () => {
    await failAt(3);
    writeFileSync(join(root, 'in'), 'xy');
    await expect(submit({ resume: true })).rejects.toThrow(`the input file ${root}/in has changed`);
  });

  test('stops the earlier client if that is still alive', async () => {
    let second: Awaited<ReturnType<typeof submit>> | undefined;
    const first = submit({
      async afterTasks(step, succeed) {
        if (step !== 3) return;
        succeed();
        second = await submit({ resume: true });
      },
    });
    await expect(first).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_TAKEN' });
    expect(second).toMatchObject({ result: RESULT, started: [4, 5] });
  });

  test("the earlier client can neither publish nor delete the run's files", async () => {
    const { log } = await submit();
    await submit({ resume: true });
    const staging = stagingOf(log);
    await expect(staging.publish('')).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_TAKEN' });
    await staging.discard();
    expect(existsSync(join(staging.directory, partName(0)))).toBe(true);
  });

  test('refuses a run whose commit has begun to move files', async () => {
    await stagingOf((await submit()).log).publish('');
    await expect(submit({ resume: true })).rejects.toThrow('has begun its commit');
  });
});

describe('a fresh run into the same output', () => {
  test('is refused with both commands, and deletes nothing', async () => {
    await failAt(3);
    const directory = readdirSync(root).find((name) => name.startsWith('.lisping-run-'));
    await expect(submit()).rejects.toMatchObject({
      code: 'LISPING_E_HDFS_EXISTS',
      hint: expect.stringMatching(
        `\nlisping submit job.ts --resume\n.*application_3.*\nlisping hdfs rm --recursive ${root}/${directory} `,
      ) as unknown,
    });
    expect(await submit({ resume: true })).toMatchObject({ started: [3, 4, 5] });
  });

  test('may add other partitions to a table, and each run resumes its own passes', async () => {
    const otherDay = { isShared: true, run: { settings: onDay('2') } };
    await failAt(3, { isShared: true });
    await expect(submit({ isShared: true })).rejects.toThrow('has not finished');
    const { notes, started } = await submit(otherDay);
    expect(started).toEqual(STEPS);
    expect(notes.join()).toMatch(/--resume.*lisping hdfs rm/s);
    const thirdDay = { isShared: true, run: { settings: onDay('3') } };
    await expect(submit({ ...thirdDay, resume: true })).rejects.toMatchObject({
      hint: expect.stringContaining('remove `--resume`') as unknown,
    });
    await expect(submit({ run: otherDay.run })).rejects.toThrow('has not finished');
    expect(await submit({ isShared: true, resume: true })).toMatchObject({ started: [3, 4, 5] });
  });
});

describe('passes on the client', () => {
  // The steps read 1, 1, 22, 42, 62 and 70 bytes.
  test.each([
    [1_000, [0]],
    [42, [0, 4, 5]],
    [41, [0, 3, 4, 5]],
    [0, STEPS],
  ])('with a limit of %i bytes, YARN runs the steps %j', async (localBytes, started) => {
    expect(await submit({ localBytes })).toMatchObject({ result: RESULT, started });
  });

  test('a task that never ends does not delay a kill, and the run can be resumed', async () => {
    const kill = new AbortController();
    const hanging: Engine = {
      runPass(plan, onProgress) {
        if (plan.step < 3) return localEngine.runPass(plan, onProgress);
        kill.abort();
        return new Promise(() => {});
      },
    };
    const killed = submit({ localBytes: 1_000, localEngine: hanging, stop: kill.signal });
    await expect(killed).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED' });
    const resumed = await submit({ localBytes: 0, resume: true });
    expect(resumed).toMatchObject({ result: RESULT, started: [3, 4, 5] });
  });
});

test.each([
  ['LISPING_W_ARCHITECTURE', 6],
  ['LISPING_W_NODE_VERSION', 6],
  ['LISPING_W_ENCODING', 1],
] as const)('if tasks report %s, YARN runs %i of the small passes', async (code, count) => {
  const counters = new CounterSet();
  counters.warn(code, () => ({ message: 'A warning' }));
  const { started } = await submit({ localBytes: 1_000, counters: counters.snapshot() });
  expect(started).toHaveLength(count);
});
