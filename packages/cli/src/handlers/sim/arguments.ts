// Converts the command lines of `lisping sim` and `lisping replay` to the options of a simulation.
import { LispingError, shellQuote, usageError } from '@lisping/core';
import { changedSettings, resolveSettings } from '@lisping/runtime/driver';
import {
  assertTestFileIsNew,
  decodeReplayId,
  pathArgument,
  replayVariables,
  type SimProgram,
  type SimSubject,
} from '@lisping/sim/engine';
import type { SubjectOptions } from '../../api/simulate/simulation.ts';
import { defaultSeed } from '../../api/test-options.ts';
import type { FlagOptions } from '../../flags/from-table.ts';
import type { OptionTable } from '../../options/option.ts';
import { formatFlags } from '../../options/print.ts';
import { SETTINGS } from '../../options/shared.ts';
import { CHECK, REPLAY_COMMAND, SIM_COMMAND } from '../../options/testing.ts';
import type { Invocation } from '../../render/sim/invocation.ts';
import { validateTraceFiles } from '../../report/trace-files.ts';
import { quoteForRerun } from '../rerun.ts';

type SimFlags = FlagOptions<typeof SIM_COMMAND>;

/** A parsed command line, whose paths to write are valid. */
export interface SimCall {
  readonly invocation: Invocation;
  readonly options: Omit<SubjectOptions, 'onProgress'>;
  /** The file of `--report`. */
  readonly report: string | null;
}

export function simCall(job: string | undefined, flags: SimFlags): SimCall {
  rejectConflicts(flags);
  const { checks: allChecks = false, report: _, faults = 'none', ...others } = flags;
  const { replicas = 50, schedules = 1, seed = defaultSeed() } = flags;
  const settings = resolveSettings(flags);
  const { trace, report } = validateTraceFiles(flags);
  // A printed command ends with the settings, the sample and the seed.
  const { sample, seed: __, ...own } = withoutSettings(flags);
  const ending = [changedSettings(settings), { sample }, { seed }];
  const { input, nameNode } = flags;
  return {
    invocation: {
      subject: programAt(job),
      settings,
      schedules,
      allChecks,
      rerunCommand: formatCommand('sim', job, SIM_COMMAND, [{ ...own, replicas }, ...ending]),
      checkCommand: formatCommand('check', job, CHECK, [
        { input, nameNode, types: false },
        ...ending,
      ]),
    },
    options: {
      ...others,
      ...(faults !== 'none' && (faults === 'swarm' ? { faults } : { faultsFile: faults })),
      settings,
      replicas,
      seed,
      trace: trace ?? undefined,
    },
    report,
  };
}

/** Rejects flags that would be silently ignored. */
function rejectConflicts({ faults = 'none', failRate, latency, compress, output }: SimFlags): void {
  if (faults !== 'none' && failRate !== undefined) {
    throw usageError(
      '--fail-rate cannot be used with --faults',
      'Both choose the faults to inject. Remove one of the two.',
    );
  }
  if (faults === 'swarm' && latency !== undefined) {
    throw usageError(
      '--latency cannot be used with --faults swarm',
      'The swarm draws its own latency for each schedule. Remove --latency, or replace --faults swarm by --fail-rate 0.1.',
    );
  }
  if (compress !== undefined && output === undefined)
    throw usageError('--compress requires an output directory', 'Pass `--output DIR`.');
}

function withoutSettings(flags: SimFlags): Omit<SimFlags, keyof typeof SETTINGS> {
  return Object.fromEntries(Object.entries(flags).filter(([name]) => !(name in SETTINGS)));
}

/**
 * Converts the arguments of `lisping replay`. The id supplies the options of the recorded run, but
 * the user must name the job `file`, so that an id from someone else cannot choose the code that
 * runs.
 */
export function replayCall(
  id: string,
  file: string | undefined,
  flags: FlagOptions<typeof REPLAY_COMMAND>,
): SimCall {
  const record = decodeReplayId(id);
  const recorded = record.job;
  const {
    anyway = false,
    asTest,
    checks: allChecks = false,
    env = {},
    files = {},
    recursive = false,
  } = flags;
  // `env` is printed only if it differs from its default.
  const formatReplay = (path: string | undefined): string =>
    formatCommand(`replay ${shellQuote(id)}`, path, REPLAY_COMMAND, [
      { ...flags, env: undefined, ...changedSettings(resolveSettings(flags)) },
    ]);
  if (file === undefined && recorded !== null) {
    // The hint asks the user to check the recorded path. One with invisible characters could
    // deceive, so it is omitted.
    const path = /^\P{C}+$/u.test(recorded.path) ? recorded.path : 'PROGRAM';
    let command = formatReplay(path);
    for (const [flag, value] of Object.entries({
      'as-test': asTest,
      trace: flags.trace,
      report: flags.report,
    }))
      if (value !== undefined) command += ` --${flag} ${shellQuote(value)}`;
    throw new LispingError('LISPING_E_NO_JOB', 'This replay id needs its job file', {
      hint: `The path below comes from the id, which can name any file. If it is your job, run:\n${command}`,
    });
  }
  if (asTest !== undefined) assertTestFileIsNew(asTest);
  const program = programAt(file);
  const subject: SimSubject = { kind: 'replay', program, record, anyway, files, asTest };
  const { trace, report } = validateTraceFiles(flags);
  const rerunCommand = formatReplay(file);
  const { generator, replicas, latency, seed, memo, sample, pass } = record;
  const recordedFiles = Object.entries(record.files ?? {}).map(
    ([name, { path }]) => [name, path] as const,
  );
  const settings = resolveSettings({
    ...record,
    recursive,
    files: { ...Object.fromEntries(recordedFiles), ...files },
    env: replayVariables(record.env ?? {}, env),
  });
  return {
    invocation: { subject, settings, schedules: 1, allChecks, rerunCommand },
    options: {
      input: flags.input,
      nameNode: flags.nameNode,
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

/** Returns a command line with the flags of each group of options, one group after the other. */
function formatCommand(
  command: string,
  job: string | undefined,
  table: OptionTable,
  groups: readonly object[],
): string {
  const program = job === undefined ? [] : [shellQuote(pathArgument(job))];
  const flags = groups.flatMap((options) => formatFlags(table, options, quoteForRerun));
  return ['lisping', command, ...program, ...flags].join(' ');
}
