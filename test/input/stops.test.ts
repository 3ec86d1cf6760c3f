// The stops that guard a run's input and its rejected rows, and the right programs beside each.
import { existsSync, readFileSync, utimesSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import {
  check,
  csv,
  hive,
  job,
  jsonLines,
  outputs,
  parquet,
  read,
  run,
  sideFile,
  simulate,
  tryRead,
  type ErrorReport,
  type RunOptions,
  type WarningCode,
} from 'lisping';
import { describe, expect, test } from 'vitest';
import { createInput, type Files } from '../support/input-files.ts';

type Program = Parameters<typeof run>[0];
type Options = Omit<RunOptions, 'output'>;

const schema = { id: 'int' } as const;
const format = csv({ header: true, schema, quotedNewlines: false });
const ids = read('t', format);
const [GOOD, BAD] = ['id\n1\n2\n', 'id\nx\ny\n'];

/** Returns the name of the stop that has failed the run, or null if the run has succeeded. */
async function findStop(program: Program, options: Options = {}): Promise<string | null> {
  const error = await run(program, { input: 'in', ...options, output: 'out' }).then(
    () => null,
    (thrown: ErrorReport) => thrown,
  );
  expect(existsSync('out')).toBe(error === null);
  if (error === null) return null;
  expect(error).toMatchObject({ code: 'LISPING_E_STOPPED' });
  return /--allow LISPING_W_(\S+)`\.$/.exec(error.hint)?.[1] ?? error.hint;
}

/** Checks a run's stop, and that `allow` lifts it. */
async function expectStop(stop: string | null, program: Program, options: Options = {}) {
  expect(await findStop(program, options)).toBe(stop);
  const allow = [...(options.allow ?? []), `LISPING_W_${stop}` as WarningCode];
  if (stop !== null) expect(await findStop(program, { ...options, allow })).toBe(null);
}

const dayTwo = read('t', csv({ header: true, schema: { ...schema, day: 'int' } })).filter(
  (row) => row.day === 2,
);

// prettier-ignore
test.each<[string, string | null, Files, string, Program?]>([
  ['a directory without files', 'EMPTY_INPUT.default:t', { _STARTED: '' }, 'in'],
  ['one of two paths without files', 'EMPTY_INPUT.default:t', { 'a/f': GOOD, 'b/': '' }, 'in/a,in/b'],
  ['a pattern of empty directories', 'EMPTY_INPUT.default:t', { 'a/': '', 'b/': '' }, 'in/*'],
  ["only a desktop's file", 'EMPTY_INPUT.default:t', { 'desktop.ini': 'x' }, 'in'],
  ['an empty partition of a complete table', 'EMPTY_INPUT.default:t', { _SUCCESS: '', 'day=1/': '' }, 'in/day=1'],
  ['a complete directory without files', null, { _SUCCESS: '' }, 'in'],
  ['complete partitions without files', null, { 'day=1/_SUCCESS': '' }, 'in'],
  ['an empty member of a complete output', null, { 'bad/': '', _SUCCESS: '' }, 'in/bad'],
  ['a pattern with one empty directory', null, { 'a/f': GOOD, 'b/': '' }, 'in/*'],
  ['a late partition', 'INPUT_SKIPPED.default:t', { 'day=1/f': GOOD }, 'in', dayTwo],
  ['an unfinished partition', 'INPUT_SKIPPED.default:t', { 'day=1/f': GOOD, 'day=2/_temporary/f': GOOD }, 'in', dayTwo],
  ['a late partition beside an empty month', 'INPUT_SKIPPED.default:t', { 'm=1/day=1/f': GOOD, 'm=2/': '' }, 'in', dayTwo],
  ['an empty partition', null, { 'day=1/f': GOOD, 'day=2/': '' }, 'in', dayTwo],
  ['a complete partition without files', null, { 'day=1/f': GOOD, 'day=2/_SUCCESS': '' }, 'in', dayTwo],
  ['one path whose partitions are skipped', null, { 'a/day=1/f': GOOD, 'b/day=2/f': GOOD }, 'in/a,in/b', dayTwo],
  ['a download', 'TEMPORARY_FILE:t', { a: GOOD, 'b.csv.crdownload': GOOD }, 'in'],
  ['a temporary file in a pattern', 'TEMPORARY_FILE:t', { a: GOOD, 'b.TMP': GOOD }, 'in/*'],
  ['a temporary file in a directory of that name', 'TEMPORARY_FILE:t', { 'part/b.part': GOOD }, 'in/part'],
  ['a temporary file in a skipped partition', null, { 'day=1/f.tmp': GOOD, 'day=2/f': GOOD }, 'in', dayTwo],
  ['a directory of two tables', 'MIXED_INPUT.default:t', { 't.csv': GOOD, 'u.csv': GOOD }, 'in'],
  ['a pattern that selects both', null, { 't.csv': GOOD, 'u.csv': GOOD }, 'in/*.csv'],
  ['a file of its name in a partition', null, { 'day=1/t.csv': GOOD, 'day=1/u.csv': GOOD }, 'in'],
  ["Hive's text that does not fit", 'INVALID_FIELD.default:t', { a: '3000000000\n' }, 'in', read('t', hive({ schema: { id: 'int32?' } }))],
])('%s stops with %s', async (_, stop, files, input, program = ids) => {
  createInput(files);
  await expectStop(stop, program, { input });
});

test('the marker beside a directory counts only if it is not the older of the two', async () => {
  createInput({ _SUCCESS: '', 'today/': '' });
  utimesSync('in/_SUCCESS', 0, 0);
  expect(await findStop(ids, { input: 'in/today' })).toBe('EMPTY_INPUT.default:t');
});

describe('an input of 0 bytes beside others', () => {
  const [a, b] = [read('a', format), read('b', format)];
  const rejecting = tryRead('t', format);

  // prettier-ignore
  test.each<[string, string | null, Program, Files?]>([
    ['the right side of a join', 'EMPTY_INPUT.default:t', a.antiJoin(ids, 'id', 'id').union(b)],
    ['the left side of a join', 'EMPTY_INPUT.default:t', ids.semiJoin(a, 'id', 'id').union(b)],
    ['a union on the right side', 'EMPTY_INPUT.default:t', a.antiJoin(b.union(ids).distinct(), 'id', 'id')],
    ['a member of its own', 'EMPTY_INPUT.default:t', outputs({ ids, others: a.union(b) })],
    ['both a union and a join', 'EMPTY_INPUT.default:t', a.union(ids).union(b.antiJoin(ids, 'id', 'id'))],
    ['the rows that a delete keeps', 'EMPTY_INPUT.default:t', a.deleteMatching(b.antiJoin(ids, 'id', 'id'), 'id', 'id')],
    ['an empty gzip file', 'EMPTY_INPUT.default:t', a.union(b).antiJoin(ids, 'id', 'id'), { 't/f.gz': gzipSync('') }],
    ['a union', null, a.union(ids.distinct()).semiJoin(b, 'id', 'id')],
    ['a union, after a join with itself', null, ids.semiJoin(ids, 'id', 'id').union(a).union(b)],
    ['a union, and its rejected rows', null, outputs({ all: rejecting.rows.union(a).union(b), bad: rejecting.rejected })],
    ['the changes of a merge', null, a.merge(ids.semiJoin(b, 'id', 'id'), 'id', 'id')],
    ['the changes of a delete', null, a.union(b).deleteMatching(ids, 'id', 'id')],
    ['the new rows of a table', null, a.union(ids.antiJoin(a, 'id', 'id')).union(b)],
    ['a header', null, a.union(b).antiJoin(ids, 'id', 'id'), { 't/f': 'id\n' }],
    ['a complete export', null, a.union(b).antiJoin(ids, 'id', 'id'), { 't/f': '', 't/_SUCCESS': '' }],
    ['a partition of a complete export', null, a.union(b).antiJoin(ids, 'id', 'id'), { 't/d=1/f': '', 't/_SUCCESS': '' }],
  ])('as %s stops with %s', async (_, stop, program, files = { 't/f': '', 't/g': '' }) => {
    createInput({ a: GOOD, b: GOOD, ...files });
    const allow = ['LISPING_W_EMPTY_INPUT.file'] as const;
    await expectStop(stop, program, { input: { a: 'in/a', b: 'in/b', t: 'in/t' }, allow });
  });
});

test('the marker of an earlier export does not vouch for a new file of 0 bytes', async () => {
  createInput({ a: GOOD, 't/_SUCCESS': '', 't/day=2/f': '' });
  utimesSync('in/t/_SUCCESS', 0, 0);
  const input = { a: 'in/a', t: 'in/t' };
  expect(await findStop(read('a', format).antiJoin(ids, 'id', 'id'), { input })).toBe(
    'EMPTY_INPUT.file:t',
  );
});

test.each([
  ['EMPTY_INPUT', '', '.file'],
  ['MISSING_COLUMN.schema', 'id\n1\n', ''],
])('%s can be allowed for one input', async (code, content, variant) => {
  createInput({ a: content, b: content });
  const noted = csv({ header: true, schema: { ...schema, note: 'string?' } });
  const program = read('a', noted).join(read('b', noted), 'id', 'id');
  const allowing = (...names: string[]): Options => ({
    input: { a: 'in/a', b: 'in/b' },
    allow: names.map((name) => `LISPING_W_${code}:${name}` as WarningCode),
  });
  expect(await findStop(program, allowing('a'))).toBe(`${code}${variant}:b`);
  expect(await findStop(program, allowing('a', 'b'))).toBe(null);
});

describe('a second filter that finds no partition', () => {
  const days = read(
    't',
    csv({ header: true, schema: { ...schema, dt: 'string', kind: 'string' } }),
  );
  const first = days.filter(({ dt }) => dt === '2026-03-01');
  const late = '2026-03-03';

  // prettier-ignore
  test.each<[string, string | null, typeof days]>([
    ['for a day', 'INPUT_SKIPPED.default:t', days.filter((row) => row.dt === late)],
    ['for one of some days', 'INPUT_SKIPPED.default:t', days.filter((row) => row.kind === 'a' && new Set([late]).has(row.dt))],
    ['for a day that is being written', 'INPUT_SKIPPED.default:t', days.filter((row) => row.dt === '2026-03-02')],
    ['for a day, beside a use without a filter', 'INPUT_SKIPPED.default:t', days.semiJoin(days.filter((row) => row.dt === late), 'id', 'id')],
    ['for a day, after another column', 'INPUT_SKIPPED.default:t', days.filter((row) => row.id > 0 && row.dt === late)],
    ['for rows without a day', null, days.filter((row) => (row.dt as string | null) === null)],
    ['for an empty day', null, days.filter((row) => row.dt === '2026-02-28')],
    ['for some days, of which one exists', null, days.filter((row) => [late, '2026-03-01'].includes(row.dt))],
    ['for later days', null, days.filter((row) => typeof row.dt === 'string' && row.dt >= late)],
    ['for a range of days', null, days.filter((row) => row.dt >= late && row.dt < '2027')],
    ['for another column', null, days.filter((row) => row.kind === 'b')],
    ['for another column of a day', null, first.filter((row) => row.kind === 'b')],
    ['that a setting turns off', null, days.filter((row) => late === String(0) && row.dt === late)],
  ])('%s stops with %s', async (_, stop, second) => {
    createInput({
      'dt=2026-02-28/_SUCCESS': '',
      'dt=2026-03-01/kind=a/f': GOOD,
      'dt=2026-03-02/_temporary/f': GOOD,
    });
    await expectStop(stop, first.antiJoin(second, 'id', 'id'));
  });
});

describe('rejected rows', () => {
  const tried = (maxRejected?: number) =>
    tryRead('t', format, maxRejected === undefined ? {} : { maxRejected });
  const both = outputs({ ...tried() });
  const skipping = csv({ header: true, schema, malformed: 'skip' });
  const skippingJob = job({ input: skipping, map: ({ id }, emit) => emit(String(id)) });
  const failing = (options = {}) =>
    ids.tryMap((): number => {
      throw new Error('no');
    }, options);
  const texts = read('t', csv({ header: true, schema: { id: 'string' }, quotedNewlines: false }));
  const parsing = (rows = texts, options = {}) => rows.tryMap(({ id }) => BigInt(id), options);
  const parsed = outputs({ ...parsing() });
  const withoutOnes = outputs({ ...parsing(texts.filter(({ id }) => id !== '1')) });
  const repaired = outputs({ ...tried().rejected.tryMap(({ text }) => BigInt(text)) });
  const MOSTLY_BAD = `${BAD}z\n3\n`;

  // prettier-ignore
  const CASES: [string, string | null, Program, Files][] = [
    ['in no output', 'REJECTED_UNUSED:t', tried().rows, { a: `${GOOD}x\n` }],
    ['within a limit', null, tried(0.5).rows, { a: `${GOOD}x\n` }],
    ['of a whole input', 'ALL_REJECTED.default:t', both, { a: 'id\nx\n' }],
    ['of a whole input, by tryMap', 'ALL_REJECTED.default:t', outputs({ ...failing() }), { a: GOOD }],
    ['of a whole input, which is skipped', 'ALL_REJECTED.default', skippingJob, { a: 'id\nx\n', b: 'id\n' }],
    ['of a whole file', 'ALL_REJECTED.default:t', both, { a: GOOD, b: BAD }],
    ['of a whole file, within a limit', 'ALL_REJECTED.default:t', tried(0.5).rows, { a: GOOD, 'b.gz': gzipSync(BAD) }],
    ['of a whole file, which is skipped', 'ALL_REJECTED.default:t', read('t', skipping), { a: GOOD, b: BAD }],
    ['of a whole file, with a limit of 1', null, tried(1).rows, { a: GOOD, b: BAD }],
    ['of a whole input, with a limit of 1', null, failing({ maxRejected: 1 }).rows, { a: GOOD }],
    ['of a whole file, by tryMap', 'ALL_REJECTED.default:t', parsed, { a: GOOD, b: BAD }],
    ['of a whole file, by tryMap after a filter', 'ALL_REJECTED.default:t', withoutOnes, { a: GOOD, b: `${BAD}1\n1\n1\n` }],
    ['of a whole file, by tryMap with a limit of 1', null, parsing(texts, { maxRejected: 1 }).rows, { a: GOOD, b: BAD }],
    ['of a file of one record, by tryMap', null, parsed, { a: GOOD, b: 'id\nx\n' }],
    ['of all but the last record, by tryMap', null, parsed, { a: MOSTLY_BAD }],
    ['of tryRead, which tryMap cannot repair', null, repaired, { a: 'id\n1\n0x1\n', b: MOSTLY_BAD }],
    ['that are the only result', null, tried().rejected, { a: BAD }],
    ['that are the only result, within a limit', null, tried(0.5).rejected, { a: GOOD, b: BAD }],
    ['of a file of one record, beside an empty one', null, both, { a: GOOD, b: 'id\nx\n', c: 'id\n' }],
    ['of all but the last record', null, both, { a: MOSTLY_BAD }],
    ['of all but the last record, which are skipped', null, skippingJob, { a: MOSTLY_BAD }],
  ];

  test.each(CASES)('%s stop with %s', async (_, stop, program, files) => {
    createInput(files);
    await expectStop(stop, program);
  });

  test.each(CASES)('%s stop with %s in small splits too', async (_, stop, program, files) => {
    createInput(files);
    expect(await findStop(program, { splitBytes: 3 })).toBe(stop);
  });

  test('of a whole file stop a tryMap that uses a parameter and a side file', async () => {
    createInput({ 't/a': GOOD, 't/b': BAD, prefix: '0x' });
    const prefix = sideFile('prefix', (bytes) => Buffer.from(bytes).toString());
    const { rows, rejected } = texts.tryMap(({ id }, context) =>
      BigInt(prefix.get(context) + id + context.parameter('suffix')),
    );
    const options = { input: 'in/t', files: { prefix: 'in/prefix' }, parameters: { suffix: '0' } };
    await expectStop('ALL_REJECTED.default:t', outputs({ rows, rejected }), options);
  });

  test('of a whole file are explained, since no output will have their reasons', async () => {
    createInput({ a: GOOD, b: BAD });
    await expect(run(both, { input: 'in', output: 'out' })).rejects.toThrow(
      /^Every record of in.b is malformed or rejected, 2 records in all\. The first: .*"x".* at byte 3/,
    );
  });

  test('do not fail a check or a simulation, which publish nothing', async () => {
    createInput({ a: GOOD, b: BAD });
    const options = { input: 'in', seed: 1 };
    for (const result of [
      await check(tried().rows, options),
      await simulate(tried().rows, { ...options, replicas: 3 }),
    ])
      expect(result).toMatchObject({
        verdict: 'passed',
        warnings: expect.arrayContaining([
          expect.objectContaining({ code: 'LISPING_W_REJECTED_UNUSED', severity: 'stop' }),
        ]),
      });
  });
});

describe('an update of a file whose directory overrides a column', () => {
  const typed = { id: 'int', month: 'int' } as const;
  const update = (stored: typeof format) =>
    read('t', stored).write(stored, { partitionBy: ['month'] } as never);
  const options = { input: 'in', output: 'in', update: true };
  const asCsv = csv({ header: true, schema: typed });
  const asJson = jsonLines({ schema: typed });

  // prettier-ignore
  test.each([
    ['another value', true, asCsv, 'id,month\n1,2\n'],
    ['a value of another type', true, asCsv, 'id,month\n1,March\n'],
    ['the same value', false, asCsv, 'id,month\n1,3\n'],
    ['no value', false, asCsv, 'id,month\n1,\n'],
    ['another value in JSON', true, asJson, '{"id":1,"month":2}\n'],
    ['the same value or none in JSON', false, asJson, '{"id":1,"month":3}\n{"id":2}\n{"id":3,"month":null}\n'],
    ['another value without a schema', true, jsonLines(), '{"id":1,"month":2}\n'],
    ['the same value without a schema', false, jsonLines(), '{"id":1,"month":3}\n'],
  ])('with %s stops: %s', async (_, stops, stored, text) => {
    createInput({ 'month=03/a': text });
    const program = update(stored as typeof format);
    if (stops) {
      await expect(run(program, options)).rejects.toThrow('LISPING_W_COLUMN_OVERRIDDEN');
      expect(readFileSync('in/month=03/a', 'utf8')).toBe(text);
    }
    const allow: WarningCode[] = stops ? ['LISPING_W_COLUMN_OVERRIDDEN'] : [];
    const { parts } = await run(program, { ...options, allow });
    expect(parts).toMatchObject([{ name: expect.stringMatching(/^month=0?3\//) }]);
  });

  test.each([
    ['int', '2', true],
    ['int', '3', false],
    ['string', '03', false],
    ['string', 'March', true],
  ] as const)('in Parquet, with the %s %s stops: %s', async (type, value, stops) => {
    createInput({ a: `id,month\n1,${value}\n` });
    const own = { id: 'int', month: type } as const;
    const copy = read('t', csv({ header: true, schema: own })).write(parquet({ schema: own }));
    const { parts } = await run(copy, { input: 'in', output: 'out' });
    createInput({ 'month=3/a.parquet': readFileSync(`out/${parts[0]!.name}`) });
    const running = run(update(parquet({ schema: typed }) as never), options);
    if (stops) await expect(running).rejects.toThrow('LISPING_W_COLUMN_OVERRIDDEN');
    else expect((await running).warnings).toEqual([]);
  });
});
