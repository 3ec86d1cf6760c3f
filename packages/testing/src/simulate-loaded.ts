// Simulates a loaded job, writes the requested files, and builds the replay id. It runs in a worker
// for a job file, and on the calling thread for a job object.
import { resolve } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { propertyWarnings } from '@lisping/check';
import {
  errorCode,
  isLispingError,
  LispingError,
  partName,
  reducesOf,
  type ErrorReport,
  jobWarnings,
  rejectWarnings,
  sumCounters,
} from '@lisping/core';
import {
  commitOutput,
  createPart,
  discardOutput,
  processExitError,
  prepareOutput,
  validateInputs,
  watchForAsyncWork,
  type OutputPlan,
  type Part,
} from '@lisping/runtime';
import {
  NO_KNOBS,
  type WorkloadSize,
  parseFaults,
  splitsOf,
  swarmFaults,
  swarmKnobs,
  type Fault,
  type Knobs,
  type SimulationResult,
} from '@lisping/sim';
import { encodeReplayId } from './replay/id.ts';
import { parseKnobs, type ReplayRecord } from './replay/record.ts';
import { regressionTest } from './replay/regression-test.ts';
import { writeTest } from './replay/test-file.ts';
import { readFaultsFile } from './files/faults.ts';
import { SLOTS } from './files/recording.ts';
import {
  hasOutput,
  simulatePipeline,
  simulateWorkload,
  type FaultsOfPass,
  type KnobsOfPass,
  type PipelineResult,
  type SharedOptions,
} from './pipeline.ts';
import { testProperties } from './job-properties.ts';
import { findNondeterminism } from './nondeterminism.ts';
import { shrinkFailure } from './shrink-failure.ts';
import { contentHash } from './files/content-hash.ts';
import type { LoadedSimulation } from './load.ts';
import type { SimProgress, SimReply, SimRequest, SimHeader, WorkerProgress } from './messages.ts';
import { poolOf } from './pool/pool.ts';
import { discardRecordings, Recorder } from './files/recorder.ts';

export interface WorkerTask extends SimRequest {
  /** One port for each helper thread that the worker may ask for. */
  readonly ports: readonly MessagePort[];
}

/** What the simulation needs from the thread that it runs on. */
interface Thread {
  /** Throws the first error from a timer or promise in the job. */
  settled(): Promise<void>;
  /** Sets the error to report if the job calls `process.exit()`. */
  onExit(error: (code: number) => LispingError): void;
}

export async function simulateLoaded(
  request: WorkerTask,
  loaded: LoadedSimulation,
  progress: (progress: WorkerProgress) => void,
  thread: Thread,
): Promise<SimReply> {
  requireInput(request, loaded);
  thread.onExit((code) => located(processExitError(code), loaded));
  const faults = faultsOf(request, loaded);
  const title = titleOf(request, loaded, faults);
  progress({ kind: 'started', title });
  const run = (task: WorkerTask): Promise<SimReply> =>
    runSimulation(task, loaded, faults, title, progress, () => thread.settled());
  try {
    return await run(request).catch(async (error: unknown) => {
      if (errorCode(error) !== 'LISPING_E_NONDETERMINISTIC') throw error;
      // A helper thread got another result. One schedule, which needs no helper, looks for the cause.
      const reply = await run({ ...request, schedules: 1, plan: null, shrink: false });
      if (reply.error?.code !== 'LISPING_E_NONDETERMINISTIC') throw error;
      return reply;
    });
  } catch (error) {
    discardRecordings(request);
    throw isLispingError(error) ? located(error, loaded) : error;
  }
}

/** Without input nothing would be tested. A shrunk failure may have none left. */
function requireInput(request: SimRequest, { jobs: [first], inputs }: LoadedSimulation): void {
  if (request.replay !== null || first?.source !== null || inputs.length > 0) return;
  const paths = request.inputs.filter((input) => typeof input === 'string');
  validateInputs(first, paths, 'sim');
  throw new LispingError('LISPING_E_USAGE', `No input files in ${paths.join(', ')}`, {
    hint: 'Check the --input paths. Names that start with "." or "_" are ignored.',
  });
}

async function runSimulation(
  { ports, ...request }: WorkerTask,
  loaded: LoadedSimulation,
  faults: SimFaults,
  title: SimHeader,
  progress: (progress: WorkerProgress) => void,
  settled: () => Promise<void>,
): Promise<SimReply> {
  const began = performance.now();
  const { workload } = loaded;
  const { sample } = request;
  const locate = (error: unknown) => loaded.locator?.find(error);
  const late = watchForAsyncWork();
  const recorder = new Recorder(request);
  const { onSchedule, onTasks, onProperty } = progressReporters(progress);
  const shared: SharedOptions = {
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
    files: Object.fromEntries(
      Object.entries(loaded.sideFiles).map(([name, { path }]) => [name, resolve(path)]),
    ),
    memo: request.memo,
    ...(request.taskTimeoutMs !== undefined && { taskTimeoutMs: request.taskTimeoutMs }),
    onLate: late.onLate,
    onSchedule,
    onTasks,
    ...(loaded.isBuiltIn !== true && {
      propertiesOf: (options, pass) =>
        testProperties(options, { pass, sample, locate }, onProperty),
    }),
  };
  const makespans = makespansOf(request);
  const run =
    workload === null
      ? simulatePipeline(loaded, shared, makespans, recorder.traceOf)
      : simulateWorkload(workload.model, shared, makespans, recorder.traceOf);
  const simulationMilliseconds = performance.now() - began;
  recorder.finishTrace();
  if (request.asTest === null) assertSameTrace(request, run);
  // Detect timers and promises left behind by the job before writing any output.
  await late.check(settled);
  const hasFailed = run.total.verdict !== 'passed';
  // A failed property has already repeated its own runs.
  const shouldRerun = request.checkDeterminism || run.total.failing !== undefined;
  const onRerun = (done: number, total: number): void =>
    progress({ kind: 'determinism', done, total });
  const nondeterminism = await findNondeterminism(run, loaded, sample, shouldRerun, onRerun);
  const plan = nondeterminism === null ? request.plan : null;
  const reply = {
    ...replyOf({ ...request, plan }, loaded, faults, title, run),
    simulationMilliseconds,
  };
  if (request.asTest !== null) {
    // The replay of a nondeterministic job diverges, but still makes a test.
    if (nondeterminism === null) assertSameTrace(request, run);
    writeTest(request.asTest, regressionTest(request, loaded, run, nondeterminism !== null));
  }
  const finished = (last: SimReply): SimReply => recorder.withRecording(last, run);
  // A nondeterministic failure can be neither replayed nor shrunk.
  // It also voids the properties, which compare one run with another.
  if (nondeterminism !== null) {
    const checks = reply.checks.filter(({ name }) => !run.properties.some((p) => p.name === name));
    // State that earlier runs have left can empty the output.
    const warnings = reply.warnings.filter(({ code }) => code !== 'LISPING_W_EMPTY_OUTPUT');
    return finished({ ...reply, ...nondeterminism, checks, warnings });
  }
  if (!request.shrink || !hasFailed) return finished(reply);
  progress({ kind: 'failed', reply });
  const found = shrinkFailure({
    run,
    record: recordOf(request, loaded, faults, run.results),
    inPipeline: loaded.jobs.length > 1,
    onShare: (share) => progress({ kind: 'shrinking', share }),
    onSmaller: (smaller) => progress({ kind: 'failed', reply: { ...reply, shrunk: smaller } }),
  });
  const last = run.passOptions.at(-1);
  // A property fails without any schedule, so there is no minimal one to draw.
  if (found !== null && last !== undefined && reply.failing !== undefined) {
    recorder.addMinimal(last, found.shrunk, found.reply.replay);
  }
  return finished({ ...reply, shrunk: found?.reply ?? null });
}

/** An explicit list, the swarm, generated faults for one pass or all, or `null` for the fail rate. */
type SimFaults =
  readonly Fault[] | 'swarm' | { readonly pass?: number; readonly drawn: readonly Fault[] } | null;

function faultsOf(request: SimRequest, loaded: LoadedSimulation): SimFaults {
  const generator = request.replay?.record.generator;
  if (generator?.kind === 'list') {
    const faults = parseFaults(generator.faults, request.replicas);
    return generator.drawnFor === undefined ? faults : { pass: generator.drawnFor, drawn: faults };
  }
  switch (request.faults.kind) {
    case 'rate':
      return null;
    case 'swarm':
      return 'swarm';
    case 'list': {
      const { faults, mayBeFatal } = request.faults;
      const parsed = parseFaults(faults, request.replicas);
      return mayBeFatal ? { drawn: parsed } : parsed;
    }
    case 'file':
      return parseFaults(readFaultsFile(request.faults.path), request.replicas, numberedIn(loaded));
  }
}

/** Returns the job and task numbers that a faults file may name. It applies to every pass and job. */
function numberedIn({
  workload,
  jobs,
  inputs,
  splitBytes,
  reduces,
}: LoadedSimulation): WorkloadSize {
  const most = (counts: number[]): number => counts.reduce((a, b) => Math.max(a, b), 0);
  if (workload !== null) {
    const models = workload.model.jobs;
    return {
      jobs: models.length,
      maps: most(models.map((job) => job.maps.count)),
      reduces: most(models.map((job) => job.reduces.count)),
    };
  }
  return {
    jobs: 1,
    // The input of later passes does not exist yet, so their map count is unknown.
    maps: most(
      jobs.map((job, pass) => (pass === 0 ? splitsOf(job, inputs, splitBytes).length : Infinity)),
    ),
    reduces: most(jobs.map((job) => reducesOf(job, reduces ?? undefined, jobs.length > 1))),
  };
}

function faultsOfPass(faults: SimFaults, pass: number): ReturnType<FaultsOfPass> {
  if (faults === 'swarm') return swarmFaults;
  if (faults === null || !('drawn' in faults)) return faults;
  return () => (pass === (faults.pass ?? pass) ? faults.drawn : []);
}

/** Returns the knobs of a pass. They come from the same source as its faults. */
function knobsOfPass(
  { replay, knobs }: SimRequest,
  faults: SimFaults,
  pass: number,
): ReturnType<KnobsOfPass> {
  if (faults === 'swarm') return swarmKnobs;
  if (knobs !== undefined) return parseKnobs(knobs);
  const generator = replay?.record.generator;
  if (generator?.kind !== 'list' || (generator.drawnFor ?? pass) !== pass) return NO_KNOBS;
  return generator.knobs ?? NO_KNOBS;
}

function makespansOf({ replay }: SimRequest): readonly number[] {
  const generator = replay?.record.generator;
  return generator?.kind === 'fail-rate' ? generator.makespans : [];
}

function titleOf(
  request: SimRequest,
  { jobs, reduces, workload }: LoadedSimulation,
  faults: SimFaults,
): SimHeader {
  return {
    job: workload?.model.name ?? jobs.map((job) => job.name).join(' + '),
    seed: request.seed,
    replicas: request.replicas,
    failRate: request.failRate,
    faults: titleFaults(faults),
    passes: jobs.map((job) => ({
      job: job.name,
      reduces: reducesOf(job, reduces ?? undefined, jobs.length > 1),
    })),
  };
}

function titleFaults(faults: SimFaults): SimHeader['faults'] {
  if (faults === 'swarm' || faults === null) return faults;
  return 'drawn' in faults ? faults.drawn.length : faults.length;
}

function replyOf(
  request: SimRequest,
  loaded: LoadedSimulation,
  faults: SimFaults,
  title: SimHeader,
  { results, total, model, properties, sample }: PipelineResult,
): Omit<SimReply, 'simulationMilliseconds'> {
  const { output, error, resolved: _, ...figures } = total;
  const named = error === undefined ? null : located(error, loaded);
  const last = results.at(-1);
  const isComplete = total.verdict === 'passed' && last !== undefined && hasOutput(last);
  const plan = isComplete ? request.plan : null;
  const totals = loaded.reportReads(sumCounters(results.map(({ counters }) => counters)), (read) =>
    loaded.locator?.find(read),
  );
  // Only a complete run shows that a parameter or side file is unused.
  const { warnings } = jobWarnings(totals, {
    parameters: isComplete ? request.parameters : {},
    files: isComplete ? request.files : {},
    isEmpty: isComplete && model === null && output.records === 0,
  });
  warnings.unshift(...(loaded.warnings ?? []));
  warnings.push(...propertyWarnings(properties));
  if (request.strict && total.verdict === 'passed') rejectWarnings(warnings);
  const parts = plan === null ? [] : writeParts(plan, total, request.compress);
  return {
    ...figures,
    title,
    passes: results.map(({ tasks, schedules }) => ({
      maps: tasks.map.total / Math.max(1, schedules),
      schedules,
    })),
    output: { records: output.records, sha256: output.sha256 },
    parts,
    written: [plan?.displayPath, request.trace, request.asTest].filter(
      (path) => typeof path === 'string',
    ),
    error: named === null ? null : reportOf(named, request),
    stack: named?.stack ?? '',
    shrunk: null,
    model,
    replay: encodeReplayId(recordOf(request, loaded, faults, results)),
    properties,
    sample,
    warnings,
    isSplittable: loaded.inputs.length > 0 && (loaded.jobs[0]?.input?.splittable ?? true),
  };
}

/** Labels the record of an error in a shrunk input, whose offsets do not match the file. */
function reportOf(error: LispingError, { inputs, replay }: SimRequest): ErrorReport {
  const report = error.toJSON();
  const isShrunk =
    inputs.length === 0 && replay?.record.inputs.some(({ content }) => content !== undefined);
  if (isShrunk !== true || report.record === undefined) return report;
  const input = `${report.record.input} (minimized)`;
  return { ...report, record: { ...report.record, input } };
}

/** Builds the replay record of the first failing schedule, or else of the last schedule. */
function recordOf(
  request: SimRequest,
  loaded: LoadedSimulation,
  faults: SimFaults,
  results: readonly SimulationResult[],
): ReplayRecord {
  return {
    fingerprint: loaded.fingerprint,
    // A job object has no hash, but its id must still be valid.
    job:
      request.job === null ? null : { path: request.job, hash: loaded.jobHash ?? '0'.repeat(16) },
    ...(request.workload === null
      ? {}
      : { workload: { path: request.workload, hash: loaded.workload?.hash ?? '' } }),
    inputs:
      request.job === null && request.inputs.length === 0
        ? (request.replay?.record.inputs ?? [])
        : loaded.inputs.map((input) => inputRecord(input, request)),
    ...(request.pass === undefined ? {} : { pass: request.pass }),
    replicas: request.replicas,
    reduces: request.reduces,
    splitBytes: request.splitBytes,
    parameters: { ...request.parameters },
    ...(Object.keys(loaded.sideFiles).length > 0 && { files: loaded.sideFiles }),
    ...(Object.keys(request.env).length === 0 ? {} : { env: request.env }),
    memo: request.memo,
    sample: request.sample,
    seed: results.at(-1)?.resolved.seed ?? request.seed,
    generator:
      faults === null
        ? {
            kind: 'fail-rate',
            rate: request.failRate,
            makespans: results.map((result) => result.makespan),
          }
        : { ...listOf(faults, results), ...recordedKnobs(results) },
    traceHash: traceHashOf(results),
  };
}

/** Embeds an input that is in no file: it was passed in memory, or embedded in the replayed id. */
function inputRecord(
  input: LoadedSimulation['inputs'][number],
  { inputs, replay }: SimRequest,
): ReplayRecord['inputs'][number] {
  const { path, bytes } = input;
  const isEmbedded =
    inputs.includes(input) ||
    replay?.record.inputs.some((other) => other.path === path && other.content !== undefined);
  const hash = contentHash(bytes);
  return isEmbedded === true
    ? { path, hash, content: Buffer.from(bytes).toString('base64') }
    : { path, hash };
}

function recordedKnobs(results: readonly SimulationResult[]): { readonly knobs?: Knobs } {
  const knobs = results.at(-1)?.resolved.knobs ?? NO_KNOBS;
  return Object.keys(knobs).length === 0 ? {} : { knobs };
}

/** Stores the swarm's faults as an explicit list, so that a replay does not depend on the swarm. */
function listOf(
  faults: NonNullable<SimFaults>,
  results: readonly SimulationResult[],
): Extract<ReplayRecord['generator'], { kind: 'list' }> {
  if (faults !== 'swarm' && !('drawn' in faults)) return { kind: 'list', faults: [...faults] };
  return {
    kind: 'list',
    faults: results.at(-1)?.resolved.faults ?? [],
    drawnFor: results.length - 1,
  };
}

function traceHashOf(results: readonly SimulationResult[]): string {
  return results.at(-1)?.resolved.traceHash ?? '';
}

/** Rejects a replay that diverged, because its verdict says nothing about the original run. */
function assertSameTrace({ replay }: SimRequest, { results }: PipelineResult): void {
  if (replay === null || replay.anyway) return;
  const before = replay.record.traceHash;
  const now = traceHashOf(results);
  if (now === before) return;
  throw new LispingError(
    'LISPING_E_REPLAY_TRACE',
    `The replay diverged: expected trace hash ${before}, got ${now}`,
  );
}

function writeParts(
  plan: OutputPlan,
  { output }: SimulationResult,
  compress: SimRequest['compress'],
): Part[] {
  try {
    prepareOutput(plan);
    const parts = output.parts.map(({ bytes, records }, index) => {
      const part = createPart(plan, partName(index) + (compress === undefined ? '' : '.gz'));
      part.write(compress === undefined ? bytes : gzipSync(bytes));
      return part.finish(records);
    });
    createPart(plan, '_SUCCESS').finish(0);
    commitOutput(plan);
    return parts;
  } catch (error) {
    discardOutput(plan);
    throw error;
  }
}

function located(error: LispingError, { locator }: LoadedSimulation): LispingError {
  return error.with({ where: locator?.find(error) });
}

const PROGRESS_INTERVAL_MS = 50;
const LONG_SCHEDULE_MS = 1_000;

/** Throttles progress messages, and adds task counts when a single schedule runs for long. */
function progressReporters(progress: (progress: SimProgress) => void): Required<
  Pick<SharedOptions, 'onSchedule' | 'onTasks'>
> & {
  readonly onProperty: (progress: SimProgress) => void;
} {
  let lastSent = Number.NEGATIVE_INFINITY;
  let scheduleBegan = performance.now();
  const send = (now: number, what: SimProgress): void => {
    if (now - lastSent < PROGRESS_INTERVAL_MS) return;
    lastSent = now;
    progress(what);
  };
  return {
    onSchedule: (done) => {
      scheduleBegan = performance.now();
      send(scheduleBegan, { kind: 'schedules', done });
      return true; // On Ctrl-C the main thread terminates this worker.
    },
    // The start of a long step is never dropped.
    onProperty: (what) =>
      what.kind === 'shrinking' ? send(performance.now(), what) : progress(what),
    onTasks: (tasks) => {
      const now = performance.now();
      if (now - scheduleBegan < LONG_SCHEDULE_MS) return;
      if (tasks.schedule === null && tasks.done === tasks.total) progress({ kind: 'oracle' });
      else send(now, { kind: 'tasks', ...tasks });
    },
  };
}
