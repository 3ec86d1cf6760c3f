// Simulates a loaded job, writes the requested files, and builds the replay id. It runs in a worker
// for a job file, and on the calling thread for a job object.
import { withJobDirectory } from '@lisping/bundle/load';
import type { MessagePort } from 'node:worker_threads';
import { jobEnvironment } from '@lisping/bundle/environment';
import { errorCode, isLispingError, type LispingError } from '@lisping/core';
import type { FileSystems } from '@lisping/io';
import { processExitError, watchForAsyncWork } from '@lisping/runtime';
import { faultsOf, faultsOfPass, knobsOfPass, makespansOf, type SimFaults } from './faults.ts';
import { Recorder } from './files/recorder.ts';
import { SLOTS } from './files/recording.ts';
import { testProperties } from './job-properties.ts';
import { withInputs, type LoadedProgram, type LoadedSimulation } from './load.ts';
import type { SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { findNondeterminism } from './nondeterminism.ts';
import { simulatePasses } from './engine.ts';
import { poolOf } from './pool/pool.ts';
import { progressReporters } from './progress.ts';
import { assertSameTrace, recordOf } from './replay/record-run.ts';
import { regressionTest } from './replay/regression-test.ts';
import { writeTest } from './replay/test-file.ts';
import { located, replyOf, titleOf } from './reply.ts';
import { shrinkFailure } from './shrink-failure.ts';
import { notMinimized } from './not-minimized.ts';
import { replayOf } from './subject.ts';

/** The properties of a loop are tested on this many rounds, unless on the whole input. */
const ROUNDS_TESTED = 3;

/** What the simulation needs from the thread that it runs on. */
interface Thread {
  readonly fileSystems: FileSystems;
  /** One port for each helper thread that this thread may ask for. */
  readonly ports: readonly MessagePort[];
  readonly progress: (progress: WorkerProgress) => void;
  /** Throws the first error from a timer or promise in the job. */
  readonly settled: () => Promise<void>;
  /** Sets the error to report if the job calls `process.exit()`. */
  readonly onExit: (error: (code: number) => LispingError) => void;
}

export async function simulateLoaded(
  request: SimRequest,
  program: LoadedProgram,
  thread: Thread,
): Promise<SimReply> {
  const rethrow = (error: unknown): never => {
    throw isLispingError(error) ? located(error, program) : error;
  };
  const loaded = await withInputs(request, program, thread.fileSystems, thread.progress).catch(
    rethrow,
  );
  thread.onExit((code) => located(processExitError(code), loaded));
  const faults = faultsOf(request, loaded);
  thread.progress({ kind: 'started', title: titleOf(request, loaded, faults) });
  const run = (task: SimRequest): Promise<SimReply> =>
    withJobDirectory((directory) => runSimulation(task, loaded, faults, thread, directory));
  try {
    return await run(request).catch(async (error: unknown) => {
      if (errorCode(error) !== 'LISPING_E_NONDETERMINISTIC') throw error;
      // A helper thread got another result. One schedule, which needs no helper, looks for the cause.
      const reply = await run({ ...request, schedules: 1, withOutput: false, shrink: false });
      if (reply.error?.code !== 'LISPING_E_NONDETERMINISTIC') throw error;
      return reply;
    });
  } catch (error) {
    return rethrow(error);
  }
}

async function runSimulation(
  request: SimRequest,
  loaded: LoadedSimulation,
  faults: SimFaults,
  { ports, progress, settled }: Thread,
  directory: () => string,
): Promise<SimReply> {
  const began = performance.now();
  const { sample } = request;
  const asTest = replayOf(request.subject)?.asTest;
  const locate = (error: unknown) => loaded.locator?.find(error);
  const late = watchForAsyncWork();
  const recorder = new Recorder(request);
  const { onSchedule, onTasks, onProperty } = progressReporters(progress);
  const run = await simulatePasses(loaded, {
    replicas: request.replicas,
    slots: SLOTS,
    failRate: request.failRate,
    seed: request.seed,
    schedules: request.schedules,
    keepGoing: request.keepGoing,
    faultsOf: (pass) => faultsOfPass(faults, pass),
    knobsOf: (pass) => knobsOfPass(request, faults, pass),
    withPool: poolOf({
      ports,
      jobHash: loaded.jobHash,
      start: (helper) => progress({ kind: 'start-helper', helper }),
    }),
    parameters: request.parameters,
    memo: request.memo,
    ...(request.taskTimeoutMs !== undefined && { taskTimeoutMs: request.taskTimeoutMs }),
    onLate: late.onLate,
    onSchedule,
    onTasks,
    ...(loaded.isBuiltIn !== true && {
      propertiesOf: (options, pass, round = 1) =>
        round > ROUNDS_TESTED && sample !== 'all'
          ? { properties: [] }
          : testProperties(options, { pass, sample, locate }, onProperty),
    }),
    makespans: makespansOf(request),
    traceOf: recorder.traceOf,
    environment: jobEnvironment(request.env, {}),
    strict: request.strict,
    warnings: [...request.warnings, ...(loaded.warnings ?? []), ...(loaded.inputWarnings ?? [])],
    directory,
  });
  const simulationMilliseconds = performance.now() - began;
  recorder.finishTrace();
  if (asTest === undefined) assertSameTrace(request, run);
  // Detect timers and promises left behind by the job before writing any output.
  await late.check(settled);
  const hasFailed = run.total.verdict !== 'passed';
  // A failed property has already repeated its own runs.
  const shouldRerun = request.checkDeterminism || run.total.failing !== undefined;
  const onRerun = (done: number, total: number): void =>
    progress({ kind: 'determinism', done, total });
  const nondeterminism = await findNondeterminism(run, loaded, sample, shouldRerun, onRerun);
  const withOutput = request.withOutput && nondeterminism === null;
  const reply = {
    ...replyOf({ ...request, withOutput }, loaded, faults, run),
    simulationMilliseconds,
  };
  if (asTest !== undefined) {
    // The replay of a nondeterministic job diverges, but still makes a test.
    if (nondeterminism === null) assertSameTrace(request, run);
    writeTest(asTest, regressionTest(request, loaded, run, nondeterminism !== null));
  }
  const finished = (last: SimReply): SimReply =>
    recorder.withRecording(last, run, loaded.program.passes);
  // A nondeterministic failure can be neither replayed nor shrunk.
  // It also voids the properties, which compare one run with another.
  if (nondeterminism !== null) {
    const checks = reply.checks.filter(({ name }) => !run.properties.some((p) => p.name === name));
    // State that earlier runs have left can empty the output.
    const kept = reply.warnings.filter(({ code }) => code !== 'LISPING_W_EMPTY_OUTPUT');
    return finished({ ...reply, ...nondeterminism, checks, warnings: kept });
  }
  if (!request.shrink || !hasFailed) return finished(reply);
  const verdict = finished(reply);
  progress({ kind: 'verdict', reply: verdict });
  progress({ kind: 'failed', reply });
  try {
    const found = shrinkFailure({
      run,
      record: recordOf(request, loaded, faults, run.results),
      onShare: (share) => progress({ kind: 'shrinking', share }),
      onSmaller: (smaller) => progress({ kind: 'failed', reply: { ...reply, shrunk: smaller } }),
    });
    const last = run.passOptions.at(-1);
    // A property fails without any schedule, so there is no minimal one to draw.
    if (found !== null && last !== undefined && reply.failing !== undefined) {
      recorder.addMinimal(last, found.shrunk, found.reply.replay);
    }
    return finished({ ...reply, shrunk: found?.reply ?? null });
  } catch (error) {
    return notMinimized(verdict, error);
  }
}
