// Follows how much of its split a mapper has mapped. Hadoop cannot know that if the mapper reads
// the split itself, since the mapper's only input record is then a line of a manifest.
import { type ByteRange, totalLength } from '@lisping/core';

/**
 * Estimates the progress as the smaller of two figures: the position of the reads, and the offset
 * of the current record. The first is too high in a file whose footer is read first, and the second
 * in a compressed file, where offsets count decompressed bytes.
 */
export class ReadProgress {
  readonly #ranges: readonly ByteRange[];
  readonly #totalBytes: number;
  readonly #addPercent: (n: number) => void;
  #filesBegun = 0;
  /** Converts an offset in the current file to a position in the whole split. */
  #offsetShift = 0;
  #bytesRead = 0;
  #percent = 0;

  /** `ranges` are those of the split's files, in order. `addPercent` receives each increase. */
  constructor(ranges: readonly ByteRange[], addPercent: (n: number) => void) {
    this.#ranges = ranges;
    this.#totalBytes = Math.max(1, totalLength(ranges));
    this.#addPercent = addPercent;
  }

  onFile(): void {
    const file = this.#filesBegun++;
    this.#offsetShift = totalLength(this.#ranges.slice(0, file)) - (this.#ranges[file]?.start ?? 0);
  }

  onRead(bytesRead: number): void {
    this.#bytesRead = bytesRead;
  }

  /** `offset` is null after the last record. */
  onRecord(offset: number | null): void {
    const mapped =
      offset === null ? this.#totalBytes : Math.min(this.#bytesRead, offset + this.#offsetShift);
    const percent = Math.floor((100 * mapped) / this.#totalBytes);
    if (percent <= this.#percent) return;
    this.#addPercent(percent - this.#percent);
    this.#percent = percent;
  }
}
