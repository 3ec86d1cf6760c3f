// Typed oclif flags and arguments. A parser's error names the flag, the value and what is allowed.
import { usageError } from '@lisping/core';
import { Args, Flags } from '@oclif/core';
import { parseServerUrls } from '../api/options/server-url.ts';
import { parseSize } from './size.ts';
import { InvalidFlagValue } from './parse-errors.ts';

/** Adapts a parser that returns undefined for invalid input to oclif's `parse` option. */
export function parser<T>(expected: string, parse: (input: string) => T | undefined) {
  return async (input: string, _context: unknown, { name }: { name: string }): Promise<T> => {
    const value = parse(input);
    if (value === undefined) throw new InvalidFlagValue(name, input, expected);
    return value;
  };
}

/** Options for a repeatable flag. A greedy flag would consume the arguments that follow it. */
export const REPEATABLE = { multiple: true, multipleNonGreedy: true } as const;

/** A string that must not be empty. An empty value usually means that a shell variable is unset. */
export const nonEmptyFlag = Flags.custom<string>({
  parse: parser('a non-empty value', (input) => (input === '' ? undefined : input)),
});

export const integerFlag = Flags.custom<number, { min: number; max: number }>({
  // oclif would print the default before the summary. Our summaries all end with it instead.
  defaultHelp: async () => undefined,
  parse: async (input, _context, { name, min, max }) => {
    const value = Number(input);
    if (/^\d+$/.test(input) && value >= min && value <= max) return value;
    throw new InvalidFlagValue(name, input, `an integer from ${min} to ${max}`);
  },
});

/** A positive number of bytes, with an optional unit. */
export const sizeFlag = Flags.custom<number>({
  helpValue: 'SIZE',
  parse: parser('a positive size such as 4096, 64KB or 128MB', parseSize),
});

/** A size, or 0 to turn something off. */
export const sizeOrZeroFlag = Flags.custom<number>({
  helpValue: 'SIZE',
  parse: parser('0, or a size such as 4096, 64KB or 128MB', (input) =>
    input === '0' ? 0 : parseSize(input),
  ),
});

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600 };

/** A positive duration in seconds, given as a plain number of seconds or with a unit. */
export const durationFlag = Flags.custom<number>({
  helpValue: 'TIME',
  parse: parser('a duration such as 30s or 5m', (input) => {
    const [, amount, unit = 's'] = /^(\d+(?:\.\d+)?)(ms|s|m|h)?$/.exec(input) ?? [];
    const seconds = Number(amount) * (SECONDS_PER_UNIT[unit] ?? 1);
    return seconds > 0 ? seconds : undefined;
  }),
});

const MIB = 1024 * 1024;

/** An amount of memory in MiB, given as a plain number of MiB or as a size with a unit. */
export const memoryFlag = Flags.custom<number>({
  helpValue: 'MB',
  parse: parser('a number of MiB, or a size of at least 1MB such as 2GB', (input) => {
    const bytes = parseSize(/\d$/.test(input) ? `${input}MiB` : input) ?? 0;
    return bytes >= MIB ? bytes / MIB : undefined;
  }),
});

export const probabilityFlag = Flags.custom<number>({
  helpValue: 'P',
  // Number() alone would also accept the empty string, whitespace and hexadecimal.
  parse: parser('a number from 0 to 1', (input) =>
    /^(\d+\.?\d*|\.\d+)(e-?\d+)?$/i.test(input) && Number(input) <= 1 ? Number(input) : undefined,
  ),
});

/** Base URLs of HTTP servers, separated by commas. Trailing slashes are removed. */
export const serverUrlsFlag = Flags.custom<string>({
  helpValue: 'URL',
  parse: async (input, _context, { name }) => {
    const urls = parseServerUrls(input);
    if (urls !== undefined) return urls;
    // Imported on demand, because every command loads this module.
    const { redactUrl } = await import('@lisping/storage/hdfs');
    const expected =
      'http://HOST:PORT of the server itself. A gateway with a path or a password, such as Knox, is not supported';
    throw new InvalidFlagValue(name, redactUrl(input), expected);
  },
});

export type NameValue = {
  readonly name: string;
  readonly value: string;
};

export const nameValueFlag = Flags.custom<NameValue>({
  helpValue: 'NAME=VALUE',
  parse: parser('NAME=VALUE', (input) => {
    const equals = input.indexOf('=');
    if (equals < 1) return undefined;
    return { name: input.slice(0, equals), value: input.slice(equals + 1) };
  }),
});

/**
 * Collects the values of a repeated NAME=VALUE flag.
 *
 * @throws LISPING_E_USAGE if a name is repeated.
 */
export function toRecord(flag: string, pairs: readonly NameValue[] = []): Record<string, string> {
  const record: Record<string, string> = {};
  for (const { name, value } of pairs) {
    if (Object.hasOwn(record, name)) {
      throw usageError(`Duplicate --${flag} "${name}"`, 'Pass each name only once.');
    }
    record[name] = value;
  }
  return record;
}

/** A positional argument. Without `ignoreStdin`, oclif would read a missing one from stdin. */
export const stringArg = Args.custom<string>({ ignoreStdin: true });

/** A path argument of `lisping hdfs`. An empty path must not resolve to the home directory. */
export const hdfsArg = Args.custom<string>({
  ignoreStdin: true,
  parse: async (input) => {
    if (input !== '') return input;
    throw usageError('A path argument is empty', 'Check for an unset shell variable.');
  },
});
