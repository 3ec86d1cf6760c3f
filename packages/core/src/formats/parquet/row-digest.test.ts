import { expect, test } from 'vitest';
import { columnsOf, type Schema } from '../schema/schema.ts';
import { readStatistics } from '../tables/statistics.ts';
import { addDigests } from './row-digest.ts';
import { PARQUET_WRITER_DIALECT } from './writer-dialect.ts';
import { parquetOutput } from './writer.ts';

const SCHEMA = {
  id: 'int',
  name: 'string?',
  note: 'string?',
  isPaid: 'boolean',
  tags: [['string?']],
} as const;
const A = { id: 1, name: 'Annika', note: null, isPaid: true, tags: [['a', 'b'], []] };
const B = { id: 2, name: 'Bo', note: null, isPaid: false, tags: [] };

/** Writes a file with these row groups, and returns the digest in its footer. */
function digestOf(groups: readonly (readonly object[])[], schema: Schema = SCHEMA): bigint {
  const output = { columns: columnsOf('parquet', { schema })!, inPath: [] };
  const part = parquetOutput(output, { ...PARQUET_WRITER_DIALECT, digestsRows: true }).openOutput();
  const chunks = groups.map((rows) => {
    for (const row of rows) part.format(row, undefined);
    return part.buffer!.flush();
  });
  const file = Buffer.concat([...chunks, part.footer!()].map((chunk) => Buffer.from(chunk)));
  const reader = readStatistics(file.length);
  let step = reader.next();
  while (!step.done) step = reader.next(file.subarray(step.value.start));
  return step.value.rowDigest!;
}

test('the digest is the one that tables have stored', () => {
  expect(digestOf([[A, B]])).toBe(10_592_111_380_807_657_686n);
});

test('the order of the rows, their row groups and their files do not count', () => {
  const whole = digestOf([[A, B, B]]);
  expect(digestOf([[B], [B, A]])).toBe(whole);
  expect(addDigests(digestOf([[B]]), digestOf([[A, B]]))).toBe(whole);
});

test('the order of the columns, their nullability and a column of nulls do not count', () => {
  const { note: _, ...row } = A;
  const schema = { tags: SCHEMA.tags, isPaid: 'boolean', name: 'string', id: 'int?' } as const;
  expect(digestOf([[row]], schema)).toBe(digestOf([[A]]));
});

test('each value counts, with its row, its column and its place in a list', () => {
  const others = [
    { id: 2 ** 32 + 1 },
    { name: 'Annikb' },
    { name: '' },
    { name: null },
    { name: null, note: A.name },
    { isPaid: false },
    { tags: [['b', 'a'], []] },
    { tags: [['a'], ['b'], []] },
    { tags: [['a', 'b'], [null]] },
    { tags: [['a', 'b']] },
  ].map((change) => [{ ...A, ...change }, B]);
  const swapped = [
    { ...A, id: B.id },
    { ...B, id: A.id },
  ];
  const files = [[A, B], [A], [A, B, B], [A, B, B, B], swapped, ...others];
  expect(new Set(files.map((rows) => digestOf([rows]))).size).toBe(files.length);
});
