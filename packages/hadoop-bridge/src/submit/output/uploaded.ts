// Commits an output in S3. Tasks upload their files, but leave the uploads pending, and write a receipt for
// each upload to HDFS. The client completes the uploads at the commit (ADR 52).
import { LispingError, parseJson } from '@lisping/core';
import { asOutputFile } from '@lisping/driver';
import {
  childOf,
  inParallel,
  readAll,
  splitOrigin,
  type Committer,
  type FileRef,
  type FileSystem,
  type JobSetup,
} from '@lisping/io';
import type { PendingUpload, S3FileSystem } from '@lisping/s3';
import type { RunLog } from '../resume/run-log.ts';
import { loggedStaging } from '../resume/staging.ts';
import { ignoreFileErrors } from './directory.ts';
import type { JobOutput } from './job-output.ts';
import { describeCommit } from './locate-parts.ts';
import { listParts } from './parts.ts';

const CONCURRENCY = 8;

interface S3Output {
  readonly bucket: S3FileSystem;
  /** The cluster's HDFS, which holds the receipts. */
  readonly files: FileSystem;
  readonly location: string;
}

export async function setUpUploaded(
  { bucket, files, location }: S3Output,
  committer: Committer,
  setup: JobSetup,
  log: RunLog,
): Promise<JobOutput> {
  const staging = loggedStaging(await bucket.stage(location), log);
  await committer.setupJob(setup, staging);
  const receipts = childOf(log.staging, 'output');
  const addUploads = async (stored: readonly FileRef[]): Promise<void> => {
    for (const upload of await readReceipts(files, stored)) staging.addUpload(upload);
  };
  return {
    location: staging.directory,
    bucket,
    directory: splitOrigin(receipts)[1],
    work: splitOrigin(log.work)[1],
    isInPlace: false,
    namingOf: (directory) => committer.namingOf(directory),
    async commit(parts) {
      // Hadoop has kept only the receipts of successful attempts.
      await addUploads(parts.stored.map(({ file }) => file));
      await committer.commitTask(parts.empty.map(asOutputFile));
      const partitions = await committer.commitJob();
      return await describeCommit(bucket, staging.directory, {
        parts,
        partitions,
        commit: committer.commit,
      });
    },
    async abort() {
      // Abort the uploads that have receipts. Nothing else distinguishes this run's uploads from another run's.
      await ignoreFileErrors(listParts(files, receipts, true).then(addUploads));
      await committer.abortJob();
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
