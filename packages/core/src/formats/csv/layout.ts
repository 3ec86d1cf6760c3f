// Matches the columns of one CSV file with those that the job reads.
import type { FormatContext } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { OnMalformed } from '../malformed.ts';
import { assertOrderIsKnown } from '../schema/column-order.ts';
import { partitionsOf } from '../schema/partitions.ts';
import type { ColumnSource } from '../schema/vectors.ts';
import { watchColumns } from './column-watch.ts';
import { DeclaredColumns } from './declared-columns.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { CsvFields } from './rows.ts';
import { createTypedRecords, type TypedRecords } from './typed-record.ts';

/**
 * Each length of row gets its own code, which is quadratic in the columns if rows have every
 * length.
 */
const COMPILED_FIELDS_MAX = 256;

/** The columns of a file, and how its rows become objects. */
export interface Layout {
  readonly names: readonly string[];
  /** The columns that the job reads. Null without a schema, like `typed`. */
  readonly used: readonly ColumnSource[] | null;
  readonly typed: TypedRecords | null;
  readonly declared: DeclaredColumns;
  /**
   * With `unknown: 'fail'`: the first name in the header that the schema lacks. Every row is then
   * malformed.
   */
  readonly unknownColumn: string | undefined;
  /** Returns undefined if the row does not fit, and is skipped. */
  readonly toObject: (row: CsvFields, offset: number) => Record<string, unknown> | undefined;
  readonly emit: (record: Record<string, unknown>, offset: number) => void;
}

/** A file, and where its rows go. */
interface LayoutTarget {
  readonly options: CheckedCsvOptions;
  readonly input: string;
  readonly context: FormatContext;
  readonly emit: Layout['emit'];
  /** Takes a row with a value that does not fit its column. */
  readonly onMisfit: OnMalformed;
}

/** @throws `LISPING_E_RECORD` if `names` lack a column that allows no null. */
export function createLayout(names: readonly string[], target: LayoutTarget): Layout {
  const { options, input, context, emit, onMisfit } = target;
  const { table, header, optional, refusesUnknown } = options;
  const declared = new DeclaredColumns(options, input, names);
  if (table === null) {
    return {
      names,
      used: null,
      typed: null,
      declared,
      unknownColumn: undefined,
      toObject: createUntypedObjects(names),
      emit: header ? watchColumns(emit, { input, names, optional }, context) : emit,
    };
  }
  const used = table.matcher.matchFile(input, names, context).sources;
  const typed = createTypedRecords(options, used, input, onMisfit);
  const known = new Set([...table.all.map(({ name }) => name), ...declared.names]);
  const unknownColumn = refusesUnknown ? names.find((name) => !known.has(name)) : undefined;
  const toObject: Layout['toObject'] = (row, offset) => typed.fromFields(row, offset);
  return { names, used, typed, declared, unknownColumn, toObject, emit };
}

function createUntypedObjects(names: readonly string[]): Layout['toObject'] {
  /** The functions that build an object, by its number of fields. */
  const builders: ((fields: string[]) => Record<string, unknown>)[] = [];
  return ({ fields }) => {
    const count = Math.min(fields.length, names.length);
    builders[count] ??= createToObject(names.slice(0, count), COMPILED_FIELDS_MAX);
    return builders[count](fields);
  };
}

/**
 * Returns the columns of a file if the options name them. A schema's column may be in the path
 * instead.
 */
export function givenNames(
  { header, columns, table }: CheckedCsvOptions,
  input: string,
): readonly string[] | null {
  if (header || table === null) return columns;
  const inPath = partitionsOf(input);
  const stored = table.all.filter(({ name }) => !inPath.has(name));
  assertOrderIsKnown(stored, {
    subject: 'Reading CSV without a header',
    alternative: 'Or list the names in `columns` instead of a schema, which reads strings.',
  });
  return stored.map(({ name }) => name);
}
