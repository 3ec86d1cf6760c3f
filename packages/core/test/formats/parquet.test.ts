// Parquet against DuckDB, which writes the input and reads the output.
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { decodeUtf8, job, pipeline, type InputFormat } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import { fromRows, read } from '../../src/dataset/index.ts';
import { run } from '../../../runtime/src/local/index.ts';
import { mapOf, nullable, parquet, type Schema } from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { orNull } from '../../src/formats/types/declaration.ts';
import { complete } from './support/complete.ts';

const root = useDirectory();

let files = 0;

async function written(query: string, options = '', name = `${files++}.parquet`): Promise<string> {
  const path = join(root, name);
  mkdirSync(dirname(path), { recursive: true });
  await duckdb(`COPY (${query}) TO '${path}' (FORMAT parquet, ${options || 'CODEC snappy'})`);
  return path;
}

/** Builds a file that DuckDB cannot write. `thrift` is its footer, in hexadecimal. */
function fileOf(pages: readonly Buffer[], thrift: string): Buffer {
  const [magic, footer] = [Buffer.from('PAR1'), Buffer.from(thrift.replaceAll(' ', ''), 'hex')];
  return Buffer.concat([magic, ...pages, footer, Buffer.of(footer.length, 0, 0, 0), magic]);
}

/** Reads a file split by split. */
function parse(
  format: InputFormat<unknown>,
  file: string,
  {
    bytes = readFileSync(file),
    splitBytes = 2 ** 30,
  }: { bytes?: Buffer; splitBytes?: number } = {},
) {
  const splits = complete(
    bytes,
    format.planSplits!({ path: file, size: bytes.length }, splitBytes),
  );
  const seen = {
    rows: [] as unknown[],
    offsets: [] as number[],
    warnings: [] as string[],
    fetched: 0,
  };
  for (const split of splits) {
    const parser = format.open(
      { file, fileSize: bytes.length, ...split },
      (row, offset) => void (seen.rows.push(row), seen.offsets.push(offset)),
      { decode: decodeUtf8, count() {}, warn: (code) => void seen.warnings.push(code) },
    );
    for (let range; (range = parser.nextRange!()); seen.fetched += range.length)
      parser.write(bytes.subarray(range.start, range.start + range.length));
  }
  return { ...seen, splits: splits.length, size: bytes.length };
}

describe('input', () => {
  // prettier-ignore
  const TYPES: [sql: string, value: unknown, type: Schema[string]][] = [
    ['true', true, 'boolean'],
    ['(-2147483648)::INTEGER', -(2 ** 31), 'int32'],
    ['4294967295::UINTEGER', 2 ** 32 - 1, 'int'],
    ['9007199254740993::BIGINT', 2n ** 53n + 1n, 'bigint'],
    ['18446744073709551615::UBIGINT', 2n ** 64n - 1n, 'decimal(20,0)'],
    ["'nan'::DOUBLE", Number.NaN, 'number'],
    ['0.5::FLOAT', 0.5, 'float32'],
    ['-0.05::DECIMAL(4, 2)', '-0.05', 'decimal(4,2)'],
    ['9999999999999999.99::DECIMAL(18, 2)', '9999999999999999.99', 'decimal(18,2)'],
    ['-1234567890123456789012345678.0123456789', '-1234567890123456789012345678.0123456789', 'decimal(38,10)'],
    ["chr(65279) || 'é😀'", '\uFEFFé😀', 'string'],
    ["'\\xFF\\x00'::BLOB", Uint8Array.of(255, 0), 'bytes'],
    ["'00112233-4455-6677-8899-aabbccddeeff'::UUID", '00112233-4455-6677-8899-aabbccddeeff', 'string'],
    ["DATE '1969-12-31'", new Date('1969-12-31'), 'day'],
    ["TIMESTAMP_MS '2026-03-02 08:30:00.123'", new Date('2026-03-02T08:30:00.123Z'), 'datetime'],
    ["TIMESTAMP '1969-12-31 23:59:59.999999'", '1969-12-31T23:59:59.999999Z', 'datetime'],
    ["TIMESTAMP_NS '2023-11-14 22:13:20.000000001'", '2023-11-14T22:13:20.000000001Z', 'string'],
    ['[[1, NULL], [], NULL]', [[1, null], [], null], [nullable(['int32?'])]],
    ["MAP {'__proto__': 1.50, 'b': NULL}", [['__proto__', '1.50'], ['b', null]], mapOf('string', 'decimal(3,2)?')],
    ["{'a.b': {'c': 1}, 'a': {'b.c': [2::BIGINT]}}", { 'a.b': { c: 1 }, a: { 'b.c': [2n] } }, { 'a.b': { c: 'int32?' }, a: { 'b.c': ['int?'] } }],
  ];

  test.each(['V1', 'V2'])('keeps every value exact, with the encodings of %s', async (version) => {
    const columns = TYPES.map(([sql], at) => `CASE WHEN range <> 1 THEN ${sql} END AS c${at}`);
    const file = await written(
      `SELECT ${columns.join()} FROM range(40)`,
      `PARQUET_VERSION ${version}`,
    );
    const rowOf = (at: number): object =>
      Object.fromEntries(TYPES.map(([, value], c) => [`c${c}`, at === 1 ? null : value]));
    expect(parse(parquet(), file).rows).toEqual(Array.from({ length: 40 }, (_, at) => rowOf(at)));
    const bytes = readFileSync(file);
    const shown = await previewSources(createSource(bytes));
    expect(Object.values(shown.options.schema!)).toEqual(
      TYPES.map(([, , type]) => orNull(type, true)),
    );
    expect(shown.notes.join().match(/c\d+/g)).toEqual(['c2', 'c4', 'c12', 'c14', 'c16']);
    expect(shown.rows[0]?.['c16']).toBe('2023-11-14T22:13:20.000000001');
  });

  const WIDE = `SELECT range AS id, md5(id::TEXT) AS a, 7 AS same, md5(a) AS b FROM range(5000)`;

  test.each(['uncompressed', 'snappy', 'gzip', 'zstd', 'lz4'])(
    'reads each row once with %s, and fetches only the selected columns',
    async (codec) => {
      const file = await written(WIDE, `CODEC ${codec}, ROW_GROUP_SIZE 2048`);
      const format = parquet({ schema: { same: 'int', id: 'int', a: 'string' } });
      const whole = parse(format.table!.select!(['id', 'same']), file);
      expect(whole.rows).toEqual(Array.from({ length: 5000 }, (_, id) => ({ id, same: 7 })));
      expect(whole.fetched).toBeLessThan(whole.size / 4);
      expect(new Set(whole.offsets).size).toBe(5000);
      const { rows, offsets } = whole;
      expect(parse(format.table!.select!(['id', 'same']), file, { splitBytes: 1 })).toMatchObject({
        rows,
        offsets,
        splits: 3,
      });
    },
  );

  // DuckDB takes seconds to compress the wide table with Brotli.
  test('reads pages that are compressed with Brotli', async () => {
    const file = await written('SELECT range::INT AS id FROM range(50)', 'CODEC brotli');
    expect(parse(parquet(), file).rows).toEqual(Array.from({ length: 50 }, (_, id) => ({ id })));
  });

  test('a schema converts values, and `columns` may be in the path or optional', async () => {
    const query = `SELECT 'x'::BLOB AS s, 0.30::DECIMAL(9, 2) AS small, 0.1::DECIMAL(38, 30) AS large,
      3 AS big, 2.00 AS n, TIMESTAMP '1969-12-31 23:59:59.9995' AS t, '2026-03-02' AS text`;
    const file = await written(query, '', 'shop=a%2Fb/0.parquet');
    const schema = {
      text: 'date',
      t: 'date',
      big: 'bigint',
      large: 'number',
      small: 'number',
      s: 'string',
    } as const;
    const [t, text] = [new Date(-1), new Date('2026-03-02')];
    expect(parse(parquet({ schema }), file).rows).toEqual([
      { text, t, big: 3n, large: 0.1, small: 0.3, s: 'x' },
    ]);
    const untyped = parquet({ columns: ['shop', 'n'] });
    expect(parse(untyped, file).rows).toEqual([{ shop: 'a/b', n: '2.00' }]);
    const late = parquet({ columns: ['late'], optional: ['late'] });
    expect(parse(late, file).rows).toEqual([{ late: null }]);
    expect(() => parse(parquet({ columns: ['m'] }), file)).toThrow('has no column "m"');
  });

  test.each([
    ['9007199254740993', 'int', 'must be an int, but is 9007199254740993'],
    ['NULL::INTEGER', 'int', 'must be an int, but is null'],
    ['9007199254740993', 'number', 'must be a number, but is 9007199254740993'],
    ['1.005', 'decimal(4,2)', 'must be a decimal(4,2), but is "1.005"'],
    ['20260302', 'date', 'must be a date, but is 20260302'],
    ['[1]', 'string', 'must be a string, but is [1]'],
  ] as const)('%s does not fit %s', async (sql, type, message) => {
    const [file, schema] = [await written(`SELECT ${sql} AS c`), { c: type }];
    expect(() => parse(parquet({ schema }), file)).toThrow(`Column "c" ${message} in ${file}`);
    expect(parse(parquet({ schema, malformed: 'skip' }), file)).toMatchObject({
      rows: [],
      warnings: ['LISPING_W_MALFORMED_RECORD'],
    });
  });

  test('matches `columns` and the fields of a struct across case, but not a field that is pruned', async () => {
    const file = await written("SELECT 7 AS ID, [{'Lat': 1}] AS stops, {'t': 2} AS tick");
    expect(parse(parquet({ columns: ['id'] }), file).rows).toEqual([{ id: 7 }]);
    const schema = { stops: [{ lat: 'int?' }], tick: { t: 'int', T: 'int?' } } as const;
    const { table } = parquet({ schema, optional: ['tick.T'] });
    const observed = new Map([
      ['stops', null],
      ['tick', new Map([['T', null]])],
    ]);
    expect(parse(table!.select!(['stops', 'tick'], observed), file)).toMatchObject({
      rows: [{ stops: [{ lat: 1 }], tick: { T: null } }],
      warnings: [],
    });
  });

  test('warns about a field that a struct lacks, unless it is optional', async () => {
    const file = await written("SELECT {'lat': 1} AS geo");
    const schema = { geo: { latt: 'int?' } } as const;
    const rows = [{ geo: { latt: null } }];
    expect(parse(parquet({ schema }), file)).toMatchObject({
      rows,
      warnings: ['LISPING_W_MISSING_COLUMN.schema'],
    });
    expect(parse(parquet({ schema, optional: ['geo.latt'] }), file)).toMatchObject({
      rows,
      warnings: [],
    });
  });

  test('names the column of a time that a Date cannot hold', async () => {
    const file = await written("SELECT 'infinity'::TIMESTAMP AS t");
    expect(() => parse(parquet(), file)).toThrow(`Column "t" in ${file}: A time is outside`);
  });

  test('rows do not share the values of a dictionary', async () => {
    const file = await written("SELECT DATE '2026-03-02' AS d, 'x'::BLOB AS b FROM range(100)");
    const [first, second] = parse(parquet(), file).rows as { d: Date; b: Uint8Array }[];
    first!.d.setTime(0);
    first!.b.fill(0);
    expect(second).toEqual({ d: new Date('2026-03-02'), b: Uint8Array.of(120) });
  });

  test('verifies the checksum of a page', () => {
    // DuckDB writes no checksums. This is Thrift for one page with one required INT32, and its
    // footer.
    const value = Buffer.from('2a000000', 'hex');
    const page = Buffer.from('15001508150815f3bea39302' + '1c1502150015061506' + '0000', 'hex');
    const size = (2 * (page.length + value.length)).toString(16);
    const chunk = `2608 1c1502 191500 19180163 1500 1602 16${size} 16${size} 2608 0000`;
    const thrift = `1502 192c 480172 150200 1502 2500 180163 00 1602 191c 191c ${chunk} 16${size} 1602 0000`;
    const fileWith = (data: Buffer): { bytes: Buffer } => ({ bytes: fileOf([page, data], thrift) });
    expect(parse(parquet(), 'f', fileWith(value)).rows).toEqual([{ c: 42 }]);
    expect(() => parse(parquet(), 'f', fileWith(Buffer.of(43, 0, 0, 0)))).toThrow('wrong checksum');
  });

  test('head names a column whose logical type is unknown', async () => {
    // One required INT32 with the logical type number 100, and no rows.
    const bytes = fileOf(
      [],
      '1502 192c 480172 150200 1502 2500 180163 6c 0cc801 0000 00 1600 190c 00',
    );
    const shown = await previewSources(createSource(bytes));
    expect(shown.options.schema).toEqual({ c: 'int32' });
    expect(shown.notes.join()).toContain('c (without its unknown logical type)');
  });

  test('a corrupt file is read or refused, and a truncated one is refused', async () => {
    const query = "SELECT range AS id, 's' || id % 3 AS s, [id % 2 = 0] AS l FROM range(50)";
    const whole = readFileSync(await written(query, 'CODEC uncompressed, PARQUET_VERSION V2'));
    const codeOf = (bytes: Buffer): unknown => {
      try {
        return parse(parquet(), 'f', { bytes }) && 'read';
      } catch (error) {
        return (error as { code?: string }).code;
      }
    };
    // The patches include the largest varint, which asks for a run of a billion values.
    const patch = fc.oneof(
      fc.uint8Array({ minLength: 1, maxLength: 2 }),
      fc.constant([0xfe, 255, 255, 255, 7]),
    );
    const property = fc.property(fc.noBias(fc.nat(whole.length - 6)), patch, (at, changed) => {
      const bytes = Buffer.from(whole);
      bytes.set(changed, at);
      expect(['read', 'LISPING_E_INPUT_READ', 'LISPING_E_RECORD', 'LISPING_E_LIMIT']).toContain(
        codeOf(bytes),
      );
      expect(codeOf(whole.subarray(0, at + 1))).toBe('LISPING_E_INPUT_READ');
    });
    await fc.assert(property, { numRuns: caseCount(500, { quick: 15 }), seed: 1 });
  });
});

describe('output', () => {
  const schema = {
    s: 'string?',
    i: 'int',
    n: 'number',
    b: 'bigint',
    t: 'boolean',
    d: 'date',
  } as const;
  const ROW = { s: 'é😀', i: 1 - 2 ** 53, n: -0, b: 2n ** 63n - 1n, t: true, d: new Date(-1) };
  const write = async (rows: object[], more = {}): Promise<string> => {
    const output = join(root, `out-${files++}`);
    await run(
      fromRows(rows as (typeof ROW)[]).write(parquet({ schema })),
      withSettings({ output, ...more }),
    );
    return output;
  };

  test('DuckDB reads every type', async () => {
    const rows = Array.from({ length: 3 }, (_, at) => ({
      ...ROW,
      s: at === 0 ? null : ROW.s,
    }));
    const file = `'${await write(rows, { compress: 'gzip' })}/part-00000.parquet'`;
    expect(
      await duckdb(
        `SELECT s, i, signbit(n), b, t, epoch_ms(d), count(*) FROM ${file} GROUP BY ALL ORDER BY s`,
      ),
    ).toEqual([
      ['é😀', '-9007199254740991', true, '9223372036854775807', true, '-1', '2'],
      [null, '-9007199254740991', true, '9223372036854775807', true, '-1', '1'],
    ]);
  });

  test('a result without rows has one file', async () => {
    const output = await write([]);
    expect(readdirSync(output)).toEqual(['_SUCCESS', 'part-00000.parquet']);
    expect(await duckdb(`SELECT count(*) FROM '${output}/*.parquet'`)).toEqual([['0']]);
  });

  test.each([
    [{ b: 2n ** 63n }, 'column "b" has 64 bits'],
    [{ s: '\ud800' }, 'column "s" has a lone surrogate'],
    [{ i: 0.5 }, 'column "i" has the type int'],
    [{ d: null }, 'column "d" has the type date'],
  ])('refuses %o', async (change, message) => {
    await expect(write([{ ...ROW, ...change }])).rejects.toThrow(message);
  });

  test('partitions are read back by DuckDB and by Lisping', async () => {
    const table = parquet({ schema: { id: 'int', shop: 'string?' } });
    const query = "SELECT range AS id, ['a/b: é%', NULL, 'c'][id % 3 + 1] AS shop FROM range(6)";
    const [input, output] = [await written(query), join(root, 'partitioned')];
    await run(
      read('sales', table).write(table, { partitionBy: ['shop'] }),
      withSettings({
        input,
        output,
        reduces: 2,
      }),
    );
    const expected = await duckdb(query);
    expect(await duckdb(`SELECT id, shop FROM '${output}/*/*.parquet' ORDER BY id`)).toEqual(
      expected,
    );
    const parts = readdirSync(output, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.parquet'),
    );
    const rows = parts.flatMap((name) => parse(table, join(output, name)).rows) as {
      id: number;
      shop: string;
    }[];
    expect(rows.sort((a, b) => a.id - b.id).map(({ id, shop }) => [String(id), shop])).toEqual(
      expected,
    );
  });

  test('refuses what cannot work', () => {
    const first = job({ output: parquet({ schema }), map() {} });
    expect(() => pipeline([first, job({ input: parquet(), map() {} })])).toThrow(
      'not the last job',
    );
    expect(() => job({ output: parquet(), map() {} })).toThrow('output needs a "schema"');
  });
});
