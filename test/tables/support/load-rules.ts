// One table of cases for the rules of a load. Each must give the same rows or the same error in a
// directory, Delta Lake and Iceberg.
import { cpSync } from 'node:fs';
import { Readable } from 'node:stream';
import type { LispingError } from '@lisping/core';
import {
  fromRows,
  lines,
  outputs,
  parquet,
  read,
  run,
  type Output,
  type RunOptions,
} from 'lisping';
import { expect, test } from 'vitest';

const schema = { id: 'int', visits: [{ at: 'timestamp' }], note: 'string?', day: 'int?' } as const;
const format = parquet({ schema });
const table = read('table', format);
const withDates = parquet({ schema: { ...schema, visits: [{ at: 'date' }] } });
const { note: _, ...withoutNote } = schema;
const BY_DAY = { partitionBy: ['day'] } as const;

/** The tens of an id are its day. The ids below 10 have none. */
function rowOf(id: number) {
  const visits = [{ at: '2026-03-02T08:30:00.123456Z' }];
  return { id, visits, note: 'a', day: Math.floor(id / 10) || null };
}
const rows = (...ids: number[]) => fromRows(ids.map(rowOf));
export const flat = (...ids: number[]) => rows(...ids).write(format);
export const byDay = (...ids: number[]) => rows(...ids).write(format, BY_DAY);

export const DELETE_ALL = table.deleteWhere(() => true).write(format);
const lineRows = read('ids', lines()).map((line) => rowOf(Number(line)));
export const fromLines = lineRows.write(format);
export const smallFromLines = lineRows.filter(({ id }) => id < 10).write(format);

export const OLD = [1, 10, 20];
const EXISTING = { flat: flat(...OLD), 'by day': byDay(...OLD) };
export const WRITTEN = { overwritePartitions: 'written' } as const;
export const ALL = { overwritePartitions: 'all' } as const;
const named = (...names: string[]) => ({ overwritePartitions: names });
/** Stands for the output in the option `input`. */
const ITSELF = { input: 'itself' };

type Result =
  | { readonly ids: readonly number[]; readonly partitions?: object }
  | { readonly error: string; readonly says?: string };
type Case = [
  title: string,
  flags: RunOptions,
  existing: keyof typeof EXISTING,
  program: Output<unknown[]>,
  result: Result,
];

// prettier-ignore
const CASES: Case[] = [
  ['no flag', {}, 'flat', flat(11), { error: 'OUTPUT_EXISTS', says: '`--overwrite`' }],
  ['no flag, with partitions', {}, 'by day', byDay(11), { error: 'OUTPUT_EXISTS', says: 'day=VALUE' }],
  ['overwrite', { overwrite: true }, 'flat', flat(11), { ids: [11] }],
  ['overwrite, with partitions', { overwrite: true }, 'by day', byDay(11), { error: 'OUTPUT_EXISTS', says: 'day=VALUE' }],
  ['all', ALL, 'by day', byDay(11, 30), { ids: [11, 30], partitions: { added: 1, replaced: 1, removed: 2, kept: 0 } }],
  ['written', WRITTEN, 'by day', byDay(11, 30), { ids: [1, 11, 20, 30], partitions: { added: 1, replaced: 1, removed: 0, kept: 2 } }],
  ['written, to the null partition', WRITTEN, 'by day', byDay(2), { ids: [2, 10, 20] }],
  ['written, without rows', WRITTEN, 'by day', byDay(), { ids: OLD }],
  ['written, without partitions', WRITTEN, 'flat', flat(11), { ids: [11] }],
  ['written, by another column', WRITTEN, 'by day', rows(11).write(format, { partitionBy: ['note'] }), { error: 'OUTPUT_EXISTS' }],
  ['written, with partitions that the table lacks', WRITTEN, 'flat', byDay(11), { error: 'OUTPUT_EXISTS' }],
  ['a name in another spelling', named('day=01//'), 'by day', byDay(11), { ids: [1, 11, 20] }],
  ['a name without rows', named('day=1'), 'by day', byDay(), { error: 'SHRINK', says: '/day=1 from' }],
  ['all, without rows', ALL, 'by day', byDay(), { error: 'SHRINK', says: '`--allow-shrink`' }],
  ['an update that empties the table', { update: true, ...ITSELF }, 'flat', DELETE_ALL, { error: 'SHRINK', says: 'from 3 rows to 0' }],
  ['an update that empties a day', { update: true, ...ITSELF }, 'by day', table.deleteWhere(({ day }) => day === 1).write(format, BY_DAY), { ids: [1, 20] }],
  ['a name without rows, with allowShrink', { ...named('day=1'), allowShrink: true }, 'by day', byDay(), { ids: [1, 20], partitions: { replaced: 1, removed: 0, kept: 2 } }],
  ['a range of one value without rows', { ...named('day=1..1'), allowShrink: true }, 'by day', byDay(), { ids: [1, 20], partitions: { removed: 1, kept: 2 } }],
  ['the name of null', named('day=__HIVE_DEFAULT_PARTITION__'), 'by day', byDay(2), { ids: [2, 10, 20] }],
  ['a row of another partition', named('day=1'), 'by day', byDay(11, 21), { error: 'OTHER_PARTITION', says: 'The row {"id":' }],
  ['a range', { ...named('day=2..3'), allowShrink: true }, 'by day', byDay(30), { ids: [1, 10, 30], partitions: { added: 1, removed: 1, kept: 2 } }],
  ['a row outside a range', named('day=2..3'), 'by day', byDay(11, 21), { error: 'OTHER_PARTITION', says: 'day=1' }],
  ['an unknown member', { ...WRITTEN, allowShrinkOf: ['bad'] }, 'by day', byDay(11), { error: 'USAGE', says: 'no such member' }],
  ['a name without a value', named('day='), 'by day', byDay(2), { error: 'USAGE', says: 'is empty' }],
  ['a name of another type', named('day=x'), 'by day', byDay(11), { error: 'USAGE', says: 'has the type' }],
  ['a name of another column', named('id=1'), 'by day', byDay(11), { error: 'USAGE', says: 'day=VALUE' }],
  ['a name without partitions', named('day=1'), 'flat', flat(11), { error: 'USAGE', says: 'no partitions' }],
  ['another type', WRITTEN, 'by day', rows(11).write(parquet({ schema: { ...schema, id: 'number' } }), BY_DAY), { error: 'TABLE_MISMATCH', says: '"id"' }],
  ['a new required column', WRITTEN, 'by day', rows(11).map((row) => ({ ...row, n: 1 })).write(parquet({ schema: { ...schema, n: 'int' } }), BY_DAY), { error: 'TABLE_MISMATCH', says: '"n"' }],
  ['a rewrite', { ...ALL, ...ITSELF }, 'by day', table.filter(({ id }) => id !== 10).write(format, BY_DAY), { ids: [1, 20] }],
  ['a rewrite that drops a column', { ...ALL, ...ITSELF }, 'by day', table.drop('note').write(parquet({ schema: withoutNote }), BY_DAY), { error: 'TABLE_MISMATCH', says: '"note"' }],
  ['a rewrite that rounds a nested time', { ...ALL, ...ITSELF }, 'by day', read('table', withDates).write(withDates, BY_DAY), { error: 'TABLE_MISMATCH', says: 'timestamp' }],
];

export async function idsIn(input: string): Promise<number[]> {
  const ids: number[] = [];
  for await (const { id } of await run(table, { input })) ids.push(id);
  return ids.sort((a, b) => a - b);
}

function memberOf(output: string, member: string): string {
  return `${output}${output.startsWith('table://') ? '.' : '/'}${member}`;
}

/** Returns the options that name an unused output. */
type NewOutput = () => { output: string; delta?: boolean };

/** Declares the tests of all kinds of output. */
export function testRules(newOutput: NewOutput): void {
  const prepared = new Map<string, string>();

  /** Returns a new table with the `OLD` rows. A directory is copied, which is faster than a run. */
  async function createTable(existing: keyof typeof EXISTING): Promise<ReturnType<NewOutput>> {
    const into = newOutput();
    const original = prepared.get(existing);
    if (original !== undefined) {
      cpSync(original, into.output, { recursive: true });
      return into;
    }
    await run(EXISTING[existing], into);
    if (into.output.startsWith('table://')) return into;
    prepared.set(existing, into.output);
    return await createTable(existing);
  }

  test.each(CASES)('%s', async (_title, flags, existing, program, result) => {
    const into = await createTable(existing);
    const running = run(program, { ...flags, ...into, input: flags.input && into.output });
    if ('error' in result) {
      await expect(running).rejects.toMatchObject({ code: `LISPING_E_${result.error}` });
      const text = await running.catch(({ message, hint }: LispingError) => `${message} ${hint}`);
      expect(text).toContain(result.says ?? '');
    } else expect((await running).partitions ?? {}).toMatchObject(result.partitions ?? {});
    expect(await idsIn(into.output)).toEqual('ids' in result ? result.ids : OLD);
  });

  test('empty input replaces rows only with allowShrink', async () => {
    const into = { ...(await createTable('flat')), overwrite: true };
    const input = { name: 'ids', content: '' };
    const withConstant = lineRows.union(rows(5)).write(format);
    await expect(run(withConstant, { ...into, input })).rejects.toThrow('LISPING_W_EMPTY_INPUT');
    // Only the tasks find that a stream is empty.
    await expect(run(withConstant, { ...into, input: Readable.from([]) })).rejects.toThrow(
      'LISPING_W_EMPTY_INPUT',
    );
    expect(await idsIn(into.output)).toEqual(OLD);
    await run(fromLines, { ...into, input, allowShrink: true, strict: true });
    expect(await idsIn(into.output)).toEqual([]);
    await run(fromLines, { ...into, input });
  });

  test('an empty result replaces rows only with allowShrink, if one input has no record', async () => {
    const into = { ...(await createTable('flat')), overwrite: true };
    const program = lineRows.semiJoin(read('wanted', lines()), ({ id }) => String(id), String);
    const load = (wanted: string, options: Omit<RunOptions, 'output'> = {}) =>
      run(program.write(format), {
        ...into,
        ...options,
        input: {
          ids: { name: 'ids', content: '1\n' },
          wanted: { name: 'wanted', content: wanted },
        },
      });
    await expect(load('')).rejects.toThrow('The input "wanted" has no records');
    expect(await idsIn(into.output)).toEqual(OLD);
    await load('', { allowShrink: true });
    expect(await idsIn(into.output)).toEqual([]);
  });

  test('a named day without rows has arrived, unless its export may have failed', async () => {
    const into = await createTable('by day');
    const load = (names: string, input: RunOptions['input']) =>
      run(lineRows.write(format, BY_DAY), { ...into, ...named(names), input });
    const readDay = async (wanted: number) => {
      const ofDay = table.filter(({ day }) => day === wanted);
      return await Array.fromAsync(await run(ofDay, { input: into.output }));
    };
    for (const _attempt of ['first', 'retry']) {
      const { parts } = await load('day=3', { name: 'ids', content: '' });
      expect(parts).toMatchObject([{ name: 'day=3/part-00000.parquet', records: 0 }]);
      expect(await readDay(3)).toEqual([]);
    }
    await load('day=4', Readable.from([]));
    expect(await load('day=5..7', { name: 'ids', content: '60\n' })).toMatchObject({
      partitionsWithoutRows: ['day=5', 'day=7'],
    });
    for (const day of [4, 5]) await expect(readDay(day)).rejects.toThrow('INPUT_SKIPPED');
    await load('day=3', { name: 'ids', content: '30\n' });
    expect(await idsIn(into.output)).toEqual([...OLD, 30, 60]);
  });

  test('a load replaces the rows of a member without partitions only by name', async () => {
    const into = newOutput();
    const load = (bad: number[], options: Omit<RunOptions, 'output'>) =>
      run(outputs({ bad: flat(...bad), good: byDay(10) }), { ...into, ...options });
    for (const bad of [[], [1]]) await load(bad, named('good/day=1'));
    await expect(load([2], WRITTEN)).rejects.toThrow('LISPING_W_MEMBER_REPLACED');
    expect(await idsIn(memberOf(into.output, 'bad'))).toEqual([1]);
    expect((await load([2], named('written', 'bad'))).warnings).toEqual([]);
    const { warnings } = await load([3], { ...WRITTEN, allow: ['LISPING_W_MEMBER_REPLACED'] });
    expect(warnings).toMatchObject([{ code: 'LISPING_W_MEMBER_REPLACED' }]);
    expect(await idsIn(memberOf(into.output, 'bad'))).toEqual([3]);
  });

  test('a corrected day leaves no stale rows in its quarantine', async () => {
    const into = newOutput();
    const program = outputs({
      bad: lineRows.filter(({ id }) => id % 2 === 1).write(format, BY_DAY),
      good: lineRows.filter(({ id }) => id % 2 === 0).write(format, BY_DAY),
    });
    const load = (content: string, options: Omit<RunOptions, 'output'>) =>
      run(program, { ...into, ...options, input: { name: 'ids', content } });
    await load('10\n11\n20\n21\n', WRITTEN);
    await expect(load('12\n20\n21\n', WRITTEN)).rejects.toMatchObject({
      hint: expect.stringContaining('bad/day=1..2 --overwrite-partitions good/day=1..2') as unknown,
    });
    expect(await idsIn(memberOf(into.output, 'good'))).toEqual([10, 20]);
    const backfill = { ...named('bad/day=1..2', 'good/day=1..2'), allowShrinkOf: ['bad'] };
    await expect(load('12\n21\n', backfill)).rejects.toThrow('/day=2 from 1 row to 0');
    await load('12\n20\n21\n', backfill);
    expect(await idsIn(memberOf(into.output, 'bad'))).toEqual([21]);
    // An empty day of the quarantine has no rows that could be stale.
    await load('30\n', named('bad/day=3', 'good/day=3'));
    await load('32\n', WRITTEN);
  });

  test.each([
    ['writes the same partition', [20], 12],
    ['creates the table', [], 21],
  ])('a run that reads its table conflicts with another that %s', async (_title, old, other) => {
    const into = newOutput();
    if (old.length > 0) await run(byDay(...old), into);
    // A run reads its streams after it has found its other inputs, so the other run commits in
    // between.
    async function* added() {
      await run(byDay(other), { ...into, ...WRITTEN });
      yield rowOf(11);
    }
    const program = table
      .filter(({ day }) => day === 1)
      .union(read('added', format))
      .write(format, BY_DAY);
    await expect(
      run(program, { ...into, ...named('day=1'), input: { table: into.output, added: added() } }),
    ).rejects.toMatchObject({
      code: 'LISPING_E_OUTPUT_TAKEN',
    });
    expect(await idsIn(into.output)).toEqual([other, ...old]);
  });
}

/** Declares the tests of what only Delta Lake and Iceberg have. */
export function testLakeRules(newOutput: NewOutput): void {
  testRules(newOutput);

  test('a replacement must leave a tenth of the rows, also without partitions', async () => {
    const into = { ...newOutput(), overwrite: true };
    await run(flat(...Array.from({ length: 20 }, (_, id) => id)), into);
    await expect(run(flat(1), into)).rejects.toThrow('from 20 rows to 1,');
    await run(flat(1, 2), into);
    expect(await idsIn(into.output)).toEqual([1, 2]);
  });

  test('an append stops if its name was taken for other input', async () => {
    const into = { ...newOutput(), append: 'daily' };
    const load = (input: RunOptions['input'], options: Omit<RunOptions, 'output'> = {}) =>
      run(fromLines, { ...into, input, ...options });
    const stream = (text: string) => Readable.from([Buffer.from(text)]);
    await load(stream('1\n'));
    for (const retry of [{ name: 'renamed', content: '1\n' }, stream('1\n'), 'gone.txt'])
      expect(await load(retry)).toMatchObject({ warnings: [], commit: { isDuplicate: true } });
    await expect(load(stream('2\n'))).rejects.toThrow('which had other input files');
    await expect(load('gone.txt', { parameters: { day: '2' } })).rejects.toThrow(
      'other parameters',
    );
    const allow = ['LISPING_W_APPEND_SKIPPED'] as const;
    const { warnings } = await load({ name: 'next', content: '2\n' }, { allow });
    expect(warnings).toMatchObject([{ code: 'LISPING_W_APPEND_SKIPPED' }]);
    expect(await idsIn(into.output)).toEqual([1]);
  });

  test('an append without rows leaves its name free', async () => {
    const into = { ...newOutput(), append: 'monday' };
    for (const program of [flat(), flat(), flat(1), flat(1)]) await run(program, into);
    expect(await idsIn(into.output)).toEqual([1]);
  });

  test.each(['0', 'audit', '2026-03-01T12:00:00Z', 'a/b'])(
    'the output TABLE@%s is refused',
    async (text) => {
      const into = newOutput();
      await run(flat(1), into);
      await expect(
        run(flat(2), { ...into, output: `${into.output}@${text}` }),
      ).rejects.toMatchObject({
        code: 'LISPING_E_USAGE',
        message: expect.stringContaining('selects a version') as unknown,
      });
    },
  );

  test('Dates may be appended, and rewritten while they round nothing', async () => {
    const into = newOutput();
    const dates = fromRows([{ ...rowOf(30), visits: [{ at: new Date(1) }] }]);
    await run(byDay(...OLD), into);
    await run(dates.write(withDates), { ...into, append: 'dates' });
    const third = read('table', withDates).filter(({ day }) => day === 3);
    await run(third.write(withDates), { ...into, input: into.output, ...named('day=3') });
    expect(await idsIn(into.output)).toEqual([...OLD, 30]);
  });
}
