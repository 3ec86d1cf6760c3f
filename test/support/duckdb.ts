// DuckDB, with which tests write files for Lisping to read, and read what Lisping has written.
import { DuckDBInstance } from '@duckdb/node-api';

/**
 * The instance that all queries share, since creating one is slow. It caches no files, since tests
 * replace them.
 */
const instance = DuckDBInstance.create(':memory:', {
  threads: '1',
  enable_external_file_cache: 'false',
});

/** Runs SQL statements, and returns the rows of the last one. Integers and dates are strings. */
export async function duckdb(sql: string): Promise<unknown[][]> {
  const connection = await (await instance).connect();
  try {
    return (await connection.runAndReadAll(sql)).getRowsJson();
  } finally {
    connection.closeSync();
  }
}
