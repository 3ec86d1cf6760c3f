// The flags of `lisping check`.
import { Flags, type Interfaces } from '@oclif/core';
import { inputFlag, namenodeFlag, noTypesFlag, sampleFlag } from './common.ts';
import { PROGRAM } from './groups.ts';
import { settingFlags } from './settings.ts';
import { durationFlag, nonEmptyFlag } from './types.ts';

// A check chooses its own splits and parts.
const { parts: _, 'split-bytes': __, ...checkSettingFlags } = settingFlags;

export const checkFlags = {
  input: inputFlag(
    'Input file, directory, table, glob or comma-separated list; local, hdfs://, s3:// or table://',
  ),
  namenode: namenodeFlag,
  ...checkSettingFlags,
  'time-limit': durationFlag({
    summary: 'End within about this time, by reading less of the input [default: 30s]',
  }),
  sample: sampleFlag({ summary: 'Test the whole input, without a time limit' }),
  'no-types': noTypesFlag,
  strict: Flags.boolean({
    ...PROGRAM,
    summary: 'Fail if a warning says that the output may be wrong',
  }),
  seed: Flags.string({
    helpValue: 'S',
    summary:
      'Any string; the same seed repeats the same tests, unless the time limit cuts them short [default: random]',
  }),
  'as-test': nonEmptyFlag({
    helpValue: 'FILE',
    summary: 'Write the check to this new file as a vitest regression test',
  }),
};

export type CheckFlags = Omit<Interfaces.InferredFlags<typeof checkFlags>, 'json'>;
