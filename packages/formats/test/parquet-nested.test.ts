// Writes and reads random nested columns, by themselves and with DuckDB and pyarrow. FC_RUNS sets the number of cases.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { isDecimal, isLispingError, type InputFormat } from '@lisping/core';
import fc from 'fast-check';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import { startLakePeers } from '@lisping/test-support/lake';
import { tableInput } from '../src/binary/table-input.ts';
import { nullable, parquet, type Schema } from '../src/index.ts';
import { parquetInput } from '../src/parquet/reader.ts';
import { nestedTables, recordingContext } from './support/nested-rows.ts';

const numRuns = caseCount(400);
const timeout = 300_000 + 200 * numRuns;
const root = mkdtempSync(join(tmpdir(), 'lisping-parquet-nested-'));
afterAll(() => rmSync(root, { recursive: true }));

function write(schema: Schema, rows: readonly object[]): Buffer {
  const part = parquet({ schema }).openOutput();
  const pieces = [...rows.map((row) => part.format(row, undefined)), part.footer?.()];
  return Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array));
}

/** Returns the rows, warnings, rejected records and error of a file, in their order. */
function read(
  format: InputFormat<unknown>,
  bytes: Uint8Array,
  context = { rejects: false },
): unknown[] {
  const events: unknown[] = [];
  const split = { file: 'f', fileSize: bytes.length, start: 0, length: bytes.length };
  try {
    const parser = format.open(
      split,
      (row) => events.push(row),
      recordingContext(events, context.rejects),
    );
    for (let range; (range = parser.nextRange?.());)
      parser.write(bytes.subarray(range.start, range.start + range.length));
    parser.end();
  } catch (error) {
    if (!isLispingError(error)) throw error;
    events.push(`${error.message} ${error.hint}`);
  }
  return events;
}

/** Returns the format with only one of its two ways to build a row. */
function withOnly(path: 'typed leaves' | 'single values', schema: Schema): InputFormat<unknown> {
  const disabled = path === 'typed leaves' ? { toRow: () => undefined } : { toRows: () => null };
  return tableInput('parquet', { schema }, (project) =>
    parquetInput((...file) => ({ ...project(...file), ...disabled })),
  );
}

/** Unlike `toEqual`, this also compares the order of properties. */
const shown = (value: unknown): string => inspect(value, { depth: null });

test('rows that were written are read from typed leaves', { timeout }, () => {
  const property = fc.property(nestedTables, ({ schema, rows }) => {
    expect(shown(read(withOnly('typed leaves', schema), write(schema, rows)))).toBe(shown(rows));
  });
  fc.assert(property, { numRuns });
});

test(
  'with another schema or a flipped bit, typed leaves give what single values give',
  { timeout },
  () => {
    const flips = fc.option(fc.noBias(fc.nat()), { freq: 2 });
    const property = fc.property(nestedTables, flips, fc.boolean(), (table, flip, rejects) => {
      const bytes = write(table.schema, table.rows);
      const pagesEnd = bytes.length - 8 - bytes.readUInt32LE(bytes.length - 8);
      if (flip !== null) bytes[(flip >> 3) % pagesEnd]! ^= 1 << (flip & 7);
      const schema = table.otherSchema;
      const expected = read(withOnly('single values', schema), bytes, { rejects });
      expect(shown(read(parquet({ schema }), bytes, { rejects }))).toBe(shown(expected));
    });
    fc.assert(property, { numRuns });
  },
);

test('only the rows that pass a column test are assembled', () => {
  const property = fc.property(nestedTables, fc.uniqueArray(fc.nat(9)), (table, wanted) => {
    const schema = { n: 'int', nested: table.schema } as const;
    const rows = table.rows.map((nested, n) => ({ n, nested }));
    const judge = (n: unknown) => (wanted.includes(Number(n)) ? 'accepts' : 'rejects');
    const whole = parquet({ schema });
    const tested: InputFormat<unknown> = {
      ...whole,
      open: (split, emit, context) =>
        whole.open(split, emit, {
          ...context,
          columnTests: { emit, list: () => [{ column: 'n', judge }], onDropped() {} },
        }),
    };
    expect(shown(read(tested, write(schema, rows)))).toBe(
      shown(rows.filter(({ n }) => wanted.includes(n))),
    );
  });
  fc.assert(property, { numRuns: caseCount(200) });
});

test('leaves that disagree about their lists are an error, not mixed rows', () => {
  const schema = { items: [{ a: 'int', b: 'int' }] } as const;
  const fileWith = (...lengths: number[]): Buffer =>
    write(
      schema,
      lengths.map((length) => ({ items: Array.from({ length }, () => ({ a: 1, b: 2 })) })),
    );
  const bytes = fileWith(1, 2);
  const other = fileWith(2, 1);
  const levelsOfA = bytes.findIndex((byte, at) => byte !== other[at]);
  other.copy(bytes, levelsOfA, levelsOfA, levelsOfA + 1);
  expect(read(parquet({ schema }), bytes)).toEqual([
    expect.stringContaining('column "items" disagree'),
  ]);
});

test('the fields that a schema leaves out are not decoded', () => {
  const bytes = write({ items: [{ unused: 'int', id: 'int' }] }, [
    { items: [{ unused: 1, id: 2 }] },
  ]);
  bytes.fill(0xff, 4, 12); // the header of the first page
  expect(read(parquet({ schema: { items: [{ id: 'int' }] } }), bytes)).toEqual([
    { items: [{ id: 2 }] },
  ]);
  expect(read(parquet(), bytes)).toEqual([expect.stringContaining('not a valid Parquet file')]);
});

test('a column may be nested 100 times, but no more', () => {
  let deep: Schema[string] = 'int?';
  let value: unknown = 7;
  for (let depth = 0; depth < 100; depth++) {
    deep = nullable([deep]);
    value = [value, null];
  }
  const schema: Schema = { deep };
  expect(read(parquet({ schema }), write(schema, [{ deep: value }]))).toEqual([{ deep: value }]);
  expect(() => write({ deep: [deep] }, [])).toThrow('column "deep" is nested too deeply');
});

/**
 * Copies `ours` with tiny pages of version 1, which may end within a row. It requires the same statistics in the copy,
 * and gives the rows as JSON.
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

/** Gives a value the form that `plain` gives it in Python. The copies check the digits that this rounds. */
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
  { tags: ['long', 'needs-lake-peers'], timeout },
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
    await fc.assert(property, { numRuns: caseCount(150) });

    // These lists fill several of our own pages.
    const long = [90_000, 0, 70_000, 0, 3, 150_000, 1, 0].map((length, row) => ({
      list: Array.from({ length }, (_, at) => (at % 100 === 0 ? null : at * 8 + row)),
    }));
    await exchange({ list: ['int?'] }, long, 1000);
  },
);
