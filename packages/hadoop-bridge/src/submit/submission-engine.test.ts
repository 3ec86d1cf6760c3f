// The real driver, log and client passes on the local disk, with stubs in place of the engines that
// run tasks.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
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
} from '@lisping/runtime/driver';
import { DEFAULT_NAMING, FileSystems, localFile, toLocation } from '@lisping/storage/io';
import { beforeEach, describe, expect, test } from 'vitest';
import { ClientPasses } from './client-passes.ts';
import { taskMemory } from './memory.ts';
import type { YarnRunner } from './pass-runner.ts';
import { RunLog } from './resume/run-log.ts';
import { Workspace } from './resume/workspace.ts';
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

/**
 * Writes the entries of a log without waiting for the disk, which would take most of the time of
 * these tests.
 */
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

/**
 * Writes the name of the pass around the content of its files. Like Hadoop, it refuses a part that
 * exists.
 */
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

interface Submission {
  readonly taskMemoryBytes?: number;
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

/** Resumes the run in `root`, or else starts one. */
async function openRun(taskMemoryBytes = 1) {
  const createWorkspace = async (_near: string, name: string) => join(root, name);
  const storage = { fileSystems: files, createDirectory, createWorkspace };
  const start = {
    runId: 'run',
    earlierRunIds: [],
    inputs: { sources: {}, output: '' },
    roots: [],
    readsOutput: false,
    near: join(root, 'out'),
    taskMemoryBytes,
  };
  const directory = join(root, 'log');
  const log =
    (await RunLog.read(files, directory)) ?? (await RunLog.create(files, directory, start));
  await log.takeOver();
  return { log, workspace: await Workspace.create(storage, log) };
}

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
  const { log, workspace } = await openRun(submission.taskMemoryBytes);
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
    async release(application) {
      succeeded.delete(application);
    },
  };
  const runner = new ClientPasses({
    containers: taskMemory(null, Infinity).containers,
    engine: submission.localEngine ?? localEngine,
    files,
    createDirectory,
    namingOf: () => DEFAULT_NAMING,
    s3Of: () => null,
    stop,
  });
  const engine = new SubmissionEngine({
    files,
    yarn,
    allow: [],
    client: { runner, localBytes: localBytes ?? 1_000 },
    log,
    workspace,
    onNote() {},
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
  const result = readFileSync(join(workspace.output, partName(0)), 'utf8');
  const counters = summary.passes.map((pass) => pass.counters);
  return { result, counters, started, log, workspace, engine };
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

describe('resume', () => {
  test.each(STEPS)('runs only step %i, which has failed, and those after it', async (step) => {
    const uninterrupted = await submit();
    await uninterrupted.log.delete();
    await failAt(step);
    const { result, counters, started } = await submit();
    expect({ result, started }).toEqual({ result: RESULT, started: STEPS.slice(step) });
    expect(counters).toEqual(uninterrupted.counters);
  });

  test.each([3, 5])('takes the result of step %i, which has outlived its client', async (step) => {
    await failAt(step, {}, true);
    const { result, started, engine } = await submit();
    expect({ result, started }).toEqual({ result: RESULT, started: STEPS.slice(step + 1) });
    expect(engine.places.map(({ reused }) => reused)).toEqual(STEPS.map((each) => each <= step));
  });

  test('works twice, and keeps the memory by which the driver has chosen its joins', async () => {
    await failAt(2, { taskMemoryBytes: 7 });
    await failAt(4);
    const { result, started, engine } = await submit();
    expect([result, started, engine.taskMemoryBytes]).toEqual([RESULT, [4, 5], 7]);
  });

  test('reuses no pass whose tasks differ', async () => {
    await failAt(3);
    await expect(submit({ splitBytes: 5 })).rejects.toThrow('the tasks of "round" differ');
  });

  test('takes the staged output away from each earlier client, without its hidden files', async () => {
    const first = await submit();
    writeFileSync(join(first.workspace.output, '_SUCCESS'), '');
    const second = await submit();
    const { result, started, workspace } = await submit();
    expect({ result, started }).toEqual({ result: RESULT, started: [] });
    const gone = [
      first.workspace.output,
      second.workspace.output,
      join(workspace.output, '_SUCCESS'),
    ];
    expect(gone.filter(existsSync)).toEqual([]);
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
    const resumed = await submit({ localBytes: 0 });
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
