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
  return /--allow LISPING_W_(\w+)`\.$/.exec(error.hint)?.[1] ?? error.hint;
}

/** Checks a run's stop, and that `allow` lifts it. */
async function expectStop(stop: string | null, program: Program, options: Options = {}) {
  expect(await findStop(program, options)).toBe(stop);
  const allow = [`LISPING_W_${stop}` as WarningCode];
  if (stop !== null) expect(await findStop(program, { ...options, allow })).toBe(null);
}

const dayTwo = read('t', csv({ header: true, schema: { ...schema, day: 'int' } })).filter(
  (row) => row.day === 2,
);

// prettier-ignore
test.each<[string, string | null, Files, string, Program?]>([
  ['a directory without files', 'EMPTY_INPUT', { _STARTED: '' }, 'in'],
  ['one of two paths without files', 'EMPTY_INPUT', { 'a/f': GOOD, 'b/': '' }, 'in/a,in/b'],
  ['a pattern of empty directories', 'EMPTY_INPUT', { 'a/': '', 'b/': '' }, 'in/*'],
  ["only a desktop's file", 'EMPTY_INPUT', { 'desktop.ini': 'x' }, 'in'],
  ['an empty partition of a complete table', 'EMPTY_INPUT', { _SUCCESS: '', 'day=1/': '' }, 'in/day=1'],
  ['a complete directory without files', null, { _SUCCESS: '' }, 'in'],
  ['complete partitions without files', null, { 'day=1/_SUCCESS': '' }, 'in'],
  ['an empty member of a complete output', null, { 'bad/': '', _SUCCESS: '' }, 'in/bad'],
  ['a pattern with one empty directory', null, { 'a/f': GOOD, 'b/': '' }, 'in/*'],
  ['a late partition', 'INPUT_SKIPPED', { 'day=1/f': GOOD }, 'in', dayTwo],
  ['an unfinished partition', 'INPUT_SKIPPED', { 'day=1/f': GOOD, 'day=2/_temporary/f': GOOD }, 'in', dayTwo],
  ['a late partition beside an empty month', 'INPUT_SKIPPED', { 'm=1/day=1/f': GOOD, 'm=2/': '' }, 'in', dayTwo],
  ['an empty partition', null, { 'day=1/f': GOOD, 'day=2/': '' }, 'in', dayTwo],
  ['a complete partition without files', null, { 'day=1/f': GOOD, 'day=2/_SUCCESS': '' }, 'in', dayTwo],
  ['one path whose partitions are skipped', null, { 'a/day=1/f': GOOD, 'b/day=2/f': GOOD }, 'in/a,in/b', dayTwo],
  ['a download', 'TEMPORARY_FILE', { a: GOOD, 'b.csv.crdownload': GOOD }, 'in'],
  ['a temporary file in a pattern', 'TEMPORARY_FILE', { a: GOOD, 'b.TMP': GOOD }, 'in/*'],
  ['a temporary file in a directory of that name', 'TEMPORARY_FILE', { 'part/b.part': GOOD }, 'in/part'],
  ['a temporary file in a skipped partition', null, { 'day=1/f.tmp': GOOD, 'day=2/f': GOOD }, 'in', dayTwo],
  ['a directory of two tables', 'MIXED_INPUT', { 't.csv': GOOD, 'u.csv': GOOD }, 'in'],
  ['a pattern that selects both', null, { 't.csv': GOOD, 'u.csv': GOOD }, 'in/*.csv'],
  ['a file of its name in a partition', null, { 'day=1/t.csv': GOOD, 'day=1/u.csv': GOOD }, 'in'],
  ["Hive's text that does not fit", 'INVALID_FIELD', { a: '3000000000\n' }, 'in', read('t', hive({ schema: { id: 'int32?' } }))],
])('%s stops with %s', async (_, stop, files, input, program = ids) => {
  createInput(files);
  await expectStop(stop, program, { input });
});

test('the marker beside a directory counts only if it is not the older of the two', async () => {
  createInput({ _SUCCESS: '', 'today/': '' });
  utimesSync('in/_SUCCESS', 0, 0);
  expect(await findStop(ids, { input: 'in/today' })).toBe('EMPTY_INPUT');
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
  const MOSTLY_BAD = `${BAD}z\n3\n`;

  // prettier-ignore
  const CASES: [string, string | null, Program, Files][] = [
    ['in no output', 'REJECTED_UNUSED', tried().rows, { a: `${GOOD}x\n` }],
    ['within a limit', null, tried(0.5).rows, { a: `${GOOD}x\n` }],
    ['of a whole input', 'ALL_REJECTED', both, { a: 'id\nx\n' }],
    ['of a whole input, by tryMap', 'ALL_REJECTED', outputs({ ...failing() }), { a: GOOD }],
    ['of a whole input, which is skipped', 'ALL_REJECTED', skippingJob, { a: 'id\nx\n', b: 'id\n' }],
    ['of a whole file', 'ALL_REJECTED', both, { a: GOOD, b: BAD }],
    ['of a whole file, within a limit', 'ALL_REJECTED', tried(0.5).rows, { a: GOOD, 'b.gz': gzipSync(BAD) }],
    ['of a whole file, which is skipped', 'ALL_REJECTED', read('t', skipping), { a: GOOD, b: BAD }],
    ['of a whole file, with a limit of 1', null, tried(1).rows, { a: GOOD, b: BAD }],
    ['of a whole input, with a limit of 1', null, failing({ maxRejected: 1 }).rows, { a: GOOD }],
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

  test('of a whole file are explained, since no output will have their reasons', async () => {
    createInput({ a: GOOD, b: BAD });
    await expect(run(both, { input: 'in', output: 'out' })).rejects.toThrow(
      /^Every record of in.b is malformed, 2 records in all\. The first: .*"x".* at byte 3/,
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
        warnings: [{ code: 'LISPING_W_REJECTED_UNUSED', severity: 'stop' }],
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
