// Runs one simulation: `simulateJob` for `simulate()` and the matchers, and `simulateSubject` for
// `lisping sim` and `lisping replay`.
import { sha256Of } from '@lisping/runtime/bundle';
import { compileInThread } from '@lisping/runtime/bundle/load-analyzer';
import type { CompiledProgram, Warning } from '@lisping/core';
import {
  commitOutputs,
  testInputsOf,
  withSettings,
  type WithSettings,
} from '@lisping/runtime/driver';
import { limitWorkers, workersThatFit } from '@lisping/runtime/host';
import {
  committing,
  discardTemporary,
  OutputCommitter,
  toLocation,
  type FileSystems,
  type Part,
} from '@lisping/storage/io';
import { processWarnings } from '@lisping/runtime/local';
import { parseLatency } from '@lisping/sim';
import {
  simulateInThread,
  simulateInWorker,
  type SimProgress,
  type SimReply,
  type SimRequest,
  type SimSubject,
} from '@lisping/sim/engine';
import { RUNNING_COPY } from '../../running-copy.ts';
import { toJobPath, type Program } from '../job-path.ts';
import { validateSimulate } from '../validate.ts';
import { defaultSeed, untilStopped, withFileSystems } from '../test-options.ts';
import { findTypeError, rejectTypeMistakes } from '../type-mistakes.ts';
import type { BuiltInJob, SimulateOptions, SimulateResult } from './options.ts';
import { simError, simResult } from './result.ts';

/**
 * The allowance for a thread of the simulator, which keeps the data of its simulated cluster in
 * memory.
 */
const THREAD_BYTES = 512 * 2 ** 20;

/** The options of `simulate()`, and those that only the commands have. */
export interface SubjectOptions
  extends
    WithSettings<Omit<SimulateOptions, 'onProgress'>>,
    Partial<Pick<SimRequest, 'trace' | 'withRecording' | 'caller'>> {
  /** The directory to write the output to. */
  readonly output?: string | undefined;
  /**
   * `none` if the caller uses neither the output's hash nor the job's time, each of which costs
   * extra runs. [default: `summary`]
   */
  readonly reportedOutput?: 'none' | 'summary' | undefined;
  readonly compress?: 'gzip' | undefined;
  /** A JSON file with a list of faults, instead of `faults`. */
  readonly faultsFile?: string | undefined;
  readonly onProgress: (event: SimProgress) => void;
}

/** Job objects, which run on the calling thread. */
interface JobObjects {
  readonly kind: 'objects';
  readonly compiled: CompiledProgram;
}

/** Implements `simulate()`. It also returns the reply, from which the matchers render a failure. */
export async function simulateJob(
  given: Program | string | URL | BuiltInJob,
  options: SimulateOptions,
  { reportedOutput }: Pick<SubjectOptions, 'reportedOutput'> = {},
): Promise<{ result: SimulateResult; reply: SimReply }> {
  const began = performance.now();
  const job = isBuiltIn(given) ? given.builtIn : toJobPath(given);
  validateSimulate(job, options);
  const resolved = withSettings(options);
  const { onProgress: report, schedules = 1 } = options;
  const onProgress = (event: SimProgress): void => {
    if (event.kind === 'shrinking') return report?.({ phase: 'shrinking', fraction: event.share });
    if (event.kind !== 'schedules') return;
    return report?.({ phase: 'schedules', fraction: event.done / schedules });
  };
  let subject: SimSubject | JobObjects;
  if (isBuiltIn(given)) subject = { kind: 'built-in' };
  else if (typeof job === 'string') subject = { kind: 'job', path: job };
  else subject = { kind: 'objects', compiled: await compileInThread(job, resolved.settings) };
  const reply = await simulateSubject(subject, { ...resolved, reportedOutput, onProgress });
  const wallMilliseconds = Math.round(performance.now() - began);
  return { result: simResult(reply, simError(reply), wallMilliseconds), reply };
}

function isBuiltIn(job: unknown): job is BuiltInJob {
  return (
    typeof job === 'object' && job !== null && 'builtIn' in job && job.builtIn === 'word-count'
  );
}

/**
 * Simulates a job file, the built-in job, a replay or job objects, and writes any output. The
 * options must be valid. If it rejects, its threads have stopped and no partial file remains.
 */
export async function simulateSubject(
  subject: SimSubject | JobObjects,
  options: SubjectOptions,
): Promise<SimReply & { readonly parts?: readonly Part[] }> {
  const { output, jobOutput = process.stdout } = options;
  const isInThread = subject.kind === 'objects';
  const warnings = processWarnings(isInThread ? subject.compiled : 'job file', options.settings);
  // A replay id records the job's file. Job objects have none, so `job.ts` is a placeholder.
  const request = requestOf(
    isInThread ? { kind: 'job', path: 'job.ts' } : await checkSubjectTypes(subject, options),
    options,
    warnings,
  );
  return await withFileSystems(options, async (files) => {
    const committer =
      output === undefined
        ? undefined
        : await OutputCommitter.open(files, toLocation(output), {
            mode: { kind: 'create' },
            lacksFlags: true,
            compress: options.compress,
          });
    try {
      const { outputs, ...reply } = await untilStopped<SimProgress, SimReply>(
        options,
        isInThread,
        (onProgress) =>
          isInThread
            ? simulateInThread(subject.compiled, request, files, onProgress)
            : simulateInWorker(request, { onProgress, jobOutput, files }),
      );
      if (committer === undefined || outputs === undefined) return reply;
      return {
        ...reply,
        parts: await writeOutput(outputs, committer, files, options),
        written: [output!, ...reply.written],
      };
    } catch (error) {
      if (request.trace !== undefined) discardTemporary(request.trace);
      throw error;
    }
  });
}

/**
 * Stops at a mistake in the types of a job file. A replay repeats a run that has already happened,
 * so it never stops, but it needs the verdict for the test that it writes.
 */
async function checkSubjectTypes(
  subject: SimSubject,
  options: SubjectOptions,
): Promise<SimSubject> {
  if (subject.kind === 'job') await rejectTypeMistakes(subject.path, options);
  if (subject.kind !== 'replay' || subject.asTest === undefined || subject.program.kind !== 'job')
    return subject;
  return { ...subject, skipsTypes: (await findTypeError(subject.program.path, options)) !== null };
}

function writeOutput(
  outputs: NonNullable<SimReply['outputs']>,
  committer: OutputCommitter,
  files: FileSystems,
  { signal }: SubjectOptions,
): Promise<Part[]> {
  const stored = outputs.map((output) => ({
    ...output,
    parts: output.parts.map(({ bytes, records }) => ({
      file: files.memory.add('', bytes),
      summary: { records, sha256: sha256Of(bytes) },
    })),
  }));
  return committing(committer, () => commitOutputs(stored, { files, committer, signal }));
}

/** Applies the defaults. */
function requestOf(
  subject: SimSubject,
  options: SubjectOptions,
  warnings: readonly Warning[],
): SimRequest {
  return {
    running: RUNNING_COPY,
    subject,
    inputs: testInputsOf(options.input),
    pass: options.pass,
    settings: options.settings,
    replicas: options.replicas ?? 50,
    failRate: options.failRate ?? 0,
    latency: options.latency === undefined ? null : parseLatency(options.latency),
    faults: faultsOf(options),
    knobs: options.knobs,
    seed: String(options.seed ?? defaultSeed()),
    schedules: options.schedules ?? 1,
    workers: limitWorkers(options.workers ?? workersThatFit(0, THREAD_BYTES)),
    keepGoing: options.keepGoing ?? false,
    memo: options.memo ?? true,
    sample: options.sample,
    shrink: options.shrink ?? true,
    checkDeterminism: options.checkDeterminism ?? false,
    taskTimeoutMs: options.taskTimeoutMs,
    caller: options.caller,
    trace: options.trace,
    withRecording: options.withRecording ?? false,
    reportedOutput: options.output === undefined ? (options.reportedOutput ?? 'summary') : 'parts',
    warnings,
  };
}

function faultsOf({
  faults,
  faultsFile,
  allowFatalFaults = false,
}: SubjectOptions): SimRequest['faults'] {
  if (faultsFile !== undefined) return { kind: 'file', path: faultsFile };
  if (typeof faults === 'object') return { kind: 'list', faults, mayBeFatal: allowFatalFaults };
  return { kind: faults ?? 'rate' };
}
