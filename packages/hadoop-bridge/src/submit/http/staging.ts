// Uploads a job's files to its staging directory, concurrently. A NodeManager rejects a file whose
// modification time differs from the declared one, so the time is set instead of queried.
import type { Hdfs } from '@lisping/storage/hdfs';
import type { ShippedFile } from '../streaming-job.ts';

/** An HDFS file, described as a YARN local resource. */
export interface Resource {
  readonly name: string;
  readonly uri: string;
  readonly size: number;
  /** The modification time, in milliseconds since the epoch. */
  readonly timestamp: number;
}

export interface Staging {
  readonly hdfs: Hdfs;
  /** The job's own staging directory. */
  readonly directory: string;
  readonly fileSystem: string;
  /** The modification time given to all staged files. */
  readonly timestamp: number;
}

/** Creates the staging directory. */
export async function openStaging(
  at: Pick<Staging, 'hdfs' | 'directory' | 'fileSystem'>,
): Promise<Staging> {
  await at.hdfs.mkdirs(at.directory, '700');
  return { ...at, timestamp: Date.now() };
}

/** Describes a file before it is uploaded, so that job.xml can refer to it. */
export function resourceOf(staging: Staging, { name, bytes }: ShippedFile): Resource {
  const { fileSystem, directory, timestamp } = staging;
  const uri = fileSystem + encodeURI(`${directory}/${name}`);
  return { name, uri, size: bytes.length, timestamp };
}

export async function upload(staging: Staging, files: readonly ShippedFile[]): Promise<void> {
  const { hdfs, directory, timestamp } = staging;
  await Promise.all(
    files.map(async ({ name, bytes }) => {
      const path = `${directory}/${name}`;
      // The directory has no readers yet, so the write does not need to be atomic.
      await hdfs.create(path, bytes, { inPlace: true, permission: '644' });
      await hdfs.setTimes(path, { modificationTimeMs: timestamp });
    }),
  );
}
