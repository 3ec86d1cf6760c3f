// Tells prose and logs from tables. Any text parses as CSV, but its first line would be lost as the
// header, and its commas would cut it into columns.
import { isPresent, type Fields } from './csv-header.ts';
import type { Layout } from './csv-layout.ts';
import { areMostlyTyped } from './guess-spelled.ts';

/** Python and log4j put a comma before the milliseconds. */
const LOG_TIME = /^[^,;|\t"]*\d:\d\d:\d\d,\d{3}\]? /;
const LOG_LEVEL = /\b(?:DEBUG|INFO|WARN|WARNING|ERROR)\b/;
/** A delimiter as programs write it. People put a space after a comma, except within a number. */
const TIGHT_DELIMITER = /[,;](?!\s|$|(?<=\d,)\d{3}\b)|[\t|]/;
const SENTENCE_WORDS = 3;
/** In a table, at least this share of the rows has as many fields as the header. */
const EVEN_SHARE = 0.9;

export function looksLikeProse(firstLines: readonly string[], layout: Layout): boolean {
  const [table] = layout.tables;
  if (table === undefined) return false;
  const lines = firstLines.filter((line) => line.trim() !== '');
  const [top = ''] = lines;
  const hasLevel = LOG_LEVEL.test(top) && /\s/.test(top);
  if (LOG_TIME.test(top) && (hasLevel || areMost(lines, (line) => LOG_TIME.test(line))))
    return true;

  const { names } = table;
  const rows = table.rows.filter(({ length }) => length === names.length);
  const hasValues = names.some((_, at) =>
    areMostlyTyped(rows.map((fields) => fields[at] ?? '').filter(isPresent)),
  );
  if (hasValues && 2 * rows.length >= table.rows.length) return false;
  if (names.length > 1 && areMost(lines, (line) => TIGHT_DELIMITER.test(line))) return false;
  if (!layout.header) return names.length === 1 || areMost(lines, isSentence);
  if (hasLevel || isSentenceInParts(names)) return true;

  // A short first line may head a list of sentences, unless it is set off like a title.
  const isSetOff = layout.preamble !== null || firstLines[1]?.trim() === '';
  const isEven = rows.length >= EVEN_SHARE * table.rows.length;
  const mayBeTitle = names.length === 1 ? isSetOff || isSentence(top) : !isEven;
  return mayBeTitle && areMost(lines, isSentence);
}

/** Returns true if the fields have too many words for names, or end with a full stop. */
function isSentenceInParts(fields: Fields): boolean {
  const text = fields.join(' ');
  const words = countWords(text);
  if (text.endsWith('。') || (/\p{L}[.!]$/u.test(text) && words > fields.length)) return true;
  return words > SENTENCE_WORDS && words > 2 * fields.length;
}

function isSentence(line: string): boolean {
  return countWords(line) >= SENTENCE_WORDS || line.includes('。');
}

function countWords(text: string): number {
  return text.match(/\S+/g)?.length ?? 0;
}

function areMost(lines: readonly string[], test: (line: string) => boolean): boolean {
  return 2 * lines.filter(test).length > lines.length;
}
