// The flags of `lisping check`.
import { Flags, type Interfaces } from '@oclif/core';
import { inputFlag, jobFlags, namenodeFlag, recursiveFlag, sampleFlag } from './common.ts';
import { nonEmptyFlag } from './types.ts';

export const checkFlags = {
  input: inputFlag('Input file, directory, glob or comma-separated list; local, hdfs:// or s3://'),
  namenode: namenodeFlag,
  recursive: recursiveFlag,
  reduces: jobFlags.reduces,
  param: jobFlags.param,
  file: jobFlags.file,
  env: jobFlags.env,
  'no-optimize': jobFlags['no-optimize'],
  sample: sampleFlag(),
  strict: Flags.boolean({ summary: 'Fail if there are warnings' }),
  seed: Flags.string({
    helpValue: 'S',
    summary: 'Any string; the same seed repeats the same sample and tests [default: random]',
  }),
  'as-test': nonEmptyFlag({
    helpValue: 'FILE',
    summary: 'Write the check to this new file as a vitest regression test',
  }),
};

export type CheckFlags = Omit<Interfaces.InferredFlags<typeof checkFlags>, 'json'>;
