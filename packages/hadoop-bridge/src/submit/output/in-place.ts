// Commits a new, unpartitioned output directory in HDFS that a single pass writes. Hadoop's own committer does
// the commit, so the client need not outlive the job (ADR 23).
import { parentOf, temporaryPathIn } from '@lisping/hdfs';
import { DEFAULT_NAMING, splitOrigin } from '@lisping/io';
import type { Context } from '../context.ts';
import { CLUSTER } from '../engine.ts';
import { claimOutput, removeFailedOutput, removeQuietly } from './directory.ts';
import type { JobOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

export async function setUpInPlace(context: Context): Promise<JobOutput> {
  const { hdfs, fileSystems: files, options } = context;
  const { configuration } = context.route;
  const launcherCreatesOutput = context.launcher.createsOutput;
  const [, path] = splitOrigin(context.output);
  const sibling = temporaryPathIn(parentOf(path));
  if (!launcherCreatesOutput) await claimOutput(hdfs, path, sibling, configuration);
  // Hadoop deletes `_temporary` when the job ends, even if the client has died.
  const work = launcherCreatesOutput ? sibling : `${path}/_temporary/lisping`;
  return {
    location: CLUSTER + path,
    directory: path,
    work,
    isInPlace: true,
    namingOf: () => ({ ...DEFAULT_NAMING, compress: options.compress }),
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
