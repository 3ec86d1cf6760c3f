// Where the tasks of a submission write its output, and how that is committed. There are three ways:
// `in-place.ts` and `staged.ts` for HDFS, between which `hdfs-output.ts` chooses, and `uploaded.ts` for S3.
// `table.ts` uses one of the last two for the new files of a Delta Lake or Iceberg table.
import type { TableTarget } from '@lisping/core';
import type { Configuration, Hdfs } from '@lisping/hdfs';
import type {
  FileSystem,
  JobSetup,
  OutputLayout,
  PartitionChanges,
  PartNaming,
  TableCommit,
} from '@lisping/io';
import type { S3FileSystem } from '@lisping/s3';
import type { RunLog } from '../resume/run-log.ts';
import type { FoundParts, StoredPart } from './parts.ts';

/** An output that has passed the committer's checks. Nothing has been written yet. */
export interface OpenOutput {
  /**
   * The HDFS location next to which a run creates its directory. As a fallback, the directory is created inside
   * it.
   */
  readonly runsNear: string;
  /** Present if the output is a Delta Lake or Iceberg table. */
  readonly target?: TableTarget;
  /** Lets Hadoop commit the output of a single pass. Returns null if only the client can commit it. */
  setUpInPlace(layouts: readonly OutputLayout[]): Promise<JobOutput | null>;
  /** Stages the output in the directory of a run, which `commit` and `abort` delete. */
  setUp(setup: JobSetup, log: RunLog): Promise<JobOutput>;
}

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

export interface HdfsOutput {
  readonly hdfs: Hdfs;
  readonly files: FileSystem;
  /** The absolute path of the output. */
  readonly path: string;
  readonly configuration: Configuration;
  /** Whether Hadoop creates the output directory and refuses an existing one. See `Launcher.createsOutput`. */
  readonly launcherCreatesOutput: boolean;
}
