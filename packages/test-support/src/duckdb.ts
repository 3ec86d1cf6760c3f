// DuckDB, with which tests write files for Lisping to read, and read what Lisping has written.
import { DuckDBInstance } from '@duckdb/node-api';

/** Runs SQL statements, and returns the rows of the last one. Integers and dates are strings. */
export async function duckdb(sql: string): Promise<unknown[][]> {
  const instance = await DuckDBInstance.create(':memory:', { threads: '1' });
  try {
    return (await (await instance.connect()).runAndReadAll(sql)).getRowsJson();
  } finally {
    instance.closeSync();
  }
}
