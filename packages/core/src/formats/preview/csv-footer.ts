// Finds a row of totals at the end of a CSV file, and the remarks below it.
//
// For example, `Total,,1203` below `1,Leeds,3` and `2,York,1200` is proven to be a total, by its
// label and its sum. `,,1203` only looks like one, so the call must not drop it.
import { plural, shorten } from '@lisping/core';
import { csv } from '../csv/csv.ts';
import { hasOnlyFirstField } from '../csv/non-rows.ts';
import { hasTotalLabel, TotalTest, type Total } from '../csv/totals.ts';
import { lines } from '../lines/lines.ts';
import { isBlank, isPresent, NULLS, type Fields } from './csv-header.ts';
import type { CsvFile } from './csv-records.ts';
import { ENDING_BYTES, parseExcerpt } from './excerpt.ts';
import { areMostlyTyped, areTyped } from './guess-spelled.ts';
import type { Sample } from './sample.ts';

const FOOTER_LINES_MAX = 10;
const EXAMPLE_LENGTH = 60;
const STATISTIC = /^(?:average|avg|mean|median|count|minimum|maximum)[.:]?$/i;
/** The start of a file that is put before its ending, for the reader to see that it is text. */
const START_BYTES = 1024;

export interface Footer {
  /** The first line, as it is written. */
  readonly text: string;
  /** Without the blank ones. */
  readonly records: readonly Fields[];
  /** The `footerLines` that skips the footer. */
  readonly lineCount: number;
  readonly kind: 'proven total' | 'likely total' | 'remark' | 'trailer';
}

/** Returns null if the file ends with a row, or its end was not read. */
export function findFooter(file: CsvFile, rows: readonly Fields[]): Footer | null {
  const width = rows[0]?.length ?? 0;
  if (width < 2) return null;
  const { isWhole } = file.excerpt;
  const records: Fields[] = [];
  let remark: Footer | null = null;
  let mayDropData = false;
  for (const [at, text] of readLastLines(file).toReversed().entries()) {
    const fields = parseLine(text, file);
    if (text === '' || (fields !== undefined && isBlank(fields))) continue;
    const above = isWhole ? rows.slice(0, -records.length - 1) : rows;
    // The line may be the header, or the end of a record that spans lines.
    const isRow = !isWhole || fields?.join() === rows[above.length]?.join();
    if (fields === undefined || !isRow || above.length === 0) break;
    records.unshift(fields);
    const footer = { text, records: [...records], lineCount: at + 1 };
    const total = findTotal(fields, above);
    if (total?.needsFilter === true) break;
    if (total !== null) {
      const isProven = isWhole && total.isProven && total.label.kind === 'term' && !mayDropData;
      return { ...footer, kind: isProven ? 'proven total' : 'likely total' };
    }
    if (STATISTIC.test(fields[0]?.trim() ?? '')) {
      remark = { ...footer, kind: 'remark' };
      mayDropData = true;
      continue;
    }
    // The trailer `T,300,47850` would be read as a row, if `relaxColumnCount` were set for it.
    const isOnlyShortRow = fields.length < width && above.every(({ length }) => length === width);
    if (records.length === 1 && fields.length > 1 && isOnlyShortRow)
      return { ...footer, kind: 'trailer' };
    if (!hasOnlyFirstField(fields) || !/\p{L}/u.test(text)) break;
    // `Source: us,` may be a row with an empty field, so it counts only below a total.
    mayDropData ||=
      fields.length > 1 &&
      !breaksType(
        fields[0] ?? '',
        above.map(([key = '']) => key),
      );
    if (mayDropData) continue;
    // tryRead() sets a line with too few fields aside. One that is padded would spoil the types.
    if (remark !== null || fields.length === width) remark = { ...footer, kind: 'remark' };
  }
  return remark;
}

/** Returns the last lines of a file, without the blank ones at its very end. */
function readLastLines({ excerpt, dialect: { encoding = 'utf-8' } }: CsvFile): string[] {
  const { bytes, ending, isWhole } = excerpt;
  if (!isWhole && ending === undefined) return [];
  const isShort = isWhole && bytes.length <= START_BYTES + ENDING_BYTES;
  const parts = isShort
    ? [bytes]
    : [bytes.subarray(0, START_BYTES), ending ?? bytes.subarray(-ENDING_BYTES)];
  const joined = { ...excerpt, bytes: Buffer.concat(parts), isWhole: true };
  const { records } = parseExcerpt(lines({ encoding }), joined);
  const end = records.findLastIndex((line) => line !== '') + 1;
  return records.slice(Math.max(0, end - FOOTER_LINES_MAX), end);
}

function parseLine(line: string, { excerpt, dialect }: CsvFile): Fields | undefined {
  const format = csv({ ...dialect, encoding: 'utf-8', skipLines: 0, quotedNewlines: false });
  return parseExcerpt(format, { ...excerpt, bytes: Buffer.from(line), isWhole: true }).records[0];
}

/** Applies the test of a run to a record, which may be one of the `rows`. */
function findTotal(fields: Fields, rows: readonly Fields[]): Total | null {
  const test = TotalTest.open(fields, { nulls: NULLS });
  if (test === null) return null;
  for (const row of rows) {
    if (row === fields) test.addSuspect();
    else test.add(row);
  }
  return test.finish();
}

function breaksType(field: string, above: Fields): boolean {
  return isPresent(field) && !areTyped([field]) && areMostlyTyped(above.filter(isPresent));
}

/** Names a total that no option skips, such as one above its rows. The `files` have no footer. */
export function noteInnerTotal(files: readonly (readonly Fields[])[]): string[] {
  const [total] = files.flatMap((rows) => {
    // A run tests the first three and the last five rows of each file.
    const suspects = new Set([
      ...rows.slice(0, 3),
      rows.findLast(hasTotalLabel),
      ...rows.slice(-5),
    ]);
    return [...suspects].filter((fields) => fields && findTotal(fields, rows) !== null);
  });
  if (total === undefined) return [];
  const example = JSON.stringify(shorten(total.join(), EXAMPLE_LENGTH));
  return [
    `The row ${example} looks like a total. Add \`footerLines: 0\` to read all rows. If it is not data, drop it and any subtotals with filter(), or else a sum counts their rows twice.`,
  ];
}

/**
 * Returns `footerLines` only if every file of the input ends with a proven total, since the option
 * would drop a row of any other file.
 */
export function planFooters(
  footers: readonly (Footer | null)[],
  { isComplete }: Sample,
): { options: { footerLines?: number }; notes: string[] } {
  const footer = footers.find((each) => each !== null);
  if (footer === undefined) return { options: {}, notes: [] };
  const { lineCount, kind } = footer;
  const example = JSON.stringify(shorten(footer.text, EXAMPLE_LENGTH));
  const subject = footer.records.length === 1 ? 'The last row' : 'A row near the end';
  const option = `\`footerLines: ${lineCount}\``;
  const effect = `skips the last ${lineCount === 1 ? 'line' : plural(lineCount, 'line')} of every file`;
  const isProven = footers.every(
    (each) => each?.kind === 'proven total' && each.lineCount === lineCount,
  );
  if (isComplete && isProven) {
    const note = `${subject}, ${example}, is a total. ${option} ${effect}, so remove it for files without a total.`;
    return { options: { footerLines: lineCount }, notes: [note] };
  }
  const note = `${subject}, ${example}, looks like a ${kind.endsWith('total') ? 'total' : kind}, so the types were guessed without it. If it is not data, add ${option}, which ${effect}.`;
  return { options: {}, notes: [note] };
}
