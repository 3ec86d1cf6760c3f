// Converts between command lines and the requests that the simulation worker takes.
import { shellQuote } from '@lisping/core';
import { planOutput } from '@lisping/runtime';
import { assertTestFileIsNew, decodeReplayId } from '@lisping/testing';
import type { ReplayRecord, SimRequest } from '@lisping/testing';
import { simulationRequest } from '../../api/simulate/options.ts';
import type { ReplayFlags, SimFlags } from '../../flags/simulation.ts';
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

/** Builds the request for `lisping replay`. `movedTo` overrides the recorded job or workload path. */
export function replayRequest(
  id: string,
  movedTo: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): SimRequest {
  const record = decodeReplayId(id);
  const asTest = flags['as-test'] ?? null;
  if (asTest !== null) assertTestFileIsNew(asTest);
  return {
    ...requestFromRecord(record, flags.anyway),
    ...(record.workload === undefined
      ? { job: movedTo ?? record.job?.path ?? null }
      : { workload: movedTo ?? record.workload.path }),
    inputs: flags.input ?? [],
    recursive: flags.recursive,
    allChecks: flags.checks,
    asTest,
    ...validateTraceFiles(flags),
  };
}

/** Builds a request that runs a recorded schedule once, on a built-in job, and writes no files. */
export function requestFromRecord(record: ReplayRecord, anyway: boolean): SimRequest {
  const { generator, replicas, parameters, seed, memo, sample, pass, env } = record;
  const request = simulationRequest(null, {
    replicas,
    failRate: generator.kind === 'fail-rate' ? generator.rate : 0,
    reduces: record.reduces ?? undefined,
    splitBytes: record.splitBytes ?? undefined,
    parameters,
    files: Object.fromEntries(
      Object.entries(record.files ?? {}).map(([name, { path }]) => [name, path]),
    ),
    env,
    seed,
    memo,
    sample,
    pass,
    shrink: false,
  });
  return { ...request, variant: record.variant ?? null, replay: { record, anyway } };
}

/** Returns the `lisping sim` command line that repeats a request. */
export function simCommandLine(request: SimRequest): string {
  const { job, faults } = request;
  const words = ['lisping', 'sim'];
  const add = (flag: string, value: string | number | null): void => {
    if (value !== null) words.push(flag, String(value));
  };
  // A path that starts with a dash would be parsed as a flag.
  if (job !== null) words.push(job.startsWith('-') ? `./${job}` : job);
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
