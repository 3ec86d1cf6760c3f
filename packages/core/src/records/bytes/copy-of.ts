// Copies bytes. Use this instead of `slice`, which returns a view when the array is a Node Buffer.

/**
 * Copies `bytes[start, end)`, by default the whole array, into a new buffer.
 *
 * @example
 * const key = copyOf(chunk, start, end);
 */
export function copyOf(
  bytes: Uint8Array,
  start = 0,
  end: number = bytes.length,
): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes.subarray(start, end));
}
