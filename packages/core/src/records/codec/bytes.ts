// The codec for raw bytes. Values are escaped. Keys are not, so that they hash and sort as they
// would in a hand-written Streaming job; a key that contains a separator is therefore an error.
import { copyOf } from '../bytes/copy-of.ts';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';
import { unescapeBytes, writeEscapedBytes } from './escape.ts';

const TAB = 0x09;
const LF = 0x0a;
const CR = 0x0d;

/** Copies a key and checks it for separators in the same pass. */
function putRaw(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): number {
  let to = at;
  for (let i = start; i < end; i++) {
    const byte = source[i]!;
    if (byte <= CR && (byte === TAB || byte === LF || byte === CR)) throw separatorError();
    target[to++] = byte;
  }
  return to;
}

function separatorError(): InvalidValueError {
  return new InvalidValueError(
    'a bytes() key cannot contain TAB, LF or CR',
    'Use `key: text()`, which escapes these characters.',
  );
}

const wire: Wire = {
  name: 'bytes',
  missing: 'marked',
  write(out, value, role) {
    if (!(value instanceof Uint8Array)) {
      throw new InvalidValueError(
        `expected a Uint8Array, got ${describeValue(value)}`,
        `For strings, use \`${role}: text()\` instead of bytes().`,
      );
    }
    if (role === 'value') {
      writeEscapedBytes(out, value);
    } else {
      out.reserve(value.length);
      out.length = putRaw(value, 0, value.length, out.bytes, out.length);
    }
  },
  putKeyRange: putRaw,
  read: (bytes, start, end, role) =>
    role === 'key' ? copyOf(bytes, start, end) : unescapeBytes(bytes, start, end),
};

/** The codec half of `bytes()`, which @lisping/core/formats exports. */
export const bytesCodec: BuiltInCodec<Uint8Array> = builtIn(
  {
    encode: (value) => value,
    decode: (bytes) => bytes,
  },
  wire,
);
