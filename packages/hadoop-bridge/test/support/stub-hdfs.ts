// A file system in memory that answers WebHDFS requests, as both the NameNode and a DataNode of
// Hadoop 3.4 do.
import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import { compareStrings } from '@lisping/core';
import type { StubReply, StubRequest } from './stub-server.ts';

export const WEBHDFS = '/webhdfs/v1';

interface Inode {
  readonly fileId: number;
  /** Null for a directory. */
  readonly bytes: Buffer | null;
  permission: string;
  modificationTime: number;
}

const remoteException = (status: number, exception: string, message: string): StubReply => [
  status,
  { RemoteException: { exception, message } },
];
const missing = (path: string): StubReply =>
  remoteException(404, 'FileNotFoundException', `File does not exist: ${path}`);
const existing = (path: string): StubReply =>
  remoteException(403, 'FileAlreadyExistsException', `${path} already exists`);
const operationOf = (query: URLSearchParams): string => query.get('op')?.toUpperCase() ?? '';
const isWithin = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory}/`);

/** As Hadoop's ParamFilter: if any name has a capital, all values are decoded a second time. */
function filterParameters(query: URLSearchParams): URLSearchParams {
  if (!query.keys().some((name) => /[A-Z]/.test(name))) return query;
  return new URLSearchParams(
    Array.from(query, ([name, value]): [string, string] => [name.toLowerCase(), unescape(value)]),
  );
}

export class StubHdfs {
  /** The user that HDFS takes the client for. */
  user = 'ann';
  /** Block i of each file is on the host `dn<i>`. */
  blockSize = 128 * 2 ** 20;
  /** Hadoop's `dfs.ls.limit`. */
  pageSize = 1000;
  /** The directories in which the user can create nothing. */
  readonly readOnly = new Set<string>();
  /** The files that a writer has open, with the length that the NameNode knows. */
  readonly openFiles = new Map<string, number>();
  /** The delegation tokens that were issued and not canceled. */
  readonly tokens = new Set<string>();
  readonly #inodes = new Map<string, Inode>();
  #clock = 1;

  constructor() {
    this.#add('/', null, '755');
  }

  advanceClock(milliseconds: number): void {
    this.#clock += milliseconds;
  }

  stat(path: string): Readonly<Inode> | undefined {
    return this.#inodes.get(path);
  }

  read(path: string): Buffer {
    const bytes = this.#inodes.get(path)?.bytes;
    if (!bytes) throw new Error(`File does not exist: ${path}`);
    return bytes;
  }

  write(path: string, content: string | Uint8Array): void {
    this.mkdirs(posix.dirname(path));
    this.#add(path, Buffer.from(content), '644');
  }

  mkdirs(path: string, permission = '755'): void {
    if (this.#inodes.has(path)) return;
    this.mkdirs(posix.dirname(path), permission);
    this.#add(path, null, permission);
  }

  delete(path: string): boolean {
    const paths = this.#tree(path);
    for (const each of paths) this.#inodes.delete(each);
    return paths.length > 0;
  }

  move(source: string, target: string): void {
    for (const [path, inode] of Array.from(this.#inodes)) {
      if (!isWithin(path, source)) continue;
      this.#inodes.delete(path);
      this.#inodes.set(target + path.slice(source.length), inode);
    }
  }

  /** Returns the sorted names in a directory. */
  list(directory: string): string[] {
    return [...this.#inodes.keys()]
      .filter((path) => path !== '/' && posix.dirname(path) === directory)
      .map((path) => posix.basename(path))
      .sort(compareStrings);
  }

  /** Returns the text of each file at any depth below `directory`, by its relative path. */
  texts(directory: string): Record<string, string> {
    const files = this.#tree(directory).filter((path) => this.stat(path)?.bytes);
    return Object.fromEntries(
      files.map((path) => [path.slice(directory.length + 1), this.read(path).toString()]),
    );
  }

  answer(request: StubRequest): StubReply {
    const { target, headers, body } = request;
    const query = filterParameters(request.query);
    const path = request.path.slice(WEBHDFS.length) || '/';
    const op = operationOf(query);
    if (['OPEN', 'CREATE', 'GETFILECHECKSUM'].includes(op) && !query.has('datanode'))
      return [307, '', `http://${headers.host}${target}&datanode=true`];
    const isNew = (op === 'MKDIRS' || op === 'CREATE') && !this.#inodes.has(path);
    if (isNew && this.readOnly.has(posix.dirname(path)))
      return remoteException(403, 'AccessControlException', 'Permission denied');
    switch (op) {
      case 'MKDIRS':
        this.mkdirs(path, query.get('permission') ?? undefined);
        return [200, { boolean: true }];
      case 'CREATE':
        if (this.#inodes.has(path)) return existing(path);
        if (query.get('createparent') !== 'false') this.mkdirs(posix.dirname(path));
        if (!this.#inodes.has(posix.dirname(path))) return missing(posix.dirname(path));
        this.#add(path, body, query.get('permission') ?? '644');
        return [201];
      case 'DELETE':
        if (query.get('recursive') !== 'true' && this.list(path).length > 0)
          return remoteException(403, 'PathIsNotEmptyDirectoryException', path);
        return [200, { boolean: this.delete(path) }];
      case 'GETHOMEDIRECTORY':
        return [200, { Path: `/user/${this.user}` }];
      case 'GETDELEGATIONTOKEN': {
        const urlString = `token-${this.#clock++}`;
        this.tokens.add(urlString);
        return [200, { Token: { urlString } }];
      }
      case 'CANCELDELEGATIONTOKEN':
        this.tokens.delete(query.get('token') ?? '');
        return [200];
      default: {
        const inode = this.#inodes.get(path);
        return inode === undefined ? missing(path) : this.#answerAbout(path, inode, query);
      }
    }
  }

  /** Answers the operations that need an existing path. */
  #answerAbout(path: string, inode: Inode, query: URLSearchParams): StubReply {
    const numberAt = (name: string): number => Number(query.get(name));
    switch (operationOf(query)) {
      case 'GETFILESTATUS':
        return [200, { FileStatus: this.#status(path, '') }];
      case 'LISTSTATUS': {
        const names = inode.bytes === null ? this.list(path) : [''];
        const FileStatus = names.map((name) => this.#status(path, name));
        return [200, { FileStatuses: { FileStatus } }];
      }
      case 'LISTSTATUS_BATCH': {
        const after = query.get('startafter') ?? '';
        const names = inode.bytes === null ? this.list(path).filter((name) => name > after) : [''];
        const FileStatus = names.slice(0, this.pageSize).map((name) => this.#status(path, name));
        const partialListing = { FileStatuses: { FileStatus } };
        const remainingEntries = names.length - FileStatus.length;
        return [200, { DirectoryListing: { partialListing, remainingEntries } }];
      }
      case 'OPEN': {
        const length = query.has('length') ? numberAt('length') : undefined;
        return [200, this.read(path).subarray(numberAt('offset')).subarray(0, length)];
      }
      case 'GETFILECHECKSUM': {
        const bytes = createHash('md5').update(this.read(path)).digest('hex');
        return [200, { FileChecksum: { algorithm: 'MD5-of-0MD5-of-512CRC32C', bytes } }];
      }
      case 'RENAME': {
        const target = query.get('destination') ?? '';
        if (!this.#inodes.has(posix.dirname(target))) return missing(posix.dirname(target));
        if (this.#inodes.has(target) && query.get('renameoptions') !== 'OVERWRITE')
          return existing(target);
        this.move(path, target);
        return [200];
      }
      case 'SETPERMISSION':
        inode.permission = String(numberAt('permission'));
        return [200];
      case 'SETTIMES':
        inode.modificationTime = numberAt('modificationtime');
        return [200];
      case 'GET_BLOCK_LOCATIONS': {
        const length = Math.ceil(this.read(path).length / this.blockSize);
        const locatedBlocks = Array.from({ length }, (_, block) => ({
          startOffset: block * this.blockSize,
          block: { numBytes: this.blockSize },
          locations: [{ hostName: `dn${block}` }],
        }));
        const fileLength = this.#lengthOf(path);
        const isUnderConstruction = this.openFiles.has(path);
        return [200, { LocatedBlocks: { locatedBlocks, fileLength, isUnderConstruction } }];
      }
      case 'CHECKACCESS':
        return this.readOnly.has(path)
          ? remoteException(403, 'AccessControlException', 'Permission denied')
          : [200];
      default:
        return remoteException(400, 'IllegalArgumentException', 'Invalid op');
    }
  }

  #status(directory: string, pathSuffix: string): object {
    const { bytes, ...inode } = this.#inodes.get(posix.join(directory, pathSuffix))!;
    return {
      ...inode,
      pathSuffix,
      type: bytes === null ? 'DIRECTORY' : 'FILE',
      length: this.#lengthOf(posix.join(directory, pathSuffix)),
      blockSize: this.blockSize,
      replication: 1,
      accessTime: 0,
      owner: 'ann',
      group: 'supergroup',
    };
  }

  #lengthOf(path: string): number {
    return this.openFiles.get(path) ?? this.stat(path)?.bytes?.length ?? 0;
  }

  #add(path: string, bytes: Buffer | null, permission: string): void {
    const fileId = this.#clock++;
    this.#inodes.set(path, { fileId, bytes, permission, modificationTime: fileId });
    this.#touchParent(path);
  }

  #touchParent(path: string): void {
    const parent = this.#inodes.get(posix.dirname(path));
    if (parent !== undefined) parent.modificationTime = this.#clock;
  }

  #tree(directory: string): string[] {
    return [...this.#inodes.keys()]
      .filter((path) => isWithin(path, directory))
      .sort(compareStrings);
  }
}
