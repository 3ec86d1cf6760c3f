// Adapts a custom codec to the engine. A lossy codec would give wrong results without any error, so
// each task checks that its first values survive a round trip.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { encodeUtf8 } from '../bytes/utf8-encode.ts';
import { describeThrown, describeValue } from '../errors/describe.ts';
import { isLispingError } from '../errors/lisping-error.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import type { Codec, Wire } from './codec.ts';
import { deepEqual } from './deep-equal.ts';
import { unescapeBytes, writeEscapedBytes } from './escape.ts';

const VERIFIED_VALUES = 16;

/** Wraps a custom codec. Its output is escaped like that of `text()`. */
export function userWire(codec: Codec<unknown>): Wire {
  let toVerify = VERIFIED_VALUES;
  return {
    name: 'codec',
    missing: 'marked',
    write(out: ByteWriter, value: unknown) {
      const encoded = encode(codec, value);
      if (toVerify > 0) {
        toVerify--;
        // Pass a copy, because `decode` may modify its argument.
        if (!deepEqual(decode(codec, new Uint8Array(encoded)), value)) {
          throw codecError(`decode(encode(x)) does not equal x for ${describeValue(value)}`);
        }
      }
      writeEscapedBytes(out, encoded);
    },
    read: (bytes, start, end) => decode(codec, unescapeBytes(bytes, start, end)),
  };
}

function encode(codec: Codec<unknown>, value: unknown): Uint8Array {
  const encoded: unknown = callCodec('encode', () => codec.encode(value));
  if (typeof encoded === 'string') return encodeUtf8(encoded);
  if (encoded instanceof Uint8Array) return encoded;
  throw codecError(
    `encode() returned ${describeValue(encoded)}, expected a Uint8Array or a string`,
  );
}

function decode(codec: Codec<unknown>, bytes: Uint8Array): unknown {
  return callCodec('decode', () => codec.decode(bytes));
}

function callCodec<T>(name: string, call: () => T): T {
  try {
    return call();
  } catch (cause) {
    if (isLispingError(cause)) throw cause;
    throw codecError(`${name}() threw ${describeThrown(cause)}`, cause);
  }
}

function codecError(problem: string, cause?: unknown): InvalidValueError {
  return new InvalidValueError(problem, undefined, 'LISPING_E_CODEC', cause);
}
