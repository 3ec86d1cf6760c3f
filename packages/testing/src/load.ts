// Loads the job and the inputs to simulate. For a replay, it also verifies that they match the
// hashes in the replay id.
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { enterEnvironment, jobEnvironment, type ReportReads } from '@lisping/bundle/environment';
import { sharedStateWarnings } from '@lisping/check';
import {
  BLOCK_BYTES_DEFAULT,
  LispingError,
  rejectInputsWithSource,
  type AnyJob,
} from '@lisping/core';
import {
  loadJob,
  type LoadedJob,
  localFiles,
  localSideFile,
  readWhole,
  type SourceLocator,
} from '@lisping/runtime';
import { referenceWorkload, type InputBytes } from '@lisping/sim';
import { protocolFingerprint } from './replay/fingerprint.ts';
import type { HashedFile, ReplayRecord } from './replay/record.ts';
import { recordedVariables } from './replay/variables.ts';
import { isRegularFile } from './files/regular-file.ts';
import { contentHash } from './files/content-hash.ts';
import type { SimRequest } from './messages.ts';
import { readWorkloadFile, type WorkloadFile } from './files/workload.ts';
import { embedsInput, programOf, replayOf, type Replay } from './subject.ts';

export interface LoadedSimulation {
  readonly jobs: readonly AnyJob[];
  readonly jobHash: string | null;
  /** Set for Lisping's own jobs, whose properties are known to hold. */
  readonly isBuiltIn?: boolean;
  /** Problems with the source files of a user's job. */
  readonly warnings?: LoadedJob['warnings'];
  readonly inputs: readonly InputBytes[];
  readonly splitBytes: number;
  /** The number of reduces that was requested, or `null` to use each job's own. */
  readonly reduces: number | null;
  readonly locator: SourceLocator | null;
  /** A workload model to simulate instead of `jobs`. */
  readonly workload: WorkloadFile | null;
  readonly fingerprint: string;
  /** The side files by name, with their paths as given. */
  readonly sideFiles: Readonly<Record<string, HashedFile>>;
  readonly reportReads: ReportReads;
  /** Loads a fresh instance of the job module. It is `null` for built-in jobs. */
  readonly loadAnew: (() => Promise<FreshJobs>) | null;
}

interface FreshJobs {
  readonly jobs: readonly AnyJob[];
  readonly locator: SourceLocator | null;
}

/** Also gives the calling thread the job's environment. */
export async function loadSimulation(request: SimRequest): Promise<LoadedSimulation> {
  const environment = jobEnvironment(request.env, process.env);
  const replay = replayOf(request.subject);
  const reportReads = enterEnvironment(process, environment, recordedVariables(replay));
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  const fingerprint = protocolFingerprint();
  if (replay !== undefined && !replay.anyway) assertSameProtocol(replay.record, fingerprint);
  const loaded = await load(request);
  if (replay !== undefined && !replay.anyway) assertSameFiles(request, replay, loaded);
  return { ...loaded, fingerprint, reportReads, sideFiles: sideFilesOf(request) };
}

/** Prepares job objects, which share their state and their environment with the calling thread. */
export function loadJobObjects(request: SimRequest, passes: readonly AnyJob[]): LoadedSimulation {
  const loaded = withInputs(request, passes);
  return {
    ...loaded,
    jobHash: null,
    locator: null,
    loadAnew: async () => ({ jobs: loaded.jobs, locator: null }),
    fingerprint: protocolFingerprint(),
    reportReads: (counters) => counters,
    sideFiles: sideFilesOf(request),
  };
}

/** Hashes the side files. A replay reads them at their recorded paths, unless the user names others. */
function sideFilesOf({ files = {}, subject }: SimRequest): Record<string, HashedFile> {
  const replay = replayOf(subject);
  return Object.fromEntries(
    Object.entries(files).map(([name, path]) => {
      const hash = contentHash(readFileSync(localSideFile(name, path).path));
      if (replay === undefined || replay.record.files?.[name]?.hash === hash)
        return [name, { path, hash }];
      if (!Object.hasOwn(replay.files, name))
        throw recordedFileMismatch(path, `--file ${name}=PATH`);
      if (replay.anyway) return [name, { path, hash }];
      throw inputMismatch(`${path} differs from the side file that created the replay id`);
    }),
  );
}

type Loaded = Omit<LoadedSimulation, 'fingerprint' | 'reportReads' | 'sideFiles'>;

async function load(request: SimRequest): Promise<Loaded> {
  const program = programOf(request.subject);
  switch (program.kind) {
    case 'job':
      return await loadUserJob(request, program.path);
    case 'built-in':
      return loadReference(request);
    case 'workload':
      return loadWorkload(program.path);
  }
}

function loadWorkload(path: string): Loaded {
  const workload = readWorkloadFile(path);
  return {
    jobs: [],
    jobHash: null,
    inputs: [],
    splitBytes: BLOCK_BYTES_DEFAULT,
    reduces: null,
    locator: null,
    workload,
    loadAnew: null,
  };
}

function loadReference(request: SimRequest): Loaded {
  const reference = referenceWorkload();
  const own = request.inputs.length > 0 || replayOf(request.subject)?.record.inputs.length;
  return {
    jobs: [reference.job],
    isBuiltIn: true,
    jobHash: null,
    inputs: own ? inputsOf(request) : reference.inputs,
    splitBytes: request.splitBytes ?? (own ? BLOCK_BYTES_DEFAULT : reference.splitBytes),
    reduces: request.reduces ?? reference.reduces,
    locator: null,
    workload: null,
    loadAnew: null,
  };
}

async function loadUserJob(request: SimRequest, path: string): Promise<Loaded> {
  const loaded = await loadJob(path, request.running);
  const { hash, reload } = loaded;
  // As in a real run, each task gets its own module-level variables.
  const isolated = await loaded.isolate();
  const warnings = [...loaded.warnings];
  if (isolated === null) warnings.push(...sharedStateWarnings(path, loaded.jobs));
  const { jobs: passes, locator: ofTasks } = isolated ?? loaded;
  // Top-level code has run in the first import too, so that is where it first read the environment.
  const locator: SourceLocator = {
    find: (error) => ofTasks.find(error) ?? loaded.locator.find(error),
  };
  const loadAnew = async (): Promise<FreshJobs> => ({
    jobs: passesOf(request, isolated?.jobs ?? (await reload())),
    locator: isolated?.locator ?? null,
  });
  return {
    ...withInputs(request, passes),
    jobHash: hash.slice(0, 16),
    warnings,
    locator,
    loadAnew,
  };
}

function withInputs(
  request: SimRequest,
  passes: readonly AnyJob[],
): Pick<Loaded, 'jobs' | 'inputs' | 'splitBytes' | 'reduces' | 'workload'> {
  const jobs = passesOf(request, passes);
  const inputs = inputsOf(request);
  rejectInputsWithSource(jobs[0], inputs.length);
  const splitBytes = request.splitBytes ?? BLOCK_BYTES_DEFAULT;
  return { jobs, inputs, splitBytes, reduces: request.reduces, workload: null };
}

/** Selects the passes to run. The replay of a shrunk schedule runs only one. */
function passesOf({ pass, subject }: SimRequest, jobs: readonly AnyJob[]): readonly AnyJob[] {
  if (pass === undefined) return jobs;
  const only = jobs.slice(pass, pass + 1);
  if (only.length === 1) return only;
  if (subject.kind !== 'replay') {
    throw new LispingError('LISPING_E_USAGE', `The job has no pass with the index ${pass}`, {
      hint: `Set "pass" to at most ${jobs.length - 1}, or omit it to run every pass.`,
    });
  }
  throw new LispingError(
    'LISPING_E_REPLAY_JOB',
    `The replay id is for pass ${pass + 1}, but the job has only ${jobs.length}`,
  );
}

/** Reads the inputs. Paths from `--input` need expanding; those in a replay id are already files. */
function inputsOf({ inputs, recursive, subject }: SimRequest): InputBytes[] {
  const replay = replayOf(subject);
  if (inputs.length > 0 && embedsInput(subject) && !replay?.anyway) {
    throw new LispingError(
      'LISPING_E_USAGE',
      'The replay id already contains its minimized input',
      {
        hint: 'Omit --input.',
      },
    );
  }
  if (inputs.length > 0 || replay === undefined) {
    const read = (paths: readonly string[]): InputBytes[] =>
      localFiles.resolve(paths, { recursive }).map(({ path }) => readWhole(path));
    if (inputs.every((input) => typeof input === 'string')) return read(inputs);
    return inputs.flatMap((input) => (typeof input === 'string' ? read([input]) : [input]));
  }
  return replay.record.inputs.map(({ path, hash, content }) =>
    content === undefined ? recordedInput(path, hash) : { path, bytes: bytesIn(content) },
  );
}

function recordedInput(path: string, hash: string): InputBytes {
  if (!isRegularFile(path)) {
    const message = `The replay id names the input ${JSON.stringify(path)}, which is missing or not a regular file`;
    throw new LispingError('LISPING_E_INPUT_MISSING', message, {
      hint: 'Run the command in the directory where the id was created, or pass `--input PATH`.',
    });
  }
  const input = readWhole(path);
  if (contentHash(input.bytes) !== hash) throw recordedFileMismatch(path, '--input PATH');
  return input;
}

/**
 * `--anyway` does not cover a path from an id, or the id could copy any local file into a failure
 * or a test. The author of an id with the right hash already knows the file's content.
 */
function recordedFileMismatch(path: string, flag: string): LispingError {
  const message = `The replay id names the file ${JSON.stringify(path)}, whose content differs from the recorded one`;
  return new LispingError('LISPING_E_REPLAY_INPUT', message, {
    hint: `Restore the file. To replay with other content, name the file yourself: \`${flag} --anyway\`.`,
  });
}

function bytesIn(base64: string): Uint8Array {
  return new Uint8Array(Buffer.from(base64, 'base64'));
}

function assertSameProtocol(record: ReplayRecord, fingerprint: string): void {
  if (record.fingerprint === fingerprint) return;
  throw new LispingError(
    'LISPING_E_REPLAY_PROTOCOL',
    `The replay id was created by another version of Lisping (protocol ${record.fingerprint}, this is ${fingerprint})`,
  );
}

function assertSameFiles(request: SimRequest, { record, program }: Replay, actual: Loaded): void {
  if (program.kind === 'job' && record.job?.hash !== actual.jobHash) {
    const message =
      record.job === null
        ? `The replay id was created with the built-in word count, not with ${program.path}`
        : `${program.path} differs from the job that created the replay id`;
    throw new LispingError('LISPING_E_REPLAY_JOB', message);
  }
  if (program.kind === 'workload' && record.workload?.hash !== actual.workload?.hash) {
    throw inputMismatch(`${program.path} differs from the workload that created the replay id`);
  }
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

function inputMismatch(message: string): LispingError {
  return new LispingError('LISPING_E_REPLAY_INPUT', message);
}
