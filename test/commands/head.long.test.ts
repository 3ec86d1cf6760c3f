// `lisping head` as a command, mostly for a job file. head.test.ts calls its handler for each
// format.
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'numbers/a.csv': 'n\n3\n1\n',
  'numbers/b.csv': 'n\n4\n2\n',
  'broken/a.csv': 'n\n3\n1\n',
  'broken/b.csv': 'n\n4\nnot a number\n',
  'unit.txt': 'kg',
  'large.csv.gz': Buffer.concat([
    gzipSync(`n\n1\n${`${'x'.repeat(999)}\n`.repeat(5000)}`, { level: 0 }),
    Buffer.from('corrupt'),
  ]),
  'sales.avro': readFileSync(
    new URL('../../packages/core/testdata/formats/avro/sales-snappy.avro', import.meta.url),
  ),
  'steps.ts': `import { csv, desc, outputs, parquet, read } from 'lisping';
export const numbers = read('numbers', csv({ header: true, schema: { n: 'int' } }));
export const sorted = numbers.sortBy(desc('n'));
export const tried = numbers.tryMap(({ n }) => n).rows.cache();
export const total = (rows) => rows.aggregate((a) => ({ total: a.sum('n') }));
export default outputs({
  total: total(numbers),
  odd: numbers.filter(({ n }) => n % 2 === 1).write(parquet({ schema: { n: 'int' } })),
});`,
  'units.ts': `import { decimal, sideFile } from 'lisping';
import { numbers } from './steps.ts';
const unit = sideFile('unit', (bytes) => new TextDecoder().decode(bytes));
export const pair = numbers.tryMap(({ n }) => n);
export const unique = (rows) => rows.distinct();
export const step = (rows) => rows;
export const weights = ({ parameter }) =>
  numbers.map(({ n }, context) => [decimal(parameter('each')).times(n), unit.get(context)]);`,
  'count/job.ts': `import { job, sum } from 'lisping';
export default job({
  reduces: 2,
  map: (line, emit) => emit(line, 1),
  reduce: (line, ones, emit) => emit(line, sum(ones)),
  final() { throw new Error('final() got only some results'); },
});`,
});

const head = (flags: string) => sandbox.lisping('head', ...flags.split(' '));
const json = async (flags: string) => parseJson(await head(`${flags} --json`));

test('shows each member of outputs(), and leaves no files', async () => {
  const temporary = sandbox.file('tmp');
  mkdirSync(temporary);
  const { stdout } = await sandbox.startWithEnv(
    { TMPDIR: temporary },
    ...'head steps.ts --input numbers -n 1'.split(' '),
  ).result;
  expect(stdout).toBe('lisping head  steps.ts\n\ntotal\ntotal\n10\n\nodd\nn\n3\n');
  expect(readdirSync(temporary)).toEqual([]);
});

// prettier-ignore
test.for<[string, string, unknown[]]>([
  ['stops at the last row that it shows', 'steps.ts --export numbers --input broken -n 3', [{ n: 3 }, { n: 1 }, { n: 4 }]],
  ['does not fill a cache', 'steps.ts --export tried --input broken -n 1', [{ value: 3 }]],
  ['runs only the chosen member', 'steps.ts --export odd --input broken -n 2', [{ n: 3 }, { n: 1 }]],
  ['prefers a member to a step of its name', 'steps.ts --export total --input numbers', [{ total: 10 }]],
  ['shows the first rows of a sort', 'steps.ts --export sorted --input numbers -n 2', [{ n: 4 }, { n: 3 }]],
  ['takes parameters and side files', 'units.ts --export weights --input numbers -n 1 --param each=0.5 --file unit=unit.txt', [{ value: ['1.5', 'kg'] }]],
  ['shows the pairs of a job across its parts', 'count --input numbers -n 3', [{ key: '1', value: 1 }, { key: '3', value: 1 }, { key: '2', value: 1 }]],
])('%s', async ([, flags, rows]) => {
  expect((await json(flags))['rows']).toEqual(rows);
});

test('fails on a row that it cannot read', async () => {
  const { error } = await json('steps.ts --export numbers --input broken');
  expect(JSON.stringify(error)).toContain('not a number');
});

// prettier-ignore
test.for([
  ['steps.ts --export even --input numbers', 'with one of: default, numbers, sorted, tried, total, odd.'],
  ['units.ts --input numbers', 'units.ts has no default export'],
  ['units.ts --export pair --input numbers', 'export const { rows, rejected } = pair'],
  ['units.ts --export step --input numbers', 'of units.ts does not return a dataset'],
  ['units.ts --export unique --input numbers', 'export const shown = unique(rows)'],
  ['steps.ts', 'is not bound'],
  ['numbers/a.csv --export numbers', 'Job file must end in'],
] as const)('%s fails', async ([flags, text]) => {
  expect(JSON.stringify((await json(flags))['error'])).toContain(text);
});

test('prints N rows as a table', async () => {
  const { stdout } = await sandbox.lisping('head', 'sales.avro', '-n', '2');
  expect(stdout.split('\n').slice(2, 6)).toEqual([
    'id                shop  day         tags',
    '9007199254740992  null  2026-03-01  [0,-1]',
    String.raw`9007199254740993  é\n1  2026-03-02  [1,-2]`,
    '',
  ]);
});

test('reads only the start of a file', async () => {
  expect((await json('large.csv.gz -n1'))['rows']).toEqual([{ n: '1' }]);
});
