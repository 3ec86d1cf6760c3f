// Decides what happens to a record whose text has bytes that are invalid in the input's encoding.
// Decoding replaces them by U+FFFD, which makes `Müller` equal to `Möller`. So the record is
// malformed, unless the run allows `LISPING_W_ENCODING`.
import { counterOf, type FormatContext, isValidUtf8 } from '@lisping/core';
import { malformedError, type MalformedRecord, type OnMalformed } from '../malformed.ts';

const CODE = 'LISPING_W_ENCODING';

/** The hints of the formats that have no option `encoding`. */
const UTF8_ONLY_HINTS: Readonly<Record<string, string>> = {
  avro: 'Strings in Avro must be UTF-8. Correct the program that wrote the file.',
  hive: 'hive() reads only UTF-8. To read text in another encoding, use csv() with `encoding`.',
  orc: 'Strings in ORC must be UTF-8. Correct the program that wrote the file.',
  parquet: 'Strings in Parquet must be UTF-8. Correct the program that wrote the file.',
  sequenceFile: "Hadoop's Text must be UTF-8. Correct the program that wrote the file.",
};

/** What a format offers besides `encoding`. */
const OTHER_REMEDIES: Readonly<Record<string, string>> = {
  lines: ' To get each line as a Uint8Array, read the file with bytes().',
  wholeFiles: ' To get the file as a Uint8Array, use `wholeFiles({ bytes: true })`.',
};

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

/** Returns whether invalid bytes may be replaced. A preview has no `allows`, and shows the text. */
export function allowsInvalidText(context: FormatContext): boolean {
  return context.allows?.(CODE) ?? true;
}

/**
 * Handles a record with invalid bytes in text that the program uses. If the run allows that, it
 * counts the record, warns, and returns true. Otherwise it passes the record to `onMalformed`, and
 * returns false if that returns. The caller must then drop the record.
 *
 * @param format - The name of the format, such as `csv`.
 * @param found - The record. Its `detail` may name the column.
 */
export function acceptsInvalidText(
  context: FormatContext,
  format: string,
  found: Pick<MalformedRecord, 'record' | 'line' | 'detail'>,
  onMalformed: OnMalformed,
): boolean {
  const encoding = context.encoding ?? context.transcodedFrom;
  const problem = `Invalid ${encoding ?? 'UTF-8'}`;
  const hint = UTF8_ONLY_HINTS[format] ?? describeRemedy(format, encoding);
  if (!allowsInvalidText(context)) {
    const allowing = 'To replace the invalid bytes by U+FFFD, pass `--allow LISPING_W_ENCODING`.';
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

function describeRemedy(format: string, encoding: string | undefined): string {
  const setting =
    encoding === undefined
      ? `If the file has another encoding, name it, as in \`${format}({ encoding: 'windows-1252' })\`.`
      : `The file is corrupt, or is not ${encoding}. Set \`encoding\` in ${format}() to the file's encoding, or remove it for UTF-8.`;
  return setting + (OTHER_REMEDIES[format] ?? '');
}

/** Creates the handler of a format that has no option `malformed`. Only `tryRead()` applies. */
export function createRejectingHandler({ reject }: FormatContext): OnMalformed {
  return (malformed) => {
    const { problem, record, hint } = malformed;
    if (reject !== undefined)
      return reject({ offset: record.offset, text: record.text, reason: problem });
    const remedy = 'In a dataset, tryRead() sets such records aside.';
    throw malformedError({ ...malformed, hint: `${hint} ${remedy}` });
  };
}
