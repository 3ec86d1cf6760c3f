// The position in one column of a row group. It decodes only the pages and the values that are asked for.
import { isLispingError, LispingError, type Decoder } from '@lisping/core';
import type { DecodedArray, SchemaTree } from 'hyparquet';
import { hyparquetAssemble, hyparquetConvert } from '../libraries.ts';
import type { Vector } from '../schema/vectors.ts';
import type { ColumnType } from '../types/column-type.ts';
import { leavesOf, type Chunk } from './footer.ts';
import { sharedValues, type PageValues } from './page-values.ts';
import { fillAscending, pagesOf, ReusedArray, type Page, type StoredPage } from './pages.ts';
import { converterOf, isText, type Convert } from './values.ts';
import { vectorValues } from './vectors.ts';

/** Up to this depth, hyparquet stores each repetition and definition level in one byte. */
const DEPTH_MAX = 255;
/** If fewer than this share of a page's rows are wanted, only their values are converted. */
const PICKED_SHARE_MAX = 1 / 4;
const NO_LEVELS = new Int32Array(0);

export interface ColumnInGroup {
  /** The path of the file, for errors. */
  readonly file: string;
  readonly node: SchemaTree;
  readonly type: ColumnType | undefined;
  readonly chunks: readonly (Chunk & { readonly bytes: Uint8Array })[];
  readonly rows: number;
}

/** Some consecutive rows of one column. A row has `values[indexes[row]]`, or null if that index is -1. */
export interface Rows extends Values {
  readonly indexes: Int32Array;
  readonly hasNulls: boolean;
}

interface Values {
  /** The physical values. */
  readonly values: DecodedArray;
  /** The same with the type of the schema. Null if there is none, or if a value does not fit it. */
  readonly typed: Vector['values'] | null;
}

/** A page with an index for each row. */
interface DecodedPage extends Pick<Rows, 'indexes' | 'hasNulls'> {
  readonly source: PageValues;
}

export class ColumnCursor {
  /** The row after the current page. */
  end = 0;
  readonly #column: ColumnInGroup;
  readonly #isFlat: boolean;
  readonly #pages: Iterator<StoredPage, undefined>;
  readonly #convert: Convert;
  readonly #positions = new ReusedArray();
  readonly #pickedIndexes = new ReusedArray();
  #start = 0;
  #stored: StoredPage | undefined;
  #page: DecodedPage | undefined;
  /** The latest values that were converted whole. A dictionary is converted once, for all its pages. */
  #converted: (Values & { readonly source: PageValues }) | undefined;

  constructor(column: ColumnInGroup, decodeText: Decoder) {
    const { node, type } = column;
    this.#column = column;
    this.#isFlat = node.children.length === 0 && node.element.repetition_type !== 'REPEATED';
    this.#pages = this.#isFlat ? flatPages(column, decodeText) : nestedPages(column, decodeText);
    this.#convert = converterOf(node, type);
  }

  /** Moves on to the page with this row of the group. It decodes no page. */
  seek(row: number): void {
    while (row >= this.end) {
      this.#stored = this.#pages.next().value;
      if (this.#stored === undefined) throw wrongRowsError(this.#column);
      this.#page = undefined;
      this.#start = this.end;
      this.end += this.#stored.count;
    }
  }

  /**
   * Returns the rows from `first` to the end of its page. The result is valid until the next call.
   *
   * @param wanted - The only rows that the caller will look at, as ascending numbers in the group. Null means all.
   */
  read(first: number, wanted: Int32Array | null = null): Rows {
    this.seek(first);
    const page = (this.#page ??= decodeRows(this.#stored!.read())); // set by `seek`
    const { source, hasNulls } = page;
    const indexes = page.indexes.subarray(first - this.#start);
    if (this.#converted?.source !== source) {
      if (wanted !== null && source.pick !== null && isSparse(wanted))
        return { ...this.#pick(source.pick, indexes, first, wanted), hasNulls };
      this.#converted = { ...this.#withTypes(source.all()), source };
    }
    const { values, typed } = this.#converted;
    return { values, typed, indexes, hasNulls };
  }

  /** Converts the value of one of `rows` by itself, which also reports its error. */
  valueAt({ values, indexes }: Rows, row: number): unknown {
    const index = indexes[row]!;
    try {
      return index < 0 ? null : this.#convert(values[index] as never);
    } catch (error) {
      if (!isLispingError(error)) throw error;
      const { node, file } = this.#column;
      const message = `Column "${node.element.name}" in ${file}: ${error.message}`;
      throw new LispingError(error.code, message, { hint: error.hint });
    }
  }

  /** Converts only the values of the wanted rows. The indexes of the other rows are then meaningless. */
  #pick(
    pick: NonNullable<PageValues['pick']>,
    allIndexes: Int32Array,
    first: number,
    wanted: Int32Array,
  ): Omit<Rows, 'hasNulls'> {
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
    const { node, type } = this.#column;
    const hasType = this.#isFlat && type !== undefined;
    return { values, typed: hasType ? vectorValues(node, type, values) : null };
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

function* flatPages(column: ColumnInGroup, decodeText: Decoder): Generator<StoredPage, undefined> {
  const { node, type, chunks, rows } = column;
  if (Number(chunks[0]!.meta.num_values) !== rows) throw wrongRowsError(column);
  for (const { pages } of pagesOfLeaves(column, withoutTypes(node, ['0'], type), decodeText))
    yield* pages;
}

/** Yields all rows of a nested column as one page. */
function* nestedPages(
  column: ColumnInGroup,
  decodeText: Decoder,
): Generator<StoredPage, undefined> {
  const read = (): Page => {
    const bare = withoutTypes(column.node, ['0']);
    const values = assemble(column, bare, pagesOfLeaves(column, bare, decodeText));
    const indexes = fillAscending(new Int32Array(column.rows));
    return {
      values: sharedValues(values),
      indexes,
      repetitions: NO_LEVELS,
      definitions: NO_LEVELS,
    };
  };
  yield { count: column.rows, read };
}

interface LeafPages {
  readonly name: string;
  readonly pages: Iterable<StoredPage>;
}

function pagesOfLeaves(
  { chunks }: ColumnInGroup,
  bare: SchemaTree,
  decodeText: Decoder,
): LeafPages[] {
  return leavesOf(bare).map(({ path, element }, at) => {
    const nodes = [bare];
    for (const index of path.slice(1)) nodes.push(nodes.at(-1)!.children[Number(index)]!);
    const { bytes, meta } = chunks[at]!;
    const elements = nodes.map((each) => each.element);
    const decode = element.converted_type === 'UTF8' ? decodeText : null;
    return { name: path.join('.'), pages: pagesOf(bytes, { meta, elements, decode }) };
  });
}

function assemble(
  column: ColumnInGroup,
  bare: SchemaTree,
  leaves: readonly LeafPages[],
): unknown[] {
  const { rows } = column;
  const assembled = leaves.map(({ name, pages }) => {
    const all = Array.from(pages, (stored) => {
      const page = stored.read();
      const values = page.values.all();
      return {
        data: Array.from(page.indexes, (index): unknown => values[index]),
        definitions: new Uint8Array(page.definitions),
        repetitions: new Uint8Array(page.repetitions),
      };
    });
    const definitionLevels = Buffer.concat(all.map((page) => page.definitions));
    const repetitionLevels = Buffer.concat(all.map((page) => page.repetitions));
    const data = all.map((page) => page.data);
    const starts = repetitionLevels.reduce((sum, level) => sum + (level === 0 ? 1 : 0), 0);
    const values = definitionLevels.length || data.reduce((sum, { length }) => sum + length, 0);
    if ((repetitionLevels.length > 0 ? starts : values) !== rows || repetitionLevels[0]! > 0)
      throw wrongRowsError(column);
    return [name, { skipped: 0, data, definitionLevels, repetitionLevels }] as const;
  });
  const parsers = hyparquetConvert().DEFAULT_PARSERS;
  return hyparquetAssemble().assembleColumn(bare, new Map(assembled), parsers, 0, rows);
}

function wrongRowsError({ node }: ColumnInGroup): Error {
  return new Error(`column "${node.element.name}" does not have the rows of its row group`);
}

/** Removes the types and names of a column, so that hyparquet converts nothing but text. */
function withoutTypes(node: SchemaTree, path: string[], type?: ColumnType): SchemaTree {
  if (path.length > DEPTH_MAX) throw new Error('a column is nested too deeply');
  const { repetition_type: repetition = 'REQUIRED', type_length: length = 0 } = node.element;
  return {
    count: node.count,
    path,
    children: node.children.map((child, at) => withoutTypes(child, [...path, String(at)])),
    element: {
      name: path.at(-1)!,
      repetition_type: repetition,
      type_length: length,
      ...(isText(node.element, type) && { converted_type: 'UTF8' }),
    },
  };
}
