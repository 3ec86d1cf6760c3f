// Converts between command lines and the requests that the simulation worker takes.
import { LispingError, shellQuote } from '@lisping/core';
import { planOutput } from '@lisping/runtime';
import { assertTestFileIsNew, decodeReplayId, pathArgument } from '@lisping/testing';
import type { SimRequest } from '@lisping/testing';
import { simulationRequest } from '../../api/simulate/options.ts';
import type { ReplayFlags, SimFlags } from '../../flags/sim.ts';
import { toTaskOptions } from '../../flags/common.ts';
import { usageError } from '../../flags/usage-error.ts';
import { validateTraceFiles } from '../../report/trace-files.ts';

/** Builds the request for `lisping sim`, and validates the paths that it will write. */
export function simRequest(
  job: string | undefined,
  flags: Omit<SimFlags, 'json'>,
  workers: number,
): SimRequest {
  if (flags.compress !== undefined && flags.output === undefined) {
    throw usageError('--compress requires an output directory', 'Pass `--output DIR`.');
  }
  const { faults = 'none' } = flags;
  const request = simulationRequest(job ?? null, {
    input: flags.input,
    recursive: flags.recursive,
    replicas: flags.replicas,
    failRate: flags['fail-rate'],
    faults: faults === 'swarm' ? faults : undefined,
    reduces: flags.reduces,
    splitBytes: flags['split-bytes'],
    ...toTaskOptions(flags),
    strict: flags.strict,
    seed: flags.seed,
    schedules: flags.schedules,
    workers,
    sample: flags.sample,
    keepGoing: flags['keep-going'],
    memo: !flags['no-memo'],
    shrink: !flags['no-shrink'],
    checkDeterminism: flags['check-determinism'],
  });
  return {
    ...request,
    ...(faults !== 'none' && faults !== 'swarm' && { faults: { kind: 'file', path: faults } }),
    workload: flags.workload ?? null,
    allChecks: flags.checks,
    ...validateTraceFiles(flags),
    plan: flags.output === undefined ? null : planOutput(flags.output, null),
    compress: flags.compress,
  };
}

/** Builds the request for `lisping replay`. `file` is the job or workload file that the user named. */
export function replayRequest(
  id: string,
  file: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): SimRequest {
  const record = decodeReplayId(id);
  const recorded = record.workload ?? record.job;
  if (file === undefined && recorded !== null) {
    const kind = record.workload === undefined ? 'job' : 'workload';
    // A path with invisible characters could not be checked by reading it.
    const path = /^\P{C}+$/u.test(recorded.path) ? recorded.path : 'JOB';
    let command = replayCommandLine(id, path, flags);
    for (const flag of ['as-test', 'trace', 'report'] as const)
      if (flags[flag] !== undefined) command += ` --${flag} ${shellQuote(flags[flag])}`;
    throw new LispingError('LISPING_E_NO_JOB', `This replay id needs its ${kind} file`, {
      hint: `The path below comes from the id, which can name any file. If it is your ${kind}, run:\n${command}`,
    });
  }
  const asTest = flags['as-test'] ?? null;
  if (asTest !== null) assertTestFileIsNew(asTest);
  const { env, files } = toTaskOptions(flags);
  return {
    ...requestFromRecord({ record, anyway: flags.anyway, env, files }),
    ...(record.workload === undefined ? { job: file ?? null } : { workload: file ?? null }),
    inputs: flags.input ?? [],
    recursive: flags.recursive,
    allChecks: flags.checks,
    asTest,
    ...validateTraceFiles(flags),
  };
}

/** Builds a request that runs a recorded schedule once, on a built-in job, and writes no files. */
function requestFromRecord(replay: NonNullable<SimRequest['replay']>): SimRequest {
  const { record } = replay;
  const files = Object.entries(record.files ?? {}).map(([name, { path }]) => [name, path] as const);
  const { generator, replicas, parameters, seed, memo, sample, pass, env } = record;
  const request = simulationRequest(null, {
    replicas,
    failRate: generator.kind === 'fail-rate' ? generator.rate : 0,
    reduces: record.reduces ?? undefined,
    splitBytes: record.splitBytes ?? undefined,
    parameters,
    files: { ...Object.fromEntries(files), ...replay.files },
    env: { ...env, ...replay.env },
    seed,
    memo,
    sample,
    pass,
    shrink: false,
  });
  return { ...request, replay };
}

/** Returns the `lisping replay` command line with these arguments, without the flags that write files. */
export function replayCommandLine(
  id: string,
  file: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): string {
  const words = ['lisping', 'replay', id];
  if (file !== undefined) words.push(pathArgument(file));
  for (const input of flags.input ?? []) words.push('--input', input);
  if (flags.recursive) words.push('--recursive');
  for (const flag of ['file', 'env'] as const)
    for (const { name, value } of flags[flag] ?? []) words.push(`--${flag}`, `${name}=${value}`);
  if (flags.anyway) words.push('--anyway');
  return words.map(shellQuote).join(' ');
}

/** Returns the `lisping sim` command line that repeats a request. */
export function simCommandLine(request: SimRequest): string {
  const { job, faults } = request;
  const words = ['lisping', 'sim'];
  const add = (flag: string, value: string | number | null): void => {
    if (value !== null) words.push(flag, String(value));
  };
  if (job !== null) words.push(pathArgument(job));
  add('--workload', request.workload);
  for (const input of request.inputs) if (typeof input === 'string') add('--input', input);
  if (request.recursive) words.push('--recursive');
  add('--replicas', request.replicas);
  if (request.failRate > 0) add('--fail-rate', request.failRate);
  add('--reduces', request.reduces);
  add('--split-bytes', request.splitBytes);
  for (const [name, value] of Object.entries(request.parameters))
    add('--param', `${name}=${value}`);
  for (const [name, path] of Object.entries(request.files ?? {})) add('--file', `${name}=${path}`);
  for (const [name, value] of Object.entries(request.env)) add('--env', `${name}=${value}`);
  if (request.strict) words.push('--strict');
  if (faults.kind !== 'rate') add('--faults', faults.kind === 'file' ? faults.path : 'swarm');
  if (request.schedules > 1) add('--schedules', request.schedules);
  add('--sample', request.sample ?? null);
  if (!request.memo) words.push('--no-memo');
  if (request.checkDeterminism) words.push('--check-determinism');
  add('--seed', request.seed);
  return words.map(shellQuote).join(' ');
}
