// `update: true` must give a table the rows that a whole rewrite would, and keep the files that need no change.
import { caseCount } from '@lisping/test-support/cases';
import fc from 'fast-check';
import { fromRows, outputs, parquet, read, run, type Dataset, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { deleteFirstRows } from '../support/delta-log.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});

const schema = { id: 'int?', n: 'int', day: 'int?' } as const;
const format = parquet({ schema });
const table = read('table', format);
type Row = { id: number | null; n: number; day: number | null };
type Rows = Dataset<Row>;

let tables = 0;
const newPath = (): string => sandbox.file(`table-${tables++}`);
const byDay = (rows: Rows) => rows.write(format, { partitionBy: ['day'] });

async function append(output: string, rows: readonly Row[], name = 'first'): Promise<string> {
  await run(byDay(fromRows(rows)), { output, delta: true, append: name });
  return output;
}

function update(output: string, rows: Rows, options: RunOptions = {}) {
  return run(byDay(rows), { input: output, ...options, output, update: true });
}

async function rowsOf(input: string, rows: Rows = table): Promise<string[]> {
  const found: string[] = [];
  for await (const { id, n, day } of await run(rows, { input })) found.push(`${id} ${n} ${day}`);
  return found.sort();
}

const OLD = [1, 2, 3].map((id) => ({ id, n: 0, day: id }));
const CHANGE = fromRows([{ id: 2, n: 5, day: null }]);

test.each([true, false])(
  'a merge rewrites only the file of its match, with optimize: %s',
  async (optimize) => {
    const path = await append(newPath(), OLD);
    expect(
      await update(path, table.merge(CHANGE, 'id', 'id'), { strict: true, optimize }),
    ).toMatchObject({
      update: { rewritesAll: false, reason: null },
      commit: { addedFiles: 1, removedFiles: 1, addedRows: 1, removedRows: 1 },
    });
    expect(await rowsOf(path)).toEqual(['1 0 1', '2 5 null', '3 0 3']);
  },
);

test('updateWhere rewrites only the file of a row that passes, which may move', async () => {
  const path = await append(newPath(), OLD);
  const moved = table.updateWhere(
    ({ id }) => id === 2,
    (row) => ({ ...row, day: 3 }),
  );
  expect(await update(path, moved, { strict: true })).toMatchObject({
    commit: { removedFiles: 1, addedRows: 1 },
  });
  expect(await rowsOf(path)).toEqual(['1 0 1', '2 0 3', '3 0 3']);
});

test('the search counts nothing, and a run without a change commits nothing', async () => {
  const path = await append(newPath(), OLD);
  const erased = table.filter(({ id }, { counter }) => {
    if (id === 2) counter('erased');
    return id !== 2;
  });
  expect(await update(path, erased, { strict: true })).toMatchObject({
    counters: { erased: 1 },
    commit: { version: '1', addedFiles: 0, removedFiles: 1 },
  });
  expect(await update(path, erased, { strict: true })).toMatchObject({
    commit: { version: '1', removedFiles: 0 },
  });
});

test('an expectation tests the rows of the kept files too', async () => {
  const path = await append(newPath(), OLD);
  await expect(update(path, table.union(CHANGE).expectUnique('id'))).rejects.toMatchObject({
    code: 'LISPING_E_EXPECTATION',
  });
  const counted = table.merge(CHANGE, 'id', 'id').expectCount({ min: 3 });
  expect(await update(path, counted)).toMatchObject({ commit: { removedFiles: 1 } });
});

test.each<[string, Rows]>([
  ['pass through map()', table.map((row) => row)],
  ['may skip', read('table', parquet({ schema, malformed: 'skip' }))],
  ['schema differ', read('table', parquet({ schema: { ...schema, n: 'number' } }))],
])('all files are rewritten with the reason "%s"', async (reason, rows) => {
  expect(await update(await append(newPath(), OLD), rows)).toMatchObject({
    update: { rewritesAll: true, reason: expect.stringContaining(reason) },
    commit: { removedFiles: 3 },
  });
});

test('an input with more than the table loses no row', async () => {
  const path = await append(newPath(), OLD);
  await update(path, table, { input: [path, await append(newPath(), OLD), path] });
  expect(await rowsOf(path)).toHaveLength(9);
});

test.each([true, false])(
  'with delta: %s, a missing or emptied table is empty, and mistakes are refused',
  async (delta) => {
    const path = newPath();
    await update(path, table.union(fromRows(OLD)), { delta });
    const today = table.filter(({ day }) => day === 2);
    await expect(update(path, today.merge(CHANGE, 'id', 'id').expectUnique('id'))).rejects.toThrow(
      'filter() comes before merge()',
    );
    const sorted = today
      .map((row) => row)
      .merge(CHANGE, 'id', 'id')
      .sortBy('id');
    await expect(update(path, sorted)).rejects.toThrow('filter() comes before map()');
    await expect(update(path, CHANGE, { input: undefined })).rejects.toThrow(
      'does not read the current rows',
    );
    await expect(update(path, table, { append: 'a' })).rejects.toThrow(
      'Cannot use --update with --append',
    );
    await expect(
      run(outputs({ table }), { input: path, output: path, update: true }),
    ).rejects.toThrow('with outputs()');
    expect(await rowsOf(path)).toHaveLength(3);
    await update(
      path,
      table.filter(({ day }) => day === 9),
    );
    await update(path, table.merge(CHANGE, 'id', 'id'));
    expect(await rowsOf(path)).toEqual(['2 5 null']);
  },
);

test.each<[string, Rows]>([
  ['more than one change for the key 2', fromRows<Row>([]).merge(CHANGE.union(CHANGE), 'id', 'id')],
  ['a null in its key [2,null]', fromRows(OLD).merge(CHANGE, ['id', 'day'], ['id', 'day'])],
  // @ts-expect-error The compiler finds a forgotten `return` too.
  ['returned undefined for the key 2', fromRows(OLD).merge(CHANGE, 'id', 'id', () => {})],
])('a merge fails with "%s"', async (message, rows) => {
  await expect(run(rows)).rejects.toMatchObject({
    code: 'LISPING_E_MERGE',
    message: expect.stringContaining(message),
  });
});

/** `changes` have unique keys, and `limit` is a small number. */
const OPERATORS: Record<string, (rows: Rows, changes: Rows, limit: number) => Rows> = {
  upsert: (rows, changes) => rows.merge(changes, 'id', 'id'),
  insert: (rows, changes) => rows.merge(changes, 'id', 'id', (row, change) => row ?? change),
  addOrDelete: (rows, changes) =>
    rows.merge(
      changes,
      (row) => [row.id],
      ['id'],
      (row, change) => (change.n === 0 ? null : { ...change, n: change.n + (row?.n ?? 0) }),
    ),
  insertMissing: (rows, changes) => changes.antiJoin(rows, 'id', 'id').union(rows),
  union: (rows, changes) => rows.union(changes),
  twice: (rows) => rows.union(rows),
  antiJoin: (rows, changes) => rows.antiJoin(changes, ['id', 'n'], ['id', 'n']),
  broadcast: (rows, changes) => rows.antiJoin(changes, 'id', 'id', { broadcast: true }),
  semiJoin: (rows, changes) => rows.semiJoin(changes, 'n', 'n'),
  selfJoin: (rows, _, limit) =>
    rows.antiJoin(
      table.filter((row) => row.n === limit),
      'id',
      'day',
    ),
  byValue: (rows, _, limit) => rows.filter((row) => row.n !== limit),
  byRange: (rows, _, limit) => rows.filter((row) => row.n >= limit),
  byPartition: (rows, _, limit) => rows.filter((row) => row.day !== limit),
  updateValue: (rows, _, limit) =>
    rows.updateWhere(
      (row) => row.n === limit,
      (row) => ({ ...row, id: row.day, n: row.n + 1 }),
    ),
  movePartition: (rows, _, limit) =>
    rows.updateWhere(
      (row) => row.day === limit,
      (row) => ({ ...row, day: row.n || null }),
    ),
  map: (rows) => rows.map((row) => ({ ...row, n: row.n + 1 })),
};

const row = fc.record(
  { id: fc.option(fc.nat(9)), n: fc.nat(3), day: fc.option(fc.nat(2)) },
  { noNullPrototype: true },
);
const batch = fc.array(row, { maxLength: 8 });
const step = fc.record({
  name: fc.constantFrom(...Object.keys(OPERATORS)),
  changes: fc.uniqueArray(
    row.filter(({ id }) => id !== null),
    { selector: ({ id }) => id, maxLength: 3 },
  ),
  limit: fc.nat(2),
});

test('random updates give the rows of the whole program', async () => {
  let partial = 0;
  const steps = fc.array(step, { minLength: 1, maxLength: 3 });
  const property = fc.asyncProperty(
    batch,
    fc.boolean(),
    batch,
    steps,
    async (first, hasDeletedRows, second, chain) => {
      const path = await append(newPath(), first);
      if (hasDeletedRows) deleteFirstRows(path);
      await append(path, second, 'second');
      let program: Rows = table;
      for (const { name, changes, limit } of chain)
        program = OPERATORS[name]?.(program, fromRows(changes), limit) ?? expect.unreachable();
      const before = await rowsOf(path);
      const expected = await rowsOf(path, program);
      const { commit } = await update(path, program).catch((error: Error) => {
        fc.pre(
          !/^Cannot use --update: (filter|semiJoin|antiJoin)\(\) comes before/.test(error.message),
        );
        throw error;
      });
      expect(await rowsOf(path)).toEqual(expected);
      const removed = commit?.removedRows ?? expect.unreachable();
      expect(commit?.addedRows).toBe(expected.length - before.length + removed);
      if (removed > 0 && removed < before.length) partial++;
    },
  );
  const numRuns = caseCount(80, { quick: 2 });
  await fc.assert(property, { numRuns, unbiased: true });
  if (numRuns < 80) return; // fewer cases may all keep or rewrite the whole table
  expect(partial).toBeGreaterThan(0);
});
