// Where the tasks of a submission write its output, and how that is committed. There are two ways:
// `in-place.ts`, where Hadoop commits it, and `staged.ts`, where the client does.
import type { CommitResult } from '@lisping/driver';
import type { PartNaming } from '@lisping/io';
import type { PartDestination } from '../../streaming/store-part.ts';
import type { FoundParts, StoredPart } from './parts.ts';

/** An output that is set up, so that passes can write to it. */
export interface JobOutput {
  /** The HDFS path that the last passes write to. */
  readonly directory: string;
  /** An unused HDFS path for intermediate output and temporary files. */
  readonly work: string;
  /** The location of the directory that has the files after the commit. */
  readonly location: string;
  /**
   * Says where in S3 the output in `directory` goes, or returns null if it goes to HDFS. For S3, tasks upload their
   * files, and write to HDFS only a receipt for each pending upload.
   */
  readonly s3Of: (directory: string) => PartDestination['s3'];
  /** Whether Hadoop's own committer commits the output, rather than the client. */
  readonly isInPlace: boolean;
  /** Returns how the files of the output in `directory` must be named. */
  readonly namingOf: (directory: string) => PartNaming;
  /** Commits `parts`, which the passes have written to `directory`. Returns the committed parts, sorted by name. */
  commit(parts: FoundParts): Promise<CommittedOutput>;
  /** Removes what the job has written. No pass may be running. */
  abort(progress: PassState): Promise<void>;
}

export type CommittedOutput = CommitResult<StoredPart>;

/** The progress of the latest pass on YARN. */
export type PassState = 'not accepted' | 'accepted' | 'succeeded';
