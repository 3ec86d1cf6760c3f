// Opens an output in HDFS, and chooses how it is committed.
import { parentOf } from '@lisping/hdfs';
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
    runParents: [CLUSTER + parentOf(output.path), location],
    async setUpInPlace(layouts) {
      const isPlain = layouts.every(
        ({ directory, partitionBy }) => directory === '' && partitionBy.length === 0,
      );
      return isPlain && options.mode === 'nothing' ? await setUpInPlace(output) : null;
    },
    setUp: (setup, log) => setUpStaged(output, committer, setup, log),
  };
}
