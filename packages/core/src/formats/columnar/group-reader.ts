// Builds and emits the rows of row groups, from the cursors that a format opens on their columns.
//
// A column test predicts from one column that the program's filters will drop a row. With a filter
// such as `row.country === 'DE'`, the reader first fetches only `country`, and the group's other
// columns only if a row may pass.
import {
  assert,
  isLispingError,
  LispingError,
  type ColumnRange,
  type Decoder,
  type FormatContext,
  type OnRecord,
  type RangeReader,
  type RangeTest,
} from '@lisping/core';
import { offsetInBlock } from '../binary/binary-format.ts';
import { StoredText } from '../binary/stored-text.ts';
import type { FileColumns } from '../binary/table-input.ts';
import type { Field } from '../types/column-type.ts';
import { convertBounds, type StoredBounds } from './bounds.ts';
import type { ColumnCursor, Rows } from './column-cursor.ts';
import { GroupAnnouncer, type ExpectedGroup } from './group-announcer.ts';
import { assertWithin, LIMITS } from './limits.ts';
import type { RowGroup } from './row-groups.ts';
import { RowSelector, type Batch } from './row-selector.ts';

/** Fetches some columns of one group, and returns a cursor for each. */
type OpenColumns<Column> = (columns: readonly Column[]) => RangeReader<ColumnCursor[]>;

interface FileScan<Column> {
  readonly format: 'parquet' | 'orc';
  readonly file: string;
  readonly projection: FileColumns;
  /** What the format needs to open each of the projection's columns. */
  readonly columns: readonly Column[];
  readonly emit: OnRecord<unknown>;
  readonly context: FormatContext;
}

/**
 * Takes the position of a row after the first row of its run. Returns undefined for a row that is
 * skipped.
 */
type BuildRow = (row: number, offset: number) => object | undefined;

/** Reads the groups of one file. */
export class GroupReader<Column> {
  readonly #scan: FileScan<Column>;
  readonly #selector: RowSelector;
  readonly #text: StoredText;
  readonly #rangeTest: RangeTest | undefined;
  /** The columns whose statistics can rule out a group. */
  readonly #ranged: readonly { readonly column: Column; readonly field: Field }[];
  /**
   * The cursors of the current group's columns that have been fetched, by their position in
   * `columns`.
   */
  readonly #cursors = new Map<number, ColumnCursor>();
  /** Absent unless the host reads ahead. */
  #announcer: GroupAnnouncer<Column> | undefined;

  constructor(scan: FileScan<Column>) {
    const { projection, emit, context } = scan;
    const { columnTests } = context;
    // A format that wraps this reader may change its rows, so the tests apply only if `emit` is
    // their own receiver.
    const takesTests = projection.mayDropRows === true && columnTests?.emit === emit;
    this.#scan = scan;
    this.#text = new StoredText({ ...scan, skipsMalformed: projection.skipsMalformed });
    this.#selector = new RowSelector(takesTests ? columnTests : undefined, projection.columns);
    this.#rangeTest = takesTests ? columnTests.rangeTest : undefined;
    this.#ranged = scan.columns.flatMap((column, at) => {
      const field = projection.columns[at]?.declared?.field;
      return field && this.#rangeTest?.columns.includes(field.name) ? { column, field } : [];
    });
  }

  /** The decoder that the cursors must use for strings. */
  get decodeText(): Decoder {
    return this.#text.decode;
  }

  /** False if `selectGroups` will ask for no bounds. */
  get usesStatistics(): boolean {
    return this.#ranged.length > 0;
  }

  /**
   * Returns the groups in which a row may pass, and counts the rows of the others that are not
   * deleted.
   */
  selectGroups<Group extends RowGroup>(
    groups: readonly Group[],
    findBounds: (group: Group, column: Column) => StoredBounds | null,
    findDeleted?: (group: Group) => Uint8Array | null,
  ): readonly Group[] {
    const test = this.#rangeTest;
    if (test === undefined) return groups;
    const selected: Group[] = [];
    for (const group of groups) {
      if (test.rejectsAll(this.#findRanges((column) => findBounds(group, column)))) {
        const deleted = findDeleted?.(group);
        test.onSkipped(group.rows - (deleted?.reduce((sum, bit) => sum + bit, 0) ?? 0));
      } else {
        selected.push(group);
      }
    }
    return selected;
  }

  #findRanges(
    findBounds: (column: Column) => StoredBounds | null,
  ): Map<string, ColumnRange<unknown>> {
    const ranges = new Map<string, ColumnRange<unknown>>();
    for (const { column, field } of this.#ranged) {
      const bounds = findBounds(column);
      const range = bounds && convertBounds(bounds, field);
      if (range !== null) ranges.set(field.name, range);
    }
    return ranges;
  }

  /**
   * Takes the groups that will be read, in order, so that the host can fetch their chunks early.
   */
  expect(groups: readonly ExpectedGroup<Column>[]): void {
    const { columns, context } = this.#scan;
    this.#announcer = context.willRead && new GroupAnnouncer(groups, columns, context.willRead);
  }

  /** Emits the rows of a group. `deleted` is 1 for each row that the file's table has deleted. */
  *read(
    group: RowGroup,
    open: OpenColumns<Column>,
    deleted: Uint8Array | null = null,
  ): RangeReader<void> {
    const { columns } = this.#scan;
    assertWithin(LIMITS.groupRows, group.rows, 'a row group or stripe');
    const tested = this.#selector.beginGroup(group.rows, deleted);
    this.#text.beginBlock(group.start);
    this.#announcer?.beginGroup(group, tested);
    yield* this.#fetch(tested, open);
    for (let first = 0; first < group.rows;) {
      const batch = this.#selector.select((at) => this.#cursorAt(at), first, group.rows);
      // A test may have dropped a row because of its invalid text.
      if (tested.length > 0) this.#text.assertValid();
      first = batch.end;
      if (batch.selected?.length === 0) continue;
      this.#announcer?.onRows();
      yield* this.#fetch([...columns.keys()], open);
      this.#emitRows(group, batch);
    }
    this.#cursors.clear();
  }

  /** Opens the columns at these positions, unless they are open already. */
  *#fetch(positions: readonly number[], open: OpenColumns<Column>): RangeReader<void> {
    const missing = [...new Set(positions)].filter((at) => !this.#cursors.has(at));
    if (missing.length === 0) return;
    const cursors = yield* open(missing.map((at) => this.#scan.columns[at]!));
    for (const [index, cursor] of cursors.entries()) this.#cursors.set(missing[index]!, cursor);
  }

  #cursorAt(position: number): ColumnCursor {
    const cursor = this.#cursors.get(position);
    assert(cursor !== undefined, 'a column is opened before it is read');
    return cursor;
  }

  /** Emits the selected rows of a batch, in runs that each end with a page of some column. */
  #emitRows(group: RowGroup, batch: Batch): void {
    const { file, columns, projection, emit } = this.#scan;
    const cursors = columns.map((_, at) => this.#cursorAt(at));
    let { selected } = batch;
    let first = selected?.[0] ?? batch.first;
    while (first < batch.end) {
      for (const cursor of cursors) cursor.seek(first);
      const end = cursors.reduce((least, cursor) => Math.min(least, cursor.end), batch.end);
      const wanted = selected && rowsBefore(selected, end);
      const rows = cursors.map((cursor) => cursor.read(first, wanted));
      const buildRow = createRowBuilder(file, rows, projection);
      emitRun(group, { first, end, selected: wanted }, buildRow, this.#text, emit);
      selected = selected && selected.subarray(wanted?.length);
      first = selected === null ? end : (selected[0] ?? batch.end);
    }
  }
}

function rowsBefore(rows: Int32Array, end: number): Int32Array {
  let count = 0;
  while (count < rows.length && rows[count]! < end) count++;
  return rows.subarray(0, count);
}

/**
 * Builds rows from whole vectors if all their values fit the schema, and otherwise one value at a
 * time.
 */
function createRowBuilder(
  file: string,
  byColumn: readonly Rows[],
  { columns, toRow, toRows }: FileColumns,
): BuildRow {
  const storedValueAt = (column: number, row: number): unknown => {
    try {
      return byColumn[column]!.storedValueAt(row);
    } catch (error) {
      if (!isLispingError(error) || error.code === 'LISPING_E_LIMIT') throw error;
      const message = `Column "${columns[column]?.name}" in ${file}: ${error.message}`;
      throw new LispingError(error.code, message, { hint: error.hint });
    }
  };
  const fields: unknown[] = byColumn.map(() => null);
  const checkedRowAt: BuildRow = (row, offset) => {
    for (let at = 0; at < fields.length; at++) fields[at] = storedValueAt(at, row);
    return toRow(fields, offset);
  };
  return toRows?.(byColumn.map(({ vector }) => vector)) ?? checkedRowAt;
}

function emitRun(
  group: RowGroup,
  { first, end, selected }: Batch,
  buildRow: BuildRow,
  text: StoredText,
  emit: OnRecord<unknown>,
): void {
  const count = selected?.length ?? end - first;
  for (let at = 0; at < count; at++) {
    const row = selected === null ? first + at : selected[at]!;
    const offset = offsetInBlock(group, row, group.rows);
    const record = buildRow(row - first, offset);
    if (record !== undefined && text.accepts(record, offset)) emit(record, offset);
  }
}
