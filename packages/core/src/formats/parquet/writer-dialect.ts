// The choices in which the Parquet files of `parquet()` and of `hive()` differ.
import type { Field, ScalarType } from '../types/column-type.ts';

/** The type of a leaf in a file, and the conversion of its values to that type. */
export type Storage = ScalarType['parquet'];

/**
 * The version of Parquet whose pages, encodings and statistics a file has. Old readers need
 * version 1.
 */
export type FormatVersion = 1 | 2;

export interface WriterDialect {
  /** The function that creates the format. */
  readonly name: 'parquet' | 'hive';
  readonly version: FormatVersion;
  /** parquet-java ignores the statistics of strings unless this has the form "NAME version N". */
  readonly createdBy: string;
  /** The name of the schema's root. */
  readonly rootName: string;
  /** The key-value metadata of the footer. */
  readonly properties: Readonly<Record<string, string>>;
  /** True if the footer also gets a digest of the rows. See `row-digest.ts`. */
  readonly digestsRows?: boolean | undefined;
  storageOf(leaf: Field<ScalarType>): Storage;
}

export const PARQUET_WRITER_DIALECT: WriterDialect = {
  name: 'parquet',
  version: 2,
  createdBy: 'lisping version 1',
  rootName: 'schema',
  properties: {},
  storageOf: ({ type }) => type.parquet,
};
