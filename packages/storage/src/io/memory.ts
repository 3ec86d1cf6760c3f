// Files in memory, for the input of tests and the intermediate output of simulations.
import { assert, type ByteRange } from '@lisping/core';
import { inputChangedError } from './errors.ts';
import type {
  Content,
  DirectoryEntry,
  FileRef,
  FileStatus,
  FileSystem,
  RandomAccessFile,
  StagingArea,
} from './file-system.ts';
import { directoryStaging } from './table/directory-staging.ts';

/** The origin of every location in memory. */
export const MEMORY = 'lisping-memory://';

interface StoredFile {
  readonly bytes: Uint8Array;
  readonly version: string;
}

/** A directory exists while it has a file. */
export class MemoryFileSystem implements FileSystem {
  readonly #files = new Map<string, StoredFile>();
  #created = 0;

  /** Stores a new file that the job sees as `path`. */
  add(path: string, bytes: Uint8Array): FileRef {
    const location = `${MEMORY}/${this.#created}`;
    return { path, location, size: bytes.length, version: this.#put(location, bytes) };
  }

  holds({ location }: FileRef): boolean {
    return this.#files.has(location);
  }

  /** Returns the content itself, which must not be modified. */
  #bytesOf(file: FileRef): Uint8Array {
    const stored = this.#files.get(file.location);
    if (stored?.version !== file.version) throw inputChangedError(file);
    return stored.bytes;
  }

  async status(location: string): Promise<FileStatus | null> {
    const file = this.#files.get(location);
    if (file !== undefined) return { kind: 'file', size: file.bytes.length, version: file.version };
    return this.#below(location).length === 0 ? null : { kind: 'directory', size: 0, version: '' };
  }

  async list(location: string): Promise<DirectoryEntry[] | null> {
    const names = new Set(this.#below(location).map((path) => path.split('/')[0]!));
    return names.size === 0 ? null : [...names].map((name) => ({ name }));
  }

  async *read(file: FileRef, { start, length }: ByteRange): AsyncGenerator<Uint8Array, void> {
    yield this.#bytesOf(file).subarray(start, start + length);
  }

  readonly open = (file: FileRef): RandomAccessFile => {
    const bytes = this.#bytesOf(file);
    const read = (buffer: Uint8Array, position: number): number => {
      const chunk = bytes.subarray(position, position + buffer.length);
      buffer.set(chunk);
      return chunk.length;
    };
    return { size: bytes.length, read, close() {} };
  };

  async create(location: string, content: Content): Promise<void> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of content()) chunks.push(new Uint8Array(chunk));
    this.#put(location, Buffer.concat(chunks));
  }

  async createExclusive(location: string, bytes: Uint8Array): Promise<boolean> {
    if (this.#files.has(location)) return false;
    this.#put(location, bytes);
    return true;
  }

  async move(source: string, target: string): Promise<void> {
    assert(this.#filesAt(target).length === 0, 'the target of a move is unused');
    for (const [location, { bytes }] of this.#filesAt(source)) {
      this.#put(target + location.slice(source.length), bytes);
      this.#files.delete(location);
    }
  }

  async delete(location: string): Promise<void> {
    for (const [each] of this.#filesAt(location)) this.#files.delete(each);
  }

  async deleteAtMostOnce(location: string): Promise<void> {
    this.#files.delete(location);
  }

  async stage(location: string): Promise<StagingArea> {
    return directoryStaging(this, location, `${MEMORY}/.workspace-${this.#created++}`);
  }

  #put(location: string, bytes: Uint8Array): string {
    const version = String(this.#created++);
    this.#files.set(location, { bytes, version });
    return version;
  }

  /** The file at a location, or the files below it. */
  #filesAt(location: string): [location: string, file: StoredFile][] {
    return [...this.#files].filter(([each]) => `${each}/`.startsWith(`${location}/`));
  }

  /** The relative paths of the files below a directory. */
  #below(directory: string): string[] {
    const inside = [...this.#files.keys()].filter((each) => each.startsWith(`${directory}/`));
    return inside.map((each) => each.slice(directory.length + 1));
  }
}
