// The codec for the keys of a job without `map`. They sort by value, and keep their numeric types.
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { builtIn, type BuiltInCodec } from '../codec/codec.ts';
import { numericTypesOf } from './key-format.ts';
import { decodeKey } from './key-reader.ts';
import { writeKey } from './key-writer.ts';

/** Precedes the numeric types. It is smaller than every byte of a key. */
const TYPES = '\x0f';

export const TYPED_KEYS: BuiltInCodec<unknown> = builtIn<unknown>(
  {
    encode(key) {
      const out = new ByteWriter();
      writeTypedKey(out, key);
      return out.take();
    },
    decode: (bytes) => decodeTypedKey(decodeUtf8(bytes)),
  },
  {
    name: 'ordered',
    missing: 'empty',
    write: (out, key) => writeTypedKey(out, key),
    read: (bytes, start, end) => decodeTypedKey(decodeUtf8(bytes, start, end)),
  },
);

function writeTypedKey(out: ByteWriter, key: unknown): void {
  writeKey(out, key);
  const types = numericTypesOf(key);
  if (types !== '') out.writeAscii(TYPES + types);
}

export function decodeTypedKey(text: string): unknown {
  const at = text.indexOf(TYPES);
  return at < 0 ? decodeKey(text) : decodeKey(text.slice(0, at), text.slice(at + 1));
}
