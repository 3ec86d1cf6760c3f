// Files in memory, for the input of tests and the intermediate output of simulations.
import type { ByteRange } from '@lisping/core';
import { inputChangedError } from './errors.ts';
import type { Content, DirectoryEntry, FileRef, FileStatus, FileSystem } from './file-system.ts';
import type { OutputCommitter, RandomAccessFile } from './file-system.ts';
import { assertReplaceable, createdMeanwhileError } from './overwrite.ts';

/** The origin of every location in memory. */
export const MEMORY = 'lisping-memory://';

/** A directory exists while it has a file. */
export class MemoryFileSystem implements FileSystem {
  readonly #files = new Map<string, { readonly bytes: Uint8Array; readonly version: string }>();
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
    for await (const chunk of content()) chunks.push(Uint8Array.from(chunk));
    this.#put(location, Buffer.concat(chunks));
  }

  async delete(location: string): Promise<void> {
    this.#remove(location);
  }

  async committer(location: string, overwrite: boolean | null): Promise<OutputCommitter> {
    await assertReplaceable(this, location, overwrite);
    const workspace = `${MEMORY}/.workspace-${this.#created++}`;
    const staging = `${workspace}/output`;
    return {
      workspace,
      staging,
      async setupJob() {},
      commitTask: async (files) => {
        for (const { name, content } of files) await this.create(`${staging}/${name}`, content);
      },
      commitJob: async () => {
        if (!overwrite && this.#below(location).length > 0) throw createdMeanwhileError(location);
        this.#remove(location);
        this.#put(`${staging}/_SUCCESS`, new Uint8Array(0));
        for (const name of this.#below(staging))
          this.#put(`${location}/${name}`, this.#files.get(`${staging}/${name}`)!.bytes);
        this.#remove(workspace);
      },
      abortJob: () => this.delete(workspace),
    };
  }

  #put(location: string, bytes: Uint8Array): string {
    const version = String(this.#created++);
    this.#files.set(location, { bytes, version });
    return version;
  }

  #remove(location: string): void {
    this.#files.delete(location);
    for (const name of this.#below(location)) this.#files.delete(`${location}/${name}`);
  }

  /** The relative paths of the files below a directory. */
  #below(directory: string): string[] {
    const inside = [...this.#files.keys()].filter((each) => each.startsWith(`${directory}/`));
    return inside.map((each) => each.slice(directory.length + 1));
  }
}
