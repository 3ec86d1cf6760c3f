// An order-preserving codec for fixed-length arrays. Each element is encoded by its own codec and
// followed by a space. Bytes up to `!` are written as `!` and the byte plus 0x30, which keeps their
// order, removes TAB, LF and CR, and makes the space sort before any continuation of an element.
//   ['a', 10] "a b10 "   ['a b', 9] "a!Pb a9 "
import { ByteWriter } from '../bytes/byte-writer.ts';
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { builtIn, isCodec, type BuiltInCodec, type Codec, type Wire } from './codec.ts';
import { unescapeBytes } from './escape.ts';
import { wireOf } from './wire.ts';

const END = 0x20;
const ESCAPE = 0x21;
const SHIFT = 0x30;

/**
 * A codec for arrays with one element per codec. Tuples sort by their first element, then by the
 * second, and so on, each in the order of its codec. Use it for composite keys, or for values with
 * `sortValues`. Emitting anything else fails the task with `LISPING_E_KEY` or `LISPING_E_VALUE`.
 *
 * @throws `LISPING_E_JOB_SHAPE` unless the arguments are one or more codecs.
 * @example
 * job({
 *   value: tuple(sortableInt(), text()),
 *   sortValues: true,
 *   map(line, emit) { emit('lines', [line.length, line]); },
 *   reduce(_key, lines, emit) { for (const [length, line] of lines) emit(length, line); },
 * });
 */
export function tuple<T extends [unknown, ...unknown[]]>(
  ...codecs: { [I in keyof T]: Codec<T[I]> }
): BuiltInCodec<T>;
export function tuple(...codecs: unknown[]): BuiltInCodec<unknown[]> {
  if (codecs.length === 0 || !codecs.every(isCodec)) {
    const actual =
      codecs.length === 0 ? 'none' : describeValue(codecs.find((each) => !isCodec(each)));
    throw new LispingError('LISPING_E_JOB_SHAPE', `tuple() expects codecs, got ${actual}`, {
      hint: 'Pass one codec per element, as in `tuple(text(), sortableInt())`.',
    });
  }
  return tupleOf(codecs);
}

/** Like `tuple()`, for a list of codecs that is known to be valid. */
export function tupleOf(codecs: readonly Codec<unknown>[]): BuiltInCodec<unknown[]> {
  const element = new ByteWriter();
  const wire: Wire = {
    name: 'tuple',
    missing: 'empty',
    elements: codecs,
    write(out, value) {
      if (!Array.isArray(value) || value.length !== codecs.length) {
        throw new InvalidValueError(
          `expected an array of length ${codecs.length}, got ${describeValue(value)}`,
          'Emit an array with one element for each codec of tuple().',
        );
      }
      codecs.forEach((codec, index) => {
        for (const byte of encodeElement(element, codec, value[index], index)) {
          if (byte <= ESCAPE) out.writeByte(ESCAPE);
          out.writeByte(byte <= ESCAPE ? byte + SHIFT : byte);
        }
        out.writeByte(END);
      });
    },
    read(bytes, start, end) {
      let at = start;
      const elements = codecs.map((codec) => {
        element.length = 0;
        for (; at < end && bytes[at] !== END; at++) {
          element.writeByte(bytes[at] === ESCAPE ? bytes[++at]! - SHIFT : bytes[at]!);
        }
        if (at++ >= end) throw malformedError();
        return codec.decode(element.bytes.slice(0, element.length));
      });
      if (at !== end) throw malformedError();
      return elements;
    },
  };
  return builtIn(
    {
      encode(value) {
        const out = new ByteWriter();
        wire.write(out, value, 'value');
        return out.take();
      },
      decode: (bytes) => wire.read(bytes, 0, bytes.length, 'value') as unknown[],
    },
    wire,
  );
}

/** Returns the unescaped bytes of an element, which are valid until `scratch` is reused. */
function encodeElement(
  scratch: ByteWriter,
  codec: Codec<unknown>,
  value: unknown,
  index: number,
): Uint8Array {
  const wire = wireOf(codec);
  scratch.length = 0;
  try {
    // JSON is written as a key, so that equal objects have equal bytes. Anything else is written as
    // a value, which may contain separators.
    const isJson = wire.name === 'json' || wire.name === 'sortableJson';
    wire.write(scratch, value, isJson ? 'key' : 'value');
  } catch (cause) {
    if (!(cause instanceof InvalidValueError) || cause.code !== 'LISPING_E_VALUE') throw cause;
    throw new InvalidValueError(
      `element ${index} of the tuple: ${cause.problem}`,
      `Convert the element, or change its codec in tuple().`,
    );
  }
  const { bytes, length } = scratch;
  // The codecs that mark a missing value with \N are those that write backslash escapes.
  const isEscaped = wire.missing === 'marked';
  return isEscaped ? unescapeBytes(bytes, 0, length) : bytes.subarray(0, length);
}

function malformedError(): InvalidValueError {
  return new InvalidValueError(
    'the encoded tuple has the wrong number of elements',
    undefined,
    'LISPING_E_CODEC',
  );
}
