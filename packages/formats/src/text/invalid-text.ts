// Decides what happens to a record whose text has bytes that are invalid in the input's encoding.
// Decoding replaces them by U+FFFD, which makes `Müller` equal to `Möller`. So the record is
// malformed, unless the run allows `LISPING_W_ENCODING`.
import { counterOf, type FormatContext, isValidUtf8 } from '@lisping/core';
import type { MalformedRecord, OnMalformed } from '../malformed.ts';

const CODE = 'LISPING_W_ENCODING';

/** The formats that decode text. `csv`, for example, stands for `csv()`. */
export type DecodingFormat = keyof typeof OTHER_REMEDIES;

/** What a format offers besides `encoding`. Null if it does not have that option either. */
const OTHER_REMEDIES = {
  csv: '',
  json: '',
  jsonLines: '',
  keyValue: '',
  lines: ' To get each line as it is, read the file with bytes().',
  wholeFiles: ' To get the file as it is, use `wholeFiles({ bytes: true })`.',
};

/**
 * Handles a record with invalid bytes in text that the program uses. If the run allows that, it
 * counts the record, warns, and returns true. Otherwise it passes the record to `onMalformed`, and
 * returns false if that returns. The caller must then drop the record.
 *
 * @param found - The record. Its `detail` may name the column.
 */
export function acceptsInvalidText(
  context: FormatContext,
  format: DecodingFormat,
  found: Pick<MalformedRecord, 'record' | 'line' | 'detail'>,
  onMalformed: OnMalformed,
): boolean {
  const encoding = context.encoding ?? context.transcodedFrom;
  const problem = `Invalid ${encoding ?? 'UTF-8'}`;
  const hint = describeRemedy(format, encoding);
  // A preview has no `allows`, and shows the text.
  if (context.allows?.(CODE) === false) {
    const allowing = `To replace the invalid bytes by U+FFFD, pass \`--allow ${CODE}\`.`;
    onMalformed({ ...found, problem, hint: `${hint} ${allowing}` });
    return false;
  }
  const { input, offset } = found.record;
  context.count(counterOf(format === 'wholeFiles' ? 'invalidTextFiles' : 'invalidTextLines'), 1);
  context.warn(CODE, () => ({
    message: `${problem} in ${input} at byte ${offset} was replaced by U+FFFD`,
    hint,
  }));
  return true;
}

function describeRemedy(format: DecodingFormat, encoding: string | undefined): string {
  const setting =
    encoding === undefined
      ? `If the file has another encoding, name it, as in \`${format}({ encoding: 'windows-1252' })\`.`
      : `The file is corrupt, or is not ${encoding}. Set \`encoding\` in ${format}() to the file's encoding, or remove it for UTF-8.`;
  return setting + OTHER_REMEDIES[format];
}

/**
 * Given bytes that decoded to a U+FFFD, returns whether it is a replacement rather than data. The
 * bytes may be those of one field. It works in every encoding.
 */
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
