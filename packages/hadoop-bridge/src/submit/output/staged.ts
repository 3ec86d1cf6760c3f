// Commits an output in HDFS that has partitions or several directories, or may replace existing files.
// Tasks write to the staging area, and the client commits it.
import { asOutputFile } from '@lisping/driver';
import { splitOrigin, type JobSetup, type OutputCommitter } from '@lisping/io';
import { CLUSTER } from '../engine.ts';
import { inHdfs } from './directory.ts';
import type { HdfsOutput, JobOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

export async function setUpStaged(
  { hdfs, files, path }: HdfsOutput,
  committer: OutputCommitter,
  setup: JobSetup,
): Promise<JobOutput> {
  const staging = await committer.setupJob(setup).catch(inHdfs);
  const [, workspace] = splitOrigin(staging.workspace);
  const [, directory] = splitOrigin(staging.directory);
  // The `hadoop` command refuses an output directory that exists.
  await hdfs.delete(directory);
  return {
    directory,
    work: `${workspace}/work`,
    isInPlace: false,
    async commit(parts) {
      await committer.commitTask(parts.empty.map(asOutputFile));
      const partitions = await committer.commitJob().catch(inHdfs);
      return { parts: await locateParts(files, CLUSTER + path, parts), partitions };
    },
    abort: () => committer.abortJob(),
  };
}
