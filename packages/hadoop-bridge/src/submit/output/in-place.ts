// Commits a new, unpartitioned output directory in HDFS that a single pass writes. Hadoop's own committer does
// the commit, so the client need not outlive the job (ADR 23).
import { parentOf, temporaryPathIn } from '@lisping/hdfs';
import { DEFAULT_NAMING } from '@lisping/io';
import { CLUSTER } from '../engine.ts';
import { claimOutput, removeFailedOutput, removeQuietly } from './directory.ts';
import type { HdfsOutput, JobOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

export async function setUpInPlace(output: HdfsOutput): Promise<JobOutput> {
  const { hdfs, files, path, configuration, launcherCreatesOutput } = output;
  const sibling = temporaryPathIn(parentOf(path));
  if (!launcherCreatesOutput) await claimOutput(hdfs, path, sibling, configuration);
  // Hadoop deletes `_temporary` when the job ends, even if the client has died.
  const work = launcherCreatesOutput ? sibling : `${path}/_temporary/lisping`;
  return {
    location: CLUSTER + path,
    directory: path,
    work,
    isInPlace: true,
    namingOf: () => DEFAULT_NAMING,
    async commit(parts) {
      for (const { name, bytes } of parts.empty) await hdfs.create(`${path}/${name}`, bytes);
      return { parts: await locateParts(files, CLUSTER + path, parts), partitions: null };
    },
    async abort(progress) {
      // Hadoop may have succeeded with an output that is wrong, or that `strict` rejects.
      if (progress === 'succeeded') await removeQuietly(hdfs, path);
      else if (progress === 'accepted' || !launcherCreatesOutput)
        await removeFailedOutput(hdfs, path);
    },
  };
}
