// The dialect with `escape` and without quotes, which is the text format of PostgreSQL, MySQL and
// Redshift. csv-parse knows escapes only within quotes, so this dialect has its own parser.
import { ByteWindow } from './byte-window.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { CsvRow, CsvRows } from './rows.ts';
import { findLineBreak } from './scanner.ts';
import { assertWidth, splitFields } from './width.ts';

const LF = 0x0a;
const CR = 0x0d;
const BOM = Buffer.from('\uFEFF');

/** The characters that stand for another one after the escape. `0` and `Z` are MySQL's. */
const CONTROLS = new Map([
  ['0', '\0'],
  ['b', '\b'],
  ['t', '\t'],
  ['n', '\n'],
  ['v', '\v'],
  ['f', '\f'],
  ['r', '\r'],
  ['Z', '\x1a'],
]);
/** The letters that are written for control characters. PostgreSQL and MySQL read these alike. */
const LETTERS = new Map([
  ['\t', 't'],
  ['\n', 'n'],
  ['\r', 'r'],
]);
/**
 * An octal or hexadecimal escape, which is refused: PostgreSQL would read it as a byte, and MySQL
 * as plain text.
 */
const NUMERIC_ESCAPE = /^(?:[1-7]|x[\da-fA-F])/;

/** The options of this dialect. */
export type EscapedDialect = CheckedCsvOptions & { readonly quote: false; readonly escape: string };

/** A record that is invalid in this dialect. */
export class EscapeError extends Error {}

export function isEscapedText(options: CheckedCsvOptions): options is EscapedDialect {
  return options.quote === false && options.escape !== false;
}

/**
 * Returns a function that escapes a field. A reader would drop a byte order mark that is not
 * escaped.
 */
export function createEscaper({ delimiter, escape }: EscapedDialect): (text: string) => string {
  const special = [...new Set([escape, ...LETTERS.keys(), '\uFEFF', ...Array.from(delimiter)])];
  // The escape is replaced first, so that the added ones are not escaped again.
  return (text) =>
    special.reduce(
      (escaped, char) => escaped.replaceAll(char, () => escape + (LETTERS.get(char) ?? char)),
      text,
    );
}

/**
 * Parses records that end with an LF or a CRLF. Any other CR is data, because MySQL does not escape
 * it.
 */
export class EscapedRows implements CsvRows {
  readonly #options: EscapedDialect;
  readonly #onRow: (row: CsvRow) => void;
  readonly #escapeByte: number;
  readonly #comment: Buffer | null;
  readonly #dropsBom: boolean;
  readonly #window = new ByteWindow();
  /** The position of the current record. */
  #start = 0;
  /** The number of bytes at the start of the current record that are known not to end it. */
  #searched = 0;

  constructor(options: EscapedDialect, dropsBom: boolean, onRow: (row: CsvRow) => void) {
    this.#options = options;
    this.#onRow = onRow;
    this.#escapeByte = options.escape.charCodeAt(0);
    this.#comment = options.comment === null ? null : Buffer.from(options.comment);
    this.#dropsBom = dropsBom;
  }

  write(chunk: Uint8Array): void {
    this.#window.add(chunk);
    for (let length = this.#findLength(); length !== null; length = this.#findLength())
      this.#readRecord(length);
    this.#window.discardBefore(this.#start);
  }

  end(): void {
    const { length } = this.#window.from(this.#start);
    if (length > 0) this.#readRecord(length);
  }

  /**
   * Returns the length of the current record or comment with its line break, or null if it is
   * incomplete.
   */
  #findLength(): number | null {
    const bytes = this.#window.from(this.#start);
    if (this.#isComment(bytes)) {
      const stop = findLineBreak(bytes, 0, bytes.length);
      if (bytes[stop] === LF) return stop + 1;
      if (stop + 1 >= bytes.length) return null;
      return stop + (bytes[stop + 1] === LF ? 2 : 1);
    }
    for (let at = bytes.indexOf(LF, this.#searched); at >= 0; at = bytes.indexOf(LF, at + 1)) {
      if (!this.#isEscaped(bytes, at)) return at + 1;
      if (!this.#options.quotedNewlines)
        throw new EscapeError('the line ends with an escape character');
    }
    this.#searched = bytes.length;
    return null;
  }

  #readRecord(length: number): void {
    const bytes = this.#window.between(this.#start, this.#start + length);
    const isComment = this.#isComment(bytes);
    let stop = length;
    if (bytes[stop - 1] === LF && !this.#isEscaped(bytes, stop - 1)) {
      stop--;
      if (bytes[stop - 1] === CR && !this.#isEscaped(bytes, stop - 1)) stop--;
    }
    const text = bytes.toString('utf8', this.#bomLength(bytes), stop);
    this.#start += length;
    this.#searched = 0;
    if (isComment) return;
    const { delimiter, escape } = this.#options;
    const hasEscape = text.includes(escape);
    const spellings = hasEscape ? splitEscaped(text, this.#options) : splitFields(text, delimiter);
    const fields = hasEscape ? spellings.map((each) => unescapeField(each, escape)) : spellings;
    this.#onRow({ fields, spellings, isQuoted: () => false, end: this.#start });
  }

  /** Whether an odd number of escapes precedes a byte of a record. */
  #isEscaped(record: Buffer, at: number): boolean {
    let first = at;
    while (first > 0 && record[first - 1] === this.#escapeByte) first--;
    return (at - first) % 2 === 1;
  }

  #isComment(record: Buffer): boolean {
    if (this.#comment === null) return false;
    const from = this.#bomLength(record);
    return this.#comment.equals(record.subarray(from, from + this.#comment.length));
  }

  #bomLength(record: Buffer): number {
    const isFirst = this.#dropsBom && this.#start === 0;
    return isFirst && BOM.equals(record.subarray(0, BOM.length)) ? BOM.length : 0;
  }
}

/** Divides a record at the delimiters that are not escaped. The fields keep their escapes. */
function splitEscaped(text: string, { delimiter, escape }: EscapedDialect): string[] {
  const spellings: string[] = [];
  let start = 0;
  let at = 0;
  while (at < text.length) {
    if (text[at] === escape) at += 2;
    else if (text[at] === delimiter[0] && text.startsWith(delimiter, at)) {
      spellings.push(text.slice(start, at));
      assertWidth(spellings.length + 1);
      at += delimiter.length;
      start = at;
    } else at++;
  }
  spellings.push(text.slice(start));
  return spellings;
}

/**
 * Returns the text of a field. The field `\N` is kept as it is, since `N` is never what it means.
 */
function unescapeField(spelling: string, escape: string): string {
  if (spelling === `${escape}N`) return spelling;
  let text = '';
  let start = 0;
  for (let at = spelling.indexOf(escape); at >= 0; at = spelling.indexOf(escape, start)) {
    const char = spelling[at + 1];
    if (char === undefined) throw new EscapeError('the file ends with an escape character');
    if (NUMERIC_ESCAPE.test(spelling.slice(at + 1, at + 3)))
      throw new EscapeError('octal and hexadecimal escapes are not supported');
    text += spelling.slice(start, at) + (CONTROLS.get(char) ?? char);
    start = at + 2;
  }
  return text + spelling.slice(start);
}
