// The run-length encoding of bytes and booleans. A signed header of 0 or more repeats the next byte
// 3 or more times, and a negative one counts literal bytes. So `01 07 fe 08 09` is 7, 7, 7, 7,
// 8, 9.
import type { Stream } from './stream.ts';

/** The shortest run of a repeated value, in all of ORC's encodings. */
export const REPEATS_MIN = 3;

export function toSignedByte(byte: number): number {
  return (byte << 24) >> 24;
}

/** Returns a function that reads the next signed byte. */
export function openBytes(input: Stream): () => number {
  let left = 0;
  let repeated: number | null = null;
  return () => {
    if (left === 0) {
      const header = toSignedByte(input.byte());
      left = header < 0 ? -header : header + REPEATS_MIN;
      repeated = header < 0 ? null : input.byte();
    }
    left--;
    return toSignedByte(repeated ?? input.byte());
  };
}

/**
 * Returns a function that reads the next boolean. A byte holds eight, from its highest bit down.
 */
export function openBooleans(input: Stream): () => boolean {
  const nextByte = openBytes(input);
  let byte = 0;
  let mask = 0;
  return () => {
    mask >>= 1;
    if (mask === 0) {
      byte = nextByte();
      mask = 0x80;
    }
    return (byte & mask) !== 0;
  };
}
