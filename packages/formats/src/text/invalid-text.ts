// Reports bytes that are invalid in the input's encoding, and were replaced by U+FFFD.
import { counterOf, type FormatContext, isValidUtf8 } from '@lisping/core';

/** Given bytes that decoded to a U+FFFD, returns whether it is a replacement rather than data. */
export function isInvalid(
  context: FormatContext,
  bytes: Uint8Array,
  start: number,
  end: number,
): boolean {
  return context.encoding !== undefined || !isValidUtf8(bytes, start, end);
}

/**
 * Counts and warns about a line or file with invalid bytes. `offset` locates them, or their line.
 */
export function reportInvalidText(
  context: FormatContext,
  unit: 'lines' | 'files',
  file: string,
  offset: number,
): void {
  context.count(counterOf(unit === 'lines' ? 'invalidTextLines' : 'invalidTextFiles'), 1);
  context.warn('LISPING_W_ENCODING', () => ({
    message: `Invalid ${context.encoding ?? 'UTF-8'} in ${file} at byte ${offset} was replaced by U+FFFD`,
    ...(context.encoding !== undefined && {
      hint: `The file is corrupt, or is not ${context.encoding}. Check its encoding with \`file -i\`, and set \`encoding\` to match. UTF-8 is the default.`,
    }),
  }));
}
