// Unsigned LEB128 varints, which encode the lengths in a segment.

/** Writes `value` at `start` and returns the end position. */
export function putVarint(into: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest > 0x7f; rest >>>= 7) into[at++] = (rest & 0x7f) | 0x80;
  into[at++] = rest;
  return at;
}
