// The codec for strings: UTF-8, with backslash, TAB, LF and CR escaped.
import { decodeUtf8 } from '../bytes/native-text.ts';
import { writeEscapedUtf8 } from '../bytes/utf8-encode.ts';
import { isDecimal } from '../decimal/decimal.ts';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { rejectCodecOptions } from '../errors/surplus-arguments.ts';
import { builtIn, type BuiltInCodec, type Wire } from './codec.ts';
import { ESCAPES, unescapeBytes } from './escape.ts';

const BACKSLASH = 0x5c;

const wire: Wire = {
  name: 'text',
  missing: 'marked',
  write(out, value, role) {
    if (typeof value !== 'string') throw notAStringError(value, role);
    writeEscapedUtf8(out, value, ESCAPES);
  },
  read(bytes, start, end) {
    for (let at = start; at < end; at++) {
      if (bytes[at] === BACKSLASH) {
        const plain = unescapeBytes(bytes, start, end);
        return decodeUtf8(plain);
      }
    }
    return decodeUtf8(bytes, start, end);
  },
};

function notAStringError(value: unknown, role: 'key' | 'value'): InvalidValueError {
  const message = `expected a string, got ${describeValue(value)}`;
  if (typeof value === 'bigint' || isDecimal(value))
    return new InvalidValueError(message, 'Convert it with String().');
  const isInteger = Number.isSafeInteger(value);
  if (role === 'key') {
    const hint = `Convert it to a string, or set \`key: ${isInteger ? 'int()' : 'json()'}\` in the job.`;
    return new InvalidValueError(message, hint);
  }
  // This codec is the default for values only with `sortValues`, so the hints give an order.
  const hint =
    typeof value === 'number'
      ? `Set \`value: ${isInteger ? 'sortableInt()' : 'sortableNumber()'}\` in the job.`
      : 'Emit `[time, rest]` with the field to sort by first, and set `value: tuple(sortableNumber(), json())`, or text() for a string.';
  return new InvalidValueError(message, hint);
}

/**
 * A codec for strings, which sort by their UTF-8 bytes. It is the default for keys, and for values
 * with `sortValues`. Emitting another type, or a string with a lone surrogate, fails the task with
 * `LISPING_E_KEY` or `LISPING_E_VALUE`.
 *
 * @example
 * job({ value: text(), map(line, emit) { emit(line, 'seen'); } });
 */
export function text(...none: []): BuiltInCodec<string> {
  rejectCodecOptions('text', none);
  return TEXT;
}

const TEXT: BuiltInCodec<string> = builtIn(
  {
    encode: (value) => value,
    decode: (bytes) => decodeUtf8(bytes),
  },
  wire,
);
