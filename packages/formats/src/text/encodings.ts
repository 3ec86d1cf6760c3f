// The character encodings of text formats. Only iconv-lite's single-byte tables are imported, since
// its multi-byte tables would add hundreds of kilobytes to the bundle of every job.
// oxlint-disable-next-line typescript/triple-slash-reference -- an ambient module cannot be imported
/// <reference path="./iconv-lite.d.ts" />
import { type Decoder, LispingError } from '@lisping/core';
import tables from 'iconv-lite/encodings/sbcs-data-generated.js';

/** The option that all text formats share. */
export interface TextOptions {
  /**
   * The character encoding of the files: `utf-8`, `utf-16le`, `utf-16be`, `latin1`, or another
   * single-byte encoding, such as `windows-1252`, `iso-8859-15` or `koi8-r`. UTF-16 files are not
   * splittable. [default: `utf-8`]
   */
  readonly encoding?: string;
}

/** A supported encoding. `name` is for messages. */
export type Encoding =
  | { readonly kind: 'utf-8' | 'utf-16le' | 'utf-16be'; readonly name: string }
  | { readonly kind: 'single-byte'; readonly name: string; readonly decode: Decoder };

const ALIASES = new Map([
  ['latin1', 'iso88591'],
  ['latin2', 'iso88592'],
  ['latin9', 'iso885915'],
]);

/**
 * Looks up an encoding, ignoring case and punctuation.
 *
 * @throws `LISPING_E_FORMAT` if it is not supported.
 */
export function findEncoding(format: string, name: unknown = 'utf-8'): Encoding {
  const key = typeof name === 'string' ? name.toLowerCase().replaceAll(/[-_ ]/g, '') : '';
  if (key === 'utf8') return { kind: 'utf-8', name: 'UTF-8' };
  if (key === 'utf16le') return { kind: 'utf-16le', name: 'UTF-16LE' };
  if (key === 'utf16be') return { kind: 'utf-16be', name: 'UTF-16BE' };
  const entry = tables[ALIASES.get(key) ?? key];
  const table = typeof entry === 'string' ? tables[entry] : entry;
  // A table of 256 characters differs from ASCII, on which the line splitter relies.
  if (typeof table === 'object' && Object.hasOwn(table, 'chars') && table.chars.length === 128) {
    return { kind: 'single-byte', name: String(name), decode: singleByteDecoder(table.chars) };
  }
  const message = `Invalid ${format}() options: unsupported encoding ${JSON.stringify(name)}`;
  throw new LispingError('LISPING_E_FORMAT', message, {
    hint: 'Supported: utf-8, utf-16le, utf-16be, latin1, windows-1250 to windows-1258, iso-8859-N, koi8-r, cp437, cp850 and macintosh. Convert other files with `iconv -t UTF-8`.',
  });
}

function singleByteDecoder(upperHalf: string): Decoder {
  return (bytes, start, end) =>
    Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
      .toString('latin1', start, end)
      .replaceAll(/[\x80-\xff]/g, (char) => upperHalf[char.charCodeAt(0) - 0x80]!);
}
