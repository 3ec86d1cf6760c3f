// The interface to every place that holds input or output, after Hadoop's FileSystem and
// OutputCommitter. A location is a local path or a URL. The contract suites in test/support state
// the same rules as tests.
import type { ByteRange, InputFile } from '@lisping/core';

export interface FileStatus {
  /** `other` is neither a regular file nor a directory. */
  readonly kind: 'file' | 'directory' | 'other';
  /** In bytes. */
  readonly size: number;
  /** Changes whenever a file is modified or replaced. */
  readonly version: string;
  /** Absent if the file system has no blocks. */
  readonly blockSize?: number;
  /** Identifies a directory, if symbolic links can lead to it by several paths. */
  readonly id?: string;
}

export interface DirectoryEntry {
  readonly name: string;
  /** Present if the listing included it, which saves a request. */
  readonly status?: FileStatus;
}

/** One version of one file, as plain data. `path` is the name that the job and the user see. */
export interface FileRef extends InputFile {
  readonly location: string;
  readonly version: string;
}

/** The bytes to write. A retry calls the function again, so it must start from the beginning. */
export type Content = () => AsyncIterable<Uint8Array, void, undefined>;

/** An open file with blocking reads, which the synchronous tasks need. */
export interface RandomAccessFile {
  /** The size in bytes when it was opened. */
  readonly size: number;
  /** Reads into `buffer` from `position`. Returns the number of bytes read, or 0 at the end. */
  read(buffer: Uint8Array, position: number): number;
  close(): void;
}

/** Opens a file. At least `range` will be read, so a remote file system can prefetch it. */
export type OpenFile = (file: FileRef, range: ByteRange) => RandomAccessFile;

/** Methods may be called in any order and concurrently. Only `revoke` may follow `close`. */
export interface FileSystem {
  /** Returns null if nothing is there. A path that cannot be examined is an error. */
  status(location: string): Promise<FileStatus | null>;
  /** Lists a directory in any order. Returns null if there is no such directory. */
  list(location: string): Promise<DirectoryEntry[] | null>;
  /**
   * Yields exactly the bytes of `range`. Ending the iteration early cancels the transfer.
   *
   * @throws `LISPING_E_INPUT_CHANGED`, at the latest after the last byte, if the file no longer has
   * the given version.
   */
  read(file: FileRef, range: ByteRange): AsyncIterable<Uint8Array, void, undefined>;
  /** Present if the file system can be read without the event loop. It does not check the version. */
  readonly open?: OpenFile;
  /** Creates or replaces a file, and creates its parents. The file appears whole or not at all. */
  create(location: string, content: Content): Promise<void>;
  /** Deletes a file, or a directory with its contents, if it exists. This is not atomic. */
  delete(location: string): Promise<void>;
  /**
   * Returns the committer of an output directory. It creates nothing yet.
   *
   * @param overwrite - Null if the command has no `--overwrite` flag, so that no hint suggests it.
   * @throws `LISPING_E_OUTPUT_EXISTS` if the location exists, unless `overwrite` is set and it holds
   * only the output of a job.
   */
  committer(location: string, overwrite: boolean | null): Promise<OutputCommitter>;
  /** Returns secret credentials with which another machine can act as this user, if it needs any. */
  delegate?(): Promise<string | null>;
  /** Invalidates a result of `delegate`. */
  revoke?(credentials: string): Promise<void>;
  /** Closes the connections. */
  close?(): Promise<void>;
}

export function isS3(location: string): boolean {
  return location.startsWith('s3://');
}

/** Reads a range of a file into memory, as far as it lies within the file. [default: all of it] */
export async function readAll(
  files: Pick<FileSystem, 'read'>,
  file: FileRef,
  { start, length }: ByteRange = { start: 0, length: file.size },
): Promise<Uint8Array> {
  const bytes = new Uint8Array(Math.max(0, Math.min(length, file.size - start)));
  let at = 0;
  for await (const chunk of files.read(file, { start, length: bytes.length })) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

export interface OutputFile {
  /** The path within the output, such as `day=1/part-00000`. */
  readonly name: string;
  readonly content: Content;
  /** A file that has the content. If it is in the committer's `workspace`, it may be moved. */
  readonly location?: string | undefined;
}

/**
 * Writes one output directory. Call `setupJob`, then `commitTask` any number of times, also
 * concurrently, and then `commitJob`. After any failure, call `abortJob` once no other call is running.
 *
 * Only `commitJob` changes what a reader sees, and it is atomic: the directory appears with all its
 * files and `_SUCCESS`. An old output that it replaces is absent for a moment, but is never mixed
 * with the new one. If the process dies in that moment, the next committer restores the old output.
 *
 * S3 promises less: a claim is visible from `setupJob` on, and `commitJob` publishes one whole file
 * after the other, with `_SUCCESS` last. It has no `workspace` or `staging` to write to (ADR 52).
 */
export interface OutputCommitter {
  /** A hidden directory for temporary files. It exists from `setupJob` until the job has ended. */
  readonly workspace: string;
  /** The directory in the workspace that becomes the output. An engine may write to it directly. */
  readonly staging: string;
  setupJob(): Promise<void>;
  /** Adds the files of a task's successful attempt. */
  commitTask(files: readonly OutputFile[]): Promise<void>;
  /** @throws `LISPING_E_OUTPUT_EXISTS` if another process has created the directory meanwhile. */
  commitJob(): Promise<void>;
  /** Removes what the job has created. It never throws, and may be called at any point. */
  abortJob(): Promise<void>;
}

/** Runs `action` between `setupJob` and `commitJob`, and aborts the job if anything fails. */
export async function committing<T>(
  committer: Pick<OutputCommitter, 'setupJob' | 'commitJob' | 'abortJob'>,
  action: () => Promise<T>,
): Promise<T> {
  try {
    await committer.setupJob();
    const result = await action();
    await committer.commitJob();
    return result;
  } catch (error) {
    await committer.abortJob();
    throw error;
  }
}
