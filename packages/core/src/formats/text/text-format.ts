// Turns a parser of UTF-8 into a text format, which reads other encodings and refuses binary files.
import { adaptParsers, decodeLatin1, type Decoder, type InputFormat } from '@lisping/core';
import { iconv } from '../libraries.ts';
import { type Encoding, findEncoding, isMultiByte, type TextOptions } from './encodings.ts';
import { withHeadCheck } from './head-check.ts';
import { createTranscoder } from './transcoder.ts';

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
  if (isMultiByte(encoding) || needsUtf8) return transcoded(format, encoding);
  const { name } = encoding;
  const decode = createSingleByteDecoder(name);
  return adaptParsers(format, ({ emit, context }) => ({
    emit,
    context: { ...context, decode, encoding: name },
  }));
}

function createSingleByteDecoder(name: string): Decoder {
  const decoder = iconv().getDecoder(name); // it keeps no state between calls
  return (bytes, start, end) => {
    // ASCII is the same in all these encodings, and Node decodes it several times as fast.
    const text = decodeLatin1(bytes, start, end);
    if (!/[\x80-\xff]/.test(text)) return text;
    return decoder.write(Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start));
  };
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
      const { readFile } = context;
      const parser = format.open(whole, emit, {
        ...context,
        transcodedFrom: encoding.name,
        readFile: readFile && ((other) => readFile(createTranscoder(encoding, other))),
      });
      return createTranscoder(encoding, parser);
    },
  };
}
