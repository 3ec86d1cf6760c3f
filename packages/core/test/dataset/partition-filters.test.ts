// Skipping partitions changes neither the rows nor the user's counters. FC_RUNS sets the
// number of random cases.
import { inspect } from 'node:util';
import { compileProgram, type InputFormat, type OutputFormat } from '@lisping/core';
import { csv, jsonLines, lines, type Schema } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import {
  declareSideFile,
  outputs,
  read,
  type Dataset,
  type RowContext,
} from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';
import { runOnTable, type RunOptions, type Table } from './support/run-on-table.ts';

type Row = Readonly<Record<string, unknown>>;
type Filter = (row: Row, context: RowContext) => boolean;
type Rows = Dataset<Row>;

/**
 * Returns the skipped directories, after it has compared the answer with that of a run of
 * everything.
 */
async function skippedBy(
  results: Rows | readonly Rows[],
  table: Table,
  options?: RunOptions,
): Promise<string[]> {
  const written = [results].flat().map((rows, at) => [`out${at}`, rows.write(jsonLines())]);
  const program = outputs(Object.fromEntries(written));
  const optimized = await runOnTable(program, table, true, options);
  expect(optimized.answer).toEqual((await runOnTable(program, table, false, options)).answer);
  return optimized.skipped;
}

function readRows(format: InputFormat<unknown>): Rows {
  return read('t', format as InputFormat<Row>);
}

/** Every file also has a column `shop`, which a directory may override. */
const IN_FILE = { shop: 'string', n: 'int' } as const;
const SCHEMA = { ...IN_FILE, day: 'int?' } as const;

function fileOf(format: OutputFormat<never>, numbers: readonly number[]): Uint8Array {
  const part = format.openOutput();
  const rows = numbers.map((n) => Buffer.from(part.format({ shop: 'file', n }, undefined)));
  return Buffer.concat([Buffer.from(part.header), ...rows, Buffer.from(part.footer?.() ?? '')]);
}

const FORMATS = {
  csv: (schema?: Schema) => (schema ? csv({ header: true, schema }) : csv({ header: true })),
  jsonLines: (schema?: Schema) => (schema ? jsonLines({ schema }) : jsonLines()),
};

const READERS = [
  ['csv', SCHEMA],
  ['csv', undefined],
  ['jsonLines', undefined],
] as const;

const NULL_DAY = 'day=__HIVE_DEFAULT_PARTITION__';
const DIRECTORIES = ['day=1/shop=a', 'day=1/shop=b%2Fc', 'day=2/shop=a', NULL_DAY];
const BUT_DAY_1 = ['day=2', NULL_DAY];

const isFirstDay = (r: Row): boolean => Number(r.day) === 1;
const isLarge = (r: Row): boolean => Number(r.n) > 1;
const counting =
  (f: Filter): Filter =>
  (r, context) => (context.counter('rows'), f(r, context));
const orElse =
  (f: Filter, fallback: boolean): Filter =>
  (r, context) => {
    try {
      return f(r, context);
    } catch {
      return fallback;
    }
  };

test.each<[string, Filter]>([
  ['structuredClone', orElse((r) => isLarge(structuredClone(r)), false)],
  ['util.inspect', (r) => inspect(r).includes('file')],
])('a filter that gives its row to %s decides nothing by that', async (_, f) => {
  const file = fileOf(FORMATS.csv(IN_FILE), [1, 2]);
  const rows = readRows(FORMATS.csv(SCHEMA)).filter((r, c) => isFirstDay(r) && f(r, c));
  expect(await skippedBy(rows, { 'day=1/f': file, 'day=2/f': file })).toEqual(['day=2']);
});

// The filters are judged alike for every reader, so the quick tests take only the first.
describe.each(READERS.slice(0, caseCount(READERS.length, { quick: 1 })))(
  '%s with the schema %j',
  (name, schema) => {
    const file = fileOf(FORMATS[name](IN_FILE), [1, 2]);
    const table = Object.fromEntries(DIRECTORIES.map((directory) => [`${directory}/f`, file]));
    const rows = readRows(FORMATS[name](schema));

    test.each<[string, Rows | Rows[], string[]]>([
      ['a partition column', rows.filter(isFirstDay), BUT_DAY_1],
      ['&& after it', rows.filter((r) => isFirstDay(r) && isLarge(r)), BUT_DAY_1],
      ['&& before it', rows.filter((r) => isLarge(r) && isFirstDay(r)), BUT_DAY_1],
      ['||', rows.filter((r) => isFirstDay(r) || isLarge(r)), []],
      ['another filter first', rows.filter(isLarge).filter(isFirstDay), BUT_DAY_1],
      ['a counting filter first', rows.filter(counting(isLarge)).filter(isFirstDay), []],
      ['a counting filter last', rows.filter(isFirstDay).filter(counting(isLarge)), BUT_DAY_1],
      ['a filter that counts and decides', rows.filter(counting(isFirstDay)), []],
      ['a caught error', rows.filter(orElse((r) => isFirstDay(r) || isLarge(r), false)), []],
      ['the file name', rows.filter((r, { input }) => isFirstDay(r) || input.file !== ''), []],
      ['a copy of the row', rows.filter((r) => isFirstDay(r) || 'n' in { ...r }), []],
      ['Math.random()', rows.filter((r) => isFirstDay(r) && Math.random() > 1), []],
      ['a select', rows.select('day', 'n').filter(isFirstDay), BUT_DAY_1],
      [
        'a column that is not selected',
        rows.select('n').filter((r: Row) => r.day === undefined),
        [],
      ],
      ['a map that sets it', rows.map((r) => ({ ...r, day: 1 })).filter(isFirstDay), []],
      ['a map that keeps it', rows.map((r) => ({ ...r, n: 1 })).filter(isFirstDay), BUT_DAY_1],
      [
        'a map that renames it',
        rows.map(({ day: on }) => ({ on })).filter(({ on }) => Number(on) === 1),
        BUT_DAY_1,
      ],
      [
        'a map that counts',
        rows.map((r, context) => (context.counter('rows'), { ...r })).filter(isFirstDay),
        [],
      ],
      ['an expectation', rows.expectCount({ min: 1 }).filter(isFirstDay), []],
      ['a union', rows.union(rows).filter(isFirstDay), BUT_DAY_1],
      ['null', rows.filter((r) => r.day === null), ['day=1', 'day=2']],
      ['an escape', rows.filter((r) => r.shop === 'b/c'), ['day=1/shop=a', 'day=2/shop=a']],
      ['the value in the file', rows.filter((r) => r.shop === 'file'), DIRECTORIES.slice(0, 3)],
      [
        'two levels',
        rows.filter((r) => isFirstDay(r) && r.shop === 'a'),
        ['day=1/shop=b%2Fc', ...BUT_DAY_1],
      ],
      [
        'two filtered uses',
        [rows.filter(isFirstDay), rows.filter((r) => r.day === null)],
        ['day=2'],
      ],
      ['a use without a filter', [rows.filter(isFirstDay), rows], []],
      ['a second read', [rows.filter(isFirstDay), readRows(FORMATS[name](schema))], []],
      [
        'no partition',
        rows.filter((r) => r.day === 'none').aggregate((a) => ({ n: a.count() })),
        ['day=1', ...BUT_DAY_1],
      ],
    ])('%s', async (_, results, skipped) => {
      expect((await skippedBy(results, table)).sort()).toEqual(skipped);
    });

    test('values have the type that the reader gives them', async () => {
      const day = schema ? 1 : '1';
      expect(
        await skippedBy(
          rows.filter((r) => r.day === day),
          table,
        ),
      ).toEqual(BUT_DAY_1);
    });

    test('the outermost directory gives the value of a repeated column', async () => {
      const nested = { 'day=1/day=2/f': file, 'day=2/day=1/f': file };
      expect(await skippedBy(rows.filter(isFirstDay), nested)).toEqual(['day=2']);
    });

    test('a directory of the input path does not decide', async () => {
      const inFile = rows.filter((r) => r.shop === 'file');
      expect(await skippedBy(inFile, table, { input: '/day=1/shop=a' })).toEqual([]);
    });
  },
);

describe('paths', () => {
  const table = { 'x/day=1/f': 'n\n1\n', 'x/day=2/hour=1/f': 'n\n2\n', 'x/day=2/f': 'n\n3\n' };
  const program = readRows(csv({ header: true }))
    .filter(isFirstDay)
    .write(jsonLines());

  test.each(['/x', '/x/day=*', '/x/*/f', '/x/day={1,2}/f', '/**', '/**/f', ''])(
    'the input "%s" does not list a skipped directory',
    async (path) => {
      const options = { input: path, recursive: path === '' };
      const { answer, skipped, listed } = await runOnTable(program, table, true, options);
      expect(answer.rows).toEqual(['{"n":"1","day":"1"}']);
      expect(skipped).toEqual(['x/day=2']);
      expect(listed.filter((directory) => directory.includes('day=2'))).toEqual([]);
    },
  );

  test('a pattern must match something, if only in a skipped directory', async () => {
    expect((await runOnTable(program, table, true, { input: '/x/*/hour=*' })).answer.rows).toEqual(
      [],
    );
    await expect(runOnTable(program, table, true, { input: '/x/*/typo' })).rejects.toThrow(
      'No input matches',
    );
  });

  test('a file with the name of a partition is read', async () => {
    const { answer } = await runOnTable(program, { 'day=2': 'day\n1\n' }, true);
    expect(answer.rows).toEqual(['{"day":"1"}']);
  });
});

test('a date is a Date', async () => {
  const rows = readRows(csv({ header: true, schema: { at: 'date', n: 'int' } }));
  const late = rows.filter((r) => r.at instanceof Date && r.at >= new Date('2026-03-02'));
  const table = { 'at=2026-03-01/f': 'n\n1\n', 'at=2026-03-02/f': 'n\n2\n' };
  expect(await skippedBy(late, table)).toEqual(['at=2026-03-01']);
});

test('a value that does not fit its column is still an error', async () => {
  const program = readRows(FORMATS.csv(SCHEMA)).filter(isFirstDay).write(jsonLines());
  await expect(runOnTable(program, { 'day=x/f': 'shop,n\na,1\n' }, true)).rejects.toThrow(
    'must be an int',
  );
});

test('a filter that throws, or is async, fails as it would in a task', async () => {
  const rows = readRows(csv({ header: true }));
  const failing = (f: Filter) =>
    runOnTable(rows.filter(f).write(jsonLines()), { 'day=2/f': 'n\n1\n' }, true);
  await expect(failing((r) => BigInt(`${String(r.day)}x`) > 0)).rejects.toThrow('filter() threw');
  await expect(failing((async (r: Row) => isLarge(r)) as never)).rejects.toThrow(
    'returned a Promise',
  );
});

test.each<[string, Filter, string[]]>([
  ['rejects them', (r) => r.day === '1', ['day=2']],
  ['accepts undefined', (r) => r.day !== '2', []],
  ['accepts their type', (r) => Array.isArray(r) || r.day === '1', []],
  ['reads their length', (r) => (Array.isArray(r) ? r.length === 2 : r.day === '1'), []],
  ['reads their value', (r) => (typeof r === 'number' ? String(r) === '7' : r.day === '1'), []],
])('records that are not objects, and a filter that %s', async (_, f, skipped) => {
  const table = { 'day=2/f': '{}\n7\n[1,2]\n' };
  expect(await skippedBy(readRows(jsonLines()).filter(f), table)).toEqual(skipped);
});

test('formats whose records get no partition columns are read whole', async () => {
  const own = csv({ header: true, schema: { day: 'int' } });
  const copy: InputFormat<Row> = {
    ...own,
    open: (split, emit, context) =>
      own.open(split, (_, offset) => emit({ day: 1 }, offset), context),
  };
  for (const format of [lines(), csv(), copy]) {
    const rows = readRows(format).filter((r) => r.day !== '2' && r.day !== 2);
    expect(await skippedBy(rows, { 'day=2/f': 'n\n1\n' })).toEqual([]);
  }
});

test('a filter that modifies its row ends the search', async () => {
  const rows = readRows(csv({ header: true })).filter((r) => Reflect.set(r, 'day', 1));
  expect(await skippedBy(rows.filter(isFirstDay), { 'day=2/f': 'n\n1\n' })).toEqual([]);
});

describe('random filters on random tables', () => {
  const withoutContext =
    (f: Filter): Filter =>
    (r) =>
      f(r, undefined as never);
  const comparison = fc
    .tuple(
      fc.constantFrom('day', 'day', 'shop', 'n'),
      fc.constantFrom(1, 2, '1', 'a', 'file', null),
      fc.boolean(),
    )
    .map(
      ([column, value, isEqual]): Filter =>
        (r) =>
          (r[column] === value) === isEqual,
    );
  const { filter } = fc.letrec<{ filter: Filter }>((tie) => {
    /** The result takes a context only if one of its parts does. */
    const of = (combine: (a: Filter, b: Filter) => Filter) =>
      fc
        .tuple(tie('filter'), tie('filter'))
        .map(([a, b]) =>
          a.length > 1 || b.length > 1 ? combine(a, b) : withoutContext(combine(a, b)),
        );
    return {
      filter: fc.oneof(
        { maxDepth: 2 },
        { arbitrary: comparison, weight: 6 },
        of((a, b) => (r, context) => a(r, context) && b(r, context)),
        of((a, b) => (r, context) => a(r, context) || b(r, context)),
        of((a) => orElse(a, false)),
        tie('filter').map(counting),
      ),
    };
  });
  const step = fc.oneof(
    { arbitrary: filter.map((f) => (rows: Rows) => rows.filter(f)), weight: 8 },
    fc.constant((rows: Rows): Rows => rows.select('n', 'shop')),
    fc.constant((rows: Rows): Rows => rows.union(rows)),
    fc.constant((rows: Rows): Rows => rows.map((r) => ({ ...r, day: 1 }))),
  );
  const steps = (minLength: number) => fc.array(step, { minLength, maxLength: 2 });
  const directory = fc.array(
    fc.constantFrom('day=1', 'day=2', 'day=01', NULL_DAY, 'shop=a', 'shop=b', 'x=1'),
    { maxLength: 3 },
  );
  const files = fc.array(fc.tuple(directory, fc.array(fc.nat(2), { minLength: 1, maxLength: 2 })), {
    minLength: 1,
    maxLength: 4,
  });

  test('give the same rows and counters', { timeout: 1_800_000 }, async () => {
    const numRuns = caseCount(120, { quick: 8, ci: 40 });
    let skipping = 0;
    const property = fc.asyncProperty(
      fc.constantFrom(...READERS),
      files,
      steps(1),
      fc.array(steps(0), { minLength: 1, maxLength: 2 }),
      fc.constantFrom('', '/*', '/**/f'),
      async ([name, schema], contents, shared, uses, input) => {
        const table = Object.fromEntries(
          contents.map(([names, numbers]) => [
            [...names, 'f'].join('/'),
            fileOf(FORMATS[name](IN_FILE), numbers),
          ]),
        );
        const after = (rows: Rows, all: typeof shared): Rows =>
          all.reduce((parent, apply) => apply(parent), rows);
        const common = after(readRows(FORMATS[name](schema)), shared);
        const results = uses.map((own) => after(common, own));
        if ((await skippedBy(results, table, { input })).length > 0) skipping++;
      },
    );
    await fc.assert(property, { numRuns });
    expect(skipping).toBeGreaterThan((numRuns - 100) / 60);
  });
});

test('a filter that asks a side file skips nothing, even if it catches errors', () => {
  const days = declareSideFile(
    'days',
    (bytes) => new Set<unknown>(bytes),
    () => expect.unreachable(),
  );
  const isListed: Filter = (row, context) => {
    try {
      return days.get(context).has(row.day);
    } catch {
      return false;
    }
  };
  const rejectsSecondDay = (f: Filter): boolean => {
    const { partitionFilters } = compileProgram(readRows(FORMATS.csv(SCHEMA)).filter(f), {
      ...HOST_WITHOUT_FILES,
      analyzer,
    });
    return partitionFilters.get('t')?.judge({ path: 't/day=2/' }) === 'skip';
  };
  expect([isFirstDay, isListed].map(rejectsSecondDay)).toEqual([true, false]);
});
