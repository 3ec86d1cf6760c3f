// Builds a codec from a conversion to ASCII text and back.
import { decodeUtf8 } from '../bytes/utf8-decode.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';

export function asciiCodec<T>(
  name: Wire['name'],
  encode: (value: unknown) => string,
  decode: (text: string) => T,
): BuiltInCodec<T> {
  return builtIn<T>(
    { encode, decode: (bytes) => decode(decodeUtf8(bytes)) },
    {
      name,
      missing: 'empty',
      write: (out, value) => out.writeAscii(encode(value)),
      read: (bytes, start, end) => decode(decodeUtf8(bytes, start, end)),
    },
  );
}
