// Converts between bytes and text with Node's native functions. They are deterministic, so the
// record engine stays pure, but it compiles without Node's types and must declare them.
import { LispingError } from '../errors/lisping-error.ts';

/** The methods behind Buffer's `toString` and `write`. Unlike those, they accept any Uint8Array. */
declare const Buffer: {
  readonly prototype: {
    readonly utf8Slice: (this: Uint8Array, start: number, end: number) => string;
    readonly latin1Slice: (this: Uint8Array, start: number, end: number) => string;
    readonly utf8Write: (this: Uint8Array, text: string, at: number, bytesMax: number) => number;
  };
};

const { utf8Slice, latin1Slice, utf8Write } = Buffer.prototype;

/** Decodes a range of UTF-8. Replaces invalid sequences and keeps a byte order mark. */
export type Decoder = (bytes: Uint8Array, start: number, end: number) => string;

/**
 * Decodes UTF-8 as `TextDecoder` does with `ignoreBOM: true`. Only the line reader knows whether a
 * byte order mark is at the start of a file.
 *
 * @throws `LISPING_E_RECORD` if the result exceeds V8's limit for a string, about 512 MiB.
 */
export function decodeUtf8(bytes: Uint8Array, start = 0, end: number = bytes.length): string {
  try {
    return utf8Slice.call(bytes, start, end);
  } catch (error) {
    const { code } = error as { readonly code?: string }; // Node's functions throw only errors
    throw code === 'ERR_STRING_TOO_LONG' ? tooLong(end - start, error) : error;
  }
}

/** Decodes one character per byte. For ASCII, that is faster than `decodeUtf8`. */
export function decodeLatin1(bytes: Uint8Array, start: number, end: number): string {
  return latin1Slice.call(bytes, start, end);
}

/**
 * Writes a string as UTF-8 at `at`, where three bytes per code unit are free, and returns the
 * number of bytes. A lone surrogate becomes U+FFFD.
 */
export function putUtf8(text: string, bytes: Uint8Array, at: number): number {
  return utf8Write.call(bytes, text, at, text.length * 3);
}

function tooLong(length: number, cause: unknown): LispingError {
  const message = `A record of ${length} bytes exceeds the maximum string length`;
  return new LispingError('LISPING_E_RECORD', message, {
    hint: 'Read the input with bytes(), or split it into shorter records.',
    cause,
  });
}
