// The connections and settings that the steps of one submission share.
import type { Program } from '@lisping/driver';
import type { Hdfs } from '@lisping/hdfs';
import type { FileSystems } from '@lisping/io';
import type { S3FileSystem } from '@lisping/s3';
import type { PathContext } from './hdfs-location.ts';
import type { Launcher } from './launcher.ts';
import type { OpenRequest } from './resume/open-run.ts';
import type { CommandRoute, HttpRoute } from './route.ts';

/** The cluster of a submission, and what it is to run. */
export interface Context {
  readonly route: HttpRoute | CommandRoute;
  readonly launcher: Launcher;
  readonly hdfs: Hdfs;
  readonly fileSystems: FileSystems;
  /** Creates a directory in HDFS under the cluster's umask, which WebHDFS itself ignores. */
  readonly createDirectory: (location: string) => Promise<void>;
  readonly createWorkspace: OpenRequest['createWorkspace'];
  readonly home: PathContext;
  readonly program: Program;
  /** An absolute HDFS path. For an output in S3, it is an unused one beside the directories of runs. */
  readonly output: string;
  /** The bucket of an output in S3. */
  readonly bucket: S3FileSystem | null;
}
