// Writes small Parquet files with another writer than ours, in layouts that ours would not choose.
import type { InputBytes } from '@lisping/core';
import { parquetWriteBuffer, type BasicType } from 'hyparquet-writer';

const STORED_AS = {
  string: 'STRING',
  int: 'INT32',
  number: 'DOUBLE',
  bigint: 'INT64',
  date: 'TIMESTAMP',
  boolean: 'BOOLEAN',
} as const satisfies Record<string, BasicType>;

export interface Layout {
  readonly groupRows: number;
  /** Columns of different widths get pages that end at different rows. */
  readonly pageBytes: number;
  /** The columns that have a dictionary. The others have the PLAIN encoding. */
  readonly inDictionary: readonly string[];
}

/** Returns a file in which every column is nullable. */
export function parquetFile<Name extends string>(
  rows: readonly Readonly<Record<NoInfer<Name>, unknown>>[],
  types: Readonly<Record<Name, keyof typeof STORED_AS>>,
  { groupRows, pageBytes, inDictionary }: Layout,
): InputBytes {
  const columnData = (Object.keys(types) as Name[]).map((name) => ({
    name,
    type: STORED_AS[types[name]],
    data: rows.map((row) => row[name]),
    encoding: inDictionary.includes(name) ? ('RLE_DICTIONARY' as const) : ('PLAIN' as const),
  }));
  const file = parquetWriteBuffer({ columnData, rowGroupSize: groupRows, pageSize: pageBytes });
  return { path: 'table.parquet', bytes: new Uint8Array(file) };
}
