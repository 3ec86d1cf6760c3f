// Reads the files that Hive's serdes have written in New York. testdata/formats/hive/write.py has
// their rows as SQL.
import { readFileSync } from 'node:fs';
import { decimal, isDecimal, type InputFormat } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { avro, hive, mapOf, nullable, orc, parquet, type Schema } from '../../src/formats/index.ts';
import { allRecords, readSplits, type ReadOptions } from './support/read-splits.ts';

const timeZone = 'America/New_York';
const EXTENSIONS = ['txt', 'seq', 'avro', 'orc', 'parquet'];

const load = (name: string): Buffer =>
  readFileSync(new URL(`../../testdata/formats/hive/${name}`, import.meta.url));

function read<R>(
  format: InputFormat<R>,
  content: Buffer | string,
  { splitBytes = 1e6, ...options }: ReadOptions & { splitBytes?: number } = {},
): { rows: R[]; warnings: string[] } {
  const splits = readSplits(format, Buffer.from(content), splitBytes, 100, options);
  return {
    rows: allRecords(splits).map(([row]) => row),
    warnings: splits.flatMap(({ warnings }) => warnings),
  };
}

const failure = (code: string, message: RegExp): Error =>
  expect.objectContaining({
    code: `LISPING_E_${code}`,
    message: expect.stringMatching(message),
  }) as Error;

const FLAT = {
  id: 'bigint?',
  name: 'string?',
  amount: 'decimal(9,2)?',
  since: 'day?',
  seen: 'datetime?',
  ok: 'boolean?',
} as const;
const ANCIENT = {
  since: 'day',
  seen: 'datetime',
  visits: nullable([{ day: 'day', at: 'datetime' }]),
} as const;
const ANCIENT_ROWS = [
  {
    since: '0001-01-01',
    seen: '0001-01-01T00:00:00.000000',
    visits: [{ day: '1500-03-01', at: '1850-06-01T12:00:00.000000' }],
  },
  { since: '1582-10-15', seen: '1582-10-04T23:00:00.000000', visits: null },
];

describe.each(EXTENSIONS)('a table stored as %s', (extension) => {
  test('has the rows that were inserted', () => {
    const { rows, warnings } = read(hive({ schema: FLAT, timeZone }), load(`flat.${extension}`), {
      splitBytes: 50,
    });
    expect(rows.map(Object.values)).toEqual([
      [1n, 'plain', decimal('12.50'), '2016-02-29', '2016-01-15T23:30:00.000000', true],
      [
        2n,
        '"Best" of C:\\new',
        decimal('-0.01'),
        '9999-12-31',
        '2016-07-15T23:30:00.123000',
        false,
      ],
      [9007199254740993n, '', decimal(0), '1969-12-31', '1965-06-01T12:00:00.000000', true],
      [4n, null, null, null, null, null],
    ]);
    expect(warnings).toEqual([]);
  });

  test('matches columns, fields and directories in any case, and lacks an added column', () => {
    const schema = {
      ID: 'int32',
      tags: nullable(['string?']),
      eventDay: 'string',
      counts: nullable(mapOf('string', 'int32?')),
      Geo: nullable({ lat: 'number?', CITY: 'string' }),
      items: nullable([{ Sku: 'string?', Sizes: nullable(['int32']) }]),
      added: 'int?',
    } as const;
    const path = 't/eventday=a/000000_0';
    const { rows, warnings } = read(hive({ schema }), load(`nested.${extension}`), { path });
    // The order of a map's entries differs between the writers.
    rows[0]?.counts?.sort(([a], [b]) => a.localeCompare(b));
    // prettier-ignore
    expect(rows.map(Object.values)).toEqual([
      [1, ['a', null, 'é'], 'a', [['x', 1], ['y', null]], { lat: 59.5, CITY: 'Oslo' },
        [{ Sku: 's', Sizes: [1, 2] }, { Sku: 't', Sizes: [3] }], null],
      [2, null, 'a', null, null, null, null],
      [3, ['b'], 'a', [['z', 0]], { lat: null, CITY: 'Rome' }, [{ Sku: null, Sizes: null }], null],
    ]);
    expect(warnings[0]).toMatch(/MISSING_COLUMN.*"added"/);
    const expecting = hive({ schema, optional: ['added'] });
    expect(read(expecting, load(`nested.${extension}`), { path }).warnings).toEqual([]);
  });

  test('keeps days and times before 1582', () => {
    const format = hive({ schema: ANCIENT, timeZone });
    const { rows, warnings } = read(format, load(`ancient.${extension}`));
    expect(rows).toEqual(ANCIENT_ROWS);
    // Only the Avro file does not show its calendar.
    expect(warnings.length > 0).toBe(extension === 'avro');
  });

  test('needs no zone for the other columns', () => {
    const format = hive({ schema: FLAT }).table!.select!(['ok', 'since']);
    expect(read(format, load(`flat.${extension}`)).rows[0]).toEqual({
      ok: true,
      since: '2016-02-29',
    });
  });
});

describe('times', () => {
  const asInstant = hive({ schema: { ...FLAT, seen: 'timestamp?' } });

  test.each(['avro', 'parquet'])('%s needs the zone, except for an instant', (extension) => {
    const file = load(`flat.${extension}`);
    expect(() => read(hive({ schema: FLAT }), file)).toThrow(failure('FORMAT', /zone.*"seen"/));
    expect(read(asInstant, file).rows[0]?.seen).toBe('2016-01-16T04:30:00.000000Z');
  });

  test.each(['txt', 'orc'])('a local time in %s is no instant', (extension) => {
    expect(() => read(asInstant, load(`flat.${extension}`))).toThrow(
      failure('FORMAT', /local times/),
    );
  });

  test.each(['avro', 'orc', 'parquet'])('a time in %s is no string', (extension) => {
    const format = hive({ schema: { seen: 'string?' }, timeZone });
    expect(() => read(format, load(`flat.${extension}`))).toThrow(failure('FORMAT', /TIMESTAMP/));
  });

  test("Impala's INT96 is not converted", () => {
    const file = load('flat.parquet');
    file.write('impala 2.9', file.indexOf('parquet-mr'));
    expect(read(hive({ schema: FLAT }), file).rows[0]?.seen).toBe('2016-01-16T04:30:00.000000');
  });

  test.each(['legacy', 'corrected'])("Spark's %s calendar gives the same rows", (mode) => {
    const file = load(`ancient-spark-${mode}.parquet`);
    expect(read(hive({ schema: ANCIENT, timeZone }), file).rows).toEqual(ANCIENT_ROWS);
    const [row] = read(parquet({ schema: { since: 'day', seen: 'timestamp' } }), file).rows;
    expect(row).toEqual({ since: '0001-01-01', seen: '0001-01-01T04:56:02.000000Z' });
  });

  test("parquet() knows Hive's calendar, also without a schema, unless Iceberg has adopted the file", () => {
    const file = load('ancient.parquet');
    expect(read(parquet(), file).rows[0]).toMatchObject({
      since: new Date('0001-01-01'),
      visits: [{ day: new Date('1500-03-01') }],
    });
    const columns = [{ name: 'since', storedNames: ['since'], type: 'day', isNullable: true }];
    const table = { root: '', columns, constants: {}, ignoresFileCalendar: true };
    const { rows } = read(parquet({ schema: { since: 'day' } }), file, { base: { table } });
    expect(rows[0]).toEqual({ since: '0000-12-30' });
  });

  /**
   * Adds an entry to the metadata of an Avro file. A count or a short length is stored as twice its
   * value.
   */
  function withProperty(file: Buffer, key: string, value: string): Buffer {
    const sized = (text: string): string => String.fromCharCode(2 * text.length) + text;
    const block = Buffer.from(`\x02${sized(key)}${sized(value)}`);
    return Buffer.concat([file.subarray(0, 4), block, file.subarray(4)]);
  }

  test('avro() converts the calendar if the file names it, and otherwise warns', () => {
    const format = avro({ schema: { since: 'day' } });
    const file = load('ancient.avro');
    expect(read(format, file).rows[0]?.since).toBe('0000-12-30');
    expect(read(format, file).warnings).toEqual([
      expect.stringMatching(/CALENDAR.*as 0000-12-30 may mean 0001-01-01/),
    ]);
    const marked = withProperty(file, 'writer.proleptic', 'false');
    expect(read(format, marked).rows[0]?.since).toBe('0001-01-01');
    expect(read(format, marked).warnings).toEqual([]);
  });

  test.each([
    ['avro', avro({ schema: { since: 'day' } })],
    ['parquet', parquet({ schema: { since: 'day' } })],
  ])('the %s of Hive 3.1.3 is Gregorian', (extension, plain) => {
    const file = load(`ancient-3.1.${extension}`);
    expect(read(hive({ schema: ANCIENT }), file)).toEqual({ rows: ANCIENT_ROWS, warnings: [] });
    expect(read(plain, file)).toEqual({
      rows: ANCIENT_ROWS.map(({ since }) => ({ since })),
      warnings: [],
    });
  });

  describe.each(['avro', 'orc', 'parquet'])(
    '%s that either version of Hive may have written',
    (extension) => {
      function warningsOf(format: InputFormat<unknown>): string[] {
        // Hive 3.1.0 and 3.1.1 do not record their zone.
        const text = load(`ancient-3.1.${extension}`).toString('latin1');
        return read(
          format,
          Buffer.from(text.replace('writer.time.zone', 'writer.some.note'), 'latin1'),
        ).warnings;
      }

      test.each<[Schema, RegExp]>([
        [{ since: 'day' }, /CALENDAR.*as 0001-01-03 may mean 0001-01-01/],
        [{ seen: 'datetime' }, /CALENDAR/],
        [{ visits: nullable([{ day: 'day' }]) }, /CALENDAR.*may mean 1500-03-01/],
      ])('warns of %j', (schema, warning) => {
        expect(warningsOf(hive({ schema, timeZone }))[0]).toMatch(warning);
      });

      test('does not warn of a later time, or of the fields that are not read', () => {
        const schema = { visits: nullable([{ at: 'datetime' }]) } as const;
        expect(warningsOf(hive({ schema, timeZone }))).toEqual([]);
      });
    },
  );

  test('orc() does not warn if the writer is older than Hive 3.1', () => {
    const format = orc({ schema: { since: 'day' } });
    const file = load('ancient-3.1.orc');
    expect(read(format, file).warnings).toHaveLength(1);
    // In the postscript, the tag 0x30 precedes the writer's version.
    const version = file.lastIndexOf(0x30) + 1;
    file[version] = 6;
    expect(read(format, file).warnings).toHaveLength(1);
    file[version] = 5;
    expect(read(format, file)).toEqual({
      rows: [{ since: '0001-01-03' }, { since: '1582-10-15' }],
      warnings: [],
    });
  });

  test("the file's own zone comes before the option", () => {
    const file = withProperty(load('flat.avro'), 'writer.time.zone', 'Asia/Tokyo');
    const { rows } = read(hive({ schema: FLAT, timeZone }), file);
    expect(rows[0]?.seen).toBe('2016-01-16T13:30:00.000000');
  });
});

describe('files without names', () => {
  test('the ORC of Hive 1 matches by position', () => {
    const format = hive({ schema: { id: 'int', city: 'string' } });
    expect(read(format, load('unnamed.orc')).rows).toEqual([{ id: 1, city: 'Oslo' }]);
  });

  test.each(['unnamed.orc', 'flat.txt', 'flat.seq'])(
    'the schema must list all columns of %s',
    (name) => {
      const format = hive({ schema: { id: 'bigint' } });
      expect(() => read(format, load(name))).toThrow(failure('RECORD', /instead of 1/));
    },
  );

  test('the schema must list all fields of a struct in text', () => {
    const format = hive({ schema: { geo: { city: 'string' } } });
    expect(() => read(format, '59.5\x02Oslo\n')).toThrow(failure('RECORD', /"geo" has 2 fields/));
  });
});

describe('text', () => {
  const schema = { name: 'string?', score: 'int?' } as const;

  /** Returns a column's value as Spark's `to_json` gives it. */
  function asInJson(column: string, value: unknown): unknown {
    if (column === 'map') return Object.fromEntries(value as [number, string][]);
    if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
    if (typeof value === 'number' && !Number.isFinite(value)) return String(value);
    return typeof value === 'bigint' || isDecimal(value) ? Number(String(value)) : value;
  }

  test('odd fields have the values that Hive gives them', () => {
    const format = hive({
      schema: {
        int: 'int32?',
        bigint: 'bigint?',
        double: 'number?',
        boolean: 'boolean?',
        decimal: 'decimal(5,2)?',
        date: 'day?',
        timestamp: 'datetime?',
        binary: 'bytes?',
        array: nullable(['int32?']),
        map: nullable(mapOf('int32', 'string?')),
      },
    });
    for (const line of load('odd-fields.jsonl').toString().trim().split('\n')) {
      const [field, expected] = JSON.parse(line) as [string, object];
      const [row = {}] = read(format, Array(10).fill(field).join('\x01')).rows;
      const present = Object.entries(row).filter(([, value]) => value !== null);
      const found = present.map(([column, value]) => [column, asInJson(column, value)]);
      expect(Object.fromEntries(found), field).toEqual(expected);
    }
  });

  test('a warning names a field that is lost, unless it is empty', () => {
    const { rows, warnings } = read(hive({ schema }), 'a\x01\nb\x01x\nc\x011.5\n');
    expect(rows.map(({ score }) => score)).toEqual([null, null, 1]);
    expect(warnings).toEqual([
      expect.stringMatching(/INVALID_FIELD: Column "score" is "x".*null/),
      expect.stringMatching(/INVALID_FIELD: Column "score" is "1.5".*digits/),
    ]);
  });

  test('a null is malformed where the schema allows none, and so are nanoseconds', () => {
    const format = hive({ schema: { id: 'int', seen: 'datetime?' }, malformed: 'skip' });
    const text = 'x\x01\n\\N\x01\n1\x012016-01-01 00:00:00.123456789\n2\x01\n';
    expect(read(format, text).rows).toEqual([{ id: 2, seen: null }]);
  });

  test('text may start like an ORC file, but not like an RCFile', () => {
    expect(read(hive({ schema }), 'ORCHARD\x04\x011\n').rows).toHaveLength(1);
    expect(() => read(hive({ schema }), 'RCF\x01\0')).toThrow(failure('INPUT_NOT_TEXT', /RCFile/));
  });

  test("each line after the header is in the split where it starts, in the table's layout", () => {
    const text = Buffer.from('title\nname|score\r\n\na\\|é\\n|1|surplus\r\nNULL|300\rb|2');
    const table = {
      root: '',
      constants: {},
      columns: [
        { name: 'name', type: 'string', isNullable: true },
        { name: 'score', type: 'byte', isNullable: true },
      ],
      textLayout: { delimiters: ['|', ',', ':'], escape: '\\', nullText: 'NULL', headerLines: 2 },
    } as const;
    const format = hive({ schema: { score: 'int?', name: 'string?' } });
    for (let splitBytes = 1; splitBytes <= text.length; splitBytes++) {
      const splits = readSplits(format, text, splitBytes, 100, { base: { table } });
      const values = allRecords(splits).flatMap(([{ name, score }]) => [name, score]);
      expect(values).toEqual(['', null, 'a|é\n', 1, null, null, 'b', 2]);
      for (const { split, records } of splits) {
        const outside = records.filter(
          ([, at]) => at < split.start || at >= split.start + split.length,
        );
        expect(outside).toEqual([]);
      }
    }
  });
});

test('invalid options are refused', () => {
  expect(() => hive({ schema: FLAT, timeZone: 'Oslo' })).toThrow(
    failure('FORMAT', /"Oslo" is unknown/),
  );
  expect(() => hive({ schema: { id: 'int', ID: 'int' } })).toThrow(
    failure('FORMAT', /ignores case/),
  );
});
