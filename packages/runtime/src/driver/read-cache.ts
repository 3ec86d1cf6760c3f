// Caches the footers and headers of remote files, which the driver reads to plan each pass over
// those files. The cache holds bytes and not splits, because passes differ in their formats and
// split sizes.
import { isUrl, type ByteRange } from '@lisping/core';
import { readAll, type FileRef, type FileSystem } from '@lisping/storage/io';

/**
 * The capacity, enough for the footers of about 8,000 Parquet files. Further ranges are not cached.
 */
const BYTES_MAX = 256 * 1024 * 1024;

export class ReadCache implements Pick<FileSystem, 'read'> {
  readonly #files: Pick<FileSystem, 'read'>;
  readonly #ranges = new Map<string, Promise<Uint8Array>>();
  #bytes = 0;

  constructor(files: Pick<FileSystem, 'read'>) {
    this.#files = files;
  }

  async *read(file: FileRef, range: ByteRange): AsyncGenerator<Uint8Array, void, undefined> {
    const key = JSON.stringify([file.location, file.version, range.start, range.length]);
    const fits = this.#bytes + range.length <= BYTES_MAX;
    if (!this.#ranges.has(key) && fits && isUrl(file.location)) {
      this.#ranges.set(key, readAll(this.#files, file, range));
      this.#bytes += range.length;
    }
    const kept = this.#ranges.get(key);
    if (kept === undefined) yield* this.#files.read(file, range);
    else yield await kept;
  }
}
