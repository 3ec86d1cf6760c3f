// A sliding window over a byte stream, addressed by file position.
import { copyOf } from '@lisping/core';

/** Retains recent chunks, so that the raw bytes of the current record can be inspected. */
export class ByteWindow {
  readonly #chunks: Uint8Array[] = [];
  #end: number;
  #start: number; // the file position of the first chunk

  constructor(start: number) {
    this.#start = start;
    this.#end = start;
  }

  /** Appends a copy of the chunk. */
  add(chunk: Uint8Array): void {
    this.#chunks.push(copyOf(chunk));
    this.#end += chunk.length;
  }

  /** Drops the chunks that end at or before `position`. */
  discardBefore(position: number): void {
    for (let chunk = this.#chunks[0]; chunk !== undefined; chunk = this.#chunks[0]) {
      if (this.#start + chunk.length > position) break;
      this.#start += chunk.length;
      this.#chunks.shift();
    }
  }

  /** Returns the bytes from `position` to the end of their chunk. Empty at the end of the window. */
  from(position: number): Uint8Array {
    // Search from the end: nearly every position is in the last chunk.
    for (let i = this.#chunks.length - 1, at = this.#end; i >= 0 && position < at; i--) {
      const chunk = this.#chunks[i]!;
      at -= chunk.length;
      if (position >= at) return chunk.subarray(position - at);
    }
    return new Uint8Array(0);
  }

  /** Returns the part of `[from, to)` that is in the window. */
  between(from: number, to: number): Uint8Array {
    const pieces: number[] = [];
    let at = this.#start;
    for (const chunk of this.#chunks) {
      const first = Math.max(0, from - at);
      const last = Math.min(chunk.length, to - at);
      for (let i = first; i < last; i++) pieces.push(chunk[i]!);
      at += chunk.length;
    }
    return Uint8Array.from(pieces);
  }
}
