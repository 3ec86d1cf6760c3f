// The errors of a CSV file whose header is invalid, or is not what the schema expects.
import { type FormatContext, shorten } from '@lisping/core';
import { malformedError } from '../malformed.ts';
import { includesName, namesOf } from '../schema/name-index.ts';
import { findCandidates } from '../schema/names.ts';
import { missingColumnError } from '../schema/read-row.ts';
import { acceptsInvalidText } from '../text/invalid-text.ts';
import type { DeclaredColumns } from './declared-columns.ts';
import type { FoundHeader, HeaderCandidate } from './header.ts';
import { isBlankField } from './non-rows.ts';
import { describeLength, describeSyntax, TITLE_HINT } from './option-hints.ts';
import { findDuplicate } from './options.ts';
import { parseRecord } from './parser.ts';
import type { CsvFields } from './rows.ts';

/** The line with which Excel is told the delimiter. */
const SEPARATOR_LINE = /^"?sep=/i;

/** Returns the fields of a header. @throws `LISPING_E_RECORD` if it cannot name the columns. */
export function checkHeader(header: FoundHeader, input: string): CsvFields {
  const { record, options, row, nearest, rival } = header;
  const place = { input, offset: record.offset, text: record.text };
  if (options.quotedNewlines && record.end - record.offset > options.maxRecordBytes)
    throw malformedError(describeLength(place, options));
  if (typeof row === 'string') throw malformedError(describeSyntax(row, place, options, true));

  const selected = options.table && namesOf(options.table.matcher.selected);
  const duplicate = findDuplicate(
    row.fields.filter((name) => selected === null || includesName(selected, name)),
  );
  if (duplicate !== undefined) {
    const hint = `Give each column a unique name. ${TITLE_HINT}`;
    throw malformedError({
      problem: `Duplicate column "${shorten(duplicate, 200)}"`,
      record: place,
      hint,
    });
  }

  if (rival !== undefined) {
    throw malformedError({
      problem: 'Two records may be the header',
      detail: `the other one is ${JSON.stringify(shorten(rival.text, 200))}`,
      record: place,
      hint: `If the second one is the header, set \`skipLines: ${rival.line - 1}\`. Otherwise spell the schema's names exactly as the first one does, and set \`skipLines: ${record.line - 1}\`.`,
    });
  }

  // A job that reads no column would otherwise count a title, or lose a row.
  if (nearest === undefined) return row;
  const { missing } = header;
  // A file may lack a single nullable column for a good reason, but hardly all of several.
  const isUnrelated = missing.length > 1 || missing.some(({ isNullable }) => !isNullable);
  const name = (nearest.missing[0] ?? options.table?.all[0])?.name;
  if (name === undefined || !(isUnrelated || nearest.named > 0)) return row;
  throw missingColumnError(name, input, row.fields, explainNearest(header, nearest));
}

/** Says what keeps the record that is most like a header from being one. */
function explainNearest({ options }: FoundHeader, nearest: HeaderCandidate): string {
  const { named, missing, record } = nearest;
  if (named === 0) {
    const delimiter = options.findsDelimiter ? 'not a comma, a tab, ; or |' : 'another one';
    return `No record at its start names a column of the schema. Correct the schema's names, or set \`header: false\` if the file has no header. If its delimiter is ${delimiter}, set \`delimiter\`. If many lines precede its header, set \`skipLines\`.`;
  }
  const { delimiter } = nearest.options;
  if (!options.findsDelimiter && delimiter !== options.delimiter)
    return `The file may need \`delimiter: ${JSON.stringify(delimiter)}\`.`;
  const names = shorten(missing.map(({ name }) => `'${name}'`).join(', '), 2000);
  const marking = missing.every(({ isNullable }) => isNullable) ? '' : 'add ? to the type, and ';
  return `Its header may be ${JSON.stringify(shorten(record.text, 200))}, which lacks ${names}. Correct the schema. If a column may be absent, ${marking}list it as in \`optional: [${names}]\`.`;
}

/**
 * Reports invalid bytes in a header, if they may be in a name that the job uses. Otherwise such a
 * column would seem to be missing.
 */
export function checkHeaderText(header: FoundHeader, input: string, context: FormatContext): void {
  const { record, options, row } = header;
  if (!record.hasInvalidBytes || typeof row === 'string') return;
  const declared: string[] = []; // any name of the header may stand for a column
  const isUnmatched = ({ name }: { name: string }): boolean =>
    /\P{ASCII}/u.test(name) && findCandidates(row.fields, name, declared).length === 0;
  if (options.table !== null && !options.table.all.some(isUnmatched)) return;
  const place = { input, offset: record.offset, text: record.text };
  acceptsInvalidText(context, 'csv', { record: place }, (malformed) => {
    throw malformedError(malformed);
  });
}

/** @throws `LISPING_E_RECORD` if a record above the header may be a row. */
export function checkTitles(
  { titles, options, record: header }: FoundHeader,
  width: number,
  declared: DeclaredColumns,
  input: string,
): void {
  for (const { text, offset } of titles) {
    const row = parseRecord(text, options);
    if (typeof row === 'string' || SEPARATOR_LINE.test(text)) continue;
    const filled = row.fields.filter((field) => !isBlankField(field)).length;
    if (filled < Math.min(2, width)) continue;
    // A row with a bad or missing value is no title either. It starts with a number or a day that
    // fits its column, or it has one and no gaps.
    const fitting = declared.findTypedFits(row);
    const isLikeRow = fitting.includes(0) || (fitting.length > 0 && filled === width);
    if (!isLikeRow && declared.findMisfit(row, offset) !== null) continue;
    throw malformedError({
      problem: 'A record above the header may be a title or a row',
      detail: `the header is at byte ${header.offset}`,
      record: { input, offset, text },
      hint: `If the lines above the header are no rows, set \`skipLines: ${header.line - 1}\`. Otherwise move the header to the start of the file.`,
    });
  }
}
