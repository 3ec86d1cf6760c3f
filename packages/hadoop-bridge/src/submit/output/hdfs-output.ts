// Opens an output in HDFS, and chooses how it is committed.
import { OutputCommitter, tableOf, type CommitterOptions } from '@lisping/io';
import { CLUSTER } from '../engine.ts';
import { rethrowAsHdfsExists } from './directory.ts';
import { setUpInPlace } from './in-place.ts';
import type { HdfsOutput, OpenOutput } from './job-output.ts';
import { setUpStaged } from './staged.ts';

export async function openHdfsOutput(
  output: HdfsOutput,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const location = CLUSTER + output.path;
  const committer = await OutputCommitter.open(output.files, location, options).catch(
    rethrowAsHdfsExists,
  );
  return {
    runsNear: location,
    async setUpInPlace(layouts) {
      const isPlain = layouts.every(
        ({ directory, partitionBy }) => directory === '' && partitionBy.length === 0,
      );
      // A new partition must fit its table, and needs the table's lock.
      const isNewTable = options.mode === 'nothing' && tableOf(location).output === '';
      return isPlain && isNewTable ? await setUpInPlace(output) : null;
    },
    setUp: (setup, log) => setUpStaged(output, committer, setup, log),
  };
}
