// Decides where each column of a schema comes from in one file, so that a format only has to parse.
//
// A program reads `day`, `id` and `note` from `day=7/a.csv`, whose header is `shop,id`. The format
// is asked to parse only field 1. In every row, `day` is 7, and `note` is null if it is
// `optional`. The header may also spell `id` as `ID`.
import type { FileBase, FormatContext } from '@lisping/core';
import { createFromGetters } from '../compile.ts';
import { createMalformedHandler } from '../malformed.ts';
import type { Field } from '../types/column-type.ts';
import { withoutRounding } from '../types/exact.ts';
import type { Column } from './column.ts';
import { includesName, positionOf } from './name-index.ts';
import { matchName } from './names.ts';
import { toComparedColumn } from './overridden-columns.ts';
import { isOverridden, partitionsOf } from './partitions.ts';
import { MismatchError, mismatchOf, partitionValue, reportNotStored } from './read-row.ts';
import { copyOfConstant, type ColumnSource } from './vectors.ts';

/** Returns a column as it is read from one file, if that depends on the file's table. */
export type AdaptColumn = (column: Column, base: FileBase | undefined) => Column;

/** How a format gets values from its records, such as lines. */
interface RecordFields<R> {
  /**
   * Is called once for each column that is read from the file. Its result parses that column in a
   * record, and calls `refuseRead` if the value does not fit, as null does in a column without `?`.
   */
  createGetter(source: ColumnSource): (record: R) => unknown;
  /** Returns the text of a malformed record. */
  toText(record: R): string;
}

/** The columns that a program reads, matched with those of one file. */
export interface MatchedFile {
  /** The columns of a row, in order. Each `index` refers to the file's names. */
  readonly sources: readonly ColumnSource[];
  /**
   * Returns a function that gives the whole row of a record, or undefined if it is skipped or
   * rejected as malformed.
   */
  createRowBuilder<R>(fields: RecordFields<R>): (record: R, offset: number) => object | undefined;
}

/** A column of a file in which each record has its own names. */
interface RecordColumn {
  readonly field: Column;
  /** True if the file's path gives the column a value. */
  readonly isInPath: boolean;
  /** False if that value replaces the one in a record. */
  readonly isRead: boolean;
  /**
   * Returns the value if none is read from a record, or undefined if such a record is malformed.
   */
  readonly whenAbsent: () => unknown;
}

/** What `inputOf` gives to a format in place of the schema. */
export interface ColumnMatcher {
  /**
   * The columns that the program reads, for checks of a file's header. Rows cannot be built from
   * these alone.
   */
  readonly selected: readonly Field[];
  /** The names of all columns of the schema, including those that the program does not read. */
  readonly declared: readonly string[];
  /** True with `malformed: 'skip'`. */
  readonly skipsMalformed: boolean;
  /**
   * Takes the `names` of the columns that the file `input` has.
   *
   * @throws `LISPING_E_RECORD` if a required column is neither in the file nor in its path, or if
   * two names could stand for one column.
   */
  matchFile(input: string, names: readonly string[], context: FormatContext): MatchedFile;
  /**
   * For a format such as JSON. It must call `reportMissing` for a column that no record has, unless
   * `isInPath`.
   */
  matchRecords(input: string, context: FormatContext): RecordColumn[];
}

export function createColumnMatcher(
  selected: readonly Column[],
  skipsMalformed: boolean,
  adapt: AdaptColumn = (column) => column,
  schema: readonly Column[] = selected,
): ColumnMatcher {
  const declared = schema.map(({ name }) => name);
  const columnsIn = (input: string, { base, isRewrite }: FormatContext): Column[] =>
    selected.map((each) => adapt(isRewrite === true ? withoutRounding(each, input) : each, base));
  return {
    selected,
    declared,
    skipsMalformed,
    matchFile(input, names, context) {
      const file = { input, names, declared };
      const sources = columnsIn(input, context).map((each) => locate(each, file, context));
      const onMalformed = createMalformedHandler(skipsMalformed, context);
      return {
        sources,
        createRowBuilder(fields) {
          const toRow = joinGetters(sources, fields);
          return (record, offset) => {
            try {
              return toRow(record);
            } catch (error) {
              if (!(error instanceof MismatchError)) throw error;
              const text = fields.toText(record);
              onMalformed(mismatchOf(error.field, error.value, { input, offset, text }));
              return undefined;
            }
          };
        },
      };
    },
    matchRecords: (input, context) =>
      columnsIn(input, context).map((column) => locateInRecords(column, input, context)),
  };
}

/** The names of a file's columns, and of those of the whole schema. */
interface FileNames {
  readonly input: string;
  readonly names: readonly string[];
  readonly declared: readonly string[];
}

function locate(column: Column, file: FileNames, context: FormatContext): ColumnSource {
  const { input, names, declared } = file;
  const name = findStoredName(column, file, context.base);
  if (name !== undefined && !isOverridden(column, input, context.base))
    return { column, index: positionOf(names, name), constant: null };
  const constant = partitionValue(column, input, context.base);
  const compared = toComparedColumn(column, input, context);
  if (name !== undefined && compared !== undefined)
    return { column: compared, index: positionOf(names, name), constant: null };
  if (constant === undefined) reportNotStored(column, input, { found: names, declared }, context);
  return { column, index: -1, constant: constant ?? null };
}

/**
 * Returns the file's name for a column. Except in `hive()`, it must be exact if the path supplies
 * the column, or if the file is in a table, whose metadata uses the exact names too.
 */
function findStoredName(
  column: Column,
  { input, names, declared }: FileNames,
  base: FileBase | undefined,
): string | undefined {
  if (includesName(names, column.name)) return column.name;
  const isExact = base?.table !== undefined || partitionsOf(input, base).has(column.name);
  if (isExact && column.ignoresCase !== true) return undefined;
  return matchName(names, column, declared, input);
}

function locateInRecords(column: Column, input: string, context: FormatContext): RecordColumn {
  const constant = partitionValue(column, input, context.base);
  const compared = toComparedColumn(column, input, context);
  return {
    field: compared ?? column,
    isInPath: constant !== undefined,
    isRead: compared !== undefined || !isOverridden(column, input, context.base),
    whenAbsent() {
      if (constant !== undefined) return copyOfConstant(column, constant);
      return column.isNullable ? null : undefined;
    },
  };
}

function joinGetters<R>(
  sources: readonly ColumnSource[],
  fields: RecordFields<R>,
): (record: R) => object {
  const names = sources.map(({ column }) => column.name);
  const getters = sources.map((source) => {
    const { column, index, constant } = source;
    return index < 0 ? () => copyOfConstant(column, constant) : fields.createGetter(source);
  });
  return createFromGetters(names, getters);
}
