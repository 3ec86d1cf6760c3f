// Turns a parser of UTF-8 into a text format, which reads other encodings and refuses binary files.
import { adaptParsers, type InputFormat, type RecordParser } from '@lisping/core';
import { type Encoding, findEncoding, type TextOptions } from './encodings.ts';
import { withHeadCheck } from './head-check.ts';
import { reportInvalidText } from './invalid-text.ts';

/**
 * Applies the `encoding` option to a format.
 *
 * @param needsUtf8 - True if the parser interprets non-ASCII bytes other than by `context.decode`.
 * @throws `LISPING_E_FORMAT` for an unsupported encoding.
 */
export function textFormat<R>(
  format: InputFormat<R>,
  options: TextOptions | undefined,
  needsUtf8 = false,
): InputFormat<R> {
  const encoding = findEncoding(format.name, options?.encoding);
  const checked = withHeadCheck(decoded(format, encoding, needsUtf8), encoding);
  return encoding.kind === 'utf-8' ? checked : { ...checked, encoding: encoding.name };
}

function decoded<R>(
  format: InputFormat<R>,
  encoding: Encoding,
  needsUtf8: boolean,
): InputFormat<R> {
  if (encoding.kind === 'utf-8') return format;
  if (encoding.kind !== 'single-byte' || needsUtf8) return transcoded(format, encoding);
  const { decode, name } = encoding;
  return adaptParsers(format, ({ emit, context }) => ({
    emit,
    context: { ...context, decode, encoding: name },
  }));
}

/**
 * Converts each file to UTF-8 for the parser. As after decompression, offsets refer to the result.
 */
function transcoded<R>(format: InputFormat<R>, encoding: Encoding): InputFormat<R> {
  return {
    name: format.name,
    splittable: false,
    open({ file }, emit, context) {
      const whole = { file, fileSize: Infinity, start: 0, length: Infinity };
      return createTranscoder(encoding, format.open(whole, emit, context), (offset) =>
        reportInvalidText({ ...context, encoding: encoding.name }, 'files', file, offset),
      );
    },
  };
}

/** Calls `onInvalid` with the position of the file's first invalid byte. */
function createTranscoder(
  encoding: Encoding,
  parser: RecordParser,
  onInvalid: (offset: number) => void,
): RecordParser {
  const isSingleByte = encoding.kind === 'single-byte';
  const [unitBytes, invalid] = isSingleByte ? [1, /\uFFFD/] : [2, /\p{Surrogate}/u];
  let carry = Buffer.alloc(0); // an incomplete character
  let position = 0;
  let isValid = true;
  const forward = (text: string): boolean => {
    const at = isValid ? text.search(invalid) : -1;
    if (at >= 0) onInvalid(position + at * unitBytes);
    isValid &&= at < 0;
    position += text.length * unitBytes;
    return parser.write(Buffer.from(text)); // a lone surrogate becomes U+FFFD
  };
  return {
    write(chunk) {
      if (isSingleByte) return forward(encoding.decode(chunk, 0, chunk.length));
      const bytes = Buffer.concat([carry, chunk]);
      const units = Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)));
      if (encoding.kind === 'utf-16be') units.swap16();
      let text = units.toString('utf16le');
      if (/[\uD800-\uDBFF]/.test(text.slice(-1))) text = text.slice(0, -1);
      carry = bytes.subarray(text.length * 2);
      return forward(text);
    },
    end() {
      if (carry.length > 0) forward('\uD800'); // the file ends within a character
      parser.end();
    },
  };
}
