// The position in a scalar column of a row group. It decodes only the pages and the values that are
// asked for.
//
// A column is stored as a sequence of pages. With pages of 1,000 rows, reading row 2,500 parses
// only the headers of the first two pages, and decompresses the third.
import type { DecodedArray } from 'hyparquet';
import type { ColumnCursor, Rows } from '../columnar/column-cursor.ts';
import { Reservation } from '../columnar/limits.ts';
import { ReusedArray } from '../columnar/reused-array.ts';
import type { FlatVector } from '../schema/vectors.ts';
import { wrongRowsError, type ColumnInGroup } from './column-in-group.ts';
import { ROW_LEVELS, withinOptional } from './nested/levels.ts';
import type { PageValues } from './page-values.ts';
import { pagesOf, type Page, type StoredPage } from './pages.ts';
import { converterOf, isText, type Convert } from './values.ts';
import { vectorValues } from './vectors.ts';

/** If fewer than this share of a page's rows are wanted, only their values are converted. */
const PICKED_SHARE_MAX = 1 / 4;

interface Values {
  /** The physical values. */
  readonly values: DecodedArray;
  /** The same with the type of the schema. Null if there is none, or if a value does not fit it. */
  readonly typed: FlatVector['values'] | null;
}

/** A page with an index for each row. */
interface DecodedPage extends Pick<FlatVector, 'indexes' | 'hasNulls'> {
  readonly source: PageValues;
}

export class FlatCursor implements ColumnCursor {
  end = 0;
  readonly #column: ColumnInGroup;
  readonly #pages: Iterator<StoredPage, undefined>;
  readonly #convert: Convert;
  readonly #positions = new ReusedArray();
  readonly #pickedIndexes = new ReusedArray();
  #start = 0;
  #stored: StoredPage | undefined;
  #page: DecodedPage | undefined;
  /**
   * The latest values that were converted whole. A dictionary is converted once, for all its pages.
   */
  #converted: (Values & { readonly source: PageValues }) | undefined;

  constructor(column: ColumnInGroup) {
    this.#column = column;
    this.#pages = flatPages(column);
    this.#convert = converterOf(column.node.element, column.declared?.field.type);
  }

  seek(row: number): void {
    while (row >= this.end) {
      this.#stored = this.#pages.next().value;
      if (this.#stored === undefined) throw wrongRowsError(this.#column);
      this.#page = undefined;
      this.#start = this.end;
      this.end += this.#stored.count;
    }
  }

  read(first: number, wanted: Int32Array | null): Rows {
    this.seek(first);
    const page = (this.#page ??= decodeRows(this.#stored!.read())); // set by `seek`
    const { source, hasNulls } = page;
    const indexes = page.indexes.subarray(first - this.#start);
    if (this.#converted?.source !== source) {
      if (wanted !== null && source.pick !== null && isSparse(wanted)) {
        const picked = this.#pick(source.pick, indexes, first, wanted);
        return this.#createRows(picked, picked.indexes, hasNulls);
      }
      this.#converted = { ...this.#withTypes(source.all()), source };
    }
    return this.#createRows(this.#converted, indexes, hasNulls);
  }

  #createRows({ values, typed }: Values, indexes: Int32Array, hasNulls: boolean): Rows {
    return {
      vector: typed && { kind: 'flat', values: typed, indexes, hasNulls },
      storedValueAt: (row) => {
        const index = indexes[row]!;
        return index < 0 ? null : this.#convert(values[index] as never); // see `Convert`
      },
    };
  }

  /**
   * Converts only the values of the wanted rows. The indexes of the other rows are then
   * meaningless.
   */
  #pick(
    pick: NonNullable<PageValues['pick']>,
    allIndexes: Int32Array,
    first: number,
    wanted: Int32Array,
  ): Values & { readonly indexes: Int32Array } {
    const positions = this.#positions.take(wanted.length);
    const indexes = this.#pickedIndexes.take(allIndexes.length);
    let count = 0;
    for (let at = 0; at < wanted.length; at++) {
      const row = wanted[at]! - first;
      const index = allIndexes[row]!;
      indexes[row] = index < 0 ? -1 : count;
      if (index >= 0) positions[count++] = index;
    }
    return { ...this.#withTypes(pick(positions.subarray(0, count))), indexes };
  }

  #withTypes(values: DecodedArray): Values {
    const { node, declared } = this.#column;
    const type = declared?.field.type;
    return {
      values,
      typed: type?.kind === 'scalar' ? vectorValues(node.element, type, values) : null,
    };
  }
}

/** Returns true if a list of rows leaves out most of the range that it spans. */
function isSparse(rows: Int32Array): boolean {
  return rows.length <= Math.max(1, PICKED_SHARE_MAX * (rows.at(-1)! - rows[0]!));
}

/** Overwrites the definition levels of a page that has nulls with an index for each row. */
function decodeRows({ values, indexes, definitions }: Page): DecodedPage {
  const hasNulls = indexes.length < definitions.length;
  if (!hasNulls) return { source: values, indexes, hasNulls };
  for (let row = 0, next = 0; row < definitions.length; row++)
    definitions[row] = definitions[row] === 0 ? -1 : indexes[next++]!;
  return { source: values, indexes: definitions, hasNulls };
}

function* flatPages(column: ColumnInGroup): Generator<StoredPage, undefined> {
  const { element } = column.node;
  const levels = element.repetition_type === 'OPTIONAL' ? withinOptional(ROW_LEVELS) : ROW_LEVELS;
  const decode = isText(element, column.declared?.field.type) ? column.decodeText : null;
  const { bytes, meta } = column.chunks[0]!;
  if (Number(meta.num_values) !== column.rows) throw wrongRowsError(column);
  const memory = { dictionary: column.memory, page: new Reservation(column.memory) };
  for (const page of pagesOf(bytes, { meta, element, levels, decode, memory })) {
    yield page;
    memory.page.release();
  }
}
