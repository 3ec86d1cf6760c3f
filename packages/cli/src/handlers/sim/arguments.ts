// Converts the command lines of `lisping sim` and `lisping replay` to the options of a simulation.
import { LispingError, shellQuote } from '@lisping/core';
import {
  assertTestFileIsNew,
  decodeReplayId,
  pathArgument,
  type SimProgram,
  type SimSubject,
} from '@lisping/testing';
import type { SubjectOptions } from '../../api/simulate/simulation.ts';
import { randomSeed } from '../../api/test-options.ts';
import type { ReplayFlags, SimFlags } from '../../flags/sim.ts';
import { toTaskOptions } from '../../flags/common.ts';
import { usageError } from '../../usage-error.ts';
import type { Invocation } from '../../render/sim/invocation.ts';
import { validateTraceFiles } from '../../report/trace-files.ts';

/** A parsed command line, whose paths to write are valid. */
export interface SimCall {
  readonly invocation: Invocation;
  readonly options: Omit<SubjectOptions, 'onProgress'>;
  /** The file of `--report`. */
  readonly report: string | null;
}

export function simCall(job: string | undefined, flags: Omit<SimFlags, 'json'>): SimCall {
  if (flags.compress !== undefined && flags.output === undefined) {
    throw usageError('--compress requires an output directory', 'Pass `--output DIR`.');
  }
  const { faults = 'none', schedules, seed = randomSeed() } = flags;
  const subject = programAt(job);
  const taskOptions = toTaskOptions(flags);
  const { trace, report } = validateTraceFiles(flags);
  const rerunCommand = simCommandLine(job, { ...flags, seed });
  const checkCommand = commandLine('check', job, { ...flags, seed }, ['--no-types']);
  const { env } = taskOptions;
  return {
    invocation: { subject, env, schedules, allChecks: flags.checks, rerunCommand, checkCommand },
    options: {
      input: flags.input,
      recursive: flags.recursive,
      replicas: flags.replicas,
      failRate: flags['fail-rate'],
      ...(faults !== 'none' && (faults === 'swarm' ? { faults } : { faultsFile: faults })),
      reduces: flags.reduces,
      parts: flags.parts,
      splitBytes: flags['split-bytes'],
      ...taskOptions,
      strict: flags.strict,
      seed,
      schedules,
      workers: flags.workers,
      sample: flags.sample,
      keepGoing: flags['keep-going'],
      memo: !flags['no-memo'],
      shrink: !flags['no-shrink'],
      checkDeterminism: flags['check-determinism'],
      trace: trace ?? undefined,
      output: flags.output,
      nameNode: flags.namenode,
      compress: flags.compress,
    },
    report,
  };
}

/** `file` is the job file that the user named. */
export function replayCall(
  id: string,
  file: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): SimCall {
  const record = decodeReplayId(id);
  const recorded = record.job;
  if (file === undefined && recorded !== null) {
    // A path with invisible characters could not be checked by reading it.
    const path = /^\P{C}+$/u.test(recorded.path) ? recorded.path : 'JOB';
    let command = replayCommandLine(id, path, flags);
    for (const flag of ['as-test', 'trace', 'report'] as const)
      if (flags[flag] !== undefined) command += ` --${flag} ${shellQuote(flags[flag])}`;
    throw new LispingError('LISPING_E_NO_JOB', 'This replay id needs its job file', {
      hint: `The path below comes from the id, which can name any file. If it is your job, run:\n${command}`,
    });
  }
  const { anyway, 'as-test': asTest } = flags;
  if (asTest !== undefined) assertTestFileIsNew(asTest);
  const { env, files } = toTaskOptions(flags);
  const program = programAt(file);
  const subject: SimSubject = { kind: 'replay', program, record, anyway, env, files, asTest };
  const { trace, report } = validateTraceFiles(flags);
  const rerunCommand = replayCommandLine(id, file, flags);
  const { generator, replicas, parameters, optimize, seed, memo, sample, pass } = record;
  const recordedFiles = Object.entries(record.files ?? {}).map(
    ([name, { path }]) => [name, path] as const,
  );
  return {
    invocation: { subject, env, schedules: 1, allChecks: flags.checks, rerunCommand },
    options: {
      input: flags.input,
      nameNode: flags.namenode,
      recursive: flags.recursive,
      replicas,
      failRate: generator.kind === 'fail-rate' ? generator.rate : 0,
      reduces: record.reduces ?? undefined,
      parts: record.parts,
      splitBytes: record.splitBytes ?? undefined,
      parameters,
      optimize,
      files: { ...Object.fromEntries(recordedFiles), ...files },
      env: { ...record.env, ...env },
      seed,
      memo,
      sample,
      pass,
      shrink: false,
      trace: trace ?? undefined,
    },
    report,
  };
}

function programAt(path: string | undefined): SimProgram {
  if (path === undefined) return { kind: 'built-in' };
  return { kind: 'job', path };
}

/** Returns the `lisping replay` command line with these arguments, without the flags that write files. */
function replayCommandLine(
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
  if (flags.namenode !== undefined) words.push('--namenode', flags.namenode);
  if (flags.anyway) words.push('--anyway');
  return words.map(shellQuote).join(' ');
}

/** Returns the `lisping sim` command line with the flags that determine the verdict. */
function simCommandLine(job: string | undefined, flags: Omit<SimFlags, 'json'>): string {
  const { replicas, parts, faults, schedules } = flags;
  return commandLine('sim', job, flags, [
    ...flagWords('replicas', replicas),
    ...flagWords('fail-rate', flags['fail-rate'] === 0 ? undefined : flags['fail-rate']),
    ...flagWords('parts', parts),
    ...flagWords('split-bytes', flags['split-bytes']),
    ...flagWords('faults', faults === 'none' ? undefined : faults),
    ...flagWords('schedules', schedules === 1 ? undefined : schedules),
    ...(['no-memo', 'check-determinism'] as const).flatMap((flag) => flagWords(flag, flags[flag])),
  ]);
}

/** Returns a command line with the flags that `sim` and `check` share, and the command's `own` words. */
function commandLine(
  command: 'sim' | 'check',
  job: string | undefined,
  flags: Omit<SimFlags, 'json'>,
  own: readonly string[],
): string {
  const words = ['lisping', command];
  if (job !== undefined) words.push(pathArgument(job));
  for (const input of flags.input ?? []) words.push('--input', input);
  for (const flag of ['recursive', 'namenode'] as const)
    words.push(...flagWords(flag, flags[flag]));
  words.push(...own, ...flagWords('reduces', flags.reduces));
  for (const flag of ['param', 'file', 'env'] as const)
    for (const { name, value } of flags[flag] ?? []) words.push(`--${flag}`, `${name}=${value}`);
  for (const flag of ['strict', 'sample', 'no-optimize', 'seed'] as const)
    words.push(...flagWords(flag, flags[flag]));
  return words.map(shellQuote).join(' ');
}

function flagWords(flag: string, value: string | number | boolean | undefined): string[] {
  if (value === undefined || value === false) return [];
  return value === true ? [`--${flag}`] : [`--${flag}`, String(value)];
}
