// Stages the files that tasks write for one location, in HDFS or in S3.
//
// In HDFS, tasks write to a directory that the commit moves. S3 cannot move, so tasks upload to the
// final keys, but leave the uploads pending, and write a receipt for each to HDFS. The client
// completes the uploads at the commit (`storage/src/s3/staging.ts`).
import { LispingError, parseJson } from '@lisping/core';
import { parentOf } from '@lisping/storage/hdfs';
import {
  directoryStaging,
  inParallel,
  nullOnLispingError,
  readAll,
  splitOrigin,
  type FileRef,
  type FileSystem,
  type StagingArea,
} from '@lisping/storage/io';
import type { StagedUpload, S3FileSystem } from '@lisping/storage/s3';
import type { Context } from '../context.ts';
import { CLUSTER } from '../engine.ts';
import { listParts } from './parts.ts';

const CONCURRENCY = 8;

export interface Destination {
  /** The directory that has the files after the commit. */
  readonly location: string;
  /** Null for HDFS. */
  readonly bucket: S3FileSystem | null;
  readonly staging: StagingArea;
  /**
   * Prepares the commit. `written` are the files that the successful attempts have left in HDFS:
   * for S3, their receipts.
   */
  beforeCommit(written: readonly FileRef[]): Promise<void>;
  beforeAbort(): Promise<void>;
}

interface DestinationOptions {
  readonly location: string;
  readonly isLakeTable: boolean;
  /** The run's directory for staging, and the directory within that to which the tasks write. */
  readonly workspace: string;
  readonly taskOutput: string;
}

export function openInHdfs(
  { fileSystems, createDirectory }: Context,
  { location, isLakeTable, workspace, taskOutput }: DestinationOptions,
): Destination {
  const [, path] = splitOrigin(location);
  return {
    location: CLUSTER + path,
    bucket: null,
    // The staging directory is not created here, since the `hadoop` command refuses one that
    // exists.
    staging: directoryStaging(fileSystems, CLUSTER + path, workspace, taskOutput),
    async beforeCommit() {
      // A new lake table has no directory yet, into which the run's directory could move.
      if (isLakeTable) await createDirectory(CLUSTER + parentOf(path));
    },
    async beforeAbort() {},
  };
}

export async function openInS3(
  { fileSystems, connectToS3 }: Context,
  { location, taskOutput }: DestinationOptions,
): Promise<Destination> {
  const bucket = await connectToS3(splitOrigin(location)[0]);
  const staging = await bucket.stage(location);
  const addUploads = async (receipts: readonly FileRef[]): Promise<void> => {
    for (const upload of await readReceipts(fileSystems, receipts)) staging.addUpload(upload);
  };
  return {
    location: staging.directory,
    bucket,
    staging,
    beforeCommit: addUploads,
    async beforeAbort() {
      // Abort the uploads that have receipts. Nothing else distinguishes this run's uploads from
      // another run's.
      await nullOnLispingError(listParts(fileSystems, taskOutput, true).then(addUploads));
    },
  };
}

function readReceipts(files: FileSystem, receipts: readonly FileRef[]): Promise<StagedUpload[]> {
  return inParallel(CONCURRENCY, receipts, async (file) => {
    const receipt = parseJson(Buffer.from(await readAll(files, file)).toString());
    if (receipt !== undefined) return receipt as StagedUpload; // written by uploadPart
    throw new LispingError('LISPING_E_HADOOP_JOB', `The receipt ${file.path} is incomplete`);
  });
}
