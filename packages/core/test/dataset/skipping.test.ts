// Skipping row groups, stripes and partitions in a task never changes the rows or the counters.
// FC_RUNS sets the number of random cases.
import { readFileSync } from 'node:fs';
import type { InputBytes, InputFormat, OutputFormat, TableFile } from '@lisping/core';
import { csv, hive, jsonLines, orc, parquet } from '@lisping/core/formats';
import { encodeDeletedRows } from '@lisping/core/formats/tables';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';
import { runOnTable } from './support/run-on-table.ts';

type Row = Record<string, unknown>;
type Step = (rows: Dataset<Row>, isInTask?: boolean) => Dataset<Row>;

const RUNS = caseCount(200, { quick: 12, ci: 65 });
const STORED = {
  id: 'int',
  n: 'int?',
  big: 'bigint',
  x: 'number',
  text: 'string',
  day: 'day',
  at: 'timestamp',
} as const;
const schema = { ...STORED, part: 'int' } as const;

const load = (name: string): Buffer =>
  readFileSync(new URL(`../../testdata/dataset/skipping/${name}`, import.meta.url));
const inPartitions = (...files: Uint8Array[]): InputBytes[] =>
  files.map((bytes, part) => ({ path: `t/part=${part}/file`, base: { directory: 't/' }, bytes }));

function write(format: OutputFormat<never>, rows: readonly Row[]): Buffer {
  const part = format.openOutput();
  const records = rows.map((row) => Buffer.from(part.format(row, undefined)));
  return Buffer.concat([Buffer.from(part.header), ...records, Buffer.from(part.footer?.() ?? '')]);
}

/** Returns three partitions of three rows each. */
function writePartitions(format: OutputFormat<never>): InputBytes[] {
  const createRow = (id: number): Row => {
    const day = `2024-10-0${id + 3}`;
    return {
      id,
      n: id === 1 ? null : 2,
      big: BigInt(id),
      x: id / 2,
      text: 'a',
      day,
      at: `${day}T00:00:00.000999Z`,
    };
  };
  return inPartitions(
    ...[-2, 0, 2].map((id) => write(format, [id, id + 1, id + 2].map(createRow))),
  );
}

function describeTableFile(types: Record<string, string>, part: string): TableFile {
  const columns = Object.entries(types).map(([name, type]) => ({
    name,
    type: type.replace('?', ''),
    isNullable: true,
    storedNames: [name],
  }));
  return { root: 't/', columns, constants: { part } };
}

const PLAIN = load('plain.parquet');
const deletedRows = encodeDeletedRows([0, 3, 4, 5, 6, 7, 23]);
const SOURCES = {
  pyarrow: [parquet({ schema }), inPartitions(PLAIN)],
  dates: [parquet({ schema: { ...schema, at: 'date' } }), inPartitions(PLAIN)],
  fewStatistics: [parquet({ schema }), inPartitions(load('few-statistics.parquet'))],
  int96: [parquet({ schema }), inPartitions(load('int96.parquet'))],
  oldCalendar: [parquet({ schema }), inPartitions(load('old-calendar.parquet'))],
  zone: [hive({ schema: { ...schema, at: 'datetime' } }), inPartitions(load('zone.parquet'))],
  deleted: [
    parquet({ schema }),
    [
      {
        path: 't/file',
        bytes: PLAIN,
        base: { table: { ...describeTableFile(schema, '0'), deletedRows } },
      },
    ],
  ],
  orc: [orc({ schema }), inPartitions(load('plain.orc'))],
  own: [parquet({ schema }), writePartitions(parquet({ schema: STORED }))],
  csv: [csv({ header: true, schema }), writePartitions(csv({ header: true, schema: STORED }))],
  json: [jsonLines({ schema }), writePartitions(jsonLines({ schema: STORED }))],
} satisfies Record<string, [InputFormat<Row>, InputBytes[]]>;
type Source = keyof typeof SOURCES;

/** Has another value in the tasks than when a run is planned. */
let changing = 0;

async function run(
  source: Source,
  steps: readonly Step[],
  options: { optimize: boolean; isRewrite?: boolean },
) {
  const [format, files]: [InputFormat<Row>, InputBytes[]] = SOURCES[source];
  const evaluate = (isInTask: boolean) =>
    steps.reduce((rows, step) => step(rows, isInTask), read('t', format)).select('id', 'part');
  changing = 100;
  const running = runInMemory(
    evaluate(false),
    { t: files },
    { ...options, inTasks: evaluate(true) },
  );
  changing = 1;
  const { parts, summary } = await running;
  const lines = Object.values(parts).join('').split('\n').sort();
  return {
    answer: { lines, inputRecords: summary.inputRecords },
    skipped: summary.skippedRecords ?? 0,
  };
}

/** Returns the filter that the statements in `body` return. They may use `isInTask`. */
function filterFrom(body: string): Step {
  // oxlint-disable-next-line no-implied-eval, no-new-func -- the analysis needs each filter's own source
  const create = new Function('isInTask', body) as (isInTask?: boolean) => (row: Row) => boolean;
  const step: Step = (rows, isInTask) => rows.filter(create(isInTask));
  return Object.assign(step, { toString: () => body });
}

/**
 * `condition` names a column as in `row.id`. `{5}` is a computed constant. With `differs`, it is 5
 * only in the tasks.
 */
function filterBy(condition: string, destructures = false, differs = false): Step {
  const columns = new Set(condition.match(/(?<=row\.)\w+/g));
  const text = destructures
    ? `({ ${[...columns].join()} }) => ${condition.replaceAll('row.', '')}`
    : `(row) => ${condition}`;
  let declarations = '';
  const f = text.replaceAll(/\{(\S+?)\}/g, (_, value: string, at: number) => {
    declarations += `const c${at} = isInTask || ${!differs} ? ${value} : 100; `;
    return `c${at}`;
  });
  return filterFrom(`${declarations}return ${f}`);
}

function joinWith(method: 'semiJoin' | 'antiJoin', column: string, keys: readonly number[]): Step {
  const other = fromRows(keys.map((key) => ({ key })));
  const step: Step = (rows) =>
    rows[method](other, column as never, 'key' as never, { broadcast: true });
  return Object.assign(step, { toString: () => `${method} on ${column} with ${keys.join()}` });
}

test.each<[Source, string, number]>([
  ['pyarrow', 'row.id === -2', 16],
  ['pyarrow', `row.big === ${2n ** 60n + 7n}n`, 20],
  ['pyarrow', "row.text === 'a' && row.id < -2 && row.x * 2 < 5", 20],
  ['pyarrow', "row.at > '2024-10-10T00:00:00.000998Z'", 16],
  ['pyarrow', 'row.id === {-2}', 16],
  ['pyarrow', `row.big === {${2n ** 60n + 7n}n}`, 20],
  ['pyarrow', 'row.id === {-2} || row.id === {[]}', 0],
  ['orc', "row.day === {'2024-10-05'}", 20],
  ['own', 'row.n === {null}', 6],
  ['pyarrow', 'row.x > 100', 0],
  ['pyarrow', '/^a/.test(row.text) && [-2, -1].includes(row.id)', 16],
  ['pyarrow', "row.text === 'a'", 12],
  ['pyarrow', `row.text === '${'b'.repeat(80)}'`, 12],
  ['pyarrow', "row.text.startsWith('\u{1F600}')", 16],
  ['pyarrow', "row.text.startsWith('\\uD83D')", 0],
  ['pyarrow', "row.text > '\\uFFFF'", 0],
  ['orc', "row.text === '\\uFFFF'", 12],
  ['pyarrow', "row.day.startsWith.call('z', 'z')", 0],
  ['pyarrow', 'row.id[Symbol.toPrimitive] === undefined', 0],
  ['fewStatistics', 'row.id > 100', 0],
  ['int96', "row.at > '2030'", 0],
  ['oldCalendar', "row.day > '2030'", 0],
  ['zone', "row.at >= '2024-10-12T05'", 20],
  ['deleted', 'row.id > 6', 14],
  ['orc', 'row.id === -3', 20],
  ['orc', "row.day === '2024-10-05'", 20],
  ['orc', "row.at >= '2024-10-11'", 16],
  ['own', 'row.n === null', 6],
])('in the source %s, %s skips %i rows', async (source, condition, expected) => {
  const steps = [filterBy(condition, true)];
  const { answer } = await run(source, steps, { optimize: false });
  expect(await run(source, steps, { optimize: true })).toEqual({ answer, skipped: expected });
});

test.each([
  [
    'shadows another',
    'const id = +100, get = () => id; { const id = 1 + 1; return (row) => row.id === id }',
    3,
  ],
  [
    'is assigned',
    'let id = +100; const set = () => (id = 2); return (row) => set() && row.id === id',
    0,
  ],
  [
    'is local',
    'const id = +100, get = () => id; return (row) => { const id = 1 + 1; return row.id === id }',
    3,
  ],
  ['differs in the tasks', 'const id = isInTask ? 2 : 100; return (row) => row.id === id', 0],
  [
    'differs in a helper',
    'const ids = [isInTask ? 2 : 100], has = (id) => ids.includes(id); return (row) => has(row.id)',
    0,
  ],
])('no row is lost if a computed variable %s', async (_, body, skipped) => {
  const steps = [filterFrom(body)];
  const { answer } = await run('own', steps, { optimize: false });
  expect(await run('own', steps, { optimize: true })).toEqual({ answer, skipped });
});

test('a task in another time zone does not skip by a time that the client has computed', async () => {
  const steps = [filterFrom('return (row) => row.id === new Date(0).getHours()')];
  vi.stubEnv('TZ', 'Asia/Tokyo');
  const running = run('own', steps, { optimize: true });
  vi.stubEnv('TZ', 'UTC');
  expect((await running).answer).toEqual((await run('own', steps, { optimize: false })).answer);
  vi.unstubAllEnvs();
});

test.each<[Source, number]>([
  ['own', 6],
  ['csv', 6],
  ['json', 6],
  ['orc', 24],
  ['zone', 24],
])(
  'in the source %s, a join skips the partitions that it cannot match',
  async (source, expected) => {
    const steps = [joinWith('semiJoin', 'part', [1])];
    const { answer } = await run(source, steps, { optimize: false });
    expect(await run(source, steps, { optimize: true })).toEqual({ answer, skipped: expected });
  },
);

test('a partition of type CHAR is judged with its padding', async () => {
  const table = describeTableFile({ id: 'int', part: 'char(2)' }, 'a');
  const rows = read('t', hive({ schema: { id: 'int', part: 'string' } }));
  const program = rows.filter(({ id, part }) => part === 'a ' && id === 8);
  const { parts } = await runInMemory(
    program,
    { t: [{ path: 't/file', bytes: PLAIN, base: { table } }] },
    { optimize: true },
  );
  expect(Object.values(parts).join('')).toBe('{"id":8,"part":"a "}\n');
});

test('a destructured filter skips directories', async () => {
  const rows = read('t', jsonLines({ schema: { part: 'int', n: 'int', paid: 'boolean' } }));
  const program = rows.filter(({ part, n, paid }) => part === 1 && n % 2 === 0 && paid);
  const table = { 'part=0/a': 'unread', 'part=1/a': '{"n":2,"paid":true}\n' };
  expect(await runOnTable(program, table, true)).toMatchObject({
    answer: { rows: ['{"part":1,"n":2,"paid":true}'] },
    skipped: ['part=0'],
  });
});

test('malformed records are counted in groups and partitions that a filter rejects', async () => {
  const strict = { ...schema, n: 'int' } as const;
  const count = async (program: unknown) =>
    (await runInMemory(program, { t: inPartitions(PLAIN) }, { optimize: true })).summary.counters;
  const filter = filterBy('row.part === 7 && row.id > 100');
  const lenient = read('t', parquet({ schema: strict, malformed: 'skip' }));
  expect(await count(filter(lenient))).toMatchObject({ 'lisping.malformed_records': 5 });
  const { rows, rejected } = tryRead('t', parquet({ schema: strict }));
  expect(await count(outputs({ rows: filter(rows), rejected }))).toMatchObject({
    'lisping.rejected_records': 5,
  });
});

const small = fc.integer({ min: -5, max: 9 });
const time = fc
  .tuple(fc.constantFrom(20_000, -200_009), small)
  .map(([first, step]) => (first + step) * 86_400_000);
const day = time.map((milliseconds) => new Date(milliseconds).toISOString().slice(0, 10));
const clock = fc.constantFrom(
  '',
  'T00:00:00.000998Z',
  'T00:00:00.000999Z',
  'T05',
  'T09:00:00.000999',
);
const OPERANDS: Record<string, fc.Arbitrary<string | number>> = {
  'row.id': fc.oneof(small, small, fc.constantFrom('row.n', "'1'", '1n', '0.5')),
  'row.id % 2': fc.nat(1),
  'row.n': fc.oneof(fc.nat(4), fc.constant('null')),
  'row.big': small.map((step) => `${BigInt(step) + (step < 4 ? 0n : 2n ** 60n)}n`),
  'row.x': small,
  'row.text': fc.constantFrom("''", "'a'", "'\uFFFF'", "'\u{1F600}'", `'${'b'.repeat(80)}'`),
  'row.day': day.map((text) => `'${text}'`),
  'row.at': fc.oneof(
    time,
    fc.tuple(day, clock).map((texts) => `'${texts.join('')}'`),
  ),
  'row.part': fc.nat(2),
};
const operator = fc.constantFrom('===', '===', '!==', '==', '<', '<=', '>', '>=');
const maybeComputed = (operand: fc.Arbitrary<string | number>) =>
  fc.oneof(
    operand,
    operand.filter((text) => text !== 'row.n').map((text) => `{${text}}`),
  );
const comparison = fc.oneof(
  ...Object.entries(OPERANDS).map(([left, right]) =>
    fc.tuple(operator, maybeComputed(right)).map((rest) => `${left} ${rest.join(' ')}`),
  ),
  fc.constantFrom(
    'row.id',
    'row.n',
    'row.x',
    'row.text',
    "row.day.startsWith('2024-10-0')",
    '(row.id += 3)',
  ),
);
const term = fc.oneof(
  comparison,
  comparison,
  comparison.map((text) => `!(${text})`),
);
const combine = (side: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof(
    side,
    fc.tuple(side, fc.constantFrom('&&', '||'), side).map((texts) => `(${texts.join(' ')})`),
  );
/**
 * A lone test of a time meets the bounds of adjusted values far more often than a random condition
 * does.
 */
const timeCondition = fc
  .tuple(fc.constantFrom('row.day', 'row.at'), operator, day, clock)
  .map(([column, sign, ...texts]) => `${column} ${sign} '${texts.join('')}'`);
const anyStep = fc.oneof(
  { weight: 2, arbitrary: small.map((id) => filterBy(`row.id === {${id}}`, false, true)) },
  { weight: 4, arbitrary: timeCondition.map((condition) => filterBy(condition)) },
  {
    weight: 8,
    arbitrary: fc
      .tuple(combine(combine(term)), fc.boolean(), fc.boolean())
      .map((choice) => filterBy(...choice)),
  },
  {
    weight: 2,
    arbitrary: fc
      .tuple(
        fc.constantFrom('semiJoin', 'antiJoin'),
        fc.constantFrom('part', 'id'),
        fc.array(fc.nat(3), { maxLength: 2 }),
      )
      .map((choice) => joinWith(...choice)),
  },
  fc.constant<Step>((rows) => rows.filter((row) => row['id'] === changing)),
  fc.constant<Step>((rows) => rows.map((row) => ({ ...row, id: row['n'], n: row['id'] }))),
);

test(
  'random filters and joins give the same rows as without the optimizer',
  { timeout: 300_000 + 200 * RUNS },
  async () => {
    let skippingRuns = 0;
    const property = fc.asyncProperty(
      fc.constantFrom(...(Object.keys(SOURCES) as Source[])),
      fc.array(anyStep, { minLength: 1, maxLength: 2 }),
      fc.boolean(),
      async (source, steps, isUpdate) => {
        const isRewrite = isUpdate && source !== 'dates'; // an update refuses to round microseconds
        const { answer, skipped } = await run(source, steps, { optimize: true, isRewrite });
        expect(answer).toEqual((await run(source, steps, { optimize: false, isRewrite })).answer);
        if (skipped > 0) skippingRuns++;
      },
    );
    await fc.assert(property, { numRuns: RUNS });
    expect(skippingRuns).toBeGreaterThan((RUNS - 50) / 20);
  },
);
