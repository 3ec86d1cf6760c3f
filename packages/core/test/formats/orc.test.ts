// orc() gives the values that the scripts in testdata/formats/orc gave to the writers of Hive and
// pyarrow.
import { decimal, decodeUtf8, type ColumnTest, type InputFormat } from '@lisping/core';
import { expect, test } from 'vitest';
import { tableInput } from '../../src/formats/binary/table-input.ts';
import { mapOf, nullable, orc } from '../../src/formats/index.ts';
import { TYPE } from '../../src/formats/orc/message.ts';
import { orcInput } from '../../src/formats/orc/reader.ts';
import { forgeOrc, KIND, orcFile, readRows } from './support/orc-files.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const shopOf = (id: number): string | null => (id % 7 === 0 ? null : `shop ${id % 3}`);
const SALES = { id: 'int', shop: 'string?', note: 'string' } as const;

/** Reads a whole file with column tests, and counts the bytes that are fetched. */
function scan<R>(format: InputFormat<R>, bytes: Buffer, tests: ColumnTest[] = []) {
  const rows: R[] = [];
  const emit = (row: R): number => rows.push(row);
  const columnTests = { emit, list: () => tests, onDropped() {} };
  const split = { file: 'f', fileSize: bytes.length, start: 0, length: bytes.length };
  const parser = format.open(split, emit, {
    decode: decodeUtf8,
    warn() {},
    count() {},
    columnTests,
  });
  let fetched = 0;
  for (let next; (next = parser.nextRange?.()); fetched += next.length)
    parser.write(bytes.subarray(next.start, next.start + next.length));
  return { rows, fetched };
}

test.each(['0.11', '0.12'])("reads every type from Hive's version %s", (version) => {
  const columns = [
    ['flag', 'boolean?', true, false],
    ['tiny', 'int32?', -128, 127],
    ['small', 'int32?', -32768, 32767],
    ['int', 'int32?', -(2 ** 31), 2 ** 31 - 1],
    ['big', 'bigint?', -(2n ** 63n), 2n ** 63n - 1n],
    ['float', 'float32?', 1.5, Number.NaN],
    ['double', 'number?', 0.1, -Infinity],
    ['text', 'string?', 'é', ''],
    ['char', 'string?', 'ab  ', 'abcd'],
    ['varchar', 'string?', 'ab', ''],
    ['raw', 'bytes?', Uint8Array.of(0, 1), Uint8Array.of()],
    ['price', 'decimal(9,2)?', decimal('12.5'), decimal(-100)],
    ['wide', 'string?', `-${'9'.repeat(28)}.9999999999`, '0.5000000000'],
    [
      'stops',
      nullable([nullable({ name: 'string?', fare: 'number' })]),
      [{ name: 'a', fare: 1.1 }, null, { name: null, fare: 2 }],
      [],
    ],
    [
      'votes',
      nullable(mapOf('string', nullable(['int?']))),
      Object.entries({ x: [1, null], y: null }),
      [],
    ],
  ] as const;
  const schema = Object.fromEntries(columns.map(([name, type]) => [name, type]));
  const rows = readRows(orc({ schema }), orcFile(`hive-types-${version}`));
  for (const [name, , first, last] of columns)
    expect(rows.map((row) => row[name])).toEqual([first, null, last]);
});

test('rounds no value without a schema', () => {
  expect(readRows(orc(), orcFile('hive-types-0.12'))[0]).toMatchObject({
    big: -(2n ** 63n),
    price: '12.50',
    stops: [{ name: 'a', fare: '1.10' }, null, { name: null, fare: '2.00' }],
  });
});

// Java's writer changes the calendar in UTC, where the last Julian second of New York is already on
// October 15. So the Gregorian file stores it exactly like a time on October 14, which Java's
// Gregorian reader returns too.
test.each([
  ['julian', '1582-10-04T23:59:59.000000'],
  ['gregorian', '1582-10-14T23:59:59.000000'],
])('reads local times from New York in the %s calendar', (name, lastJulianSecond) => {
  const times = [
    '0001-01-01T00:00:00.000000',
    '1582-10-04T12:00:00.000000',
    '1800-06-01T12:00:00.000000',
    '1969-12-31T12:00:00.500000',
    '1969-12-31T12:00:00.000001',
    '2016-01-15T23:30:00.000000',
    '2016-07-15T23:30:00.123456',
    '9999-12-31T23:59:59.999999',
  ];
  const format = orc({ schema: { day: 'day', time: 'datetime' } });
  expect(readRows(format, orcFile(`hive-${name}`))).toEqual([
    ...times.map((time) => ({ day: time.slice(0, 10), time })),
    { day: '1582-10-04', time: lastJulianSecond },
  ]);
});

test("reads pyarrow's times, and does not round nanoseconds", () => {
  const file = orcFile('arrow-times');
  const schema = { day: 'day', time: 'datetime', instant: 'timestamp' } as const;
  const row = (day: string, time: string) => ({ day, time, instant: `${time}Z` });
  expect(readRows(orc({ schema }), file)).toEqual([
    row('0001-01-01', '0001-01-01T00:00:00.000000'),
    row('1582-10-10', '1969-12-31T23:59:59.500000'),
  ]);
  expect(() => readRows(orc({ schema: { fine: 'datetime' } }), file)).toThrow('00.000000001');
});

test('takes the zone of a stripe that names none from the dialect', () => {
  // 181 days after the start of 2015.
  const file = forgeOrc({
    types: [{ [TYPE.kind]: KIND.timestamp }],
    streams: [
      ['data', 'ff80fef40e'],
      ['secondary', 'ff00'],
    ],
  });
  const options = { schema: { value: 'datetime' } } as const;
  const inOslo = tableInput('orc', options, (project) =>
    orcInput(project, { defaultZone: () => 'Europe/Oslo' }),
  );
  expect(readRows(orc(options), file)).toEqual([{ value: '2015-07-01T00:00:00.000000' }]);
  expect(readRows(inOslo, file)).toEqual([{ value: '2015-07-01T01:00:00.000000' }]);
});

test('keeps all digits of a decimal whose column declares no scale', () => {
  const file = forgeOrc({
    types: [{ [TYPE.kind]: KIND.decimal }],
    streams: [
      ['data', '0e'],
      ['secondary', 'ff28'],
    ],
  });
  expect(readRows(orc(), file)).toEqual([{ value: '0.00000000000000000007' }]);
});

test.each(['0.11', '0.12'])('decodes every kind of run in version %s', (version) => {
  const schema = {
    repeated: 'int',
    stepped: 'int',
    falling: 'int',
    wide: 'bigint',
    patched: 'int',
  } as const;
  expect(readRows(orc({ schema }), orcFile(`arrow-runs-${version}`))).toEqual(
    range(600).map((n) => ({
      repeated: 0 - Math.floor(n / 5),
      stepped: 2 ** 32 + 900 - 3 * n,
      falling: 2 ** 32 + 900 - n * n,
      wide: BigInt((n % 7) - 3) * (2n ** 61n + 1n),
      patched: n % 400 === 9 ? 2 ** 40 : ((n * n) % 11) - 5,
    })),
  );
});

test.each(['none', 'zlib', 'snappy', 'zstd', 'lz4'])('splits a file with the codec %s', (codec) => {
  const read = (splitBytes: number) =>
    readSplits(orc({ schema: SALES }), orcFile(`hive-sales-${codec}`), splitBytes, 1);
  const splits = read(80);
  expect(splits.map(({ records }) => records.length)).toEqual([100, 100, 100]);
  expect(allRecords(splits)).toEqual(allRecords(read(1e9)));
  expect(allRecords(splits).map(([row]) => row)).toEqual(
    range(300).map((id) => ({ id, shop: shopOf(id), note: `sale number ${id}` })),
  );
});

test('fetches only the columns in use', () => {
  const file = orcFile('hive-sales-none');
  const all = scan(orc({ schema: SALES }), file);
  const ids = scan(orc({ schema: { id: 'int' } }), file);
  expect(all.fetched - ids.fetched).toBeGreaterThan(300 * 'sale number '.length);
});

test('builds only the rows that pass a column test, within and across pages', () => {
  const ids = [5, 2047, 4100, 6998];
  const judge: ColumnTest['judge'] = (id) => (ids.includes(Number(id)) ? 'unknown' : 'rejects');
  const format = orc({ schema: { id: 'int', shop: 'string?', items: ['int'] } });
  const { rows } = scan(format, orcFile('arrow-pages'), [{ column: 'id', judge }]);
  expect(rows.map(({ id, shop, items }) => [id, shop, items.join()])).toEqual(
    ids.map((id) => [id, shopOf(id), range(id === 5 ? 70_000 : id % 3).join()]),
  );
});

test('reads pages of days, one of which has a distant day', () => {
  const rows = readRows(orc({ schema: { day: 'date' } }), orcFile('arrow-pages'));
  const expected = range(7000).map((n) => (n === 2500 ? 2_932_896 : n - 100));
  expect(rows.map(({ day }) => day.getTime() / 86_400_000).join()).toBe(expected.join());
});

test('ignores the fields that the schema leaves out, and reports those that the file lacks', () => {
  const file = orcFile('hive-union');
  const [read] = readSplits(orc({ schema: { inner: { n: 'int', age: 'int?' } } }), file, 1e9, 1);
  expect(read?.records.map(([row]) => row)).toEqual([{ inner: { n: 2, age: null } }]);
  expect(read?.warnings).toEqual([expect.stringContaining('has no column "inner.age"')]);
  expect(() => readRows(orc({ schema: { inner: { age: 'int' } } }), file)).toThrow('is missing');
});

test.each([
  [nullable([{ name: 'string?' }]), '"stops[]" must be a struct, but is null'],
  [nullable([nullable({ name: 'string' })]), '"stops[].name" must be a string, but is null'],
  ['int?', '"stops" must be an int'],
] as const)('reports a nested value that does not fit %j', (stops, message) => {
  expect(() => readRows(orc({ schema: { stops } }), orcFile('hive-types-0.12'))).toThrow(message);
});

test('reads an empty bucket, which has no columns', () => {
  expect(readRows(orc({ schema: SALES }), orcFile('hive-empty'))).toEqual([]);
});
