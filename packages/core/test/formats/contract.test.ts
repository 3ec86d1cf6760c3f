// What the optimizer and the engines expect of every format that takes a schema.
import { errorCode, job, type FileBase, type InputFormat } from '@lisping/core';
import { assert, describe, expect, test } from 'vitest';
import * as publicApi from '../../../cli/src/job.ts';
import { read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from '../dataset/support/run-in-memory.ts';
import { runOnTable } from '../dataset/support/run-on-table.ts';
import * as formats from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';
import { SCHEMA_FORMATS, toObjects, type Content, type Options } from './support/schema-formats.ts';
import { writeFile } from './support/write-file.ts';

type Row = Record<string, unknown>;

const WITHOUT_SCHEMA = ['bytes', 'keyValue', 'lines', 'sequenceFile', 'wholeFiles'];
const NOT_FORMATS = [
  'addTime',
  'datetime',
  'day',
  'mapOf',
  'nullable',
  'startOf',
  'timeBetween',
  'timeSeries',
  'timestamp',
];
const NAMES = new Set([
  ...Object.keys(SCHEMA_FORMATS).map((key) => key.replace(/ .*/, '')),
  ...WITHOUT_SCHEMA,
]);

test('every public format with a schema has an entry in support/schema-formats.ts', () => {
  const exported = Object.keys(publicApi).filter((name) => name in formats);
  expect(exported.sort()).toEqual([...NAMES, ...NOT_FORMATS].sort());
});

test('the hint for an invalid input names every format', () => {
  for (const name of NAMES)
    expect(() => job({ input: 'csv' as never, map() {} })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining(` ${name}()`) }),
    );
});

const schema = { id: 'int', shop: 'string?' } as const;
/**
 * The partition column comes first, so that the others have different positions in the schema and
 * in the file.
 */
const PARTITIONED = { day: 'int?', ...schema } as const;

const SALES: Content = {
  columns: { id: 'int', shop: 'string' },
  rows: Array.from({ length: 24 }, (_, id) => [id, id % 3 === 2 ? null : `é${id}`]),
};
const ROWS = toObjects(SALES);
const rowsWith = (values: Row): Row[] => ROWS.map((row) => ({ ...row, ...values }));

/** The `id` of the second and third row does not fit `schema`. */
// prettier-ignore
const DIRTY: Content = {
  columns: { id: 'string', shop: 'string' },
  rows: [['1', 'a'], ['x', 'wrong'], [null, 'absent'], ['4', 'd']],
};
const CLEANED = [
  { id: 1, shop: 'a' },
  { id: 4, shop: 'd' },
];

const recordError = (text: string): unknown =>
  expect.objectContaining({ code: 'LISPING_E_RECORD', message: expect.stringContaining(text) });

function select(format: InputFormat<Row>, columns: readonly string[]): InputFormat<Row> {
  assert(format.table?.select, 'Build the format with inputOf() or tableOf()');
  return format.table.select(columns) as InputFormat<Row>;
}

function parse(
  format: InputFormat<Row>,
  bytes: Uint8Array,
  path = 'f',
  base: FileBase = { directory: '' },
) {
  const [whole] = readSplits(format, bytes, 1e9, 4096, { path, base });
  return { ...whole, rows: whole?.records.map(([row]) => row) ?? [] };
}

describe.each(Object.entries(SCHEMA_FORMATS))('%s', (name, { create, write, isPositional }) => {
  const createFormat = (options: Options) => create(options, Object.keys(SALES.columns));

  // If only the reader refused the type, a program would fail or not depending on whether the
  // column is pruned.
  test('either refuses a nested type when it is created, or opens a file with it', () => {
    const codeOf = (action: () => unknown): unknown => {
      try {
        action();
        return null;
      } catch (error) {
        return errorCode(error);
      }
    };
    const nested = () =>
      createFormat({ schema: { id: 'int', shop: ['string'] } }) as InputFormat<Row>;
    const onRead = codeOf(() => parse(nested(), Buffer.from(write(SALES))));
    expect(codeOf(nested)).toBe(onRead === 'LISPING_E_FORMAT' ? onRead : null);
  });
  const input = (options: Options) => createFormat(options) as InputFormat<Row>;
  const file = (content = SALES): Buffer => Buffer.from(write(content));

  test('reads typed rows without a warning', () => {
    const { rows, warnings } = parse(input({ schema }), file());
    expect([rows, warnings]).toStrictEqual([ROWS, []]);
  });

  test('reads a file without rows', () => {
    expect(parse(input({ schema }), file({ ...SALES, rows: [] })).rows).toEqual([]);
  });

  test.each([{ misspelled: true }, { malformed: 'ignore' }, { optional: ['id'] }])(
    'refuses the option %j',
    (invalid) => {
      expect(() => input({ schema, ...invalid } as Options)).toThrow(
        expect.objectContaining({ code: 'LISPING_E_FORMAT' }),
      );
    },
  );

  test.each([
    [1, 2],
    [7, 1],
    [50, 13],
  ])(
    'has each row in the split of its offset, with splits of %d bytes and chunks of %d',
    (splitBytes, chunkBytes) => {
      const format = input({ schema });
      const reads = readSplits(format, file(), splitBytes, chunkBytes);
      expect(allRecords(reads)).toEqual(parse(format, file()).records);
      expect(reads.flatMap(({ warnings }) => warnings)).toEqual([]);
      expect(reads.filter(({ records }) => records.length > 0).length > 1).toBe(format.splittable);
      // By Hadoop's rule, a split has the record at its end, and not the one at its start. A
      // planned split is exact.
      const shift = format.planSplits === undefined ? 1 : 0;
      for (const { split, records } of reads)
        for (const [, offset] of records)
          expect(Math.max(0, offset - shift) - split.start).toSatisfy(
            (at: number) => at >= 0 && at < split.length,
          );
    },
  );

  describe('a partition column', () => {
    test.each([
      ['day=7/f', '', 7],
      ['day=7/f', 'day=7/', 7],
      ['day=__HIVE_DEFAULT_PARTITION__/f', '', null],
    ])('of %s in the input "%s" is %s', (path, directory, day) => {
      const { rows, warnings } = parse(input({ schema: PARTITIONED }), file(), path, { directory });
      expect([rows, warnings]).toStrictEqual([rowsWith({ day }), []]);
      for (const row of rows) expect(Object.keys(row)).toEqual(Object.keys(PARTITIONED));
    });

    test('gives each row its own Date', () => {
      const { rows } = parse(
        input({ schema: { ...schema, day: 'date' } }),
        file(),
        'day=2026-03-02/f',
      );
      expect(rows).toEqual(rowsWith({ day: new Date('2026-03-02') }));
      expect(new Set(rows.map(({ day }) => day)).size).toBe(rows.length);
    });

    test('must fit its type, even if malformed records are skipped', () => {
      const format = input({ schema: PARTITIONED, malformed: 'skip' });
      expect(() => parse(format, file(), 'day=x/f')).toThrow(
        recordError('Column "day" must be an int, but is "x" in the path day=x/f'),
      );
    });

    test('gives a filter the same rows with and without the optimizer', async () => {
      const program = read('t', input({ schema: PARTITIONED }))
        .filter((row) => row.day === 2 && row.shop === 'é4')
        .select('id', 'day');
      for (const optimizes of [true, false]) {
        const { answer, skipped } = await runOnTable(
          program,
          { 'day=1/f': file(), 'day=2/f': file() },
          optimizes,
        );
        expect(answer.rows).toEqual(['{"id":4,"day":2}']);
        expect(skipped).toEqual(optimizes ? ['day=1'] : []);
      }
    });
  });

  test.each([[['shop', 'day', 'id']], [['shop']], [['day']], [[]]])(
    'keeps every row if it is pruned to the columns %j',
    (names) => {
      const { rows } = parse(select(input({ schema: PARTITIONED }), names), file(), 'day=7/f');
      expect(rows.map((row) => Object.entries(row))).toEqual(
        rowsWith({ day: 7 }).map((row) => names.map((name) => [name, row[name]])),
      );
    },
  );

  describe('a value that does not fit', () => {
    test('fails the task', () => {
      expect(() => parse(input({ schema }), file(DIRTY))).toThrow(
        recordError('Column "id" must be an int'),
      );
    });

    test('is ignored in a pruned column', () => {
      expect(parse(select(input({ schema }), ['shop']), file(DIRTY)).rows).toHaveLength(4);
    });

    test("is counted with malformed: 'skip', which forbids pruning", () => {
      const format = input({ schema, malformed: 'skip' });
      expect(parse(format, file(DIRTY))).toMatchObject({
        rows: CLEANED,
        counters: { 'lisping.malformed_records': 2 },
      });
      expect([format.skipsMalformed, format.table?.prunable]).toEqual([true, undefined]);
    });

    test('is rejected by tryRead()', async () => {
      const run = async (dataset: Dataset<unknown>): Promise<unknown[]> => {
        const { answer } = await runOnTable(dataset, { f: file(DIRTY) }, true);
        return answer.rows.map((line): unknown => JSON.parse(line));
      };
      const { rows, rejected } = tryRead('t', input({ schema }));
      expect(await run(rows.select('shop'))).toEqual([{ shop: 'a' }, { shop: 'd' }]);
      const reason = expect.stringContaining('Column "id" must be an int');
      expect(
        await run(
          rejected.map((each) => [each.text.match(/absent|wrong/)?.[0] ?? null, each.reason]),
        ),
      ).toEqual([
        ['absent', reason],
        ['wrong', reason],
      ]);
    });
  });

  test('rounds a value, unless the run replaces its file', async () => {
    const format = input({ schema: { ...schema, id: 'date' } });
    const bytes = file({ ...DIRTY, rows: [['1970-01-01T00:00:00.001002Z', 'a']] });
    expect(parse(format, bytes).rows).toEqual([{ id: new Date(1), shop: 'a' }]);
    await expect(
      runInMemory(read('t', format), { t: [{ path: 'f', bytes }] }, { isRewrite: true }),
    ).rejects.toMatchObject({ code: 'LISPING_E_TABLE_MISMATCH' });
  });

  if ('openOutput' in createFormat({ schema }))
    test('reads the partition that it has written', () => {
      const format = createFormat({ schema: PARTITIONED });
      assert(format.without, 'Build the format with tableOf()');
      const output = format.without(['day']);
      expect(output.fileSchema).toBeDefined();
      const rows = rowsWith({ day: 7 });
      expect(
        parse(input({ schema: PARTITIONED }), writeFile(output, rows), 'day=7/f').rows,
      ).toEqual(rows);
    });

  if (isPositional) return;

  test("finds columns by name, in the schema's order, and ignores the others", () => {
    const { rows } = parse(input({ schema: { shop: 'string?', id: 'int' } }), file());
    expect(JSON.stringify(rows)).toBe(JSON.stringify(ROWS, ['shop', 'id']));
    expect(parse(input({ schema: { shop: 'string?' } }), file()).rows).toStrictEqual(
      ROWS.map(({ shop }) => ({ shop })),
    );
  });

  test("only a directory below the input replaces the file's column", () => {
    const format = input({ schema });
    expect(parse(format, file(), 'shop=a%2Fb/f').rows).toEqual(rowsWith({ shop: 'a/b' }));
    expect(parse(format, file(), 'shop=a/f', { directory: 'shop=a/' }).rows).toEqual(ROWS);
  });

  const isJson = name.startsWith('json');
  const missingKind = `LISPING_W_MISSING_COLUMN.${isJson ? 'records' : 'schema'}`;

  test.each([
    [[], [`${missingKind}: f has no column "day", so it is null there`]],
    [['day'], []],
  ])('a missing ? column is null, with optional: %j', (optional, warnings) => {
    expect(parse(input({ schema: PARTITIONED, optional }), file())).toMatchObject({
      rows: rowsWith({ day: null }),
      warnings,
    });
  });

  test('any other missing column fails the task, even if malformed records are skipped', () => {
    const format = input({ schema: { ...schema, day: 'int' }, malformed: 'skip' });
    expect(() => parse(format, file())).toThrow(recordError('f has no column "day"'));
  });

  test.each(['fail', 'skip'] as const)(
    'only an unused ? column may be missing, with %s',
    async (malformed) => {
      const rows = read('t', input({ schema: PARTITIONED, malformed }));
      const countWarnings = async (program: unknown): Promise<number> => {
        const { summary } = await runInMemory(
          program,
          { t: [{ path: 'f', bytes: file() }] },
          { optimize: true },
        );
        return summary.warnings.length;
      };
      expect(await countWarnings(rows.map((row) => row.id))).toBe(0);
      expect(await countWarnings(rows.aggregate((a) => ({ n: a.count() })))).toBe(0);
      expect(await countWarnings(rows.map((row) => row['day']))).toBe(1);
    },
  );

  const withNames = (id: string, shop: string): Buffer =>
    file({ ...SALES, columns: { [id]: 'int', [shop]: 'string' } });

  if (!name.startsWith('hive'))
    test('a name in another case is not a column that the path or another name supplies', () => {
      const fromPath = parse(input({ schema }), withNames('id', 'Shop'), 'shop=a/f', {
        directory: 'shop=a/',
      });
      expect(fromPath.rows).toEqual(rowsWith({ shop: 'a' }));
      const both = input({ schema: { ...schema, Shop: 'string?' }, optional: ['Shop'] });
      expect(parse(select(both, ['Shop']), file()).rows).toEqual(ROWS.map(() => ({ Shop: null })));
    });

  if (isJson) return;

  test('matches names across case and surrounding spaces', () => {
    const format = input({ schema, optional: ['shop'] });
    expect(parse(format, withNames('ID', ' Shop'))).toMatchObject({ rows: ROWS, warnings: [] });
  });

  test('two names that could be one column are an error', () => {
    expect(() => parse(input({ schema: { id: 'int' } }), withNames('ID', 'Id'))).toThrow(
      recordError('f has both "ID" and "Id"'),
    );
  });
});
