// Commits an output directory in HDFS, with a rename. All its paths are next to each other:
//
//   OUT                the target, which readers see
//   .lisping-RND       the workspace
//   .OUT.lisping-old   the backup of the old output while --overwrite swaps the two
import { errorCode } from '@lisping/core';
import { assertReplaceable, createdMeanwhileError, splitOrigin } from '@lisping/io';
import type { FileSystem, OutputCommitter } from '@lisping/io';
import { exists } from './client/exists.ts';
import type { Hdfs } from './client/hdfs.ts';
import { childOf, parentOf } from './client/hdfs-path.ts';
import { temporaryPathIn } from './client/temporary-path.ts';

interface CommitterOptions {
  readonly hdfs: Hdfs;
  /** The same client as a file system. */
  readonly files: FileSystem;
  readonly location: string;
  /** The path of `location`. */
  readonly target: string;
  readonly overwrite: boolean | null;
}

/** Implements `FileSystem.committer`. */
export async function hdfsCommitter(options: CommitterOptions): Promise<OutputCommitter> {
  const { hdfs, files, location, target, overwrite } = options;
  const [origin] = splitOrigin(location);
  const workspace = temporaryPathIn(parentOf(target));
  const staging = childOf(workspace, 'output');
  const backup = childOf(parentOf(target), `.${target.split('/').at(-1)}.lisping-old`);
  const remove = (path: string): Promise<boolean> => hdfs.delete(path, { recursive: true });
  /** Completes or rolls back a swap that was interrupted. */
  const recoverSwap = async (): Promise<void> => {
    if (!(await exists(hdfs, backup))) return;
    await ((await exists(hdfs, target)) ? remove(backup) : hdfs.rename(backup, target));
  };
  const commitTask: OutputCommitter['commitTask'] = async (added) => {
    for (const { name, content } of added) {
      const path = childOf(staging, name);
      if (name.includes('/')) await hdfs.mkdirs(parentOf(path));
      await hdfs.create(path, content, { inPlace: true });
    }
  };

  await recoverSwap();
  await assertReplaceable(files, location, overwrite);
  return {
    workspace: origin + workspace,
    staging: origin + staging,
    setupJob: () => hdfs.mkdirs(staging),
    commitTask,

    async commitJob() {
      await hdfs.create(childOf(staging, '_SUCCESS'), new Uint8Array(0), { inPlace: true });
      const replaces = overwrite === true && (await exists(hdfs, target));
      if (replaces) await hdfs.rename(target, backup);
      await hdfs.rename(staging, target).catch((error: unknown) => {
        const isTaken = errorCode(error) === 'LISPING_E_HDFS_EXISTS';
        throw isTaken ? createdMeanwhileError(location, error) : error;
      });
      // The output is complete, so a failure to clean up must not fail the job.
      await Promise.allSettled([workspace, ...(replaces ? [backup] : [])].map(remove));
    },

    async abortJob() {
      await remove(workspace)
        .then(recoverSwap)
        .catch(() => undefined);
    },
  };
}
