// Judges the valid records at the top and the end of a CSV file, which may be no data: a total, a
// note or a cleared row. Such a record is neither dropped nor read on a guess. If in doubt, the run
// fails, and the hint names the option that settles it.
import { shorten, type FormatContext } from '@lisping/core';
import { malformedError, type OnMalformed } from '../malformed.ts';
import type { FileEnd, LastLine } from './file-end.ts';
import type { Layout } from './layout.ts';
import { hasOnlyFirstField, isBlankField, isRecord } from './non-rows.ts';
import { footerHint } from './option-hints.ts';
import type { CheckedCsvOptions } from './options.ts';
import { parseRecord, textOfRow } from './parser.ts';
import { hasNames } from './repeated-header.ts';
import type { CsvFields } from './rows.ts';
import { hasTotalLabel, TotalTest, type Total } from './totals.ts';

/** Reads the file again, and visits the records above its footer until `visit` returns false. */
export type Rescan = (visit: (fields: string[], offset: number) => boolean) => void;

interface EdgeSource {
  readonly options: CheckedCsvOptions;
  readonly input: string;
  readonly context: FormatContext;
  readonly layout: Layout | null;
  /** Null in a preview. */
  readonly rescan: Rescan | null;
  readonly onMalformed: OnMalformed;
}

const AS_DATA = 'To read it as data, set `footerLines: 0`.';

export class Edges {
  readonly #source: EdgeSource;

  constructor(source: EdgeSource) {
    this.#source = source;
  }

  /** Throws if a row is a total. Returns true if that is to be skipped as malformed. */
  skipsTotal(row: CsvFields, offset: number, fileEnd: FileEnd | null): boolean {
    const { options, input, layout, onMalformed } = this.#source;
    const total = this.#findTotal(row.fields, offset);
    if (total === null) return false;
    const isFooter = !total.needsFilter && fileEnd !== null && offset >= fileEnd.near;
    const column = shorten(layout?.names[total.label.at] ?? '', 200);
    const malformed = {
      problem: total.isProven ? 'A row is a total of the others' : 'A row seems to be a total',
      record: { input, offset, text: textOfRow(row, options) },
      hint: isFooter
        ? `${footerHint(fileEnd.countLinesFrom(offset))} ${AS_DATA}`
        : `Set \`footerLines: 0\` to read all rows. Then drop this total and any subtotals with filter(), by their labels in the column "${column}". If a total or a note does not fit the schema, set it aside with tryRead().`,
    };
    // Only its sum says that a row with a weak label is a total, which may be chance.
    if (!total.isProven || total.label.kind !== 'term') throw malformedError(malformed);
    onMalformed(malformed);
    return true;
  }

  #findTotal(fields: readonly string[], offset: number): Total | null {
    const { options, layout, rescan } = this.#source;
    const test = TotalTest.open(fields, options);
    if (test === null) return null;
    rescan?.((other, at) => {
      if (at === offset) test.addSuspect();
      else if (layout !== null && hasNames(other, layout.names)) test.addRepeatedHeader();
      else test.add(other);
      return !test.isData;
    });
    return test.finish();
  }

  /** Stops the run if `footerLines` skips a line that looks like data. */
  checkFooter(footer: readonly LastLine[], lastKept: LastLine | undefined): void {
    const { input, context, options, rescan } = this.#source;
    if (rescan === null) return;
    const kept = lastKept && parseRecord(lastKept.text, options);
    const model = typeof kept === 'object' ? kept.fields : undefined;
    // What follows a total, such as an average, belongs to the footer.
    const total = footer.findLastIndex(({ text }) => {
      const row = parseRecord(text, options);
      return typeof row !== 'string' && hasTotalLabel(row.fields);
    });
    const data = footer.slice(Math.max(total, 0)).find(({ text, offset }) => {
      const fields = this.#readValid(text);
      if (fields === null || (model !== undefined && fields.length < model.length)) return false;
      const isExpected = (at: number): boolean =>
        model === undefined || !isBlankField(model[at] ?? '');
      const hasGap = fields.some((field, at) => isBlankField(field) && isExpected(at));
      return !hasGap && this.#findTotal(fields, offset) === null;
    });
    if (data === undefined) return;
    context.warn('LISPING_W_FOOTER_ROW', () => ({
      message: `\`footerLines\` skips ${JSON.stringify(shorten(data.text, 200))} in ${input} at byte ${data.offset}, which looks like a row`,
    }));
  }

  /**
   * Throws if a file ends with a blank record that could be a row of nulls, or with a note below a
   * blank record. `lines` are those above the footer, from the last one backwards.
   */
  checkEnd(lines: readonly LastLine[], fileEnd: FileEnd): void {
    const { options, input, layout } = this.#source;
    if (layout === null || layout.names.length === 1) return;
    const records = lines.filter(({ text }) => isRecord(text, options));
    const lastRow = records.findIndex(({ text, hasContent }) => {
      const row = parseRecord(text, options);
      return hasContent && (typeof row === 'string' || !hasOnlyFirstField(row.fields));
    });
    const rest = lastRow < 0 ? records : records.slice(0, lastRow);
    // The lines from the last one back to the first blank record below the last row.
    const end = rest.slice(0, rest.findLastIndex(({ hasContent }) => !hasContent) + 1);
    const doubtful = end.findLast(
      ({ text, hasContent }) =>
        (hasContent || !layout.declared.hasRequired) && this.#readValid(text) !== null,
    );
    if (doubtful === undefined) return;
    const count = (records[end.length]?.numberFromEnd ?? fileEnd.lineCount + 1) - 1;
    throw malformedError({
      problem: doubtful.hasContent
        ? 'A record below a blank one may be a note or a row'
        : 'A blank record at the end may be a cleared row or a row of nulls',
      record: { input, offset: doubtful.offset, text: doubtful.text },
      hint: `${footerHint(count)} ${AS_DATA}`,
    });
  }

  /** Returns the fields of a line, or null unless it is a valid row. */
  #readValid(line: string): readonly string[] | null {
    const { options, layout } = this.#source;
    const row = isRecord(line, options) ? parseRecord(line, options) : 'no record';
    if (typeof row === 'string') return null;
    if (layout === null) return row.fields;
    const hasWidth = options.relaxColumnCount || row.fields.length === layout.names.length;
    return hasWidth && layout.declared.findMisfit(row, 0) === null ? row.fields : null;
  }

  /** Returns true if a line is a valid row, whose label is no term for a total. */
  isRow(line: string): boolean {
    const fields = this.#readValid(line);
    return fields !== null && !hasTotalLabel(fields);
  }
}
