// The orders in which Hadoop lists files. They determine the task numbers of equal-sized splits.
import { compareStrings, encodeUtf8 } from '@lisping/core';

const SIGN = 0x80; // flipping this bit makes an unsigned comparison act as a signed one
const PRINTABLE_ASCII = /^[ -~]*$/;

/** Orders names as an HDFS listing does: by signed UTF-8 bytes, so `é` comes before `a`. */
export function compareNames(a: string, b: string): number {
  // Most names are ASCII, whose code units are its bytes. Encoding them would slow down a large
  // listing.
  if (PRINTABLE_ASCII.test(a) && PRINTABLE_ASCII.test(b)) return compareStrings(a, b);
  const [left, right] = [a, b].map((name) => encodeUtf8(name).map((byte) => byte ^ SIGN));
  return Buffer.compare(left!, right!);
}

// The characters that Java percent-encodes in a URI path, including non-ASCII spaces.
const QUOTED = /[^\w\-.!~*'():@&=+$,;/\u0080-\u{10ffff}]|[\u0080-\u009f\p{Z}]/gu;

/**
 * Orders the absolute paths that a glob matched. Hadoop compares them as URIs by UTF-16 code unit,
 * so `a b` (`a%20b`) comes after `a!b`, and U+10000 comes before U+FF61.
 */
export function compareMatches(a: string, b: string): number {
  const quote = (path: string): string => path.replaceAll(QUOTED, encodeURIComponent);
  return compareStrings(quote(a), quote(b));
}
