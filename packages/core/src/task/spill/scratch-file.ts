// The temporary storage that a host lends to an attempt for data that exceeds its memory budget.

/** An append-only file with synchronous access. Reads and appends may alternate. */
export interface ScratchFile {
  /** Appends all of `bytes`, without retaining the array. */
  append(bytes: Uint8Array): void;
  /** Reads up to `buffer.length` bytes from `position`. Returns the number of bytes read. */
  read(buffer: Uint8Array, position: number): number;
}
