// The flags and arguments of the commands that run or use a live cluster.
import { usageError } from '@lisping/core';
import { Args, Flags } from '@oclif/core';
import { GLOBAL } from './groups.ts';
import { nonEmptyFlag, parser } from './types.ts';

function parseAddress(input: string): string | undefined {
  const port = /^(?:\[[\w:.%]+\]|[\w.-]+):(\d{1,5})$/.exec(input)?.[1];
  return Number(port) <= 65_535 ? input : undefined;
}

/** `HOST:PORT`, or `[IPV6]:PORT`. */
export const addressFlag = Flags.custom<string>({
  helpValue: 'HOST:PORT',
  parse: parser('HOST:PORT', parseAddress),
});

export const addressArg = Args.custom<string>({
  ignoreStdin: true,
  parse: async (input) => {
    if (parseAddress(input) !== undefined) return input;
    throw usageError(`Invalid address "${input}"`, 'Use HOST:PORT, such as 10.0.0.1:7070.');
  },
});

/** The options of `--secret-file`, for `nonEmptyFlag`. */
export const SECRET_FILE = {
  helpValue: 'FILE',
  summary: "File with the cluster's shared secret",
} as const;

export const secretFileFlag = nonEmptyFlag({ ...SECRET_FILE, required: true });

export function dataDirFlag(summary: string) {
  return nonEmptyFlag({ required: true, helpValue: 'DIR', summary });
}

/** Replaces the global `--json`, whose help promises a single object. */
export function jsonLinesFlag(summary = 'Log to stdout, one JSON object per line') {
  return Flags.boolean({ summary, ...GLOBAL });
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
