// Compares the conversion of whole Parquet pages with that of single values, and the decoder of
// runs with hyparquet's. `FC_RUNS=100000` runs more cases.
import * as fc from 'fast-check';
import type { DecodedArray, SchemaElement } from 'hyparquet';
import { ByteWriter } from 'hyparquet-writer';
import { writeRleBitPackedHybrid } from 'hyparquet-writer/src/encoding.js';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { readRuns } from '../../src/formats/parquet/runs.ts';
import { converterOf } from '../../src/formats/parquet/values.ts';
import { vectorValues } from '../../src/formats/parquet/vectors.ts';
import { convertValue } from '../../src/formats/schema/typed-values.ts';
import { createToRows } from '../../src/formats/schema/vectors.ts';
import type { ScalarType } from '../../src/formats/types/column-type.ts';
import { parseScalar, SCALAR_NAMES } from '../../src/formats/types/declaration.ts';

const numRuns = caseCount(500);

const few = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T[]> =>
  fc.array(value, { minLength: 1, maxLength: 3 });
const near = (center: bigint): fc.Arbitrary<bigint> => fc.bigInt(center - 2000n, center + 2000n);
const int32s = few(
  fc.oneof(fc.integer(), ...[1e8 + 2, 4e6].map((max) => fc.integer({ min: -max, max }))),
).map((values) => Int32Array.from(values));
const int64s = few(
  fc.oneof(
    fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
    ...[0n, 2n ** 31n, 2n ** 53n, 864n * 10n ** 13n].flatMap((n) => [near(n), near(-n)]),
  ),
).map((values) => BigInt64Array.from(values));

type Element = Omit<SchemaElement, 'name'>;
const page = (element: Element | fc.Arbitrary<Element>, values: fc.Arbitrary<DecodedArray>) =>
  fc.record({ element: element instanceof fc.Arbitrary ? element : fc.constant(element), values });
const decimal = (type: SchemaElement['type'] & string): fc.Arbitrary<Element> =>
  fc.nat(24).map((scale) => ({ type, converted_type: 'DECIMAL', scale }));

const pages = fc.oneof(
  page({ type: 'INT32' }, int32s),
  page({ type: 'INT32', converted_type: 'UINT_32' }, int32s),
  page({ type: 'INT32', converted_type: 'DATE' }, int32s),
  page({ type: 'INT64' }, int64s),
  page({ type: 'INT64', converted_type: 'UINT_64' }, int64s),
  page({ type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }, int64s),
  page({ type: 'INT64', converted_type: 'TIMESTAMP_MICROS' }, int64s),
  page(decimal('INT32'), int32s),
  page(decimal('INT64'), int64s),
  page(decimal('FIXED_LEN_BYTE_ARRAY'), few(fc.uint8Array({ minLength: 1, maxLength: 17 }))),
  // A large page of decimals stays unscaled.
  page(
    { type: 'INT32', converted_type: 'DECIMAL', scale: 2 },
    int32s.map((values) =>
      Int32Array.from({ length: 1025 }, (_, at) => values[at % values.length] ?? 0),
    ),
  ),
  page(
    { type: 'DOUBLE' },
    few(fc.double()).map((values) => Float64Array.from(values)),
  ),
  page(
    { type: 'FLOAT' },
    few(fc.float()).map((values) => Float32Array.from(values)),
  ),
  page({ type: 'BOOLEAN' }, few(fc.boolean())),
  page(
    { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
    few(fc.constantFrom('1', '1.5', 'true', '2026-03-02', '')),
  ),
);
const types = fc
  .constantFrom(...SCALAR_NAMES, 'decimal(18,2)', 'decimal(38,24)')
  .map((name) => parseScalar(name, 'x')!.type);

/**
 * Converts one value through its exact form, which needs no schema. Undefined if it does not fit.
 */
function plainValue(leaf: SchemaElement, type: ScalarType, physical: unknown): unknown {
  try {
    return convertValue(type, converterOf(leaf)(physical as never));
  } catch {
    return undefined;
  }
}

test('a page gives the rows of its single values, or declines if one does not fit', async () => {
  const property = fc.property(pages, types, ({ element, values }, type) => {
    const leaf = { name: 'x', ...element };
    const expected = Array.from(values, (physical) => plainValue(leaf, type, physical));
    const typed = vectorValues(leaf, type, values);
    expect(typed === null).toBe(expected.includes(undefined));
    if (typed === null) return;
    const column = { name: 'x', path: 'x', type, isNullable: true, optional: [] };
    const indexes = Int32Array.of(...expected.keys(), -1);
    const toRows = createToRows([{ column, index: 0, constant: null }]);
    const rowAt = toRows([{ kind: 'flat', values: typed, indexes, hasNulls: true }]);
    const rows = Array.from(indexes, (_, row) => rowAt?.(row));
    expect(rows).toEqual([...expected, null].map((x) => ({ x })));
  });
  await fc.assert(property, { numRuns });
});

test('runs decode to the values that hyparquet-writer encoded, and reject one beyond the limit', async () => {
  const cases = fc.integer({ min: 1, max: 24 }).chain((width) => {
    const run = fc.tuple(fc.nat(2 ** width - 1), fc.constantFrom(1, 1, 2, 9, 40));
    const values = fc
      .array(run, { minLength: 1 })
      .map((runs) => runs.flatMap(([value, n]) => Array<number>(n).fill(value)));
    return fc.record({ width: fc.constant(width), values });
  });
  const property = fc.property(cases, ({ width, values }) => {
    const writer = new ByteWriter();
    writeRleBitPackedHybrid(writer, values, width);
    const out = new Int32Array(values.length);
    const max = Math.max(...values);
    readRuns(writer.getBytes(), width, max + 1, out);
    expect([...out]).toEqual(values);
    expect(() => readRuns(writer.getBytes(), width, max, out)).toThrow('invalid');
  });
  await fc.assert(property, { numRuns });
});
