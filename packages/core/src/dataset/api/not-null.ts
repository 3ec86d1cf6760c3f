// Creates the function with which `dropNulls()` filters.
import { compile, escapeAll } from '@lisping/core/formats';

type RowTest = (row: Readonly<Record<string, unknown>>) => boolean;

/**
 * Returns the test that a user would write, such as `(row) => row["price"] != null`.
 *
 * The optimizer learns from the source of a filter which columns it reads. So the names are put
 * into generated source, and every rule and warning about filters applies. Where Node forbids
 * generated code, the test gives the same rows, but no columns are pruned.
 */
export function createNotNullTest(columns: readonly string[]): RowTest {
  const conditions = columns.map((name) => `row["${escapeAll(name)}"] != null`);
  const generated = compile<RowTest>(`(row) => ${conditions.join(' && ')}`)?.([]);
  return generated ?? ((row) => columns.every((name) => (row[name] ?? null) !== null));
}
