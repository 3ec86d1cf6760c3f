// Builds a codec from a conversion to text and back. The text must have no TAB or line break.
import { decodeUtf8 } from '../bytes/utf8-decode.ts';
import { writeUtf8 } from '../bytes/utf8-encode.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';

export function stringCodec<T>(
  name: Wire['name'],
  encode: (value: unknown) => string,
  decode: (text: string) => T,
): BuiltInCodec<T> {
  return builtIn<T>(
    { encode, decode: (bytes) => decode(decodeUtf8(bytes)) },
    {
      name,
      missing: 'empty',
      write: (out, value) => writeUtf8(out, encode(value)),
      read: (bytes, start, end, _role, toText) => decode(toText(bytes, start, end)),
    },
  );
}
