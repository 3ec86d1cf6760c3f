// A sliding window over a byte stream, addressed by file position.

/** Retains recent bytes. The caller may keep the views that it gets until it calls `compact`. */
export class ByteWindow {
  #buffer = Buffer.alloc(0);
  #base: number; // the file position of `#buffer[0]`
  #start: number; // `#base <= #start <= #end`
  #end: number;

  /** @param position - That of the first chunk. */
  constructor(position = 0) {
    this.#base = this.#start = this.#end = position;
  }

  /** Appends a copy of the chunk. */
  add(chunk: Uint8Array): void {
    if (this.#end + chunk.length > this.#base + this.#buffer.length) {
      const kept = this.from(this.#start);
      this.#buffer = Buffer.allocUnsafe(2 * kept.length + chunk.length);
      this.#buffer.set(kept);
      this.#base = this.#start;
    }
    this.#buffer.set(chunk, this.#end - this.#base);
    this.#end += chunk.length;
  }

  /** Reuses the released space. A new buffer for each chunk would cause many full collections. */
  compact(): void {
    this.#buffer.copyWithin(0, this.#start - this.#base, this.#end - this.#base);
    this.#base = this.#start;
  }

  /** Releases the bytes before `position`, which must not be requested again. */
  discardBefore(position: number): void {
    this.#start = position;
  }

  /** Returns the bytes from `position` to the end of the window. */
  from(position: number): Buffer {
    return this.between(position, this.#end);
  }

  /** Returns the bytes from `from` to `to`, or to the end of the window if that comes first. */
  between(from: number, to: number): Buffer {
    return this.#buffer.subarray(from - this.#base, Math.min(to, this.#end) - this.#base);
  }
}
