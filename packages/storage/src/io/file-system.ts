// The interface to every place that holds input or output, after Hadoop's FileSystem. A location is
// a local path or a URL. The contract suites in test/support state the same rules as tests.
import {
  runParser,
  type ByteRange,
  type FileSlice,
  type InputFile,
  type RangeReader,
} from '@lisping/core';
import { splitOrigin } from './location.ts';
import type { Metastore } from './metastore.ts';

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
  /**
   * If it is known: when a file was written, or when the entries of a directory last changed, in
   * milliseconds since 1970.
   */
  readonly modifiedMs?: number;
  /** Absent if the file system has no POSIX permissions. */
  readonly permissions?: Permissions;
}

export interface Permissions {
  /** As for `chmod`, such as `0o640`. */
  readonly mode: number;
  /** The group's name in HDFS, and its number on the local disk. */
  readonly group: string;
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

/** Two checksums can be compared only if they have the same `kind`. */
export interface Checksum {
  /** The algorithm, with any settings on which the value depends. */
  readonly kind: string;
  readonly value: string;
}

/** The bytes to write. A retry calls the function again, so it must start from the beginning. */
export type Content = () => AsyncIterable<Uint8Array, void, undefined>;

/**
 * Starts to fetch ranges of any files for later reads. It cancels or frees those of the previous
 * call that it omits.
 */
export type Prefetch = (slices: readonly FileSlice<FileRef>[]) => void;

/**
 * Marks a read whose bytes may never be needed. Its transfer is not retried, so a failure gives the
 * user no notice.
 */
export interface Speculation {
  /** Cancels the read. */
  readonly signal: AbortSignal;
}

/** An open file with blocking reads, which the synchronous tasks need. */
export interface RandomAccessFile {
  /** The size in bytes when it was opened. */
  readonly size: number;
  /** Reads into `buffer` from `position`. Returns the number of bytes read, or 0 at the end. */
  read(buffer: Uint8Array, position: number): number;
  /** Present if the file is remote. It remains valid after `close`. */
  readonly prefetch?: Prefetch;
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
   * Lists the directories at any depth below `location`, by their relative paths. It may omit empty
   * ones. Returns null if it is faster to list them one by one.
   */
  listSubdirectories?(location: string): Promise<Map<string, DirectoryEntry[]> | null>;
  /**
   * Yields exactly the bytes of `range`. Ending the iteration early cancels the transfer.
   *
   * @throws `LISPING_E_INPUT_CHANGED`, at the latest after the last byte, if the file no longer has
   * the given version.
   */
  read(
    file: FileRef,
    range: ByteRange,
    speculation?: Speculation,
  ): AsyncIterable<Uint8Array, void, undefined>;
  /**
   * Present if the file system can be read without the event loop. It does not check the version.
   */
  readonly open?: OpenFile;
  /**
   * Present if the size of a file lags behind its data until the writer closes it.
   *
   * @throws `LISPING_E_INPUT_CHANGED` if the file is open for writing.
   */
  assertClosed?(file: FileRef): Promise<void>;
  /** Present if the store computes checksums itself, so that the client need not read the file. */
  checksum?(file: FileRef): Promise<Checksum>;
  /** Creates or replaces a file, and creates its parents. The file appears atomically. */
  create(location: string, content: Content): Promise<void>;
  /**
   * Like `create`, but returns false if the file exists. Of concurrent calls, one creates the file.
   * After a lost response, that call may also return false, so the content must identify the
   * caller.
   */
  createExclusive(location: string, bytes: Uint8Array): Promise<boolean>;
  /**
   * Tests with a temporary file in `directory` whether the server makes `createExclusive` atomic.
   * Absent if every server does.
   */
  probeExclusiveCreate?(directory: string): Promise<boolean>;
  /**
   * Moves a file or a directory to an unused location whose parent exists. This is atomic, except
   * in S3. A failed move there leaves each file in at least one place, and a move back restores
   * them.
   */
  move(source: string, target: string): Promise<void>;
  /** Deletes a file, or a directory with its contents, if it exists. This is not atomic. */
  delete(location: string): Promise<void>;
  /**
   * Deletes a file that exists. Unlike `delete`, it does not repeat a request whose response was
   * lost, which could delete a new file that another client has created meanwhile.
   */
  deleteAtMostOnce(location: string): Promise<void>;
  /** Present if a status has `permissions`. */
  setMode?(location: string, mode: number): Promise<void>;
  /** Changes the group of a file. Returns false if this user cannot. */
  trySetGroup?(location: string, group: string): Promise<boolean>;
  /** Creates a staging area for the output directory `location`, which need not exist. */
  stage(location: string): Promise<StagingArea>;
  /** Finds what the staging areas of any run hold for the output directory `location`. */
  findWorkspaces?(location: string): Promise<FoundWorkspace[]>;
  /**
   * Returns secret credentials with which another machine can act as this user, if it needs any.
   */
  delegate?(): Promise<string | null>;
  /** Invalidates a result of `delegate`. */
  revoke?(credentials: string): Promise<void>;
  /**
   * Present for `table://`. Returns the Hive metastore that resolves such names, or null if an
   * Iceberg catalog does.
   */
  openMetastore?(): Promise<Metastore | null>;
  /** Closes the connections. */
  close?(): Promise<void>;
}

/** The part of a file system that finds files. */
export type Listing = Pick<FileSystem, 'status' | 'list' | 'listSubdirectories'>;

/** Refers to the version of a file that `status` describes. */
export function fileAt(location: string, { size, version, blockSize }: FileStatus): FileRef {
  const [, path] = splitOrigin(location);
  return { path, location, size, version, ...(blockSize !== undefined && { blockSize }) };
}

/** Reads a range of a file into memory, as far as it lies within the file. [default: all of it] */
export async function readAll(
  files: Pick<FileSystem, 'read'>,
  file: FileRef,
  { start, length }: ByteRange = { start: 0, length: file.size },
  speculation?: Speculation,
): Promise<Uint8Array> {
  const bytes = new Uint8Array(Math.max(0, Math.min(length, file.size - start)));
  let at = 0;
  for await (const chunk of files.read(file, { start, length: bytes.length }, speculation)) {
    speculation?.signal.throwIfAborted();
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** Performs the reads of a computation on a file, and returns its result. */
export async function runRangeReader<T>(
  files: Pick<FileSystem, 'read'>,
  file: FileRef,
  reader: RangeReader<T>,
): Promise<T> {
  let step = runParser(file.path, () => reader.next());
  while (step.done !== true) {
    const bytes = await readAll(files, file, step.value);
    step = runParser(file.path, () => reader.next(bytes));
  }
  return step.value;
}

/** Returns bytes or UTF-8 text as the content of a file. */
export function contentOf(data: string | Uint8Array): Content {
  return async function* () {
    yield typeof data === 'string' ? Buffer.from(data) : data;
  };
}

/** A file below some directory. */
export interface ListedFile {
  /** Relative to that directory. */
  readonly path: string;
  /** In bytes. */
  readonly size: number;
  /** Absent if the file system has no POSIX permissions. */
  readonly permissions?: Permissions | undefined;
}

export interface OutputFile {
  /** The path within the output, such as `day=1/part-00000`. */
  readonly name: string;
  readonly content: Content;
  /**
   * A file that has the content. If it is in the `workspace` of the staging area, it may be moved.
   */
  readonly location?: string | undefined;
  /** The number of its records, if that is known. */
  readonly records?: number | undefined;
}

export interface StagedFile extends ListedFile {
  /**
   * The `records` of its `OutputFile`. Only an area whose files cannot be read keeps that number.
   */
  readonly records?: number | undefined;
}

/** Holds the files of an output until they are committed. Readers of the output cannot see them. */
export interface StagingArea {
  /** A hidden directory for temporary files. S3 has none, and gives the output directory. */
  readonly workspace: string;
  /** The directory with the staged files. An engine may write to it directly, except in S3. */
  readonly directory: string;
  /** Whether the staged files can be read in `directory`, and `publish` is one atomic rename. */
  readonly isAtomic: boolean;
  /** Stages a file. Calls may be concurrent. */
  add(file: OutputFile): Promise<void>;
  /** Lists the staged files, in any order. */
  list(): Promise<StagedFile[]>;
  /**
   * Moves a staged file or directory to the same path in the output, where nothing must be. The
   * path '' stands for the whole output.
   */
  publish(path: string): Promise<void>;
  /** Removes the workspace and all files that are not published. It never throws. */
  discard(): Promise<void>;
}

/** Whether the process that owns a lock or a workspace is alive. `unknown` means that it may be. */
export type OwnerState = 'running' | 'ended' | 'unknown';

/** The workspace of a run that has not finished. In S3, each pending upload counts as one. */
export interface FoundWorkspace {
  /** Identifies it among those of one output. */
  readonly id: string;
  readonly location: string;
  /** In milliseconds since 1970, or null if the server does not say. */
  readonly modifiedMs: number | null;
  readonly owner: OwnerState;
  delete(): Promise<void>;
}
