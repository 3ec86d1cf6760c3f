// The text from which `lisping head` guesses a call, and the guess of its encoding.
import { isValidUtf8, type InputFormat } from '@lisping/core';
import { assertNesting } from '../json/nesting.ts';
import { lines } from '../lines/lines.ts';
import type { TextOptions } from '../text/encodings.ts';
import type { Content } from './content.ts';
import { keepLines, visitExcerpt, type Excerpt } from './excerpt.ts';

const FIRST_LINES = 1000;
/** More than `lisping head` can show. */
const LINES_MAX = 120_000;
const BYTE_ORDER_MARKS = new Map([
  ['fffe', 'utf-16le'],
  ['feff', 'utf-16be'],
]);
const OTHER_ENCODINGS = "'windows-1250', 'windows-1251', 'big5', 'shift_jis', 'gbk' or 'euc-kr'";

export interface Sample {
  /** The first is of the file whose rows are shown. */
  readonly excerpts: readonly [Excerpt, ...Excerpt[]];
  /** The number of files with data, including those without an excerpt. */
  readonly fileCount: number;
  readonly isComplete: boolean;
  readonly textOptions: TextOptions;
  /** The lines that show the format and the dialect. The last may be cut. */
  readonly firstLines: readonly string[];
}

/** A call that has yet to be tested. */
export interface Candidate extends Omit<Content, 'rows'> {
  /** Returns the rows to show, given the first records that the reader accepts. */
  readonly show: (records: readonly unknown[]) => Content['rows'];
  /** Returns the format with which the call is tested on an excerpt. */
  readonly createReader: (excerpt: Excerpt) => InputFormat<unknown>;
  /** The options to try if the call is wrong. They are shown even if the call is not. */
  readonly advice?: readonly string[];
}

/** @throws `LISPING_E_INPUT_NOT_TEXT` if the first file is binary. */
export function createSample(excerpts: Sample['excerpts'], fileCount: number): Sample {
  const textOptions = guessEncoding(excerpts);
  const isComplete = excerpts.length === fileCount && excerpts.every(({ isWhole }) => isWhole);
  return {
    excerpts,
    fileCount,
    isComplete,
    textOptions,
    firstLines: readFirstLines(excerpts[0], textOptions),
  };
}

export function readFirstLines(excerpt: Excerpt, textOptions: TextOptions): string[] {
  const start = { ...keepLines(excerpt, FIRST_LINES), isWhole: true };
  const firstLines: string[] = [];
  visitExcerpt(lines(textOptions), start, (line, offset) => {
    assertNesting(line, excerpt.file.path, offset); // each line is tried as JSON
    firstLines.push(line);
  });
  return firstLines.slice(0, FIRST_LINES);
}

/** Returns a note that names the encodings to try, unless the sample is valid UTF-8. */
export function noteEncoding({ excerpts, textOptions: { encoding } }: Sample): string[] {
  const guessed =
    'The text is not UTF-8, and `encoding` is a guess. Check the letters beyond ASCII.';
  if (encoding?.startsWith('utf-16')) return [guessed];
  if (encoding !== undefined) return [`${guessed} If they are wrong, try ${OTHER_ENCODINGS}.`];
  const bytes = Buffer.concat(excerpts.map(dropCutCharacter));
  if (isValidUtf8(bytes, 0, bytes.length)) return [];
  return [
    `Some bytes are not valid UTF-8, and a run takes their records for malformed. If the file has another encoding, set \`encoding\`: try 'windows-1252', ${OTHER_ENCODINGS}.`,
  ];
}

/**
 * Limits the lines of a sample that is incomplete anyway, since short rows cost far more per byte
 * than long ones.
 */
export function limitLines(sample: Sample): Sample {
  if (sample.isComplete) return sample;
  const [first, ...others] = sample.excerpts;
  const later = others.map((excerpt) => keepLines(excerpt, LINES_MAX / sample.excerpts.length));
  return { ...sample, excerpts: [keepLines(first, LINES_MAX), ...later] };
}

/**
 * Returns the option that keeps a schema from dropping a field that only the input beyond the
 * sample has.
 */
export function guardUnread({ isComplete }: Sample): { unknown?: 'fail' } {
  return isComplete ? {} : { unknown: 'fail' };
}

/** Takes text for Western European if most of its characters beyond ASCII are invalid in UTF-8. */
function guessEncoding(excerpts: Sample['excerpts']): TextOptions {
  const marked = BYTE_ORDER_MARKS.get(excerpts[0].bytes.toString('hex', 0, 2));
  if (marked !== undefined) return { encoding: marked };
  const bytes = Buffer.concat(excerpts.map(dropCutCharacter));
  if (isValidUtf8(bytes, 0, bytes.length)) return {};
  const beyondAscii = bytes.toString().replaceAll(/[^\x80-\uffff]+/g, '');
  const valid = beyondAscii.replaceAll('\uFFFD', '');
  if (2 * valid.length >= beyondAscii.length) return {};
  // Latin-1 has only control characters in this range.
  return { encoding: /[\x80-\x9f]/.test(bytes.toString('latin1')) ? 'windows-1252' : 'latin1' };
}

function dropCutCharacter({ bytes, isWhole }: Excerpt): Buffer {
  return isWhole ? bytes : bytes.subarray(0, bytes.findLastIndex((byte) => byte < 0x80) + 1);
}
