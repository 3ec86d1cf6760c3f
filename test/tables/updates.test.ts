// `update: true` must give a table the rows that a whole rewrite would, and keep the files that
// need no change.
import { readdirSync } from 'node:fs';
import { caseCount } from '../support/cases.ts';
import * as fc from 'fast-check';
import {
  DELETE,
  fromRows,
  outputs,
  parquet,
  read,
  run,
  type Dataset,
  type RunOptions,
} from 'lisping';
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
  return run(byDay(rows), { input: output, allowShrink: true, ...options, output, update: true });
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
  const erased = table.deleteWhere(({ id }, { counter }) => {
    if (id === 2) counter('erased');
    return id === 2;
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
  expect(await rowsOf(path)).toHaveLength(6);
});

test.each([true, false])(
  'with delta: %s, a missing or emptied table is empty, and mistakes are refused',
  async (delta) => {
    const path = newPath();
    await update(path, table.union(fromRows(OLD)), { delta });
    await expect(update(path, CHANGE, { input: undefined })).rejects.toThrow('no current row');
    await expect(update(path, table, { append: 'a' })).rejects.toThrow(
      'Cannot use --update with --append',
    );
    await expect(
      run(outputs({ table }), { input: path, output: path, update: true }),
    ).rejects.toThrow('with outputs()');
    expect(await rowsOf(path)).toHaveLength(3);
    await update(
      path,
      table.deleteWhere(({ day }) => day !== 9),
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

/** A row of the model. `origin` numbers the old row whose successor it is. */
type Traced = Row & { readonly origin?: number | undefined };

/** The arguments of an operator. `changes` have unique keys, and `limit` is a small number. */
interface Given {
  readonly changes: readonly Row[];
  readonly limit: number;
}

interface Model extends Given {
  readonly old: readonly Traced[];
  /** Removes the rows that pass a test, and records that the program has named them. */
  readonly without: (rows: readonly Traced[], test: (row: Row) => boolean) => Traced[];
}

/** Each operator is written twice: for a dataset, and for an array. */
type Operator = [
  (rows: Rows, changes: Rows, limit: number) => Rows,
  (rows: readonly Traced[], model: Model) => readonly Traced[],
];

const hasId = (rows: readonly Row[], id: number | null): boolean =>
  id !== null && rows.some((row) => row.id === id);
const unmatched = (rows: readonly Row[], others: readonly Row[]): Row[] =>
  rows.filter(({ id }) => !hasId(others, id));
const increment = <R extends Row>(row: R): R => ({ ...row, n: row.n + 1 });

function upsert(rows: readonly Traced[], changes: readonly Row[]): Traced[] {
  return rows.map((row) => ({ ...row, ...changes.find(({ id }) => id === row.id) }));
}

// prettier-ignore
const ACCEPTED: Record<string, Operator> = {
  upsert: [
    (rows, changes) => rows.merge(changes, 'id', 'id'),
    (rows, { changes }) => [...upsert(rows, changes), ...unmatched(changes, rows)],
  ],
  insert: [
    (rows, changes) => rows.merge(changes, 'id', 'id', (row, change) => row ?? change),
    (rows, { changes }) => [...rows, ...unmatched(changes, rows)],
  ],
  upsertOrDelete: [
    (rows, changes) => rows.merge(changes, (row) => [row.id], ['id'], (_, change) => (change.n < 2 ? DELETE : change)),
    (rows, { changes, without }) => {
      const [deletes, upserts] = [changes.filter(({ n }) => n < 2), changes.filter(({ n }) => n >= 2)];
      return [...upsert(without(rows, ({ id }) => hasId(deletes, id)), upserts), ...unmatched(upserts, rows)];
    },
  ],
  insertMissing: [
    (rows, changes) => changes.antiJoin(rows, 'id', 'id').union(rows),
    (rows, { changes }) => [...unmatched(changes, rows), ...rows],
  ],
  insertFiltered: [
    (rows, _, limit) => rows.filter((row) => row.n === limit).union(rows),
    (rows, { limit }) => [...rows.filter((row) => row.n === limit), ...rows],
  ],
  deleteMatching: [
    (rows, changes, limit) => rows.deleteMatching(changes, 'day', 'day', limit === 0 ? { broadcast: true } : {}),
    (rows, { changes, without }) => without(rows, ({ day }) => day !== null && changes.some((change) => change.day === day)),
  ],
  deleteBySelf: [
    (rows, _, limit) => rows.deleteMatching(table.filter((row) => row.n === limit), 'day', 'id'),
    (rows, { old, limit, without }) => without(rows, ({ day }) => hasId(old.filter((row) => row.n === limit), day)),
  ],
  deleteValue: [
    (rows) => rows.deleteWhere((row) => row.n === 1),
    (rows, { without }) => without(rows, (row) => row.n === 1),
  ],
  deleteRange: [
    (rows, _, limit) => rows.deleteWhere((row) => row.n >= limit),
    (rows, { limit, without }) => without(rows, (row) => row.n >= limit),
  ],
  deleteRangeOfNullable: [
    (rows) => rows.deleteWhere(({ id }) => id !== null && id < 7),
    (rows, { without }) => without(rows, ({ id }) => id !== null && id < 7),
  ],
  deleteNulls: [
    (rows) => rows.deleteWhere(({ id }) => id === null),
    (rows, { without }) => without(rows, ({ id }) => id === null),
  ],
  deletePartitions: [
    (rows, _, limit) => rows.deleteWhere((row) => row.day !== limit),
    (rows, { limit, without }) => without(rows, (row) => row.day !== limit),
  ],
  updateValue: [
    (rows, _, limit) => rows.updateWhere((row) => row.n === limit, increment),
    (rows, { limit }) => rows.map((row) => (row.n === limit ? increment(row) : row)),
  ],
  movePartition: [
    (rows, _, limit) => rows.updateWhere((row) => row.day === limit, (row) => ({ ...row, day: row.n || null })),
    (rows, { limit }) => rows.map((row) => (row.day === limit ? { ...row, day: row.n || null } : row)),
  ],
  map: [(rows) => rows.map(increment), (rows) => rows.map(increment)],
  // Whatever has happened to the rows so far, this branch has all old rows.
  addTable: [(rows) => rows.union(table), (rows, { old }) => [...rows, ...old]],
};

/** The operators that drop rows without naming them. */
// prettier-ignore
const DROPPING: Record<string, Operator> = {
  filter: [
    (rows, _, limit) => rows.filter((row) => row.n !== limit),
    (rows, { limit }) => rows.filter((row) => row.n !== limit),
  ],
  twoFilters: [
    (rows) => rows.filter((row) => row.day === 0).union(rows.filter((row) => row.day === 1)),
    (rows) => rows.filter((row) => row.day === 0 || row.day === 1),
  ],
  antiJoin: [
    (rows, changes) => rows.antiJoin(changes, 'id', 'id').union(changes),
    (rows, { changes }) => [...unmatched(rows, changes), ...changes],
  ],
  semiJoin: [
    (rows, changes) => rows.semiJoin(changes, 'id', 'id'),
    (rows, { changes }) => rows.filter(({ id }) => hasId(changes, id)),
  ],
  flatMap: [
    (rows) => rows.flatMap((row) => (row.id === null ? [] : [row])),
    (rows) => rows.filter((row) => row.id !== null),
  ],
  onlyConsult: [
    (rows, changes) => changes.deleteMatching(rows, 'id', 'id'),
    (rows, { changes }) => unmatched(changes, rows),
  ],
};

const row = fc.record(
  { id: fc.option(fc.nat(9)), n: fc.nat(3), day: fc.option(fc.nat(2)) },
  { noNullPrototype: true },
);
const batch = fc.array(row, { maxLength: 8 });
const step = fc.record({
  name: fc.oneof(
    { arbitrary: fc.constantFrom(...Object.keys(ACCEPTED)), weight: 5 },
    fc.constantFrom(...Object.keys(DROPPING)),
  ),
  changes: fc.uniqueArray(
    row.filter(({ id }) => id !== null),
    { selector: ({ id }) => id, maxLength: 3 },
  ),
  limit: fc.nat(2),
});

test('an accepted update loses exactly the rows that its program names', async () => {
  const seen = { refused: 0, partial: 0, skipping: 0 };
  const steps = fc.array(step, { minLength: 1, maxLength: 3 });
  const kinds = fc.constantFrom('directory', 'Delta Lake', 'Delta Lake with deleted rows');
  const property = fc.asyncProperty(
    batch,
    kinds,
    batch,
    steps,
    async (first, kind, second, chain) => {
      const path = newPath();
      if (kind === 'directory') {
        await run(byDay(fromRows([...first, ...second, ...OLD])), { output: path });
      } else {
        await append(path, first);
        if (kind === 'Delta Lake with deleted rows') deleteFirstRows(path);
        await append(path, second, 'second');
      }
      const old: Traced[] = [];
      for await (const each of await run(table, { input: path }))
        old.push({ ...each, origin: old.length });

      const named = new Set<number | undefined>();
      const without: Model['without'] = (rows, isNamed) => {
        for (const { origin } of rows.filter(isNamed)) named.add(origin);
        return rows.filter((each) => !isNamed(each));
      };
      let program: Rows = table;
      let expected: readonly Traced[] = old;
      for (const { name, ...given } of chain) {
        const [onDataset, onArray] = ACCEPTED[name] ?? DROPPING[name] ?? expect.unreachable();
        program = onDataset(program, fromRows(given.changes), given.limit);
        expected = onArray(expected, { ...given, old, without });
      }

      const show = (rows: readonly Row[]) =>
        rows.map(({ id, n, day }) => `${id} ${n} ${day}`).sort();
      const result = await update(path, program).catch((error: Error) => {
        if (!error.message.startsWith('Cannot use --update')) throw error;
        return null;
      });
      if (result === null) {
        expect(chain.some(({ name }) => name in DROPPING)).toBe(true);
        expect(await rowsOf(path)).toEqual(show(old));
        seen.refused++;
        return;
      }
      const successors = new Set(expected.map(({ origin }) => origin));
      expect(old.filter(({ origin }) => !successors.has(origin) && !named.has(origin))).toEqual([]);
      // A directory without rows has no file to read.
      if (kind === 'directory' && expected.length === 0)
        expect(readdirSync(path)).toEqual(['_SUCCESS']);
      else expect(await rowsOf(path)).toEqual(show(expected));
      if (result.commit === undefined) return;
      const removed = result.commit.removedRows ?? expect.unreachable();
      expect(result.commit.addedRows).toBe(expected.length - old.length + removed);
      if (removed > 0 && removed < old.length) seen.partial++;
      if (result.tables?.some(({ skippedFiles }) => skippedFiles > 0) === true) seen.skipping++;
    },
  );
  const numRuns = caseCount(120, { quick: 6, ci: 40 });
  await fc.assert(property, { numRuns, plugins: [fc.unbiased()] });
  if (numRuns < 120) return; // fewer cases may miss one of these
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(0);
});
