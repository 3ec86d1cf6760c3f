// Checks the arguments of the public functions, since JavaScript callers can pass anything: first
// each option against its row, then the options that depend on each other.
import { inspect } from 'node:util';
import { assertKnownOptions, isProgram, LispingError, shorten, usageError } from '@lisping/core';
import { memoryLimit } from '@lisping/runtime/host';
import type { RunOptions } from '@lisping/runtime/local';
import { nameFlag, type Rule } from '../options/option.ts';
import { RUN, SUBMIT } from '../options/run.ts';
import { CHECK, SIMULATE } from '../options/testing.ts';
import type { CheckOptions } from './check/options.ts';
import type { SimulateOptions } from './simulate/options.ts';
import type { SubmitOptions } from './submit/options.ts';

/** The options that apply only to the local engine, and what to do instead. */
const LOCAL_ONLY = {
  workers: 'Remove it. `lisping replica --slots` sets the number of tasks that a machine runs.',
  maxMemory: 'Remove it. `lisping replica --task-memory` limits the memory of a task.',
} as const;

/**
 * Validates the arguments of `run()`. An error that the command line can also cause names the flag,
 * such as `--secret-file` for the option `secretFile`.
 */
export function validateRun(job: unknown, options: RunOptions): void {
  validateCall('run', job, options, RUN);
  const { maxMemory = 0, compress, output = '-' } = options;
  validateMaxMemory(maxMemory);
  if (compress !== undefined && output === '-') {
    throw usageError(
      '--compress requires an output directory',
      'Pass `--output DIR`, or pipe the output through gzip.',
    );
  }
  if (options.on !== undefined) return validateClusterRun(job, options);
  for (const name of ['secretFile', 'attach', 'reconnectTimeout'] as const) {
    if (options[name] === undefined) continue;
    throw usageError(
      `--${nameFlag(name, RUN[name])} requires --on`,
      "Pass the primary's address with `--on HOST:PORT`, or remove it to run locally.",
    );
  }
}

function validateMaxMemory(maxMemory: number): void {
  const { bytes, setBy } = memoryLimit();
  const limitMiB = Math.floor(bytes / 2 ** 20);
  if (maxMemory <= limitMiB) return;
  throw usageError(
    `The memory limit of ${maxMemory} MiB exceeds this ${setBy}'s ${limitMiB} MiB`,
    setBy === 'container'
      ? 'Remove --max-memory, whose default fits the container, or give the container more memory. A number without a unit is in MiB, not bytes.'
      : 'A number without a unit is in MiB, not bytes. For 2 GiB, pass 2048.',
  );
}

function validateClusterRun(job: unknown, options: RunOptions): void {
  if (options.secretFile === undefined) {
    throw usageError('--on requires --secret-file', "Pass a copy of the primary's secret file.");
  }
  if (typeof job !== 'string') {
    throw usageError(
      'A job object cannot run on a cluster',
      'Pass the path of a job file that exports it.',
    );
  }
  for (const name of ['workers', 'maxMemory'] as const) {
    if (options[name] === undefined) continue;
    throw usageError(`Cannot use --${nameFlag(name, RUN[name])} with --on`, LOCAL_ONLY[name]);
  }
}

export function validateSubmit(job: unknown, options: SubmitOptions | undefined): void {
  if (typeof job !== 'string') {
    throw new LispingError('LISPING_E_JOB_SHAPE', 'submit() expects the path of a job file', {
      hint: 'A job object cannot be sent to a cluster. Pass the path of a file that exports it.',
    });
  }
  validateCall('submit', job, options ?? {}, SUBMIT);
  if (options?.output !== undefined) return;
  throw usageError(
    'The submit() option "output" is required',
    "Pass the path of a new directory in HDFS, as in `{ output: 'out' }`.",
  );
}

export function validateCheck(job: unknown, options: CheckOptions): void {
  validateCall('check', job, options, CHECK);
  if (options.sample === undefined || options.timeLimit === undefined) return;
  throw usageError(
    'Cannot use --time-limit with --sample all',
    'Remove one of the two: `--sample all` reads the whole input, however long that takes.',
  );
}

export function validateSimulate(job: unknown, options: SimulateOptions): void {
  validateCall('simulate', job, options, SIMULATE);
  if (options.faults !== undefined && options.failRate !== undefined) {
    throw usageError(
      'The simulate() option "failRate" cannot be used with "faults"',
      'Both choose the faults to inject. Remove one of the two.',
    );
  }
  if (options.latency !== undefined) validateLatency(options);
  for (const name of ['knobs', 'allowFatalFaults'] as const) {
    if (options[name] === undefined || Array.isArray(options.faults)) continue;
    throw usageError(
      `The simulate() option "${name}" requires a list of "faults"`,
      'Pass a list, which may be empty, or omit the option.',
    );
  }
}

/** Rejects the options that would override `latency`. */
function validateLatency({ faults, knobs }: SimulateOptions): void {
  if (faults === 'swarm') {
    throw usageError(
      'The simulate() option "latency" cannot be used with the swarm',
      "The swarm draws its own latency for each schedule. Remove `latency`, or replace `faults: 'swarm'` by `failRate: 0.1`.",
    );
  }
  if (knobs?.latency !== undefined || knobs?.jitter !== undefined) {
    throw usageError(
      'The simulate() option "latency" cannot be used with the knobs "latency" and "jitter"',
      'Both set the latency of the network. Remove the option or the knobs.',
    );
  }
}

/**
 * Checks the kind of job, and each option against its row. `owner` is the public function's
 * name, for errors.
 */
function validateCall(
  owner: string,
  job: unknown,
  options: Pick<RunOptions, 'env'>,
  table: Readonly<Record<string, Rule<unknown>>>,
): void {
  if (typeof job !== 'string' && typeof job !== 'function' && !isProgram(job)) {
    const message = `${owner}() expects a job, a pipeline, a dataset or a path`;
    throw new LispingError('LISPING_E_JOB_SHAPE', message, {
      hint: 'Pass the result of job() or pipeline(), a dataset, or the path of a job file, as the first argument.',
    });
  }
  validateOptions(owner, options, table);
  if (typeof job !== 'string' && Object.keys(options.env ?? {}).some((name) => name !== 'TZ')) {
    throw usageError(
      `The ${owner}() option "env" requires a job file`,
      'A job object shares the environment of your program. Set `process.env`, or pass the path of a job file.',
    );
  }
}

export function validateOptions(
  owner: string,
  options: object,
  table: Readonly<Record<string, Rule<unknown>>>,
): void {
  assertKnownOptions(owner, options, { code: 'LISPING_E_USAGE', names: Object.keys(table) });
  for (const [name, { accepts, expected, example }] of Object.entries(table)) {
    const value: unknown = Reflect.get(options, name);
    if (value === undefined || accepts(value)) continue;
    throw usageError(
      `The ${owner}() option "${name}" must be ${expected}${describeGiven(value)}`,
      `Pass it as in \`{ ${name}: ${example} }\`.`,
    );
  }
}

/**
 * Returns ", got VALUE" for an error. It omits an object, since the members of `env` or
 * `parameters` may be secrets.
 */
function describeGiven(value: unknown): string {
  return typeof value === 'object' && value !== null ? '' : `, got ${shorten(inspect(value), 60)}`;
}
