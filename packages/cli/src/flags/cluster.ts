// The flags and arguments of the commands that run or use a live cluster.
import { usageError } from '@lisping/core';
import { Args, Flags } from '@oclif/core';
import { ADDRESS } from '../options/kinds.ts';
import { RUN } from '../options/run.ts';
import { nonEmptyFlag, parser } from './types.ts';

export const addressFlag = Flags.custom<string>({ helpValue: 'HOST:PORT', parse: parser(ADDRESS) });

export const addressArg = Args.custom<string>({
  ignoreStdin: true,
  parse: async (input) => {
    if (ADDRESS.parse(input) !== undefined) return input;
    throw usageError(`Invalid address "${input}"`, 'Use HOST:PORT, such as 10.0.0.1:7070.');
  },
});

/** The options of `--secret-file`, for `nonEmptyFlag`. */
export const SECRET_FILE = { helpValue: 'FILE', summary: RUN.secretFile.summary } as const;

export const secretFileFlag = nonEmptyFlag({ ...SECRET_FILE, required: true });

export function dataDirFlag(summary: string) {
  return nonEmptyFlag({ required: true, helpValue: 'DIR', summary });
}

/** Replaces the global `--json`, whose help promises a single object. */
export function jsonLinesFlag(summary = 'Log to stdout, one JSON object per line') {
  return Flags.boolean({ summary, helpGroup: 'GLOBAL' });
}

export const logLevelFlag = Flags.option({ options: ['debug', 'info', 'warn', 'error'] as const })({
  helpValue: 'debug|info|warn|error',
  summary: 'Least severe level to log [default: info]',
});

/** The defaults of `lisping replica`, which also apply to `lisping primary --local-replicas`. */
export const REPLICA_DEFAULTS = {
  taskMemoryMiB: 1024,
  taskTimeoutSeconds: 600,
  drainTimeoutSeconds: 30,
} as const;
