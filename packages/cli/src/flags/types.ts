// Typed oclif arguments, and the flags of commands that have no public function. A parser's error
// names the flag, the value and what is allowed.
import { usageError } from '@lisping/core';
import { Args, Flags } from '@oclif/core';
import { integerSyntax, MEMORY, NON_EMPTY } from '../options/kinds.ts';
import type { Syntax } from '../options/option.ts';
import { InvalidFlagValue } from './parse-errors.ts';

/** Adapts a syntax to oclif's `parse` option. */
export function parser<T>({ parse, expected, isUrl }: Syntax<T>) {
  return async (input: string, _context: unknown, { name }: { name: string }): Promise<T> => {
    const value = parse(input);
    if (value !== undefined) return value;
    // Imported on demand, because every command loads this module.
    const shown = isUrl === true ? (await import('@lisping/storage/hdfs')).redactUrl(input) : input;
    throw new InvalidFlagValue(name, shown, expected);
  };
}

export const nonEmptyFlag = Flags.custom<string>({ parse: parser(NON_EMPTY) });

export const integerFlag = Flags.custom<number, { min: number; max: number }>({
  // oclif would print the default before the summary. Our summaries all end with it instead.
  defaultHelp: async () => undefined,
  parse: (input, context, flag) => parser(integerSyntax(flag.min, flag.max))(input, context, flag),
});

export const memoryFlag = Flags.custom<number>({ helpValue: 'MB', parse: parser(MEMORY) });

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
