// The interface through which Lisping uses HDFS. It has two implementations: the built-in client
// (webhdfs.ts) and an adapter for the npm package `webhdfs` (npm-webhdfs.ts). The conformance suite
// in test/hdfs/support/conformance tests both against the guarantees documented here.
import type { Checksum, Speculation } from '@lisping/storage/io';

/** Metadata of a file or directory. */
export interface FileStatus {
  /** Absolute, not encoded: `/data/été 1.csv`. */
  readonly path: string;
  readonly kind: 'file' | 'directory' | 'symlink';
  /** Bytes; 0 for a directory. */
  readonly length: number;
  /** In bytes; 0 for a directory. */
  readonly blockSize: number;
  readonly replication: number;
  readonly modificationTimeMs: number;
  readonly accessTimeMs: number;
  readonly owner: string;
  readonly group: string;
  /** Octal digits: `644`. */
  readonly permission: string;
  /** The inode id, which survives renames. Null if the server does not report it (HttpFS). */
  readonly fileId: number | null;
}

/** What tells one version of a file from another. */
export type FileVersion = Pick<
  FileStatus,
  'path' | 'kind' | 'length' | 'fileId' | 'modificationTimeMs'
>;

/** A byte range. The offset defaults to 0 and the length to the rest of the file. */
export interface ByteRange {
  readonly offset?: number;
  readonly length?: number;
}

/** Options of {@link Hdfs.open}. */
export interface OpenOptions extends ByteRange {
  /** An earlier result of `status`. It saves a request; the read fails if the file has changed. */
  readonly status?: FileVersion;
  readonly speculation?: Speculation | undefined;
}

/**
 * Data to write: a buffer, or a function that returns the chunks. The function is called again for
 * each retry and must start from the beginning.
 */
export type ByteSource =
  | Uint8Array
  | (() => AsyncIterable<Uint8Array, void, undefined> | Iterable<Uint8Array, void, undefined>);

/** Options of {@link Hdfs.create}. */
export interface CreateOptions {
  /** Replace an existing file. Default: false. */
  readonly overwrite?: boolean;
  /** Octal digits. Default: what the umask or the directory's default ACL gives. */
  readonly permission?: string;
  readonly blockSize?: number;
  /**
   * Write directly to the final path if it is free, instead of renaming at the end. This saves four
   * requests. Use it only in an existing directory that has no readers yet: they could see a
   * partial file, and a failed write can leave one behind.
   */
  readonly inPlace?: boolean;
}

/** A block of a file and the hosts that store it. */
export interface BlockLocation {
  readonly offset: number;
  readonly length: number;
  readonly hosts: readonly string[];
}

/**
 * An HDFS client. A method returns only what the server has confirmed. A truncated or invalid
 * response, or a `false` from the server, is thrown as a LispingError. Paths are absolute and not
 * percent-encoded, and may contain any character that HDFS allows.
 *
 * @example
 * const hdfs = webHdfs({ nameNodes: ['http://namenode:9870'] });
 * await hdfs.create('/tmp/hello', Buffer.from('hello'));
 * for await (const chunk of hdfs.open('/tmp/hello')) process.stdout.write(chunk);
 */
export interface Hdfs {
  /** @throws LISPING_E_HDFS_MISSING if the path does not exist. */
  status(path: string): Promise<FileStatus>;
  /** Lists a directory in the server's order. For a file, returns that file. */
  list(path: string): Promise<FileStatus[]>;
  /**
   * Streams a byte range, clamped to the end of the file. After a connection failure it resumes at
   * the same offset, provided that the file has not changed. Leaving the loop early closes the
   * connection.
   */
  open(path: string, options?: OpenOptions): AsyncIterable<Uint8Array, void, undefined>;
  /**
   * Checks that the length of a file is final, so that `open` yields all of its data.
   *
   * @throws LISPING_E_INPUT_CHANGED if a writer has the file open, or has changed it.
   */
  assertClosed(file: FileVersion): Promise<void>;
  /**
   * Writes a file atomically: it appears at `path` only once it is complete and its length has been
   * verified. Returns its status.
   */
  create(path: string, source: ByteSource, options?: CreateOptions): Promise<FileStatus>;
  /**
   * Creates a directory and its parents. An existing directory is not an error.
   *
   * @throws LISPING_E_HDFS_EXISTS if the path is a file.
   */
  mkdirs(path: string, permission?: string): Promise<void>;
  /** `target` is the new path itself, not a directory to move into. */
  rename(source: string, target: string, options?: { readonly overwrite?: boolean }): Promise<void>;
  /** Returns false if the path did not exist. A non-empty directory requires `recursive`. */
  delete(path: string, options?: { readonly recursive?: boolean }): Promise<boolean>;
  /** The DataNodes derive it from the checksums that they store, without reading the data. */
  checksum(path: string): Promise<Checksum>;
  blockLocations(path: string, range?: ByteRange): Promise<BlockLocation[]>;
  setTimes(path: string, times: { readonly modificationTimeMs: number }): Promise<void>;
  /** `permission` has octal digits, such as `640`. */
  setPermission(path: string, permission: string): Promise<void>;
  /** Closes the connections, and cancels the delegation token that HDFS issued for transfers. */
  close(): Promise<void>;
}
