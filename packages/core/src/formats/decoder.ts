// UTF-8 decoding and encoding backed by Node's Buffer: faster than core's, with equal results.
import { errorCode, LispingError, type Decoder, type TaskConfig } from '@lisping/core';

/** The methods behind Buffer's `toString` and `write`. Unlike those, they accept any Uint8Array. */
interface NativeText {
  readonly utf8Slice: (this: Uint8Array, start: number, end: number) => string;
  readonly latin1Slice: (this: Uint8Array, start: number, end: number) => string;
  readonly utf8Write: (this: Uint8Array, text: string, at: number, bytesMax: number) => number;
}

const { utf8Slice, latin1Slice, utf8Write } = Buffer.prototype as NativeText;

/**
 * The native functions for a task's configuration.
 *
 * @example
 * const task = createMapTask({ ...config, ...NATIVE_TEXT });
 */
export const NATIVE_TEXT: Required<Pick<TaskConfig, 'decode' | 'decodeLatin1' | 'encode'>> = {
  decode: createDecoder(),
  decodeLatin1: (bytes, start, end) => latin1Slice.call(bytes, start, end),
  encode: (text, bytes, at) => utf8Write.call(bytes, text, at, text.length * 3),
};

/**
 * Creates a decoder. It throws `LISPING_E_RECORD` if the result exceeds V8's string length limit.
 *
 * @example
 * const task = createMapTask({ ...config, decode: createDecoder() });
 */
export function createDecoder(): Decoder {
  return (bytes, start, end) => {
    try {
      return utf8Slice.call(bytes, start, end);
    } catch (error) {
      throw isTooLong(error) ? tooLong(end - start, error) : error;
    }
  };
}

/** V8 limits strings to about 512 MiB. */
function isTooLong(error: unknown): boolean {
  return errorCode(error) === 'ERR_STRING_TOO_LONG';
}

function tooLong(length: number, cause: unknown): LispingError {
  const message = `A record of ${length} bytes exceeds the maximum string length`;
  return new LispingError('LISPING_E_RECORD', message, {
    hint: 'Read the input with bytes(), or split it into shorter records.',
    cause,
  });
}
