// Runs one simulation. `simulate()`, the matchers, `lisping sim` and `lisping replay` all call it.
import { availableParallelism } from 'node:os';
import { rejectWarnings, type AnyJob } from '@lisping/core';
import { discardOutput, processWarnings } from '@lisping/runtime';
import { discardTemporary, simulateInThread, simulateInWorker } from '@lisping/testing';
import type { SimProgress, SimReply, SimRequest, SimSubject } from '@lisping/testing';
import { RUNNING_COPY } from '../../running-copy.ts';
import { inputsOf, randomSeed, untilStopped } from '../test-options.ts';
import type { SimulateOptions } from './options.ts';

/** The options of `simulate()`, and those that only the commands have. */
export interface SubjectOptions
  extends
    Omit<SimulateOptions, 'onProgress'>,
    Partial<Pick<SimRequest, 'trace' | 'withRecording' | 'plan' | 'compress'>> {
  /** A JSON file with a list of faults, instead of `faults`. */
  readonly faultsFile?: string | undefined;
  readonly onProgress: (event: SimProgress) => void;
}

/** Job objects, which run on the calling thread. */
interface JobObjects {
  readonly kind: 'objects';
  readonly jobs: readonly AnyJob[];
}

/** Expects valid options. If it rejects, its threads have stopped and no partial file remains. */
export async function simulateSubject(
  subject: SimSubject | JobObjects,
  options: SubjectOptions,
): Promise<SimReply> {
  const isInThread = subject.kind === 'objects';
  // The replay id of job objects names a placeholder for their file.
  const request = requestOf(isInThread ? { kind: 'job', path: 'job.ts' } : subject, options);
  const ofProcess = processWarnings(isInThread ? subject.jobs : 'job file', { env: options.env });
  try {
    const reply = await untilStopped<SimProgress, SimReply>(options, isInThread, (onProgress) =>
      isInThread
        ? simulateInThread(subject.jobs, request, onProgress)
        : simulateInWorker(request, { onProgress, jobOutput: options.jobOutput ?? process.stdout }),
    );
    if (request.strict && reply.verdict === 'passed') rejectWarnings(ofProcess);
    return { ...reply, warnings: [...ofProcess, ...reply.warnings] };
  } catch (error) {
    if (request.plan !== undefined) discardOutput(request.plan);
    if (request.trace !== undefined) discardTemporary(request.trace);
    throw error;
  }
}

/** Applies the defaults. */
function requestOf(subject: SimSubject, options: SubjectOptions): SimRequest {
  return {
    running: RUNNING_COPY,
    subject,
    inputs: inputsOf(options.input),
    pass: options.pass,
    recursive: options.recursive ?? false,
    replicas: options.replicas ?? 50,
    failRate: options.failRate ?? 0,
    faults: faultsOf(options),
    knobs: options.knobs,
    reduces: options.reduces ?? null,
    splitBytes: options.splitBytes ?? null,
    parameters: options.parameters ?? {},
    files: options.files ?? {},
    env: options.env ?? {},
    strict: options.strict ?? false,
    seed: options.seed ?? randomSeed(),
    schedules: options.schedules ?? 1,
    workers: options.workers ?? availableParallelism(),
    keepGoing: options.keepGoing ?? false,
    memo: options.memo ?? true,
    sample: options.sample,
    shrink: options.shrink ?? true,
    checkDeterminism: options.checkDeterminism ?? false,
    taskTimeoutMs: options.taskTimeoutMs,
    trace: options.trace,
    withRecording: options.withRecording ?? false,
    plan: options.plan,
    compress: options.compress,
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
