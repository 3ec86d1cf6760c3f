// Where the tasks of a submission write its output, and how that is committed. There are three ways:
// `in-place.ts` and `staged.ts` for HDFS, and `uploaded.ts` for S3. `choose.ts` chooses among them.
import type { PartitionChanges, PartNaming, TableCommit } from '@lisping/io';
import type { S3FileSystem } from '@lisping/s3';
import type { FoundParts, StoredPart } from './parts.ts';

/** An output that is set up, so that passes can write to it. */
export interface JobOutput {
  /** The HDFS path that the last passes write to. */
  readonly directory: string;
  /** An unused HDFS path for intermediate output and temporary files. */
  readonly work: string;
  /** The location of the directory that has the files after the commit. */
  readonly location: string;
  /** The bucket of `location`, if the tasks upload their files. */
  readonly bucket?: S3FileSystem;
  /** Whether Hadoop's own committer commits the output, rather than the client. */
  readonly isInPlace: boolean;
  /** Returns how the files of the output in `directory` must be named. */
  readonly namingOf: (directory: string) => PartNaming;
  /** Commits `parts`, which the passes have written to `directory`. Returns the committed parts, sorted by name. */
  commit(parts: FoundParts): Promise<CommittedOutput>;
  /** Removes what the job has written. No pass may be running. */
  abort(progress: PassState): Promise<void>;
}

export interface CommittedOutput {
  readonly parts: readonly StoredPart[];
  readonly partitions: PartitionChanges | null;
  readonly commit?: TableCommit | undefined;
}

/** The progress of the latest pass on YARN. */
export type PassState = 'not accepted' | 'accepted' | 'succeeded';
