// Evaluates the job and reads the inputs to simulate. For a replay, it also verifies that they
// match the hashes in the replay id.
import { evaluateJob, type EvaluatedJob } from '@lisping/runtime/bundle';
import { CALLER_LOCATOR, type SourceLocator } from '@lisping/runtime/bundle/evaluate';
import { guardPartitionFilters, sharedStateWarnings } from '@lisping/sim/check';
import {
  compileJobs,
  LispingError,
  passAt,
  type CompiledPass,
  type CompiledProgram,
} from '@lisping/core';
import {
  environmentOf,
  programOf as outline,
  type Program,
  type RunSettings,
} from '@lisping/runtime/driver';
import { interceptSideEffects, NO_WATCHERS, type Watchers } from '@lisping/runtime/host';
import type { FileSystems } from '@lisping/storage/io';
import type { EvaluateJobFile } from '@lisping/runtime/local';
import { referenceWorkload } from '@lisping/sim';
import { protocolFingerprint } from './replay/fingerprint.ts';
import type { ReplayRecord } from './replay/record.ts';
import { contentHash } from './replay/content-hash.ts';
import { prepareInputs, type PreparedInputs } from './inputs.ts';
import type { SimProgress, SimRequest } from './messages.ts';
import { programOf, replayOf, type Replay } from './subject.ts';
import { inputMismatch } from './replay/recorded-files.ts';
import { alone } from './single-pass.ts';

export interface PreparedSimulation extends EvaluatedProgram, PreparedInputs {
  readonly fileSystems: FileSystems;
  /** The description of `compiled` from which the driver plans the passes. */
  readonly program: Program;
  /** The request's settings. The built-in job adds its defaults for `splitBytes` and `reduces`. */
  readonly settings: RunSettings;
  /** Whether one pass runs without the rest of its program. */
  readonly isAlone: boolean;
}

export interface EvaluatedProgram {
  /** The whole program, or only the pass that runs alone. */
  readonly compiled: CompiledProgram;
  readonly jobHash: string | null;
  /** Set for Lisping's own jobs, whose properties are known to hold. */
  readonly isBuiltIn?: boolean;
  /** Problems with the source files of a user's job. */
  readonly warnings?: EvaluatedJob['warnings'];
  readonly locator: SourceLocator | null;
  /** A hash of the Lisping code that determines a simulated run. A replay requires the same one. */
  readonly fingerprint: string;
  readonly watchers: Watchers;
  /**
   * Evaluates a fresh instance of the job file. Absent for a built-in job, and for a program that
   * is an object.
   */
  readonly evaluateInstance?: () => Promise<CompiledProgram>;
}

/**
 * Evaluates what a request names. The calling thread becomes the host of a job file, and compiles
 * the file unless `evaluateJobFile` is given.
 */
export async function evaluateSubject(
  request: SimRequest,
  evaluateJobFile?: EvaluateJobFile,
): Promise<EvaluatedProgram> {
  const replay = replayOf(request.subject);
  const fingerprint = protocolFingerprint();
  if (replay !== undefined && !replay.anyway) assertSameProtocol(replay.record, fingerprint);
  return { ...(await evaluate(request, evaluateJobFile)), fingerprint };
}

/** Prepares job objects, which share their state and their environment with the calling thread. */
export function fromJobObjects(request: SimRequest, whole: CompiledProgram): EvaluatedProgram {
  const compiled = selectPasses(request, whole);
  return {
    compiled,
    jobHash: null,
    locator: CALLER_LOCATOR,
    fingerprint: protocolFingerprint(),
    watchers: NO_WATCHERS,
  };
}

/** Reads the input. The built-in job has a default one, which comes with its own sizes. */
export async function withInputs(
  request: SimRequest,
  evaluated: EvaluatedProgram,
  fileSystems: FileSystems,
  onProgress?: (progress: SimProgress) => void,
): Promise<PreparedSimulation> {
  const replay = replayOf(request.subject);
  if (replay !== undefined && !replay.anyway) assertSameProgram(replay, evaluated);
  const whole = outline(
    guardPartitionFilters(evaluated.compiled, request.taskTimeoutMs),
    fileSystems,
  );
  const program =
    request.pass === undefined ? whole : { ...whole, ...alone(passAt(evaluated.compiled, 0)) };
  const reference = evaluated.isBuiltIn === true ? referenceWorkload() : undefined;
  const defaults =
    request.inputs.length > 0 || replay?.record.inputs.length ? undefined : reference;
  const files = await prepareInputs(
    { ...request, inputs: defaults?.inputs ?? request.inputs },
    {
      compiled: evaluated.compiled,
      program,
      fileSystems,
      onNotice: (message) => onProgress?.({ kind: 'notice', message }),
    },
  );
  if (replay !== undefined && !replay.anyway && defaults === undefined)
    assertSameInputs(request, replay, files);
  const { splitBytes, reduces, parts } = request.settings;
  const isAlone = request.pass !== undefined;
  const settings = {
    ...request.settings,
    splitBytes: splitBytes ?? defaults?.splitBytes ?? null,
    reduces: reduces ?? reference?.reduces ?? null,
    // A pass that runs alone has its number of parts in `reduces`.
    parts: isAlone ? null : parts,
  };
  return { ...evaluated, ...files, fileSystems, program, settings, isAlone };
}

type Evaluated = Omit<EvaluatedProgram, 'fingerprint'>;

async function evaluate(
  request: SimRequest,
  evaluateJobFile?: EvaluateJobFile,
): Promise<Evaluated> {
  const program = programOf(request.subject);
  switch (program.kind) {
    case 'job':
      return await evaluateUserJob(request, program.path, evaluateJobFile);
    case 'built-in':
      return { ...WITHOUT_FILE, compiled: compileJobs(referenceWorkload().job), isBuiltIn: true };
  }
}

const WITHOUT_FILE = {
  jobHash: null,
  locator: null,
  watchers: NO_WATCHERS,
};

async function evaluateUserJob(
  request: SimRequest,
  path: string,
  evaluateJobFile: EvaluateJobFile = (options) => evaluateJob(path, request.running, options),
): Promise<Evaluated> {
  const evaluated = await evaluateJobFile({
    ...request.settings,
    host: {
      environment: environmentOf(request.settings, process.env),
      patch: interceptSideEffects,
    },
  });
  const { compiled, hash, locator, watchers, isIsolated } = evaluated;
  const warnings = [
    ...evaluated.warnings,
    ...(isIsolated ? [] : sharedStateWarnings(path, compiled)),
  ];
  return {
    compiled: selectPasses(request, compiled),
    jobHash: hash.slice(0, 16),
    warnings,
    locator,
    watchers,
    evaluateInstance: () => evaluated.instantiate(),
  };
}

/** Selects the passes to run. The replay of a shrunk schedule runs only one. */
function selectPasses({ pass, subject }: SimRequest, program: CompiledProgram): CompiledProgram {
  if (pass === undefined) return program;
  const { passes } = program;
  const only = passes[pass];
  if (only !== undefined) return { ...program, passes: [withoutAuxiliaryPasses(only)] };
  if (subject.kind !== 'replay') {
    throw new LispingError('LISPING_E_USAGE', `The job has no pass with the index ${pass}`, {
      hint: `Set "pass" to at most ${passes.length - 1}, or omit it to run every pass.`,
    });
  }
  throw jobMismatch(`The replay id is for pass ${pass + 1}, but the job has only ${passes.length}`);
}

/**
 * Unlinks a pass from the extra passes that the driver would run for its join, final shuffle or
 * sort sample.
 */
function withoutAuxiliaryPasses(job: CompiledPass): CompiledPass {
  return {
    ...job,
    links: { ...job.links, join: undefined, finalShuffle: undefined, sample: undefined },
  };
}

function jobMismatch(message: string): LispingError {
  return new LispingError('LISPING_E_REPLAY_MISMATCH', message, {
    hint: 'Restore the job file, or pass `--anyway`.',
  });
}

function assertSameProtocol(record: ReplayRecord, fingerprint: string): void {
  if (record.fingerprint === fingerprint) return;
  throw new LispingError(
    'LISPING_E_REPLAY_MISMATCH',
    `The replay id was created by another version of Lisping (protocol ${record.fingerprint}, this is ${fingerprint})`,
    { hint: 'Use the Lisping version that recorded it, or pass `--anyway`.' },
  );
}

function assertSameProgram({ record, program }: Replay, actual: Evaluated): void {
  if (program.kind === 'job' && record.job?.hash !== actual.jobHash) {
    const message =
      record.job === null
        ? `The replay id was created with the built-in word count, not with ${program.path}`
        : `${program.path} differs from the job that created the replay id`;
    throw jobMismatch(message);
  }
}

function assertSameInputs(request: SimRequest, { record }: Replay, actual: PreparedInputs): void {
  if (record.inputs.length === 0) {
    if (request.inputs.length === 0) return;
    throw inputMismatch('The replay id was created without --input');
  }
  if (record.inputs.length !== actual.inputs.length) {
    throw inputMismatch(
      `Expected ${record.inputs.length} inputs for this replay id, got ${actual.inputs.length}`,
    );
  }
  record.inputs.forEach(({ hash }, index) => {
    const input = actual.inputs[index];
    if (input === undefined || contentHash(input.bytes) === hash) return;
    throw inputMismatch(`${input.path} differs from the input that created the replay id`);
  });
}
