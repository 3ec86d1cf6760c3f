// Converts the command lines of `lisping sim` and `lisping replay` to the options of a simulation.
import { LispingError, shellQuote, usageError } from '@lisping/core';
import {
  resolveSettings,
  settingsAsFlags,
  type RunSettings,
  type SettingFlag,
} from '@lisping/runtime/driver';
import {
  assertTestFileIsNew,
  decodeReplayId,
  envArgument,
  pathArgument,
  replayVariables,
  type SimProgram,
  type SimSubject,
} from '@lisping/sim/engine';
import type { SubjectOptions } from '../../api/simulate/simulation.ts';
import { defaultSeed } from '../../api/test-options.ts';
import { checkFlags } from '../../flags/check.ts';
import { toSettingOptions } from '../../flags/settings.ts';
import type { ReplayFlags, SimFlags } from '../../flags/sim.ts';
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
  const { faults = 'none', schedules, seed = defaultSeed() } = flags;
  const subject = programAt(job);
  const settings = resolveSettings(toSettingOptions(flags));
  const { trace, report } = validateTraceFiles(flags);
  const rerunCommand = simCommandLine(job, { ...flags, seed }, settings);
  const checkCommand = checkCommandLine(job, { ...flags, seed }, settings);
  return {
    invocation: {
      subject,
      settings,
      schedules,
      allChecks: flags.checks,
      rerunCommand,
      checkCommand,
    },
    options: {
      input: flags.input,
      settings,
      replicas: flags.replicas,
      failRate: flags['fail-rate'],
      latency: flags.latency,
      ...(faults !== 'none' && (faults === 'swarm' ? { faults } : { faultsFile: faults })),
      seed,
      schedules,
      workers: flags.workers,
      sample: flags.sample,
      keepGoing: flags['keep-going'],
      types: !flags['no-types'],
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

/**
 * Converts the arguments of `lisping replay`. The id supplies the options of the recorded run, but
 * the user must name the job `file`, so that an id from someone else cannot choose the code that
 * runs.
 */
export function replayCall(
  id: string,
  file: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): SimCall {
  const record = decodeReplayId(id);
  const recorded = record.job;
  if (file === undefined && recorded !== null) {
    // The hint asks the user to check the recorded path. One with invisible characters could
    // deceive, so it is omitted.
    const path = /^\P{C}+$/u.test(recorded.path) ? recorded.path : 'PROGRAM';
    let command = replayCommandLine(id, path, flags);
    for (const flag of ['as-test', 'trace', 'report'] as const)
      if (flags[flag] !== undefined) command += ` --${flag} ${shellQuote(flags[flag])}`;
    throw new LispingError('LISPING_E_NO_JOB', 'This replay id needs its job file', {
      hint: `The path below comes from the id, which can name any file. If it is your job, run:\n${command}`,
    });
  }
  const { anyway, 'as-test': asTest } = flags;
  if (asTest !== undefined) assertTestFileIsNew(asTest);
  const { env = {}, files = {}, recursive } = toSettingOptions(flags);
  const program = programAt(file);
  const subject: SimSubject = { kind: 'replay', program, record, anyway, files, asTest };
  const { trace, report } = validateTraceFiles(flags);
  const rerunCommand = replayCommandLine(id, file, flags);
  const { generator, replicas, latency, seed, memo, sample, pass } = record;
  const recordedFiles = Object.entries(record.files ?? {}).map(
    ([name, { path }]) => [name, path] as const,
  );
  const settings = resolveSettings({
    ...record,
    recursive: recursive ?? false,
    files: { ...Object.fromEntries(recordedFiles), ...files },
    env: replayVariables(record.env ?? {}, env),
  });
  return {
    invocation: { subject, settings, schedules: 1, allChecks: flags.checks, rerunCommand },
    options: {
      input: flags.input,
      nameNode: flags.namenode,
      settings,
      replicas,
      failRate: generator.kind === 'fail-rate' ? generator.rate : 0,
      latency,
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

/**
 * Returns the `lisping replay` command line with these arguments, without the flags that write
 * files.
 */
function replayCommandLine(
  id: string,
  file: string | undefined,
  flags: Omit<ReplayFlags, 'json'>,
): string {
  const words = ['lisping', 'replay', shellQuote(id)];
  if (file !== undefined) words.push(shellQuote(pathArgument(file)));
  for (const input of flags.input ?? []) words.push(...flagWords('input', input));
  words.push(...settingsAsFlags(resolveSettings(toSettingOptions(flags))).flatMap(settingWords));
  words.push(...flagWords('namenode', flags.namenode));
  if (flags.anyway) words.push('--anyway');
  return words.join(' ');
}

/** Returns the `lisping sim` command line with the flags that determine the verdict. */
function simCommandLine(
  job: string | undefined,
  flags: Omit<SimFlags, 'json'>,
  settings: RunSettings,
): string {
  const { replicas, faults, schedules } = flags;
  return commandLine('sim', job, flags, [
    ...flagWords('replicas', replicas),
    ...flagWords('fail-rate', flags['fail-rate'] === 0 ? undefined : flags['fail-rate']),
    ...flagWords('latency', flags.latency),
    ...flagWords('faults', faults === 'none' ? undefined : faults),
    ...flagWords('schedules', schedules === 1 ? undefined : schedules),
    ...(['no-types', 'no-memo', 'check-determinism'] as const).flatMap((flag) =>
      flagWords(flag, flags[flag]),
    ),
    ...settingsAsFlags(settings).flatMap(settingWords),
  ]);
}

/** Returns the `lisping check` command line that repeats the tests of the job's properties. */
function checkCommandLine(
  job: string | undefined,
  flags: Omit<SimFlags, 'json'>,
  settings: RunSettings,
): string {
  const accepted = settingsAsFlags(settings).filter(({ flag }) => flag in checkFlags);
  return commandLine('check', job, flags, ['--no-types', ...accepted.flatMap(settingWords)]);
}

/**
 * Returns a command line with the flags that `sim` and `check` share, and the command's `own`
 * words, which are quoted already.
 */
function commandLine(
  command: 'sim' | 'check',
  job: string | undefined,
  flags: Omit<SimFlags, 'json'>,
  own: readonly string[],
): string {
  const words = ['lisping', command];
  if (job !== undefined) words.push(shellQuote(pathArgument(job)));
  for (const input of flags.input ?? []) words.push(...flagWords('input', input));
  words.push(...flagWords('namenode', flags.namenode), ...own);
  for (const flag of ['sample', 'seed'] as const) words.push(...flagWords(flag, flags[flag]));
  return words.join(' ');
}

function settingWords({ flag, name, value }: SettingFlag): string[] {
  if (flag === 'env' && name !== undefined) return ['--env', envArgument(name, value ?? '')];
  return flagWords(flag, name === undefined ? (value ?? true) : `${name}=${value}`);
}

/** Returns a flag and its value, quoted for a shell. */
function flagWords(flag: string, value: string | number | boolean | undefined): string[] {
  if (value === undefined || value === false) return [];
  return value === true ? [`--${flag}`] : [`--${flag}`, shellQuote(String(value))];
}
