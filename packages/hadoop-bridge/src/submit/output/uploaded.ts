// Commits an output in S3. Tasks upload their files, but leave the uploads pending, and write a receipt for
// each upload to HDFS. The client completes the uploads at the commit (ADR 52).
import { LispingError, parseJson } from '@lisping/core';
import { asOutputFile } from '@lisping/driver';
import {
  childOf,
  inParallel,
  OutputCommitter,
  readAll,
  splitOrigin,
  type CommitterOptions,
  type FileRef,
  type FileSystem,
} from '@lisping/io';
import type { PendingUpload, S3FileSystem } from '@lisping/s3';
import { loggedStaging } from '../resume/staging.ts';
import { ignoreFileErrors } from './directory.ts';
import type { OpenOutput } from './job-output.ts';
import { locateParts } from './locate-parts.ts';
import { listParts } from './parts.ts';

const CONCURRENCY = 8;

interface S3Output {
  readonly bucket: S3FileSystem;
  /** The cluster's HDFS, which holds the receipts. */
  readonly files: FileSystem;
  readonly location: string;
  /** An unused location in HDFS, next to the directories of the user's runs. */
  readonly runsNear: string;
}

export async function openS3Output(
  { bucket, files, location, runsNear }: S3Output,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const committer = await OutputCommitter.open(bucket, location, options);
  return {
    runsNear,
    setUpInPlace: async () => null,
    async setUp(setup, log) {
      const staging = loggedStaging(await bucket.stage(location), log);
      await committer.setupJob(setup, staging);
      const receipts = childOf(log.staging, 'output');
      return {
        directory: splitOrigin(receipts)[1],
        work: splitOrigin(log.work)[1],
        s3Output: staging.directory,
        isInPlace: false,
        namingOf: (directory) => committer.namingOf(directory),
        async commit(parts) {
          // Hadoop has kept only the receipts of successful attempts.
          for (const upload of await readReceipts(
            files,
            parts.stored.map(({ file }) => file),
          ))
            staging.addUpload(upload);
          await committer.commitTask(parts.empty.map(asOutputFile));
          const partitions = await committer.commitJob();
          return { parts: await locateParts(bucket, staging.directory, parts), partitions };
        },
        async abort() {
          // Abort the uploads that have receipts. Nothing else distinguishes this run's uploads from another
          // run's.
          const addUploads = async (): Promise<void> => {
            for (const upload of await readReceipts(files, await listParts(files, receipts, true)))
              staging.addUpload(upload);
          };
          await ignoreFileErrors(addUploads());
          await committer.abortJob();
        },
      };
    },
  };
}

function readReceipts(files: FileSystem, receipts: readonly FileRef[]): Promise<PendingUpload[]> {
  return inParallel(CONCURRENCY, receipts, async (file) => {
    const receipt = parseJson(Buffer.from(await readAll(files, file)).toString());
    if (receipt !== undefined) return receipt as PendingUpload; // written by uploadPart
    throw new LispingError('LISPING_E_HADOOP_JOB', `The receipt ${file.path} is incomplete`);
  });
}
