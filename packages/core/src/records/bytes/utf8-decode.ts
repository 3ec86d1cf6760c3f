// A portable UTF-8 decoder that follows the WHATWG Encoding Standard: each maximal invalid subpart
// becomes one U+FFFD. It keeps a byte order mark, because only the line reader knows whether one is
// at the start of a file. Hosts usually pass in a faster native decoder.
const REPLACEMENT = 0xfffd;
const UNITS_PER_CALL = 4096; // String.fromCharCode takes its arguments on the stack

/** Decodes a range of UTF-8. Replaces invalid sequences and keeps a byte order mark. */
export type Decoder = (bytes: Uint8Array, start: number, end: number) => string;

/**
 * Decodes UTF-8 exactly as `TextDecoder` does with `ignoreBOM: true`.
 *
 * @example
 * decodeUtf8(new Uint8Array([0xc3, 0xa9]), 0, 2); // 'é'
 */
export function decodeUtf8(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  let text = '';
  let units: number[] = [];
  let at = start;
  while (at < end) {
    const lead = bytes[at]!;
    if (lead < 0x80) {
      units.push(lead);
      at++;
    } else {
      const { point, next } = decodeSequence(bytes, at, end);
      pushPoint(units, point);
      at = next;
    }
    if (units.length >= UNITS_PER_CALL) {
      text += String.fromCharCode(...units);
      units = [];
    }
  }
  return text + String.fromCharCode(...units);
}

/** Returns whether the range is well-formed UTF-8. */
export function isValidUtf8(bytes: Uint8Array, start: number, end: number): boolean {
  return firstInvalidByte(bytes, start, end) < 0;
}

/** Returns the position of the first sequence that is not UTF-8, or -1. */
export function firstInvalidByte(bytes: Uint8Array, start = 0, end: number = bytes.length): number {
  let at = start;
  while (at < end) {
    if (bytes[at]! < 0x80) {
      at++;
      continue;
    }
    const { valid, next } = decodeSequence(bytes, at, end);
    if (!valid) return at;
    at = next;
  }
  return -1;
}

interface Sequence {
  readonly point: number;
  readonly next: number;
  readonly valid: boolean;
}

/** Decodes a multi-byte sequence. An invalid one ends before its first unexpected byte. */
function decodeSequence(bytes: Uint8Array, at: number, end: number): Sequence {
  const lead = bytes[at]!;
  const size = lead < 0xc2 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : lead < 0xf5 ? 4 : 0;
  if (size === 0) return { point: REPLACEMENT, next: at + 1, valid: false };
  let point = lead & (0xff >> (size + 1));
  for (let i = 1; i < size; i++) {
    const byte = at + i < end ? bytes[at + i]! : 0;
    const lower = i > 1 ? 0x80 : lead === 0xe0 ? 0xa0 : lead === 0xf0 ? 0x90 : 0x80;
    const upper = i > 1 ? 0xbf : lead === 0xed ? 0x9f : lead === 0xf4 ? 0x8f : 0xbf;
    if (byte < lower || byte > upper) return { point: REPLACEMENT, next: at + i, valid: false };
    point = (point << 6) | (byte & 0x3f);
  }
  return { point, next: at + size, valid: true };
}

function pushPoint(units: number[], point: number): void {
  if (point < 0x10000) {
    units.push(point);
  } else {
    units.push(0xd800 + ((point - 0x10000) >> 10), 0xdc00 + ((point - 0x10000) & 0x3ff));
  }
}
