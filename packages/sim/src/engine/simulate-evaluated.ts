// Simulates an evaluated job, writes the requested files, and builds the replay id. It runs in a
// worker for a job file, and on the calling thread for a job object.
import { withJobDirectory } from '@lisping/runtime/bundle/evaluate';
import type { MessagePort } from 'node:worker_threads';
import { errorCode, isLispingError, rejectWarnings, type LispingError } from '@lisping/core';
import type { FileSystems } from '@lisping/storage/io';
import { processExitError, watchForAsyncWork } from '@lisping/runtime/local';
import { networkWithLatency } from '@lisping/sim';
import { faultsOf, NO_FAULTS, type SimFaults } from './faults.ts';
import { Recorder } from './files/recorder.ts';
import { SLOTS } from './files/recording.ts';
import { withInputs, type EvaluatedProgram, type PreparedSimulation } from './prepare.ts';
import type { SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { findDivergence } from './nondeterminism.ts';
import { simulatePasses, type EngineOptions, type PassesResult } from './engine.ts';
import { inconclusiveError } from './partial-input.ts';
import { locateHang, preparePropertyCheck, withProperties } from './properties.ts';
import { poolOf } from './pool/pool.ts';
import { progressReporters } from './progress.ts';
import { assertSameTrace, recordOf } from './replay/record-run.ts';
import { regressionTest } from './replay/regression-test.ts';
import { writeTest } from './replay/test-file.ts';
import { located, replyOf, titleOf } from './reply.ts';
import { shrinkFailure } from './shrink-failure.ts';
import { dividesSmallInput } from './small-input.ts';
import { notMinimized } from './not-minimized.ts';
import { replayOf } from './subject.ts';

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

export async function simulateEvaluated(
  request: SimRequest,
  program: EvaluatedProgram,
  thread: Thread,
): Promise<SimReply> {
  const rethrow = (error: unknown): never => {
    throw isLispingError(error) ? located(error, program) : error;
  };
  const prepared = await withInputs(request, program, thread.fileSystems, thread.progress).catch(
    rethrow,
  );
  thread.onExit((code) => located(processExitError(code), prepared));
  const faults = faultsOf(request, prepared);
  thread.progress({ kind: 'started', title: titleOf(request, prepared, faults) });
  const run = (task: SimRequest): Promise<SimReply> =>
    withJobDirectory((directory) => runSimulation(task, prepared, faults, thread, directory));
  try {
    return await run(request).catch(async (error: unknown) => {
      if (errorCode(error) !== 'LISPING_E_NONDETERMINISTIC') throw error;
      // A helper thread got another result. One schedule, which needs no helper, looks for the
      // cause.
      const reply = await run({ ...request, schedules: 1, reportedOutput: 'none', shrink: false });
      if (reply.error?.code !== 'LISPING_E_NONDETERMINISTIC') throw error;
      return reply;
    });
  } catch (error) {
    // If only a part of the input was read, a loop may have failed to converge for lack of the
    // other rows.
    if (prepared.share < 1 && isLispingError(error) && error.code === 'LISPING_E_ITERATIONS')
      throw inconclusiveError(located(error, prepared).toJSON());
    return rethrow(error);
  }
}

async function runSimulation(
  request: SimRequest,
  prepared: PreparedSimulation,
  faults: SimFaults,
  { ports, progress, settled }: Thread,
  directory: () => string,
): Promise<SimReply> {
  const { replicas, latency, seed, schedules, keepGoing, memo } = request;
  const asTest = replayOf(request.subject)?.asTest;
  const late = watchForAsyncWork();
  const recorder = new Recorder(request);
  const { onPass, onSchedule, onTasks, onProperties } = progressReporters(progress, schedules);
  const propertyCheck = await preparePropertyCheck(request, prepared, onProperties);
  const { taskTimeoutMs } = propertyCheck;
  const began = performance.now();
  const options: EngineOptions = {
    dividesSmallInput: dividesSmallInput(prepared),
    shared: {
      replicas,
      slots: SLOTS,
      ...(latency !== null && { cluster: { network: networkWithLatency(latency) } }),
      seed,
      schedules,
      keepGoing,
      memo,
      ...(taskTimeoutMs !== undefined && { taskTimeoutMs }),
      timesJob: request.reportedOutput !== 'none',
      onLate: late.onLate,
      onTasks,
    },
    faults,
    withPool: poolOf({
      ports,
      jobHash: prepared.jobHash,
      isSwarm: faults.kind === 'swarm',
      start: (helper) => progress({ kind: 'start-helper', helper }),
    }),
    onPass,
    onSchedule,
    reportsSlowest: request.withRecording,
    nextTrace: recorder.nextTrace,
    warnings: [
      ...request.warnings,
      ...(prepared.warnings ?? []),
      ...(prepared.inputWarnings ?? []),
    ],
    directory,
  };
  const run = await simulatePasses(prepared, options);
  const simulationMilliseconds = performance.now() - began;
  recorder.finishTrace();
  if (asTest === undefined) assertSameTrace(request, run);
  // Detect timers and promises left behind by the job before writing any output.
  await late.check(settled, run.pendingWork);

  let reply: SimReply = { ...replyOf(request, prepared, faults, run), simulationMilliseconds };
  const checked = await propertyCheck.finish(reply);
  if (checked !== null) reply = withProperties(reply, checked, prepared.compiled);
  reply = await locateHang(reply, request, prepared);
  // A failed property has already repeated its own runs.
  if (checked?.verdict !== 'failed') reply = await withDeterminism(reply, request, run, progress);
  const hasOutput = reply.verdict === 'passed' && run.outputs !== null;
  if (hasOutput && options.dividesSmallInput && request.reportedOutput !== 'none')
    reply = await withUndividedOutput(reply, request, prepared, options);
  const isDeterministic = reply.divergence === undefined;
  if (asTest !== undefined) {
    // The replay of a nondeterministic job diverges, but still makes a test.
    if (isDeterministic) assertSameTrace(request, run);
    writeTest(asTest, regressionTest(request, prepared, run, !isDeterministic));
  }
  if (request.settings.strict && reply.verdict === 'passed' && run.outputs !== null)
    rejectWarnings(reply.warnings, request.settings.allow);

  const finished = (last: SimReply): SimReply =>
    recorder.withRecording(last, run, prepared.program.passes);
  // A nondeterministic failure can be neither replayed nor shrunk.
  const canShrink =
    reply.failing !== undefined && isDeterministic && reply.verdict !== 'inconclusive';
  const verdict = finished(reply);
  if (!request.shrink || !canShrink) return verdict;
  progress({ kind: 'verdict', reply: verdict });
  progress({ kind: 'failed', reply });
  try {
    const found = shrinkFailure({
      run,
      record: recordOf(request, prepared, faults, run),
      onShare: (share) => progress({ kind: 'shrinking', share }),
      onSmaller: (smaller) => progress({ kind: 'failed', reply: { ...reply, shrunk: smaller } }),
    });
    if (found !== null) recorder.addMinimal(run.last.options, found.shrunk, found.reply.replay);
    return finished({ ...reply, shrunk: found?.reply ?? null });
  } catch (error) {
    return notMinimized(verdict, error);
  }
}

/**
 * Replaces the output by that of one more schedule, which has the tasks of a real run and no
 * faults. More tasks write the same rows in other parts, but the reported output must have the same
 * bytes as on every other engine.
 */
async function withUndividedOutput(
  reply: SimReply,
  request: SimRequest,
  prepared: PreparedSimulation,
  { shared, directory, warnings, onPass }: EngineOptions,
): Promise<SimReply> {
  const run = await simulatePasses(prepared, {
    shared: { ...shared, schedules: 1 },
    faults: NO_FAULTS,
    dividesSmallInput: false,
    onPass,
    directory,
    warnings,
  });
  const { verdict, error, stack, checks, output, outputs } = replyOf(
    request,
    prepared,
    NO_FAULTS,
    run,
  );
  return {
    ...reply,
    output,
    outputs,
    ...(verdict !== 'passed' && { verdict, error, stack, checks }),
  };
}

/** Reruns the last pass if the user asks for it, if it has failed, or if it is to become a test. */
async function withDeterminism(
  reply: SimReply,
  { checkDeterminism, subject }: SimRequest,
  { last }: PassesResult,
  progress: Thread['progress'],
): Promise<SimReply> {
  const isDue =
    checkDeterminism || reply.failing !== undefined || replayOf(subject)?.asTest !== undefined;
  const found = isDue
    ? await findDivergence(last, (done, total) => progress({ kind: 'determinism', done, total }))
    : null;
  if (found === null) return reply;
  const { error, divergence } = found;
  const stack = error.stack ?? '';
  return {
    ...reply,
    verdict: 'failed',
    error: error.toJSON(),
    stack,
    divergence,
    outputs: undefined,
  };
}
