// Builds a codec from a conversion to text and back. For example, `sortableInt()` prints 10 as
// `b10`.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { writeUtf8 } from '../bytes/utf8-encode.ts';
import { builtIn, type BuiltInCodec, type Codec, type Wire } from './codec.ts';

/**
 * `print` must return no TAB or line break, since nothing is escaped, and no empty text, which is a
 * missing value.
 */
export function stringCodec<T>(
  name: string,
  print: (value: unknown) => string,
  parse: (text: string) => T,
): BuiltInCodec<T> {
  const publicCodec: Codec<T> = {
    encode: print,
    decode: (bytes) => parse(decodeUtf8(bytes)),
  };
  // The engine uses this form of the same codec, which works within its buffers.
  const wire: Wire = {
    name,
    missing: 'empty',
    write: (out, value) => writeUtf8(out, print(value)),
    read: (bytes, start, end) => parse(decodeUtf8(bytes, start, end)),
  };
  return builtIn(publicCodec, wire);
}
