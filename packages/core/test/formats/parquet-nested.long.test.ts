// Exchanges Parquet files of random nested columns with DuckDB and pyarrow. FC_RUNS sets the number
// of cases.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDecimal } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { useDirectory } from '@lisping/test-support/directory';
import { duckdb } from '@lisping/test-support/duckdb';
import { startLakePeers } from '@lisping/test-support/lake';
import { parquet, type Schema } from '../../src/formats/index.ts';
import { nestedTables, read, write } from './support/nested-rows.ts';

const numRuns = caseCount(40);
const timeout = 300_000 + 500 * numRuns;
const root = useDirectory();

/**
 * Copies `ours` with tiny pages of version 1, which may end within a row. It requires the same
 * statistics in the copy, and gives the rows as JSON.
 */
const COPY_WITH_PYARROW = `
import datetime, json, pyarrow.parquet as pq
table = pq.ParquetFile('ours').read()
pq.write_table(table, 'pyarrow', data_page_size=1, write_batch_size=batch, use_dictionary=table.num_rows % 2 == 0)
def statistics(file):
    group = pq.read_metadata(file).row_group(0)
    chunks = [group.column(at) for at in range(group.num_columns)]
    return [(c.num_values, c.statistics.null_count, c.statistics.min, c.statistics.max) for c in chunks]
assert statistics('ours') == statistics('pyarrow'), (statistics('ours'), statistics('pyarrow'))
def plain(value):
    if isinstance(value, datetime.datetime): return value.isoformat(timespec='microseconds').replace('+00:00', 'Z')
    if isinstance(value, datetime.date): return value.isoformat()
    return value.hex() if isinstance(value, bytes) else float(value)
result = json.loads(json.dumps(table.to_pylist(), default=plain))
`;

/**
 * Gives a value the form that `plain` gives it in Python. The copies check the digits that this
 * rounds.
 */
function asInPython(value: unknown): unknown {
  if (value instanceof Date) return value.toISOString().replace('Z', '000Z');
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'bigint' || isDecimal(value)) return Number(value.toString());
  if (Array.isArray(value)) return value.map(asInPython);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, asInPython(each)]));
}

test(
  'DuckDB and pyarrow read our files, and we read their copies',
  { tags: ['needs-lake-peers'], timeout },
  async () => {
    const python = await startLakePeers(root);
    onTestFinished(() => python.stop());
    const exchange = async (
      schema: Schema,
      rows: readonly object[],
      batch: number,
    ): Promise<void> => {
      writeFileSync(join(root, 'ours'), write(schema, rows));
      expect(await python.run(`batch = ${batch}${COPY_WITH_PYARROW}`)).toEqual(asInPython(rows));
      await duckdb(`COPY (FROM read_parquet('${root}/ours')) TO '${root}/duckdb' (FORMAT parquet)`);
      for (const file of ['ours', 'pyarrow', 'duckdb'])
        expect(read(parquet({ schema }), readFileSync(join(root, file))), file).toEqual(rows);
    };
    const property = fc.asyncProperty(nestedTables, ({ schema, rows }) =>
      exchange(schema, rows, 2),
    );
    await fc.assert(property, { numRuns });

    // These lists fill several of our own pages.
    const long = [90_000, 0, 70_000, 0, 3, 150_000, 1, 0].map((length, row) => ({
      list: Array.from({ length }, (_, at) => (at % 100 === 0 ? null : at * 8 + row)),
    }));
    await exchange({ list: ['int?'] }, long, 1000);
  },
);
