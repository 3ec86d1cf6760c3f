// Finds invalid UTF-8, as the WHATWG Encoding Standard defines it. Node's `buffer.isUtf8` gives no
// position.

/** Returns whether the range is well-formed UTF-8. */
export function isValidUtf8(bytes: Uint8Array, start: number, end: number): boolean {
  return firstInvalidByte(bytes, start, end) < 0;
}

/** Returns the position of the first sequence that is not UTF-8, or -1. */
export function firstInvalidByte(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  let at = start;
  while (at < end) {
    const size = bytes[at]! < 0x80 ? 1 : measureSequence(bytes, at, end);
    if (size === 0) return at;
    at += size;
  }
  return -1;
}

/** Returns the length of the multi-byte sequence at `at`, or 0 if it is invalid. */
function measureSequence(bytes: Uint8Array, at: number, end: number): number {
  const lead = bytes[at]!;
  const size = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0;
  for (let i = 1; i < size; i++) {
    const byte = at + i < end ? bytes[at + i]! : 0;
    const lower = i > 1 ? 0x80 : lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
    const upper = i > 1 ? 0xbf : lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
    if (byte < lower || byte > upper) return 0;
  }
  return size;
}
