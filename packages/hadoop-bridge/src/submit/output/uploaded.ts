// Commits an output in S3. Tasks upload their files and leave receipts in HDFS (ADR 52).
import { asOutputFile } from '@lisping/driver';
import { parentOf } from '@lisping/hdfs';
import {
  inParallel,
  OutputCommitter,
  readAll,
  type CommitterOptions,
  type FileSystem,
} from '@lisping/io';
import type { PendingUpload, S3FileSystem } from '@lisping/s3';
import { CLUSTER } from '../engine.ts';
import type { OpenOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

const CONCURRENCY = 8;

interface S3Output {
  readonly bucket: S3FileSystem;
  /** The cluster's HDFS, which holds the receipts. */
  readonly files: FileSystem;
  readonly location: string;
  /** The HDFS path for the receipts. Its parent is unused. */
  readonly receipts: string;
}

export async function openS3Output(
  { bucket, files, location, receipts }: S3Output,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const committer = await OutputCommitter.open(bucket, location, options);
  const work = parentOf(receipts);
  const removeWork = (): Promise<void> => files.delete(CLUSTER + work).catch(() => undefined);
  return {
    async setUp(setup) {
      const staging = await committer.setupJob(setup);
      return {
        directory: receipts,
        work,
        s3Output: staging.directory,
        isInPlace: false,
        async commit(parts) {
          // Hadoop has kept only the receipts of successful attempts.
          await inParallel(CONCURRENCY, parts.stored, async ({ file }) => {
            const text = Buffer.from(await readAll(files, file)).toString();
            staging.addUpload(JSON.parse(text) as PendingUpload); // written by uploadPart
          });
          await committer.commitTask(parts.empty.map(asOutputFile));
          const partitions = await committer.commitJob();
          await removeWork();
          return { parts: await locateParts(bucket, staging.directory, parts), partitions };
        },
        async abort() {
          await committer.abortJob();
          // Under `written`, the uploads in the table may be those of another day's run.
          if (options.mode !== 'written') await staging.sweep(() => true);
          await removeWork();
        },
      };
    },
  };
}
