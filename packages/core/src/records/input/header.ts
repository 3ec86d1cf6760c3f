// Finds the header of a file, which the parsers of all its splits need.
import { copyOf } from '../bytes/copy-of.ts';
import { LispingError } from '../errors/lisping-error.ts';
import type { InputFormat } from './format.ts';

/** A header must end within this many bytes of the start of its file. */
export const HEADER_BYTES_MAX: number = 1024 * 1024;

/**
 * Returns the value of `FormatContext.header` for a file, or undefined if its format needs none.
 *
 * @param head - The first `HEADER_BYTES_MAX` bytes of the file, or all of a shorter file.
 * @throws `LISPING_E_RECORD` if the header is longer.
 */
export function headerOf(
  format: Pick<InputFormat<unknown>, 'headerLength'>,
  file: string,
  head: Uint8Array,
): Uint8Array | undefined {
  const length = format.headerLength?.(head);
  if (length === undefined) return undefined;
  if (length === null && head.length >= HEADER_BYTES_MAX) throw longHeaderError(file);
  return copyOf(head, 0, length ?? head.length);
}

/** The error for a header that does not end within `HEADER_BYTES_MAX`. */
export function longHeaderError(file: string): LispingError {
  const message = `The header of ${file} does not end within its first MiB, so the file cannot be split`;
  return new LispingError('LISPING_E_RECORD', message, {
    hint: 'With csv(), set `quotedNewlines: true` to read each file in one task.',
  });
}
