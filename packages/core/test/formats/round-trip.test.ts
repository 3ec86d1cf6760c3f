// The law of schemas: reading what was written gives the same rows, or the write fails. DuckDB must
// read the same values and types from Parquet, and `lisping head` must print them. `FC_RUNS=20000`
// runs more cases.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fromUnscaled, isDecimal, type InputFormat, type OutputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import {
  createPartitionNamer,
  csv,
  jsonLines,
  mapOf,
  parquet,
  type Schema,
} from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { orNull } from '../../src/formats/types/declaration.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const numRuns = caseCount(300, { quick: 15, ci: 100 });
/** Like the default, this only catches hangs. */
const timeout = 300_000 + 1000 * numRuns;
const root = useDirectory();

/** A type, its values, and how DuckDB spells both. */
interface Model {
  readonly declared: Schema[string];
  readonly values: fc.Arbitrary<unknown>;
  readonly sqlType: string;
  sql(value: unknown): string;
}

function model<T>(
  declared: Schema[string],
  values: fc.Arbitrary<T>,
  sqlType: string,
  literal: (value: T) => string = (value) => `'${Object.is(value, -0) ? '-0' : String(value)}'`,
): Model {
  const sql = (value: unknown): string =>
    `(${value === null ? 'NULL' : literal(value as T)})::${sqlType}`;
  return { declared, values, sqlType, sql };
}

const unhex = (bytes: Uint8Array | string): string =>
  `unhex('${Buffer.from(bytes).toString('hex')}')`;
const texts = fc.oneof(
  fc.string({ unit: fc.constantFrom(...Array.from('a~.%=/\\",;#\t\r\n\0 \ufeff\ufffdé😀')) }),
  fc.constantFrom('', 'NA', '1', '__HIVE_DEFAULT_PARTITION__'),
);
const times = fc.date({
  min: new Date('0000-01-01'),
  max: new Date('9999-12-31T23:59:59.999Z'),
  noInvalidDate: true,
});
const datetimes = fc
  .tuple(times, fc.nat(999))
  .map(([time, rest]) => time.toISOString().slice(0, -1) + String(rest).padStart(3, '0'));
const decimals = fc.tuple(fc.integer({ min: 1, max: 38 }), fc.nat(38)).map(([precision, n]) => {
  const [scale, max] = [n % (precision + 1), 10n ** BigInt(precision) - 1n];
  const values = fc.bigInt(-max, max).map((unscaled) => fromUnscaled(unscaled, scale));
  return model(`decimal(${precision},${scale})`, values, `DECIMAL(${precision},${scale})`);
});
const ZONED = 'TIMESTAMP WITH TIME ZONE';
const largeIntegers = fc.double({ min: 2 ** 52, max: 1e22, noNaN: true });

const scalars = fc.oneof(
  { arbitrary: decimals, weight: 1 },
  {
    arbitrary: fc.constantFrom(
      model('string', texts, 'VARCHAR', (text) => `decode(${unhex(text)})`),
      model('bytes', fc.uint8Array(), 'BLOB', unhex),
      model('boolean', fc.boolean(), 'BOOLEAN'),
      model('int', fc.oneof(fc.maxSafeInteger(), fc.constant(1)), 'BIGINT'),
      model('int32', fc.integer(), 'INTEGER'),
      model('bigint', fc.bigInt(-(2n ** 63n), 2n ** 63n), 'BIGINT'),
      model('number', fc.oneof(fc.double(), largeIntegers, fc.constantFrom(0, -0)), 'DOUBLE'),
      model('float32', fc.float(), 'FLOAT'),
      model(
        'day',
        times.map((time) => time.toISOString().slice(0, 10)),
        'DATE',
      ),
      model('datetime', datetimes, 'TIMESTAMP'),
      model(
        'timestamp',
        datetimes.map((time) => `${time}Z`),
        ZONED,
      ),
      model(
        'date',
        fc.date({ noInvalidDate: true }),
        ZONED,
        (date) => `make_timestamptz(${date.getTime()}::BIGINT * 1000)`,
      ),
    ),
    weight: 5,
  },
);

function maybeNull(models: fc.Arbitrary<Model>): fc.Arbitrary<Model> {
  return fc.tuple(models, fc.boolean()).map(([each, isNullable]) => ({
    ...each,
    declared: orNull(each.declared, isNullable),
    values: isNullable ? fc.option(each.values, { freq: 3 }) : each.values,
  }));
}

type Row = Record<string, unknown>;
type Fields = readonly (readonly [name: string, Model])[];

function fieldsOf(models: fc.Arbitrary<Model>): fc.Arbitrary<Fields> {
  const names = fc.constantFrom('a', 'b,c', 'd.e', 'key', 'list', '__proto__', 'constructor');
  return fc.uniqueArray(fc.tuple(names, models), {
    selector: ([name]) => name,
    minLength: 1,
    maxLength: 3,
  });
}

const schemaOf = (fields: Fields): Schema =>
  Object.fromEntries(fields.map(([name, { declared }]) => [name, declared]));
const rowsOf = (fields: Fields): fc.Arbitrary<Row> =>
  fc
    .tuple(...fields.map(([, { values }]) => values))
    .map((values) => Object.fromEntries(fields.map(([name], at) => [name, values[at]])));

function listModel(item: Model): Model {
  const lists = fc.array(item.values, { maxLength: 3 });
  return model(
    [item.declared],
    lists,
    `${item.sqlType}[]`,
    (list) => `[${list.map((each) => item.sql(each)).join()}]`,
  );
}

function structModel(fields: Fields): Model {
  const sqlType = `STRUCT(${fields.map(([name, each]) => `"${name}" ${each.sqlType}`).join()})`;
  const literal = (struct: Row): string =>
    `{${fields.map(([name, each]) => `'${name}': ${each.sql(struct[name])}`).join()}}`;
  return model(schemaOf(fields), rowsOf(fields), sqlType, literal);
}

function mapModel([key, value]: [Model, Model]): Model {
  const maps = fc.array(fc.tuple(key.values, value.values), { maxLength: 3 });
  const literal = (pairs: [unknown, unknown][]): string =>
    `MAP {${pairs.map(([k, v]) => `${key.sql(k)}: ${value.sql(v)}`).join()}}`;
  return model(
    mapOf(key.declared, value.declared),
    maps,
    `MAP(${key.sqlType}, ${value.sqlType})`,
    literal,
  );
}

function models(depth: number): fc.Arbitrary<Model> {
  if (depth === 0) return maybeNull(scalars);
  const inner = models(depth - 1);
  const nested = fc.oneof(
    inner.map(listModel),
    fieldsOf(inner).map(structModel),
    fc.tuple(scalars, inner).map(mapModel),
  );
  return maybeNull(fc.oneof(scalars, nested));
}

/**
 * Enough rows are repeated for Parquet to use dictionaries. `partition` is the type of the column
 * `p`.
 */
function tables(depth: number) {
  return fc
    .tuple(fieldsOf(models(depth)), fc.option(models(0), { freq: 2 }))
    .chain(([own, partition]) => {
      const fields: Fields = partition === null ? own : [['p', partition], ...own];
      const rows = fc
        .tuple(fc.array(rowsOf(fields), { minLength: 1, maxLength: 3 }), fc.constantFrom(1, 1, 8))
        .map(([distinct, copies]) => Array.from({ length: copies }, () => distinct).flat());
      return fc.record({ fields: fc.constant(fields), rows });
    });
}

/** The only reasons for which a format may refuse these rows. */
const REFUSALS =
  /text formats cannot hold|has 64 bits in Parquet|twice$|would be read back as null|would be a blank line|cannot tell from null|look like UTF-16/;

interface WrittenFile {
  readonly path: string;
  readonly bytes: Buffer;
  readonly rows: Row[];
}

/**
 * Writes a file for each value of `p`, as `partitionBy` does. Returns null if the format refuses a
 * row.
 */
function write(format: OutputFormat<never>, rows: Row[]): WrittenFile[] | null {
  try {
    const type = format.typeOf?.('p');
    const nameOf = type === undefined ? () => 'table' : createPartitionNamer({ name: 'p', type });
    const inner = type === undefined ? format : format.without!(['p']);
    return [...new Set(rows.map((row) => nameOf(row['p'])))].map((directory) => {
      const own = rows.filter((row) => nameOf(row['p']) === directory);
      const part = inner.openOutput();
      const pieces = [
        part.header,
        ...own.map((row) => part.format(row, undefined)),
        part.footer?.() ?? '',
      ];
      // A directory is a key, in which -0 is 0.
      const expected = own.map((row) => (row['p'] === 0 ? { ...row, p: 0 } : row));
      const bytes = Buffer.concat(pieces.map((piece) => Buffer.from(piece)));
      return { path: `${directory}/part-00000`, bytes, rows: expected };
    });
  } catch (error) {
    if (error instanceof Error && REFUSALS.test(error.message)) return null;
    throw error;
  }
}

/** Shows the types of values too, and is safe for a column called `constructor`. */
function comparable(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Date) return value;
  if (isDecimal(value)) return ['Decimal', value.toString()];
  return [
    Object.prototype.toString.call(value),
    ...Object.entries(value).map(([name, each]) => [name, comparable(each)]),
  ];
}

function expectRows(format: InputFormat<unknown>, { path, bytes, rows }: WrittenFile): void {
  const read = allRecords(readSplits(format, bytes, 1e6, 61, { path })).map(([row]) => row);
  expect(comparable(read)).toEqual(comparable(rows));
}

type Table = InputFormat<unknown> & OutputFormat<never>;

test.each<[string, depth: number, (schema: Schema) => Table]>([
  ['CSV', 0, (schema) => csv({ schema, header: true })],
  ['CSV without a header', 0, (schema) => csv({ schema, header: false, nulls: ['NA', '', '1'] })],
  ['CSV that csv-parse reads', 0, (schema) => csv({ schema, header: true, delimiter: '||' })],
  ['JSON Lines', 3, (schema) => jsonLines({ schema })],
  ['Parquet', 3, (schema) => parquet({ schema })],
])('%s gives back the rows that it accepts', { timeout }, async (_, depth, create) => {
  let accepted = 0;
  const property = fc.property(tables(depth), ({ fields, rows }) => {
    const format = create(schemaOf(fields));
    const files = write(format, rows);
    if (files !== null) accepted++;
    for (const file of files ?? []) expectRows(format, file);
  });
  await fc.assert(property, { numRuns });
  expect(accepted).toBeGreaterThan((numRuns - 10) / 2);
});

test.each([
  ['UTF-16', Array.from({ length: 8 }, () => '\0')],
  ['Parquet', ['PAR1\x15']],
])('CSV refuses first rows that a reader would take for %s', (_, strings) => {
  const rows = strings.map((a) => ({ a }));
  const format = csv({ schema: { a: 'string' }, header: false });
  expect(write(format, rows)).toBeNull();
  expectRows(format, write(format, [{ a: 'text' }, ...rows])![0]!);
});

async function schemaFromHead(bytes: Buffer): Promise<Schema> {
  return (await previewSources(createSource(bytes))).options.schema!;
}

test(
  "DuckDB reads the same values and types from Parquet, and from a copy with head's schema",
  { timeout },
  async () => {
    const unpartitioned = tables(3).filter(({ fields }) => fields.every(([name]) => name !== 'p'));
    const property = fc.asyncProperty(unpartitioned, async ({ fields, rows }) => {
      const [original] = write(parquet({ schema: schemaOf(fields) }), rows) ?? [];
      fc.pre(original !== undefined);
      const format = parquet({ schema: await schemaFromHead(original.bytes) });
      const read = allRecords(readSplits(format, original.bytes, 1e6, 61)).map(([row]) => row);
      const [copy] = write(format, read)!;
      const checks = fields.map(([name, type]) => {
        const cases = rows
          .slice(0, 3)
          .map((row, at) => `WHEN ${at} THEN ${type.sql(row[name])}::VARCHAR`);
        const isSame = `"${name}"::VARCHAR IS NOT DISTINCT FROM CASE file_row_number ${cases.join(' ')} END`;
        return `bool_and(${isSame} AND typeof("${name}") = typeof(${type.sql(null)}))`;
      });
      const queries = [original, copy!].map(({ bytes }, at) => {
        const path = join(root, `table-${at}.parquet`);
        writeFileSync(path, bytes);
        const source = `read_parquet('${path}', file_row_number = true) WHERE file_row_number < 3`;
        return `SELECT ${checks.join()} FROM ${source}`;
      });
      const allTrue = fields.map(() => true);
      expect(await duckdb(queries.join(' UNION ALL '))).toEqual([allTrue, allTrue]);
    });
    await fc.assert(property, { numRuns: Math.ceil(numRuns / 3) });
  },
);
