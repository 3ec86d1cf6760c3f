// The flags for the settings of a run, and their conversion to the options of the public functions.
import { MAX_PARTS } from '@lisping/core';
import type { SettingOptions } from '@lisping/runtime/driver';
import { Flags, type Interfaces } from '@oclif/core';
import { INPUT, OUTPUT, PROGRAM, TUNING } from './groups.ts';
import { integerFlag, nameValueFlag, REPEATABLE, sizeFlag, toRecord } from './types.ts';

/** The flags that configure a job, wherever it runs. */
export const settingFlags = {
  recursive: Flags.boolean({
    ...INPUT,
    summary: 'Also read the subdirectories of input directories, to any depth',
  }),
  reduces: integerFlag({
    ...TUNING,
    min: 0,
    max: MAX_PARTS,
    helpValue: 'R',
    summary:
      'Number of reduce tasks in each pass, and so of parts, unless the program sets its own [default: 1, or for a dataset one per 256 MiB that the pass reads, up to 1,000, and more for a small output]',
  }),
  parts: integerFlag({
    ...OUTPUT,
    min: 1,
    max: MAX_PARTS,
    helpValue: 'N',
    summary:
      "Number of parts of a dataset's output, whatever its other passes have [default: 1, 2, 4, 8 or 16 for up to 64 MiB of rows each, then one per 256 MiB up to 1,000, and then per GiB]",
  }),
  'split-bytes': sizeFlag({
    ...TUNING,
    summary:
      'Input split size, in bytes or with a unit: KB, MB, GB and TB are powers of 1,024, like KiB and MiB [default: 128 MiB; for a job() in HDFS, the block size; a dataset may choose less if its output stays the same]',
  }),
  param: nameValueFlag({
    ...PROGRAM,
    ...REPEATABLE,
    summary: 'Set a value for context.parameter(NAME)',
  }),
  file: nameValueFlag({
    ...PROGRAM,
    ...REPEATABLE,
    helpValue: 'NAME=PATH',
    summary: 'Ship a side file to every task, for sideFile(NAME) or context.file(NAME)',
  }),
  env: nameValueFlag({
    ...PROGRAM,
    ...REPEATABLE,
    summary: 'Set an environment variable for the tasks [default: TZ=UTC]',
  }),
  'no-optimize': Flags.boolean({
    ...TUNING,
    summary:
      'Read all columns, rows and partitions of a dataset, and shuffle every join that does not ask for a broadcast',
  }),
  strict: Flags.boolean({
    ...PROGRAM,
    summary: 'Also fail, and write no output, if a warning only says that the output may be wrong',
  }),
  allow: Flags.string({
    ...PROGRAM,
    ...REPEATABLE,
    helpValue: 'CODE[:INPUT]',
    summary:
      'Accept the warning with this code, so that it does not stop a run, or fail --strict or a test. With :INPUT, lift a stop for that input only',
  }),
};

/**
 * Converts those of the flags that a command has. The compiler requires a member for each setting.
 */
export function toSettingOptions(
  flags: Partial<Interfaces.InferredFlags<typeof settingFlags>>,
): SettingOptions {
  const options = {
    recursive: flags.recursive,
    reduces: flags.reduces,
    parts: flags.parts,
    splitBytes: flags['split-bytes'],
    parameters: toRecord('param', flags.param),
    files: toRecord('file', flags.file),
    env: toRecord('env', flags.env),
    optimize: !flags['no-optimize'],
    strict: flags.strict,
    allow: flags.allow,
  } satisfies Record<keyof SettingOptions, unknown>;
  // Leave out unset options. `check()` has no option `parts`, for example, and would reject even
  // `parts: undefined`.
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
}
