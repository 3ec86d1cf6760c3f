// DuckDB and Lisping must read the values of flat columns from our pages, and DuckDB must find the
// right statistics. `FC_RUNS=1000` runs more cases.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { decimal, fromUnscaled, type Decimal } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import { parquet, type Schema } from '../../src/formats/index.ts';
import { orNull, SCALAR_NAMES } from '../../src/formats/types/declaration.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const numRuns = caseCount(100, { quick: 5, ci: 50 });
/** Like the default, this only catches hangs. */
const timeout = 300_000 + 1000 * numRuns;
const root = useDirectory();

/** A value in a form that `<` orders as Parquet does. Bytes and strings are hexadecimal. */
type Ordered = number | bigint | string;

interface Model {
  readonly declared: Schema[string];
  readonly values: fc.Arbitrary<unknown>;
  readonly sqlType: string;
  ordered(value: unknown): Ordered;
  /** Returns the SQL that prints a value, as text that `parse` takes. */
  print(sql: string): string;
  parse(text: string): Ordered;
}

function integers<T>(
  declared: Schema[string],
  sqlType: string,
  values: fc.Arbitrary<T>,
  toInteger: (value: T) => bigint | number | boolean,
  print = (sql: string): string => `${sql}::BIGINT`,
): Model {
  const ordered = (value: T): bigint => BigInt(toInteger(value));
  return { declared, sqlType, values, ordered, print, parse: BigInt };
}

function floats(declared: Schema[string], sqlType: string, any: fc.Arbitrary<number>): Model {
  return {
    declared,
    sqlType,
    values: fc.oneof({ arbitrary: any, weight: 8 }, fc.constantFrom(0, -0, 0, -0, Number.NaN)),
    ordered: Number,
    print: (sql) => `${sql}::DOUBLE`,
    parse: (text) => Number(text.replace('inf', 'Infinity')),
  };
}

function byteArrays(
  declared: Schema[string],
  sqlType: string,
  values: fc.Arbitrary<string | Uint8Array>,
): Model {
  const ordered = (value: string | Uint8Array): string => Buffer.from(value).toString('hex');
  const print = (sql: string): string => `lower(hex(${sql}))`;
  return { declared, sqlType, values, ordered, print, parse: String };
}

function decimals(precision: number, scale: number): Model {
  const values = fc
    .integer({ min: 1, max: precision })
    .map((digits) => 10n ** BigInt(digits) - 1n)
    .chain((max) => fc.bigInt(-max, max))
    .map((unscaled) => fromUnscaled(unscaled, scale));
  const name = `decimal(${precision},${scale})` as const;
  const unscale = (value: Decimal): bigint => BigInt(value.toFixed(scale).replace('.', ''));
  return integers(name, name, values, unscale, (sql) => `replace(${sql}::VARCHAR, '.', '')`);
}

const identity = <T>(value: T): T => value;
const dates = fc.oneof(
  ...[
    { min: new Date('0000-01-01'), max: new Date('9999-12-31T23:59:59.999Z') },
    { min: new Date('1600-01-01'), max: new Date('2300-01-01') },
  ].map((range) => fc.date({ ...range, noInvalidDate: true })),
);
const days = dates.map((date) => date.toISOString().slice(0, 10));
const datetimes = fc
  .tuple(dates, fc.nat(999))
  .map(([date, rest]) => date.toISOString().slice(0, -1) + String(rest).padStart(3, '0'));
const timestamps = datetimes.map((text) => `${text}Z`);
const daysOf = (day: string): number => Date.parse(day) / 86_400_000;
const microsecondsOf = (text: string): bigint =>
  BigInt(Date.parse(`${text.slice(0, 23)}Z`)) * 1000n + BigInt(text.slice(23, 26));
const inMicroseconds = (sql: string): string => `epoch_us(${sql})`;
const texts = fc.oneof(
  fc.string({ unit: 'binary-ascii', maxLength: 70, size: 'max' }),
  fc.string({ unit: fc.constantFrom(...Array.from('a\0\x7fé\ufeff\uffff😀\u{10ffff}')) }),
  fc.nat(60).map((length) => '\u{10ffff}'.repeat(length)),
);
const blobs = fc.oneof(
  fc.uint8Array({ maxLength: 40, size: 'max' }),
  fc.nat(40).map((length) => new Uint8Array(length).fill(0xff)),
);

// prettier-ignore
const MODELS = [
  integers('boolean', 'BOOLEAN', fc.boolean(), identity),
  integers('int32', 'INTEGER', fc.integer(), identity),
  integers('int', 'BIGINT', fc.oneof(fc.maxSafeInteger(), fc.integer()), identity),
  integers('bigint', 'BIGINT', fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), identity),
  integers('day', 'DATE', days, daysOf, (sql) => `${sql} - DATE '1970-01-01'`),
  integers('date', 'TIMESTAMPTZ', dates, Number, (sql) => `epoch_ms(${sql})`),
  integers('datetime', 'TIMESTAMP', datetimes, microsecondsOf, inMicroseconds),
  integers('timestamp', 'TIMESTAMPTZ', timestamps, microsecondsOf, inMicroseconds),
  floats('number', 'DOUBLE', fc.double()),
  floats('float32', 'FLOAT', fc.float()),
  byteArrays('string', 'VARCHAR', texts),
  byteArrays('json', 'VARCHAR', texts.map((text) => JSON.stringify(text))),
  byteArrays('bytes', 'BLOB', blobs),
];

const models = fc.oneof(
  { arbitrary: fc.constantFrom(...MODELS), weight: 3 },
  fc
    .tuple(fc.noBias(fc.integer({ min: 1, max: 38 })), fc.nat(38))
    .map(([precision, n]) => decimals(precision, n % (precision + 1))),
);

interface Column {
  readonly model: Model;
  readonly isNullable: boolean;
  readonly values: readonly unknown[];
}

/** The rows repeat a few values in runs, so some columns get a dictionary and some do not. */
function columnsOf(rows: number): fc.Arbitrary<Column> {
  return fc.tuple(models, fc.boolean()).chain(([model, isNullable]) => {
    const value = isNullable ? fc.option(model.values, { freq: 3 }) : model.values;
    const run = fc.tuple(value, fc.constantFrom(1, 1, 1, 1, 2, 9, 70));
    return fc.array(run, { minLength: 1, maxLength: 40, size: 'max' }).map((runs) => {
      const cycle = runs.flatMap(([each, length]) => Array.from({ length }, () => each));
      const values = Array.from({ length: rows }, (_, at) => cycle[at % cycle.length]);
      return { model, isNullable, values };
    });
  });
}

function schemaOf(columns: readonly Column[]): Schema {
  return Object.fromEntries(
    columns.map(({ model, isNullable }, at) => [`c${at}`, orNull(model.declared, isNullable)]),
  );
}

function rowAt(columns: readonly Column[], row: number): object {
  return Object.fromEntries(columns.map(({ values }, at) => [`c${at}`, values[row]]));
}

/** Writes a row group for each size. */
function write(columns: readonly Column[], groupSizes: readonly number[]): Buffer {
  const part = parquet({ schema: schemaOf(columns) }).openOutput();
  const pieces: (string | Uint8Array | undefined)[] = [];
  let row = 0;
  for (const size of groupSizes) {
    for (const end = row + size; row < end; row++)
      pieces.push(part.format(rowAt(columns, row), undefined));
    pieces.push(part.buffer?.flush());
  }
  pieces.push(part.footer?.());
  return Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array));
}

function expectLispingReads(bytes: Buffer, columns: readonly Column[]): void {
  const reads = readSplits(parquet({ schema: schemaOf(columns) }), bytes, bytes.length, 1);
  const rows = allRecords(reads).map(([row]) => row);
  expect(rows.length).toBe(columns[0]?.values.length);
  expect(rows.findIndex((row, at) => !isDeepStrictEqual(row, rowAt(columns, at)))).toBe(-1);
}

const parse = (model: Model, text: unknown): Ordered | null =>
  typeof text === 'string' ? model.parse(text) : null;

/** Checks the values and statistics of a file. Returns the encodings of its chunks. */
async function check(
  columns: readonly Column[],
  groupSizes: readonly number[],
): Promise<unknown[]> {
  const file = join(root, 'file.parquet');
  const bytes = write(columns, groupSizes);
  writeFileSync(file, bytes);
  expectLispingReads(bytes, columns);

  const printed = columns.map(({ model }, at) => `(${model.print(`c${at}`)})::VARCHAR`);
  const rows = await duckdb(`SELECT ${printed.join()} FROM '${file}'`);
  const encodings: unknown[] = [];
  for (const [at, { model, values }] of columns.entries()) {
    const expected = values.map((value) => (value === null ? null : model.ordered(value)));
    expect(rows.map((row) => parse(model, row[at]))).toEqual(expected);

    const bound = (name: string): string =>
      `(${model.print(`${name}::${model.sqlType}`)})::VARCHAR`;
    const chunks = await duckdb(
      `SELECT ${bound('stats_min_value')}, ${bound('stats_max_value')}, stats_null_count::INT,
        num_values::INT, encodings, min_is_exact, max_is_exact
      FROM parquet_metadata('${file}') WHERE column_id = ${at} ORDER BY row_group_id`,
    );
    expect(chunks.map((chunk) => chunk[3])).toEqual(groupSizes);
    for (const [min, max, nulls, count, encoding, isMinExact, isMaxExact] of chunks) {
      const present = expected.splice(0, Number(count)).filter((value) => value !== null);
      expect(nulls).toBe(Number(count) - present.length);
      const exact = exactBounds(present);
      const found = { min: parse(model, min), max: parse(model, max) };
      // A long string is truncated.
      if (isMinExact === false) expect(isBelow(found.min, exact.min)).toBe(true);
      else expect(found.min).toBe(exact.min);
      if (isMaxExact === false) expect(isBelow(exact.max, found.max)).toBe(true);
      else expect(found.max).toBe(exact.max);
      encodings.push(encoding);
    }
  }
  return encodings;
}

function isBelow(a: Ordered | null, b: Ordered | null): boolean {
  return a !== null && b !== null && a < b;
}

function exactBounds(values: readonly Ordered[]): { min: Ordered | null; max: Ordered | null } {
  if (values.length === 0 || values.includes(Number.NaN)) return { min: null, max: null };
  const min = values.reduce((a, b) => (b < a ? b : a));
  const max = values.reduce((a, b) => (b > a ? b : a));
  // A bound of zero must include both zeros. DuckDB does not show an infinite bound.
  const shown = (bound: Ordered): Ordered | null =>
    bound === Infinity || bound === -Infinity ? null : bound;
  return { min: min === 0 ? -0 : shown(min), max: max === 0 ? 0 : shown(max) };
}

function modelOf(declared: string): Model {
  const model = MODELS.find((each) => each.declared === declared);
  if (model === undefined) throw new Error(`the type ${declared} needs a model`);
  return model;
}

test('every scalar type has a model', () => {
  expect(() => SCALAR_NAMES.map(modelOf)).not.toThrow();
});

test('DuckDB reads the values and statistics of any flat columns', { timeout }, async () => {
  const groupSize = fc.oneof(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 400 }));
  const files = fc.array(groupSize, { minLength: 1, maxLength: 3 }).chain((groupSizes) => {
    const rows = groupSizes.reduce((sum, size) => sum + size);
    const columns = fc.array(columnsOf(rows), { minLength: 1, maxLength: 4 });
    return fc.record({ columns, groupSizes: fc.constant(groupSizes) });
  });
  const encodings = new Set<unknown>();
  const property = fc.asyncProperty(files, async ({ columns, groupSizes }) => {
    for (const encoding of await check(columns, groupSizes)) encodings.add(encoding);
  });
  await fc.assert(property, { numRuns });
  // A few cases need not have both encodings.
  if (numRuns >= 50) expect(encodings).toEqual(new Set(['PLAIN', 'PLAIN, RLE_DICTIONARY']));
});

test('long strings fill several pages, with nulls at their edges', { timeout }, async () => {
  const length = fc.option(fc.constantFrom(0, 5, 2 ** 19 - 4, 2 ** 20), { freq: 2 });
  const property = fc.asyncProperty(fc.array(length, { maxLength: 5 }), async (lengths) => {
    const all = [...lengths, 2 ** 20, ...lengths.slice(0, 3)];
    const values = all.map((each, at) => (each === null ? null : ''.padEnd(each, `${at}`)));
    await check([{ model: modelOf('string'), isNullable: true, values }], [values.length]);
  });
  await fc.assert(property, { numRuns: Math.ceil(numRuns / 20) });
});

test('a dictionary may have indexes of more than a byte, but a sorted key gets none', async () => {
  const rows = 20_000;
  const columnOf = (valueAt: (at: number) => number): Column => {
    const values = Array.from({ length: rows }, (_, at) => valueAt(at));
    return { model: modelOf('int'), isNullable: false, values };
  };
  const columns = [
    columnOf((at) => at >> 5),
    columnOf((at) => at % 2000),
    columnOf((at) => at >> 2),
  ];
  const dictionary = 'PLAIN, RLE_DICTIONARY';
  expect(await check(columns, [rows])).toEqual([dictionary, dictionary, 'PLAIN']);
});

test('Lisping reads decimals that are too long for DuckDB', async () => {
  const columns = fc.integer({ min: 39, max: 76 }).chain((precision) => {
    const model = decimals(precision, precision - 39);
    const values = fc.array(model.values, { minLength: 1 });
    return values.map((each) => ({ model, isNullable: false, values: each }));
  });
  const property = fc.property(columns, (column) => {
    expectLispingReads(write([column], [column.values.length]), [column]);
  });
  await fc.assert(property, { numRuns });
});

test('the bytes depend neither on the form of a row nor on the bits of a NaN', () => {
  const bytesOf = (key: unknown, value?: unknown): unknown => {
    const part = parquet({ schema: { price: 'decimal(5,2)', ratio: 'number' } }).openOutput();
    part.format(key, value);
    return part.footer?.();
  };
  const [otherNaN] = new Float64Array(BigUint64Array.of(0xfff8_0000_0000_0001n).buffer);
  const price = decimal('1.5');
  expect(bytesOf(price, otherNaN)).toEqual(bytesOf({ price, ratio: Number.NaN }));
});

test('a file counts the buffers that it holds, and has none after a flush', () => {
  const part = parquet({ schema: { id: 'int', text: 'string' } }).openOutput();
  expect(part.buffer?.bytes()).toBe(0);
  for (let id = 0; id < 1000; id++) part.format({ id, text: 'x'.repeat(88) }, undefined);
  expect(part.buffer?.bytes()).toBeGreaterThanOrEqual(100_000);
  expect(part.buffer?.bytes()).toBeLessThan(400_000);
  part.buffer?.flush();
  expect(part.buffer?.bytes()).toBe(0);
});

test('a leaf of a nested column has no bounds if it holds NaN', async () => {
  const schema = { reading: { value: 'number', other: 'number' }, list: ['number'] } as const;
  const part = parquet({ schema }).openOutput();
  const rows = [1, NaN, 2].map((value) => ({ reading: { value, other: 7 }, list: [value] }));
  const pieces = [...rows.map((row) => part.format(row, undefined)), part.footer?.()];
  const file = join(root, 'nested-nan.parquet');
  writeFileSync(file, Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array)));
  const maxima = await duckdb(
    `SELECT stats_max_value::DOUBLE FROM parquet_metadata('${file}') ORDER BY column_id`,
  );
  expect(maxima.flat()).toEqual([null, 7, null]);
});
