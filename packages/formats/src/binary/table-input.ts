// The options and the rows of the formats whose files declare their own columns: Parquet and Avro.
import type { FormatContext, InputFormat } from '@lisping/core';
import { createToObject } from '../compile.ts';
import { createMalformedHandler, skipsMalformed, type MalformedOption } from '../malformed.ts';
import { assertFormatOptions, optionError } from '../options.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { missingColumnError } from '../schema/read-row.ts';
import { columnsOf, inputOf, type Column, type SchemaOptions } from '../schema/schema.ts';
import { createToRow, type ToRow } from '../schema/typed-values.ts';

/** The options of `parquet()` and `avro()` without a schema. */
export interface ColumnsOption {
  /** The top-level columns to read. Parquet does not even fetch the others. [default: all] */
  readonly columns?: readonly string[];
}

/** What to read from one file, and how to make a record of it. */
interface Projection {
  /** Columns that the file has, with their types in the schema, if there is one. */
  readonly columns: readonly { readonly name: string; readonly type?: Column['type'] }[];
  readonly toRow: ToRow;
}

/** `names` are the columns that the file `input` has. */
export type Project = (
  input: string,
  names: readonly string[],
  context: FormatContext,
) => Projection;

/** @throws `LISPING_E_FORMAT` for an unknown or invalid option. */
export function tableInput(
  format: string,
  options: ColumnsOption & MalformedOption & Partial<SchemaOptions>,
  create: (project: Project) => InputFormat<unknown>,
): InputFormat<unknown> {
  const hasSchema = options?.schema !== undefined;
  const names = hasSchema ? ['schema', 'optional', 'malformed'] : ['schema', 'columns'];
  assertFormatOptions(format, options, names);
  const columns = columnsOf(format, options);
  const skips = skipsMalformed(format, options);
  if (columns !== null) return inputOf(format, columns, (read) => create(typed(read, skips)));
  const select = (wanted: readonly string[] | undefined): InputFormat<unknown> => {
    if (
      wanted === undefined ||
      (Array.isArray(wanted) && wanted.every((n) => typeof n === 'string'))
    )
      return { ...create(untyped(wanted)), select };
    throw optionError(format, '"columns" must list names', "Write `columns: ['id', 'tags']`.");
  };
  return select(options.columns);
}

function typed(read: readonly Column[], skips: boolean): Project {
  return (input, all, context) => {
    const columns = read.filter(({ name }) => all.includes(name));
    const file = { input, names: columns.map(({ name }) => name), all };
    const onMalformed = createMalformedHandler(skips, context);
    return { columns, toRow: createToRow(read, file, context, onMalformed) };
  };
}

function untyped(wanted: readonly string[] | undefined): Project {
  return (input, all) => {
    const inPath = partitionsOf(input);
    const names = [...new Set(wanted ?? [...all, ...inPath.keys()])];
    const missing = names.find((name) => !all.includes(name) && !inPath.has(name));
    if (missing !== undefined)
      throw missingColumnError(missing, input, all, 'Correct the name, or use a `schema`.');
    const inFile = names.filter((name) => all.includes(name));
    const sources = names.map((name) => [inFile.indexOf(name), inPath.get(name)] as const);
    const toObject = createToObject<unknown>(names);
    return {
      columns: inFile.map((name) => ({ name })),
      toRow:
        inFile.length === names.length
          ? toObject
          : (fields) => toObject(sources.map(([at, text]) => (at < 0 ? text : fields[at]))),
    };
  };
}
