// Chooses how the passes of a submission write its output. For a lake table, they write a new directory within it as
// they would write any other, and the client then adds its files in one commit.
import type { OutputPlan, OutputTarget } from '@lisping/driver';
import { parentOf } from '@lisping/hdfs';
import { isS3, splitOrigin, tableOf, type JobSetup, type OutputLayout } from '@lisping/io';
import type { Context } from '../context.ts';
import { CLUSTER } from '../engine.ts';
import type { RunLog } from '../resume/run-log.ts';
import type { JobOutput } from './job-output.ts';
import { setUpStaged } from './staged.ts';
import { setUpUploaded } from './uploaded.ts';

/** Returns true if Hadoop's own committer can commit the output: a new, plain directory in HDFS. */
export function canCommitInPlace(
  location: string,
  { kind, rules }: OutputTarget,
  layouts: readonly OutputLayout[],
): boolean {
  const isPlain = layouts.every(
    ({ directory, partitionBy }) => directory === '' && partitionBy.length === 0,
  );
  // A new partition must fit its table, and needs the table's lock.
  const isNewTable =
    kind === 'directory' && rules.mode === 'nothing' && tableOf(location).output === '';
  return isPlain && isNewTable && !isS3(location);
}

/** Stages the output in the directory of a run, which `commit` and `abort` delete. */
export async function setUpInRun(
  context: Context,
  plan: OutputPlan,
  setup: JobSetup,
  log: RunLog,
): Promise<JobOutput> {
  const { fileSystems: files, connectToS3, createDirectory } = context;
  const committer = plan.createCommitter(log.start.runId);
  const { location } = committer;
  const [origin, path] = splitOrigin(location);
  if (isS3(location))
    return await setUpUploaded(
      { bucket: await connectToS3(origin), files, location },
      committer,
      setup,
      log,
    );
  const staged = await setUpStaged({ files, path }, committer, setup, log);
  if (plan.target === undefined) return staged;
  return {
    ...staged,
    async commit(parts) {
      // A new lake table has no directory yet, into which the run's directory could move.
      await createDirectory(CLUSTER + parentOf(path));
      return await staged.commit(parts);
    },
  };
}
