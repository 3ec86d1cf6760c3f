// Opens an output in HDFS, and chooses how it is committed.
import { OutputCommitter, type CommitterOptions } from '@lisping/io';
import { CLUSTER } from '../engine.ts';
import { inHdfs } from './directory.ts';
import { setUpInPlace } from './in-place.ts';
import type { HdfsOutput, OpenOutput } from './job-output.ts';
import { setUpStaged } from './staged.ts';

export async function openHdfsOutput(
  output: HdfsOutput,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const location = CLUSTER + output.path;
  const committer = await OutputCommitter.open(output.files, location, options).catch(inHdfs);
  return {
    async setUp(setup) {
      const isPlain = setup.layouts.every(
        ({ directory, partitionBy }) => directory === '' && partitionBy.length === 0,
      );
      if (isPlain && options.mode === 'nothing') return await setUpInPlace(output);
      return await setUpStaged(output, committer, setup);
    },
  };
}
