// Commits an output in S3. Tasks upload their files and leave receipts in HDFS (ADR 52).
import { asOutputFile } from '@lisping/driver';
import {
  childOf,
  inParallel,
  OutputCommitter,
  readAll,
  splitOrigin,
  type CommitterOptions,
  type FileSystem,
} from '@lisping/io';
import type { PendingUpload, S3FileSystem } from '@lisping/s3';
import { loggedStaging } from '../resume/staging.ts';
import type { OpenOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';

const CONCURRENCY = 8;

interface S3Output {
  readonly bucket: S3FileSystem;
  /** The cluster's HDFS, which holds the receipts. */
  readonly files: FileSystem;
  readonly location: string;
  /** The location in HDFS that holds the directories of the user's runs. */
  readonly runParent: string;
}

export async function openS3Output(
  { bucket, files, location, runParent }: S3Output,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const committer = await OutputCommitter.open(bucket, location, options);
  return {
    runParents: [runParent],
    setUpInPlace: async () => null,
    async setUp(setup, log) {
      const staging = loggedStaging(await bucket.stage(location), log);
      await committer.setupJob(setup, staging);
      return {
        directory: splitOrigin(childOf(log.staging, 'output'))[1],
        work: splitOrigin(log.work)[1],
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
          return { parts: await locateParts(bucket, staging.directory, parts), partitions };
        },
        async abort() {
          await committer.abortJob();
          // Under `written`, the uploads in the table may be those of another day's run.
          if (options.mode !== 'written') await staging.sweep(() => true);
        },
      };
    },
  };
}
