// The options of `run()`, and their validation.
import { totalmem } from 'node:os';
import { assertKnownOptions, isJob, isPipeline, LispingError, requireInteger } from '@lisping/core';
import type { RunProgress } from './engine.ts';

/** The options of `run()`. */
export interface RunOptions {
  /**
   * Files, directories, globs or comma-separated lists, local or in HDFS. `-` reads stdin. Omit it
   * for a job with a `source`.
   */
  readonly input?: string | readonly string[] | undefined;
  /** Reads the subdirectories of input directories, to any depth. [default: false] */
  readonly recursive?: boolean | undefined;
  /**
   * The output directory. It must not exist, unless `overwrite` is set. `-` writes the output to
   * stdout. Omit it to iterate over the results instead.
   */
  readonly output?: string | undefined;
  /** Replaces an existing output directory if it holds only job output. [default: false] */
  readonly overwrite?: boolean | undefined;
  /** Writes the parts as `part-00000.gz` and so on. It requires an output directory. */
  readonly compress?: 'gzip' | undefined;
  /** The number of reduce tasks. [default: the job's `reduces`, or 1] */
  readonly reduces?: number | undefined;
  /** The size of an input split in bytes. [default: the HDFS block size, or 128 MiB] */
  readonly splitBytes?: number | undefined;
  /** The values for `context.parameter()`. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The side files for `context.file()`: a local path or an HDFS URL for each name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /**
   * Environment variables for the tasks of a job file. On this machine, `TZ` must be the zone of
   * the calling process. [default: `{ TZ: 'UTC' }`]
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Fails with `LISPING_E_STRICT`, and leaves no output, if there are warnings. [default: false] */
  readonly strict?: boolean | undefined;
  /** `hadoop` reproduces Hadoop's order of values. [default: by map task, then emit order] */
  readonly valueOrder?: 'hadoop' | undefined;
  /** The number of threads for a job file. [default: the available cores] */
  readonly workers?: number | undefined;
  /** The limit for the buffers of all workers together, in MiB. [default: 512] */
  readonly maxMemory?: number | undefined;
  /** The NameNode's web address, for `hdfs://` input. [default: as for `lisping run`] */
  readonly nameNode?: string | undefined;
  /** Runs a job file on the cluster whose primary listens at this `HOST:PORT`. */
  readonly on?: string | undefined;
  /** The path of the file that holds the cluster's secret. Required with `on`. */
  readonly secretFile?: string | undefined;
  /**
   * Follows the job with this id and fetches its output, instead of submitting a new one. The code,
   * input and options must be those that the job was submitted with.
   */
  readonly attach?: string | undefined;
  /** The seconds to wait for a primary that has gone away during the run. [default: 600] */
  readonly reconnectTimeout?: number | undefined;
  /**
   * Writes an HTML report with a timeline of the attempts to this file, also if the job fails or is
   * interrupted. The result, or the error that is thrown, then has the property `report`.
   */
  readonly report?: string | undefined;
  /** Stops the run, cancels its job on a cluster, and removes its files. A job object stops only between tasks. */
  readonly signal?: AbortSignal | undefined;
  /** Called as tasks read their input and finish. */
  readonly onProgress?: ((progress: RunProgress) => void) | undefined;
  /** Receives messages about retries, a job that is stuck on a record, and waits for a cluster. */
  readonly onNotice?: ((message: string) => void) | undefined;
  /** Receives what a job file prints. [default: stdout, or stderr if `output` is `-`] */
  readonly jobOutput?: NodeJS.WritableStream | undefined;
}

const OPTION_NAMES = Object.keys({
  input: true,
  recursive: true,
  output: true,
  overwrite: true,
  compress: true,
  reduces: true,
  splitBytes: true,
  parameters: true,
  files: true,
  env: true,
  strict: true,
  valueOrder: true,
  workers: true,
  maxMemory: true,
  nameNode: true,
  on: true,
  secretFile: true,
  attach: true,
  reconnectTimeout: true,
  report: true,
  signal: true,
  onProgress: true,
  onNotice: true,
  jobOutput: true,
} satisfies Record<keyof RunOptions, true>);

/** Checks what the command line's flag parser would, since JavaScript callers can pass anything. */
export function validateOptions(job: unknown, options: RunOptions): void {
  if (typeof job !== 'string' && !isJob(job) && !isPipeline(job)) {
    throw new LispingError('LISPING_E_NOT_A_JOB', 'run() expects a job, a pipeline or a path', {
      hint: 'Pass the result of job() or pipeline(), or the path of a job file, as the first argument.',
    });
  }
  assertKnownOptions('run', options, { code: 'LISPING_E_USAGE', names: OPTION_NAMES });
  validateSharedOptions('run', options);
  const { output, report, valueOrder, workers, maxMemory } = options;
  if (output !== undefined && (typeof output !== 'string' || output === '')) {
    throw optionError(
      '"output" must be the path of a directory',
      "Pass a path, as in `{ output: 'out' }`, or omit it to iterate over the results.",
    );
  }
  if (report !== undefined && (typeof report !== 'string' || report === '')) {
    throw optionError('"report" must be the path of a file', "Pass a path such as 'run.html'.");
  }
  if (workers !== undefined) requireInteger('The run() option "workers"', workers, 1);
  if (maxMemory !== undefined && !(Number.isFinite(maxMemory) && maxMemory >= 1)) {
    throw optionError(
      `"maxMemory" must be a number of at least 1, got ${String(maxMemory)}`,
      'Pass a number of MiB.',
    );
  }
  const machineMiB = Math.floor(totalmem() / 2 ** 20);
  if (maxMemory !== undefined && maxMemory > machineMiB) {
    const message = `The memory limit of ${maxMemory} MiB exceeds this machine's ${machineMiB} MiB`;
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: 'A number without a unit is in MiB, not bytes. For 2 GiB, pass 2048.',
    });
  }
  if (valueOrder !== undefined && valueOrder !== 'hadoop') {
    throw optionError(
      `"valueOrder" must be "hadoop", got ${String(valueOrder)}`,
      'Omit it for the default order.',
    );
  }
  if (typeof job !== 'string' && Object.keys(options.env ?? {}).some((name) => name !== 'TZ')) {
    throw optionError(
      '"env" requires a job file',
      'A job object shares the environment of your program. Set `process.env`, or pass the path of a job file.',
    );
  }
  validateCompress(options);
  validateClusterOptions(job, options);
}

type SharedOptions = Pick<
  RunOptions,
  'recursive' | 'compress' | 'reduces' | 'splitBytes' | 'files' | 'signal'
> & { readonly onProgress?: unknown; readonly onNotice?: unknown };

/** Checks the options that `run()` has in common with the other public functions. */
export function validateSharedOptions(owner: string, options: SharedOptions): void {
  const { compress, reduces, splitBytes } = options;
  const invalid = (problem: string, hint: string): LispingError =>
    optionError(problem, hint, owner);
  for (const name of ['onProgress', 'onNotice'] as const) {
    if (options[name] === undefined || typeof options[name] === 'function') continue;
    throw invalid(`"${name}" must be a function`, 'Pass a callback, or omit the option.');
  }
  if (options.recursive !== undefined && typeof options.recursive !== 'boolean') {
    throw invalid('"recursive" must be a boolean', 'Pass true, or omit the option.');
  }
  if (options.signal !== undefined && !(options.signal instanceof AbortSignal)) {
    throw invalid('"signal" must be an AbortSignal', 'Pass the `signal` of an AbortController.');
  }
  if (options.files !== undefined && !isRecordOfStrings(options.files)) {
    throw invalid('"files" must map names to paths', "Pass `{ files: { names: 'names.json' } }`.");
  }
  if (reduces !== undefined) requireInteger(`The ${owner}() option "reduces"`, reduces, 0);
  if (splitBytes !== undefined) requireInteger(`The ${owner}() option "splitBytes"`, splitBytes, 1);
  if (compress !== undefined && compress !== 'gzip') {
    throw invalid(
      `"compress" must be "gzip", got ${String(compress)}`,
      'Omit it for uncompressed output.',
    );
  }
}

function validateCompress({ compress, output }: RunOptions): void {
  if (compress === undefined) return;
  if (output === undefined || output === '-') {
    throw new LispingError('LISPING_E_USAGE', '--compress requires an output directory', {
      hint: 'Pass `--output DIR`, or pipe the output through gzip.',
    });
  }
}

/** The options that apply only to the local engine, and what to do instead. */
const LOCAL_ONLY = {
  workers: 'Remove it. `lisping replica --slots` sets the number of tasks that a machine runs.',
  maxMemory: 'Remove it. `lisping replica --task-memory` limits the memory of a task.',
  valueOrder: 'Remove it, or run the job locally. Set `sortValues` in the job for a fixed order.',
} as const;

/** These messages name flags, as for `input`. The options have the same names in camel case. */
function validateClusterOptions(job: unknown, options: RunOptions): void {
  const refuse = (message: string, hint: string): never => {
    throw new LispingError('LISPING_E_USAGE', message, { hint });
  };
  for (const name of ['on', 'secretFile', 'attach', 'reconnectTimeout'] as const) {
    if (options[name] === undefined) continue;
    if (name === 'reconnectTimeout') requireInteger(`The run() option "${name}"`, options[name], 1);
    else if (typeof options[name] !== 'string') {
      throw optionError(`"${name}" must be a string`, 'Pass a string, or omit the option.');
    }
    if (options.on === undefined) {
      refuse(
        `${flagOf(name)} requires --on`,
        "Pass the primary's address with `--on HOST:PORT`, or remove it to run locally.",
      );
    }
  }
  if (options.on === undefined) return;
  if (options.secretFile === undefined) {
    refuse('--on requires --secret-file', "Pass a copy of the primary's secret file.");
  }
  if (typeof job !== 'string') {
    refuse('A job object cannot run on a cluster', 'Pass the path of a job file that exports it.');
  }
  for (const name of ['workers', 'maxMemory', 'valueOrder'] as const) {
    if (options[name] !== undefined)
      refuse(`Cannot use ${flagOf(name)} with --on`, LOCAL_ONLY[name]);
  }
}

/** Returns whether `value` is a plain object whose values are all strings. */
export function isRecordOfStrings(value: unknown): boolean {
  return (
    Object.prototype.toString.call(value) === '[object Object]' &&
    Object.values(value as object).every((item) => typeof item === 'string')
  );
}

function flagOf(option: keyof RunOptions): string {
  return `--${option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function optionError(problem: string, hint: string, owner = 'run'): LispingError {
  return new LispingError('LISPING_E_USAGE', `The ${owner}() option ${problem}`, { hint });
}
