// Converts a file to UTF-8 for a parser. Each invalid sequence becomes a byte that is invalid in
// UTF-8, so the parser finds it in its record and field, as it would in a UTF-8 file.
import type { RecordParser } from '@lisping/core';
import { iconv } from '../libraries.ts';
import type { Encoding } from './encodings.ts';

const INVALID_BYTE = Buffer.of(0xff);
/** Stands for an invalid sequence in decoded text. U+FFFD is data in UTF-16 and GB18030. */
const LONE_SURROGATE = '\uDFFF';

export function createTranscoder({ kind, name }: Encoding, parser: RecordParser): RecordParser {
  const decoder = iconv().getDecoder(name, { stripBOM: false });
  // Unlike the library's global setting, this affects no other user of iconv-lite.
  if (kind === 'multi-byte') Object.assign(decoder, { defaultCharUnicode: LONE_SURROGATE });
  const invalid = kind === 'single-byte' ? /\uFFFD/ : /\p{Surrogate}/u;
  const isUtf16 = kind === 'utf-16le' || kind === 'utf-16be';
  let highSurrogate = ''; // the first half of a character that a chunk has cut
  let length = 0;
  return {
    write(chunk) {
      length += chunk.length;
      const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
      const text = highSurrogate + decoder.write(bytes);
      highSurrogate = /[\uD800-\uDBFF]/.test(text.slice(-1)) ? text.slice(-1) : '';
      return parser.write(encode(text.slice(0, text.length - highSurrogate.length), invalid));
    },
    end() {
      const rest = encode(highSurrogate + (decoder.end() ?? ''), invalid);
      // The library drops the odd last byte of a truncated UTF-16 file.
      const last = isUtf16 && length % 2 === 1 ? INVALID_BYTE : rest;
      if (last.length > 0) parser.write(last);
      parser.end();
    },
  };
}

function encode(text: string, invalid: RegExp): Buffer {
  if (!invalid.test(text)) return Buffer.from(text);
  const pieces = text.split(invalid).flatMap((piece) => [INVALID_BYTE, Buffer.from(piece)]);
  return Buffer.concat(pieces.slice(1));
}
