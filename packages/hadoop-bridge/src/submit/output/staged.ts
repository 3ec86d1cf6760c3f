// Commits an output in HDFS that has partitions or several directories, may replace existing files, or
// takes several passes. Tasks write to the staging area, and the client commits it.
import { asOutputFile } from '@lisping/driver';
import {
  directoryStaging,
  splitOrigin,
  type FileSystem,
  type JobSetup,
  type Committer,
} from '@lisping/io';
import { CLUSTER } from '../engine.ts';
import type { RunLog } from '../resume/run-log.ts';
import { loggedStaging } from '../resume/staging.ts';
import { rethrowAsHdfsExists } from './directory.ts';
import type { JobOutput } from './job-output.ts';
import { describeCommit } from './locate-parts.ts';

export async function setUpStaged(
  { files, path }: { readonly files: FileSystem; readonly path: string },
  committer: Committer,
  setup: JobSetup,
  log: RunLog,
): Promise<JobOutput> {
  // The staging directory is not created here, since the `hadoop` command refuses one that exists.
  const staging = loggedStaging(directoryStaging(files, CLUSTER + path, log.staging), log);
  await committer.setupJob(setup, staging).catch(rethrowAsHdfsExists);
  return {
    location: CLUSTER + path,
    directory: splitOrigin(staging.directory)[1],
    work: splitOrigin(log.work)[1],
    isInPlace: false,
    namingOf: (directory) => committer.namingOf(directory),
    async commit(parts) {
      await committer.commitTask(parts.empty.map(asOutputFile));
      const partitions = await committer.commitJob().catch(rethrowAsHdfsExists);
      return await describeCommit(files, CLUSTER + path, {
        parts,
        partitions,
        commit: committer.commit,
      });
    },
    abort: () => committer.abortJob(),
  };
}
