// Where the tasks of a submission write its output, and how that is committed. There are three ways:
//
//   in place     A new directory in HDFS without partitions. Hadoop's own committer writes it, so the
//                client need not outlive the job (ADR 23).
//   staged       Any other output in HDFS. Tasks write to the staging area, and the client commits it.
//   uploaded     An output in S3. Tasks upload their files and leave receipts in HDFS (ADR 52).
import { compareStrings, isLispingError, LispingError } from '@lisping/core';
import { asOutputFile } from '@lisping/driver';
import { parentOf, temporaryPathIn, type Configuration, type Hdfs } from '@lisping/hdfs';
import { fileAt, inParallel, OutputCommitter, readAll, splitOrigin } from '@lisping/io';
import type { CommitterOptions, FileSystem, JobSetup, PartitionChanges } from '@lisping/io';
import type { PendingUpload, S3FileSystem } from '@lisping/s3';
import { CLUSTER } from '../engine.ts';
import { claimOutput, removeFailedOutput, removeQuietly } from './directory.ts';
import type { FoundParts, StoredPart } from './parts.ts';

const CONCURRENCY = 8;

/** An output that has passed the committer's checks. Nothing has been written yet. */
export interface OpenOutput {
  setUp(setup: Required<Omit<JobSetup, 'protect'>>): Promise<JobOutput>;
}

export interface JobOutput {
  /** The HDFS path that the last passes write to. */
  readonly directory: string;
  /** An unused HDFS path for intermediate output. */
  readonly work: string;
  /** The output directory in S3, if the tasks upload their files. */
  readonly s3Output?: string;
  readonly isInPlace: boolean;
  /** Takes the parts in `directory`, and returns those in the output, in order. */
  commit(parts: FoundParts): Promise<CommittedOutput>;
  /** Removes what the job has written. No pass may be running. */
  abort(progress: JobProgress): Promise<void>;
}

export interface CommittedOutput {
  readonly parts: readonly StoredPart[];
  readonly partitions: PartitionChanges | null;
}

/** How far the last pass has come. */
export type JobProgress = 'not accepted' | 'accepted' | 'succeeded';

interface HdfsOutput {
  readonly hdfs: Hdfs;
  readonly files: FileSystem;
  /** The absolute path of the output. */
  readonly path: string;
  readonly configuration: Configuration;
  /** The launcher rejects an output that exists. */
  readonly launcherCreatesOutput: boolean;
}

export async function openHdfsOutput(
  output: HdfsOutput,
  options: CommitterOptions,
): Promise<OpenOutput> {
  const location = CLUSTER + output.path;
  const committer = await OutputCommitter.open(output.files, location, options).catch(inHdfs);
  return {
    async setUp(setup) {
      const isPlain = setup.layouts.every(
        ({ directory, partitionBy }) => directory === '' && partitionBy.length === 0,
      );
      if (isPlain && options.mode === 'nothing') return await inPlace(output);
      const staging = await committer.setupJob(setup).catch(inHdfs);
      const [, workspace] = splitOrigin(staging.workspace);
      const [, directory] = splitOrigin(staging.directory);
      // The `hadoop` command refuses an output directory that exists.
      await output.hdfs.delete(directory);
      return {
        directory,
        work: `${workspace}/work`,
        isInPlace: false,
        async commit(parts) {
          await committer.commitTask(parts.empty.map(asOutputFile));
          const partitions = await committer.commitJob().catch(inHdfs);
          return { parts: await locateParts(output.files, location, parts), partitions };
        },
        abort: () => committer.abortJob(),
      };
    },
  };
}

async function inPlace(output: HdfsOutput): Promise<JobOutput> {
  const { hdfs, files, path, configuration, launcherCreatesOutput } = output;
  const work = temporaryPathIn(parentOf(path));
  if (!launcherCreatesOutput) await claimOutput(hdfs, path, `${work}-output`, configuration);
  return {
    directory: path,
    work,
    isInPlace: true,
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

/** Finds the committed parts by their names, since the output may also hold the files of other runs. */
function locateParts(
  files: FileSystem,
  output: string,
  { stored, empty }: FoundParts,
): Promise<StoredPart[]> {
  const parts = [...stored, ...empty].sort((a, b) => compareStrings(a.name, b.name));
  return inParallel(CONCURRENCY, parts, async ({ name, format }) => {
    const location = `${output}/${name}`;
    const status = await files.status(location);
    if (status !== null) return { name, format, file: fileAt(location, status) };
    const message = `The output was committed, but another client has since removed ${location}`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message);
  });
}

/** Hadoop itself, and the claim of an output, report an existing directory as an error of HDFS. */
export function inHdfs(error: unknown): never {
  if (!isLispingError(error) || error.code !== 'LISPING_E_OUTPUT_EXISTS') throw error;
  throw new LispingError('LISPING_E_HDFS_EXISTS', error.message, {
    hint: error.hint,
    cause: error,
  });
}
