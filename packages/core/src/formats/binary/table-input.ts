// The options and the rows of the formats whose files declare their own columns: Parquet, ORC and
// Avro.
import type { FormatContext, InputFormat } from '@lisping/core';
import { createToObject } from '../compile.ts';
import type { MalformedOption } from '../malformed.ts';
import { assertFormatOptions, optionError } from '../options.ts';
import type { ColumnMatcher } from '../schema/column-matcher.ts';
import { matchName } from '../schema/names.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { missingColumnError } from '../schema/read-row.ts';
import { columnsOf, inputOf, type SchemaOptions } from '../schema/schema.ts';
import {
  createRowBuilders,
  declareColumn,
  type DeclaredColumn,
  type ToRow,
} from '../schema/typed-values.ts';
import type { ToRows } from '../schema/vectors.ts';

/** The options of `parquet()`, `orc()` and `avro()` without a schema. */
export interface ColumnsOption {
  /** The top-level columns to read. Parquet and ORC do not even fetch the others. [default: all] */
  readonly columns?: readonly string[];
  /** Those of `columns` that a file may lack. They are null there. */
  readonly optional?: readonly string[];
}

/** What to read from one file, and how to make a record of it. */
export interface FileColumns {
  /** Columns that the file has, with their types in the schema, if there is one. */
  readonly columns: readonly {
    readonly name: string;
    readonly declared?: DeclaredColumn;
  }[];
  readonly toRow: ToRow;
  /** The faster way for a columnar format. It needs a schema. */
  readonly toRows?: ToRows;
  /**
   * True if the reader may drop rows that the program's filters would reject, without checking
   * their other columns. That needs a schema, and is ruled out if malformed records are skipped or
   * rejected, since those must be counted.
   */
  readonly mayDropRows?: boolean;
  /** True with `malformed: 'skip'`. That option needs a schema. */
  readonly skipsMalformed?: boolean;
}

/** Chooses what to read from the file `input`, given the `names` of the columns that it has. */
export type Project = (
  input: string,
  names: readonly string[],
  context: FormatContext,
) => FileColumns;

/** @throws `LISPING_E_FORMAT` for an unknown or invalid option. */
export function tableInput(
  format: string,
  options: ColumnsOption & MalformedOption & Partial<SchemaOptions>,
  create: (project: Project) => InputFormat<unknown>,
): InputFormat<unknown> {
  const hasSchema = options?.schema !== undefined;
  const names = hasSchema ? ['schema', 'optional', 'malformed'] : ['schema', 'columns', 'optional'];
  assertFormatOptions(format, options, names);
  const columns = hasSchema ? columnsOf(format, options) : null;
  if (columns !== null)
    return inputOf(format, columns, (matcher) => create(projectSchema(matcher)), options);
  const select = (wanted: readonly string[] | undefined): InputFormat<unknown> => {
    const { optional = [] } = options;
    const isList = (list: unknown): boolean =>
      Array.isArray(list) && list.every((name) => typeof name === 'string');
    if (isList(wanted ?? []) && isList(optional))
      return {
        ...create(untyped(wanted, optional)),
        table: { forDataset: () => needsSchema(format), select, constantsBelow: () => new Map() },
      };
    const hint = "Write them as in `columns: ['id', 'tags']`.";
    throw optionError(format, '"columns" and "optional" must list names', hint);
  };
  return select(options.columns);
}

/**
 * Without a schema, the storage would decide the meaning of a column: a decimal would sort as text.
 */
function needsSchema(format: string): never {
  const hint =
    'Run `lisping head PATH` with the path of this input. It prints the read() call with the schema.';
  throw optionError(format, 'the input of a dataset needs a "schema"', hint);
}

/** Reads the columns of a schema. */
export function projectSchema(matcher: ColumnMatcher): Project {
  return (input, names, context) => {
    const file = matcher.matchFile(input, names, context);
    const columns = file.sources.flatMap(({ column, index }) => {
      const name = names[index];
      return name === undefined ? [] : { name, declared: declareColumn(column, input, context) };
    });
    const mayDropRows = !matcher.skipsMalformed && context.reject === undefined;
    const { skipsMalformed } = matcher;
    return { columns, mayDropRows, skipsMalformed, ...createRowBuilders(file, input, context) };
  };
}

function untyped(wanted: readonly string[] | undefined, optional: readonly string[]): Project {
  return (input, all, { base }) => {
    const inPath = partitionsOf(input, base);
    const names = [...new Set(wanted ?? [...all, ...inPath.keys(), ...optional])];
    const declared = wanted ?? optional;
    const exactNames = new Set(all);
    const optionalNames = new Set(optional);
    const findStored = (name: string): string | undefined => {
      const partition = inPath.get(name);
      if (partition?.overridesFile === true) return undefined;
      if (exactNames.has(name)) return name;
      if (partition !== undefined) return undefined;
      const isExact = base?.table !== undefined;
      const stored = isExact ? undefined : matchName(all, { name, path: name }, declared, input);
      if (stored !== undefined || optionalNames.has(name)) return stored;
      const remedy = 'Correct the name. If the column may be absent, list it in `optional`.';
      throw missingColumnError(name, input, all, remedy);
    };
    const stored = names.map(findStored);
    const inFile = [...new Set(stored)].filter((name) => name !== undefined);
    const indexes = new Map<string | undefined, number>(inFile.map((name, at) => [name, at]));
    const sources = names.map((name, at) => {
      const index = indexes.get(stored[at]) ?? -1;
      return [index, inPath.get(name)?.text ?? null] as const;
    });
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
