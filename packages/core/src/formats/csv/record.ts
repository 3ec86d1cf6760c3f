// Converts the fields of a CSV row to the record that `map` receives, and skips what is no row.
import { assert, counterOf, type FormatContext, type OpenSplit } from '@lisping/core';
import type { OnMalformed } from '../malformed.ts';
import { acceptsInvalidText } from '../text/invalid-text.ts';
import { hasInvalidMark } from '../text/marked-text.ts';
import { CsvDiagnostics, DELIMITER_ROWS } from './diagnostics.ts';
import { Edges, type Rescan } from './edges.ts';
import type { FileEnd, FileEndListener, LastLine } from './file-end.ts';
import { checkHeader, checkHeaderText, checkTitles } from './header-checks.ts';
import type { FoundHeader } from './header.ts';
import { createLayout, givenNames, type Layout } from './layout.ts';
import { hasOnlyFirstField, isBlankRow, looksLikeSeveralRows } from './non-rows.ts';
import type { CheckedCsvOptions } from './options.ts';
import { parseRecord, textOfRow } from './parser.ts';
import type { Preamble } from './preamble.ts';
import { hasNames, isQuotedAsRow, ReorderedHeader, repeatsHeader } from './repeated-header.ts';
import type { CsvFields } from './rows.ts';
import type { ScannedRecord } from './scanner.ts';
import { hasTotalLabel } from './totals.ts';

/** Lisping, Hadoop and Spark give their files such names, and write nothing but rows into them. */
const PART_FILE = /(?:^|\/)part-(?:[mr]-)?\d{5}(?!\d)[^/]*$/;

/** An array of fields, or an object keyed by column name. */
export type CsvRecord = string[] | Record<string, unknown>;

/** Receives a record and its byte offset in the file. */
export type EmitRecord = (record: CsvRecord, offset: number) => void;

/** A split, and what it knows of its file. */
interface CsvSource {
  readonly split: OpenSplit;
  readonly preamble: Preamble;
  /** Null in a preview, which does not judge the ends of the file. */
  readonly rescan: Rescan | null;
}

/** Converts the rows of one split to records. */
export class RecordBuilder implements FileEndListener {
  readonly #options: CheckedCsvOptions;
  readonly #header: FoundHeader | null;
  readonly #input: string;
  readonly #isPartFile: boolean;
  readonly #emit: EmitRecord;
  readonly #context: FormatContext;
  readonly #diagnostics: CsvDiagnostics;
  /** Null if the columns have no names. */
  readonly #layout: Layout | null;
  readonly #preamble: Preamble;
  readonly #edges: Edges;
  /** Null if the file cannot have been joined from files with headers. */
  readonly #reordered: ReorderedHeader | null;
  /** False if every valid record is a row, because of the file's name or the options. */
  readonly #doubtsRows: boolean;
  readonly #firstRow: number;
  /** Null until the split has reached the end of its file. */
  #fileEnd: FileEnd | null = null;
  /** The last invalid record, if its open quote is closed on a later line. */
  #broken = { offset: 0, end: 0 };
  /** The number of rows so far, including the header. */
  #rows = 0;
  /** The most fields of a row so far, if the columns have no names. */
  #widthMax = 0;

  /** @throws `LISPING_E_RECORD` if the header is invalid, or lacks a column. */
  constructor({ preamble, rescan, split }: CsvSource, emit: EmitRecord, context: FormatContext) {
    const { options, header, firstRow } = preamble;
    const input = split.file;
    this.#options = options;
    this.#header = header;
    this.#input = input;
    this.#isPartFile = PART_FILE.test(input);
    this.#emit = emit;
    this.#context = context;
    this.#preamble = preamble;
    this.#doubtsRows =
      rescan !== null && options.table !== null && !options.keepsAllRows && !this.#isPartFile;
    this.#firstRow = firstRow;
    this.#diagnostics = new CsvDiagnostics(preamble, input, context);
    const onMisfit: OnMalformed = (malformed) =>
      this.#diagnostics.reportMalformed(malformed, 'value');
    const target = { options, input, context, emit, onMisfit };
    if (header !== null && split.start === 0) checkHeaderText(header, input, context);
    const names = header === null ? givenNames(options, input) : checkHeader(header, input).fields;
    if (header !== null && names !== null)
      this.#diagnostics.checkDelimiter(names, { number: ++this.#rows, offset: 0 });
    const layout = names && createLayout(names, target);
    this.#layout = layout;
    // The names `0,1,2`, which pandas writes by default, may well be a row in another order.
    const hasWords = layout?.names.some((name) => /\p{L}/u.test(name)) === true;
    const mayBeJoined = header !== null && hasWords && !this.#isPartFile;
    this.#reordered = mayBeJoined ? new ReorderedHeader(layout.names) : null;
    const { onMalformed } = this.#diagnostics;
    this.#edges = new Edges({ options, input, context, layout, rescan, onMalformed });
    if (header === null || layout === null) return;
    checkTitles(header, layout.names.length, layout.declared, input);
    if (split.start === 0 && header.titles.length > 0)
      context.count(counterOf('titleRecords'), header.titles.length);
  }

  /** Emits the row from `offset` to `end`, unless it is no row or is skipped as malformed. */
  row(row: CsvFields, offset: number, end: number): void {
    const { fields } = row;
    const layout = this.#layout;
    if (this.#reordered?.matches(fields) && !isQuotedAsRow(row, this.#header))
      throw this.#diagnostics.reorderedHeaderError(row, offset);
    if (layout !== null && this.#skipsNonRow(layout, row, offset)) return;
    if (++this.#rows <= DELIMITER_ROWS)
      this.#diagnostics.checkDelimiter(fields, { number: this.#rows, offset });
    if (row.marked !== undefined && !this.#acceptsInvalidBytes(row, row.marked, offset)) return;
    if (layout !== null) return this.#emitObject(layout, row, offset, end);
    this.#assertOwnRecord(row, offset);
    this.#widthMax = Math.max(this.#widthMax, fields.length);
    this.#emit(fields, offset);
  }

  /** Does the same as `row`. With a schema, it converts only the fields that the job reads. */
  scanned(row: ScannedRecord, offset: number, end: number): void {
    const layout = this.#layout;
    const record =
      layout?.typed && this.#isPlain(layout, row, offset)
        ? layout.typed.fromScanned(row)
        : undefined;
    if (record === undefined)
      return this.row({ fields: row.fields(), isQuoted: (at) => row.isQuoted(at) }, offset, end);
    this.#rows++;
    this.#emit(record, offset);
  }

  /** Takes an empty line. It is a row only in a file with a single column that allows null. */
  emptyLine(offset: number): void {
    const layout = this.#layout;
    const width = layout?.names.length ?? this.#widthMax;
    const isAmongRows = offset >= this.#preamble.end && offset < (this.#fileEnd?.end ?? Infinity);
    if (width !== 1 || !isAmongRows) return;
    if (layout?.declared.names.length === 1 && !layout.declared.hasRequired)
      return this.row({ fields: [''], isQuoted: () => false }, offset, offset);
    if (layout !== null) this.#context.count(counterOf('blankRecords'), 1);
    this.#diagnostics.warnOfBlankRow(offset);
  }

  /**
   * Takes a record whose quoted line break may come from stray quotes. Returns false if it is then
   * skipped as malformed.
   */
  acceptsLineBreak(row: CsvFields, offset: number): boolean {
    const { fields } = row;
    const { delimiter, nulls } = this.#options;
    const width = this.#layout?.names.length ?? fields.length;
    // Quotes around all fields show that the file's writer quotes on purpose.
    const hasBareField = fields.some((field, at) => !row.isQuoted(at) && !nulls.includes(field));
    const isMerged = hasBareField && looksLikeSeveralRows(fields.join(delimiter), delimiter, width);
    if (isMerged) this.#diagnostics.reportMergedRows(row, offset);
    else this.#diagnostics.warnOfLineBreak(offset);
    return !isMerged;
  }

  /**
   * Reports a syntax error in the record from `offset` to `end`, whose first line is `text`.
   * `problem` is null if the record exceeds `maxRecordBytes`. Returns only if that line is to be
   * skipped.
   */
  invalid(problem: string | null, text: string, offset: number, end: number): void {
    // After a byte order mark, the opening quote of a header is misplaced.
    if (repeatsHeader(text, this.#header))
      return this.#context.count(counterOf('repeatedHeaders'), 1);
    this.#diagnostics.reportSyntax(problem, text, { number: this.#rows + 1, offset });
    if (end > this.#broken.end) this.#broken = { offset, end };
  }

  isRow(line: string): boolean {
    return this.#layout === null || this.#edges.isRow(line);
  }

  onFileEnd(fileEnd: FileEnd): void {
    this.#fileEnd = fileEnd;
    this.#diagnostics.onFileEnd(fileEnd);
  }

  onLastLines(footer: readonly LastLine[], above: readonly LastLine[], fileEnd: FileEnd): void {
    // Without quotes, a row of empty strings has no other spelling.
    if (this.#doubtsRows && !fileEnd.isMarked && this.#options.quote !== false)
      this.#edges.checkEnd(above, fileEnd);
    if (footer.length === 0) return;
    this.#context.count(counterOf('footerLines'), footer.length);
    this.#edges.checkFooter(
      footer,
      above.find(({ hasContent }) => hasContent),
    );
  }

  /**
   * Returns true if a row needs none of the checks of the method `row`: it lies away from the ends
   * of the file and from any invalid record, has the right number of fields, and cannot be a total,
   * a header, a title or a blank record. A single column is always checked.
   */
  #isPlain(
    { names, declared, unknownColumn }: Layout,
    row: ScannedRecord,
    offset: number,
  ): boolean {
    if (offset <= this.#preamble.topEnd || offset < this.#broken.end || this.#fileEnd !== null)
      return false;
    if (unknownColumn !== undefined || row.width !== names.length) return false;
    if (declared.startsTyped && row.startsWithLetter() && hasTotalLabel([row.field(0)]))
      return false;
    if (this.#reordered?.mayMatch(row)) return false;
    const last = row.width - 1;
    return last > 0 && !row.equals(last, names[last]!) && !row.isBlankFrom(1);
  }

  /** Counts a blank record or a repeated header, and returns true for it. */
  #skipsNonRow({ names, declared }: Layout, row: CsvFields, offset: number): boolean {
    const { quote, relaxColumnCount } = this.#options;
    const isRepeated =
      hasNames(row.fields, names) && repeatsHeader(textOfRow(row, this.#options), this.#header);
    const hasWidth = relaxColumnCount || row.fields.length === names.length;
    const isLineOfSpaces = row.fields.length === 1 && !hasWidth;
    if (!isRepeated && !((declared.hasRequired || isLineOfSpaces) && isBlankRow(row))) return false;
    // Without quotes, a row of empty strings has no other spelling.
    const isRowIfValid = this.#isPartFile || (quote === false && !isRepeated);
    const isRewrite = this.#context.isRewrite === true;
    if ((isRowIfValid || isRewrite) && hasWidth && declared.findMisfit(row, offset) === null) {
      if (isRowIfValid) return false;
      throw this.#diagnostics.lostRowError(row, offset);
    }
    this.#context.count(counterOf(isRepeated ? 'repeatedHeaders' : 'blankRecords'), 1);
    return true;
  }

  #acceptsInvalidBytes(row: CsvFields, marked: string, offset: number): boolean {
    const used = this.#layout?.used ?? null;
    const parsed = parseRecord(marked, this.#options);
    assert(typeof parsed !== 'string', 'the marks do not change the syntax of a record');
    const source = used?.find(({ index }) => hasInvalidMark(parsed.fields[index]));
    if (used !== null && source === undefined) return true;
    const found = {
      record: { input: this.#input, offset, text: textOfRow(row, this.#options) },
      ...(source && { detail: `column "${source.column.name}"` }),
    };
    return acceptsInvalidText(this.#context, 'csv', found, this.#diagnostics.onMalformed);
  }

  /** Throws if a row may instead be a part of an invalid record that has been skipped. */
  #assertOwnRecord(row: CsvFields, offset: number): void {
    if (offset < this.#broken.end)
      throw this.#diagnostics.openQuoteError(this.#broken.offset, row, offset);
  }

  #emitObject(layout: Layout, row: CsvFields, offset: number, end: number): void {
    const { names, typed, declared, unknownColumn, emit } = layout;
    const { fields } = row;
    if (unknownColumn !== undefined)
      return this.#diagnostics.reportUnknown(unknownColumn, row, offset);
    if (fields.length !== names.length && !this.#checkWidth(names.length, row, offset)) return;
    const isFirst = offset <= this.#firstRow;
    const isLikeHeader = hasNames(fields, names);
    const isLast = end > (this.#fileEnd?.start ?? Infinity);
    const isLikeTitle = fields.length > 1 && hasOnlyFirstField(fields);
    const isSuspect =
      isLikeTitle ||
      isFirst ||
      isLast ||
      isLikeHeader ||
      (declared.startsTyped && hasTotalLabel([fields[0] ?? '']));
    const misfit = typed && isSuspect && declared.findMisfit(row, offset);
    if (misfit) return this.#diagnostics.reportMalformed(misfit, isLikeHeader ? 'header' : 'value');
    const isAtEdge = offset < this.#preamble.topEnd || end > (this.#fileEnd?.near ?? Infinity);
    if (this.#doubtsRows && isAtEdge && this.#edges.skipsTotal(row, offset, this.#fileEnd)) return;
    if (isLikeHeader && !isQuotedAsRow(row, this.#header))
      this.#diagnostics.warnOfRepeatedHeader(offset);
    const record = layout.toObject(row, offset);
    if (record === undefined) return;
    this.#assertOwnRecord(row, offset);
    emit(record, offset);
  }

  /** Reports a row that has too few or too many fields. Returns false if it is skipped. */
  #checkWidth(expected: number, row: CsvFields, offset: number): boolean {
    const { header, relaxColumnCount, refusesUnknown } = this.#options;
    const hasSurplus = row.fields.length > expected;
    const isAccepted = relaxColumnCount && !(hasSurplus && refusesUnknown);
    if (!isAccepted) this.#diagnostics.reportWidth(expected, row, { number: this.#rows, offset });
    else if (hasSurplus && header)
      this.#diagnostics.warnOfSurplusFields(expected, row.fields, offset);
    return isAccepted;
  }
}
