// A scratch array that only grows.

/** Saves allocating an array for each page. */
export class ReusedArray {
  #array = new Int32Array(0);

  take(length: number): Int32Array {
    if (this.#array.length < length) this.#array = new Int32Array(length);
    return this.#array.subarray(0, length);
  }

  /** Returns the same memory as 16-bit numbers. */
  takeUint16(length: number): Uint16Array {
    return new Uint16Array(this.take((length + 1) >> 1).buffer, 0, length);
  }
}
