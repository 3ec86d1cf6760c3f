// Random schemas with lists, structs and maps, rows that fit them, and their Parquet files.
import {
  decodeUtf8,
  fromUnscaled,
  isLispingError,
  type FormatContext,
  type InputFormat,
} from '@lisping/core';
import * as fc from 'fast-check';
import { mapOf, parquet, timestamp, type Schema } from '../../../src/formats/index.ts';
import {
  orNull,
  type Declaration,
  type ScalarName,
} from '../../../src/formats/types/declaration.ts';

interface RandomType {
  readonly declared: Declaration;
  readonly values: fc.Arbitrary<unknown>;
  /**
   * Declarations that mostly equal `declared`, as of a schema that does not quite match its file.
   */
  readonly variants: fc.Arbitrary<Declaration>;
}

const dates = fc.date({
  min: new Date('1600-01-01'),
  max: new Date('2300-01-01'),
  noInvalidDate: true,
});
const timestamps = dates.map((date) => timestamp(date).replace('000Z', '007Z'));
const decimals = (limit: bigint, scale: number) =>
  fc.bigInt(1n - limit, limit - 1n).map((unscaled) => fromUnscaled(unscaled, scale));

const SCALARS: readonly (readonly [ScalarName, fc.Arbitrary<unknown>])[] = [
  [
    'string',
    fc.string({ unit: fc.constantFrom('a', '1', '"', '\\', '\n', 'Ģ', '😀'), maxLength: 4 }),
  ],
  ['int', fc.oneof(fc.nat(3), fc.maxSafeInteger())],
  ['int32', fc.integer()],
  ['bigint', fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)],
  ['number', fc.integer().map((n) => n / 1000)],
  ['float32', fc.nat(9999).map((n) => Math.fround(n / 10))],
  ['boolean', fc.boolean()],
  ['decimal(9,2)', decimals(10n ** 9n, 2)],
  ['decimal(30,4)', decimals(10n ** 30n, 4)],
  ['date', dates],
  ['day', timestamps.map((text) => text.slice(0, 10))],
  ['timestamp', timestamps],
  ['datetime', timestamps.map((text) => text.slice(0, -1))],
  ['bytes', fc.uint8Array({ maxLength: 3 })],
];
const otherTypes = fc.constantFrom<Declaration>(...SCALARS.map(([name]) => name), ['int'], {
  added: 'int?',
});

const mostly = <T>(usual: fc.Arbitrary<T>, rare: fc.Arbitrary<T>) =>
  fc.oneof({ arbitrary: usual, weight: 15 }, rare);

const scalarTypes = fc
  .constantFrom(...SCALARS)
  .map(([declared, values]): RandomType => ({ declared, values, variants: fc.constant(declared) }));

function listOf({ declared, values, variants }: RandomType): RandomType {
  return {
    declared: [declared],
    values: fc.array(values, { maxLength: 3 }),
    variants: variants.map((item) => [item]),
  };
}

function mapWith(key: 'string' | 'int', { declared, values, variants }: RandomType): RandomType {
  const pairAt = (value: unknown, at: number) => [key === 'int' ? 5 - at : `${5 - at}`, value];
  return {
    declared: mapOf(key, declared),
    values: fc.array(values, { maxLength: 3 }).map((items) => items.map(pairAt)),
    variants: variants.map((value) => mapOf(key, value)),
  };
}

function structsOf(types: fc.Arbitrary<RandomType>) {
  const names = fc.constantFrom('a', 'b', 'id', 'é"', 'valueOf');
  return fc.dictionary(names, types, { minKeys: 1, maxKeys: 3 }).map((fields) => {
    const each = <T>(pick: (type: RandomType) => T): Record<string, T> =>
      Object.fromEntries(Object.entries(fields).map(([name, type]) => [name, pick(type)]));
    const alike = fc.record(each((type) => type.variants));
    const evolved = alike.map((struct): Schema => ({
      added: 'int?',
      ...Object.fromEntries(Object.entries(struct).slice(1).reverse()),
    }));
    return {
      declared: each((type) => type.declared),
      values: fc.record(
        each((type) => type.values),
        { noNullPrototype: true },
      ),
      variants: fc.oneof(alike, alike, evolved).map((struct): Schema => ({ ...struct })),
    };
  });
}

function typesWithin(depth: number): fc.Arbitrary<RandomType> {
  const nested = (inner: fc.Arbitrary<RandomType>) => [
    inner.map(listOf),
    structsOf(inner),
    fc.tuple(fc.constantFrom('string', 'int'), inner).map(([key, value]) => mapWith(key, value)),
  ];
  const required = fc.oneof(scalarTypes, ...(depth > 0 ? nested(typesWithin(depth - 1)) : []));
  return fc.tuple(required, fc.boolean()).map(([{ declared, values, variants }, isNullable]) => ({
    declared: orNull(declared, isNullable),
    values: isNullable ? fc.option(values, { freq: 4 }) : values,
    variants: mostly(
      mostly(variants, otherTypes).map((variant) => orNull(variant, isNullable)),
      variants,
    ),
  }));
}

export const nestedTables = structsOf(typesWithin(3)).chain(({ declared, values, variants }) =>
  fc.record({
    schema: fc.constant<Schema>(declared),
    otherSchema: variants,
    rows: fc.array(values, { minLength: 1 }),
  }),
);

/** Returns a context that appends each warning, count and rejected record to `events`. */
export function recordingContext(events: unknown[], rejects: boolean): FormatContext {
  return {
    decode: decodeUtf8,
    warn: (code, describe) => events.push([code, describe()]),
    count: (counter, n) => events.push([counter, n]),
    ...(rejects && { reject: (record) => events.push(record) }),
  };
}

/** Returns a Parquet file of the rows. */
export function write(schema: Schema, rows: readonly object[]): Buffer {
  const part = parquet({ schema }).openOutput();
  const pieces = [...rows.map((row) => part.format(row, undefined)), part.footer?.()];
  return Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array));
}

/** Returns the rows, warnings, rejected records and error of a file, in their order. */
export function read(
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
