// What `tryRead` and `tryMap` reject, and how it prints. The random programs test them with other
// operators.
import { decimal, type InputFormat } from '@lisping/core';
import { csv, jsonLines, lines } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';
import { runOnTable } from './support/run-on-table.ts';

/** Runs both results on the file `data/t/a`, whose input is the directory `data/t`. */
async function separate(
  { rows, rejected }: Record<'rows' | 'rejected', Dataset<unknown>>,
  text = '',
  splitBytes: number | null = null,
) {
  const file = { path: 'data/t/a', base: { directory: 'data/t/' }, bytes: Buffer.from(text) };
  const { parts, summary } = await runInMemory(
    outputs({ rows, rejected }),
    { t: [file] },
    { splitBytes, optimize: true },
  );
  const rowsIn = (directory: string): unknown[] =>
    Object.entries(parts)
      .flatMap(([name, part]) => (name.startsWith(directory) ? part.split('\n').slice(0, -1) : []))
      .sort()
      .map((line): unknown => JSON.parse(line));
  return { rows: rowsIn('rows/'), rejected: rowsIn('rejected/'), summary };
}

describe('tryRead', () => {
  const schema = { id: 'int', name: 'string' } as const;

  test('keeps each line of JSON that it cannot read, and counts it once', async () => {
    const text = '{"id":1,"name":"a"}\n{"id":\n[1]\n{"id":"x","name":"b"}\n';
    const { rows, rejected, summary } = await separate(tryRead('t', jsonLines({ schema })), text);
    expect(rows).toEqual([{ id: 1, name: 'a' }]);
    expect(rejected).toEqual([
      { file: 'a', offset: 20, text: '{"id":', reason: 'Invalid JSON' },
      { file: 'a', offset: 27, text: '[1]', reason: 'Expected a JSON object' },
      {
        file: 'a',
        offset: 31,
        text: '{"id":"x","name":"b"}',
        reason: 'Column "id" must be an int, but is "x"',
      },
    ]);
    expect(summary.counters).toMatchObject({ 'lisping.rejected_records': 3 });
    expect(summary.warnings).toEqual([]);
  });

  test.each([
    [jsonLines({ schema }), '{"id":1}', 'Column "name" must be a string, but is missing'],
    [
      jsonLines({ schema }),
      '{"id":1,"name":"\\ud83d"}',
      'Column "name" must be a string, but is "\\ud83d"',
    ],
    [jsonLines(), '9007199254740993', expect.stringContaining('9007199254740993 is too large')],
    [csv({ header: false, schema }), '"a,""b""",c', expect.stringContaining('must be an int')],
    [csv({ header: false, schema }), '"a,b"', 'Expected 2 columns, got 1'],
    [csv({ header: false, schema }), '1,a,b', 'Expected 2 columns, got 3'],
    [
      csv({ header: false, schema, quote: false, escape: '\\' }),
      '1,a\\,b,c',
      'Expected 2 columns, got 3',
    ],
    [
      csv({ header: false, schema }),
      `1,"a"${'b'.repeat(300)} `,
      expect.stringMatching(/^Invalid CSV: /),
    ],
  ] as [InputFormat<unknown>, string, unknown][])(
    'keeps the whole text of a record: %#',
    async (format, text, reason) => {
      const { rejected } = await separate(tryRead('t', format), `${text}\n`);
      expect(rejected).toEqual([{ file: 'a', offset: 0, text, reason }]);
    },
  );

  test('drops surplus fields without a warning if the format allows them', async () => {
    const format = csv({ header: false, schema, relaxColumnCount: true });
    const { rows, summary } = await separate(tryRead('t', format), '1,a,b\n');
    expect(rows).toEqual([{ id: 1, name: 'a' }]);
    expect(summary.warnings).toEqual([]);
  });

  test('rejects a record for a column that the program does not use', async () => {
    const { rows, rejected } = tryRead('t', csv({ header: true, schema }));
    for (const names of [rows.select('name'), rows.map(({ name }) => ({ name }))]) {
      const result = await separate({ rows: names, rejected }, 'id,name\nx,a\n2,b\n');
      expect(result).toMatchObject({ rows: [{ name: 'b' }], rejected: [{ text: 'x,a' }] });
    }
  });

  test('a filter on a partition column does not hide the rejected records of other partitions', async () => {
    const { rows, rejected } = tryRead(
      't',
      csv({ header: true, schema: { reason: 'int', n: 'int' } }),
    );
    const program = outputs({
      rows: rows.filter((row) => row.reason === 1),
      rejected: rejected.filter(({ reason }) => reason.length > 3).select('file'),
    });
    const { answer } = await runOnTable(
      program,
      { 'reason=1/a': 'n\n1\n', 'reason=2/b': 'n\nx\n' },
      true,
    );
    expect(answer.rows).toEqual(['rejected/{"file":"reason=2/b"}', 'rows/{"reason":1,"n":1}']);
  });

  test.each([true, false])(
    'the splits change nothing, with quotedNewlines: %s',
    (quotedNewlines) => {
      const unit = fc.constantFrom('1,a\n', '2,"b"\n', '"', ',', 'x', '\n', '\r\n', '3,"é');
      const both = tryRead('t', csv({ header: true, schema, quotedNewlines }));
      const property = fc.asyncProperty(
        fc.string({ unit, minLength: 10, maxLength: 40, size: 'max' }),
        fc.integer({ min: 8, max: 40 }),
        async (text, splitBytes) => {
          const { rows, rejected } = await separate(both, `id,name\n${text}`);
          expect(await separate(both, `id,name\n${text}`, splitBytes)).toMatchObject({
            rows,
            rejected,
          });
        },
      );
      return fc.assert(property, { numRuns: caseCount(25, { quick: 2 }) });
    },
  );
});

describe('tryMap', () => {
  test('calls its function once per row, and gives the place of a row that comes from a file', async () => {
    const parse = vi.fn((text: string) => decimal(text).toFixed(2));
    const { rows, rejected, summary } = await separate(
      read('t', lines()).tryMap(parse),
      '1.5\nx\n',
    );
    expect(rows).toEqual(['1.50']);
    expect(rejected).toEqual([
      { file: 'a', offset: 4, row: 'x', reason: expect.stringContaining('"x"') },
    ]);
    expect(parse).toHaveBeenCalledTimes(2);
    expect(summary.counters).toMatchObject({ 'lisping.rejected_records': 1 });
  });

  test('a rejected row is whole, although the function reads one column', async () => {
    const table = read('t', csv({ header: true, schema: { url: 'string', n: 'int' } }));
    const { rejected } = await separate(
      table.distinct().tryMap(({ url }) => new URL(url).host),
      'url,n\nx,1\n',
    );
    expect(rejected).toEqual([
      { file: null, offset: null, row: { url: 'x', n: 1 }, reason: 'Invalid URL' },
    ]);
  });

  test.each<[(row: never) => unknown, string]>([
    [(row: string) => row.trim(), 'A value is not a function'],
    [(row: number[]) => [...row], 'A value is not iterable'],
    [
      (row: { at: { x: 1 } }) => {
        const { x } = row.at;
        return x;
      },
      'Cannot destructure undefined',
    ],
  ])('a reason quotes no code, which bundles spell differently: %#', async (f, reason) => {
    const { rejected } = await separate(fromRows([1 as never]).tryMap(f));
    expect(rejected).toMatchObject([{ reason }]);
  });

  const recurse = (): number => recurse() + 1;
  test.each<[Parameters<Dataset<number>['tryMap']>[0], string]>([
    [(_, context) => context.parameter('day'), 'LISPING_E_PARAMETER'],
    [recurse, 'LISPING_E_JOB_THREW'],
    [() => undefined, 'LISPING_E_ROW'],
    [() => Promise.resolve(1), 'LISPING_E_ASYNC'],
  ])('an error that is not about the row fails the run: %#', (f, code) =>
    expect(separate(fromRows([1]).tryMap(f))).rejects.toMatchObject({ code }),
  );
});

test.each([
  [tryRead('t', jsonLines()), 'in file-0 at byte 2, and no output has it: Invalid JSON'],
  [read('t', lines()).tryMap((line) => BigInt(line)), 'no output has it: Cannot convert x'],
])('rejected rows that nothing uses are a warning: %#', async ({ rows }, message) => {
  const { summary } = await runInMemory(rows, { t: ['1\nx\ny\n'] });
  expect(summary.warnings).toMatchObject([{ count: 2, message: expect.stringContaining(message) }]);
});
