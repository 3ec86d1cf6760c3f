// The files that one attempt reads, by their position. Those in remote file systems share their
// connections.
import { assert, type ByteRange, type FileRange } from '@lisping/core';
import {
  assertUnchanged,
  Prefetcher,
  requestAll,
  storeOf,
  type FileRef,
  type FileSystems,
} from '@lisping/storage/io';
import type { ManifestFile } from '../manifest.ts';

/** Reads a file that is not in a remote file system. */
type ReadUploaded = (file: ManifestFile, range: ByteRange) => AsyncIterable<Uint8Array>;

export class TaskInput {
  readonly #files: readonly ManifestFile[];
  /** Has null for each file that is not remote. */
  readonly #remoteFiles: readonly (FileRef | null)[];
  readonly #fileSystems: FileSystems;
  readonly #prefetcher: Prefetcher;
  readonly #readUploaded: ReadUploaded;
  #isClosed = false;

  constructor(
    files: readonly ManifestFile[],
    fileSystems: FileSystems,
    readUploaded: ReadUploaded,
  ) {
    this.#files = files;
    this.#remoteFiles = files.map(({ path, size, source }) =>
      source.kind === 'url' ? { path, size, location: source.url, version: source.version } : null,
    );
    this.#fileSystems = fileSystems;
    this.#prefetcher = new Prefetcher(fileSystems);
    this.#readUploaded = readUploaded;
  }

  async *read(position: number, range: ByteRange): AsyncGenerator<Uint8Array> {
    if (this.#isClosed) return; // a process that has been killed may have left a request behind
    const file = this.#files[position];
    assert(file !== undefined, "a process reads only its task's files");
    const remote = this.#remoteFiles[position];
    yield* remote ? this.#prefetcher.read(remote, range) : this.#readUploaded(file, range);
  }

  /** Implements `Prefetch` for the ranges that are in remote files. */
  prefetch(ranges: readonly FileRange[]): void {
    const slices = ranges.flatMap(({ file: position, ...range }) => {
      const file = this.#remoteFiles[position];
      return file ? { file, range } : [];
    });
    this.#prefetcher.prefetch(slices);
  }

  /** Throws `LISPING_E_INPUT_CHANGED` if a file has changed. */
  async verify(): Promise<void> {
    // Each file is checked on its own, or else every task would list the whole directory.
    await requestAll(this.#remoteFiles, async (file) => {
      if (file !== null && !storeOf(file.location)?.checksVersionFirst)
        await assertUnchanged(this.#fileSystems, [file]);
    });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#prefetcher.close();
    await this.#fileSystems.close();
  }
}
