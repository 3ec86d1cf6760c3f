// The operators that delete rows by name, and the analysis that tells them from those that merely
// drop rows.
import { csv, hive, json, jsonLines, parquet } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { DELETE, fromRows, outputs, read, tryRead } from '../../src/dataset/index.ts';
import { listCarriedInputs } from '../../src/dataset/logical/carried-inputs.ts';
import { planOf, type Program } from './support/plans.ts';
import { runInMemory } from './support/run-in-memory.ts';

const schema = { k: 'int', n: 'int' } as const;
const [t, u] = [read('t', parquet({ schema })), read('u', parquet({ schema }))];
const same = <T>(row: T): T => row;
const isLarge = (row: { n: number }): boolean => row.n > 1;
const total = u.aggregate((a) => ({ rows: a.count() }));
const groups = t.groupBy('k').sortBy('n');
const skipping = { malformed: 'skip' } as const;

describe('the inputs that a program carries', () => {
  // `t:filter` means that `filter` may drop rows of `t`. An input that is only consulted is not
  // shown.
  // prettier-ignore
  test.each<[string, Program, string]>([
    ['steps that keep every row', t.map(same).updateWhere(isLarge, same).cache().sortBy('k').expect('large', isLarge).select('k', 'n').drop('n'), 't'],
    ['a window', groups.window((w) => ({ rank: w.rank() })), 't'],
    ['the deletes', t.deleteWhere(isLarge).deleteMatching(u, 'k', 'k').map(same), 't'],
    ['a union', t.union(u), 't u'],
    ['a fullJoin', t.fullJoin(u, 'k', 'k'), 't u'],
    ['a leftJoin', t.leftJoin(u, 'k', 'k'), 't'],
    ['a lookup', t.lookup(u, 'k', 'k', { m: 'n' }), 't'],
    ['a merge', t.merge(u, 'k', 'k'), 't u:merge'],
    ['a crossJoin with a total', t.crossJoin(total), 't'],
    ['a crossJoin with a mapped total', t.crossJoin(total.map(same).expectCount({ min: 1 }).drop('rows')), 't'],
    ['a crossJoin with its own groups', t.crossJoin(groups.limit(1)), 't:crossJoin'],
    ['a crossJoin with a filtered total', t.crossJoin(total.filter(({ rows }) => rows > 0)), 't:crossJoin u:aggregate'],
    ['a join with a total', t.join(total, 'k', 'rows'), 't:join u:aggregate'],
    ['a semiJoin', t.semiJoin(u, 'k', 'k'), 't:semiJoin'],
    ['an antiJoin', t.antiJoin(u, 'k', 'k'), 't:antiJoin'],
    ['a filter, also at the end', t.map(same).filter(isLarge), 't:filter'],
    ['the first of two that drop', t.distinct().filter(isLarge), 't:distinct'],
    ['a whole branch after a filtered one', t.filter(isLarge).union(t), 't'],
    ['a whole branch before a filtered one', t.union(t.filter(isLarge)), 't'],
    ['two filtered branches', t.filter(isLarge).union(t.filter((row) => !isLarge(row))), 't:filter'],
    ['a filter after a union', t.union(t).filter(isLarge), 't:filter'],
    ['a limit', t.sortBy('k').limit(1), 't:limit'],
    ['a limit of each group', groups.limit(1), 't:limit'],
    ['a sample', t.sample(1, { by: 'k' }), 't:sample'],
    ['a flatMap', t.flatMap((row) => [row]), 't:flatMap'],
    ['a flatMapGroups', groups.flatMapGroups((_, rows) => [...rows]), 't:flatMapGroups'],
    ['a tryMap', t.tryMap(same).rows, 't:tryMap'],
    ['a loop', t.iterate((rows) => rows.union(u), { times: 1 }), 't:iterate u:iterate'],
    ['a tryRead', tryRead('t', jsonLines()).rows, 't:tryRead'],
    ['a tryRead with a limit', tryRead('t', jsonLines(), { maxRejected: 0 }).rows, 't:tryRead'],
    ['JSON Lines that skip', read('t', jsonLines(skipping)), 't:read'],
    ['JSON that skips', read('t', json(skipping)), 't:read'],
    ['CSV that skips', read('t', csv({ header: true, ...skipping })), 't:read'],
    ['typed CSV that skips', read('t', csv({ header: true, schema, ...skipping })), 't:read'],
    ['Parquet that skips', read('t', parquet({ schema, ...skipping })), 't:read'],
    ['a Hive table that skips', read('t', hive({ schema: { k: 'int?' }, ...skipping })), 't:read'],
    ['each member of outputs()', outputs({ a: t, b: u.semiJoin(t, 'k', 'k') }), 'a/t b/u:semiJoin'],
  ])('through %s', (_, program, expected) => {
    const shown = listCarriedInputs(planOf(program)).map(({ directory, input, droppedBy }) =>
      [directory && `${directory}/`, input, droppedBy && `:${droppedBy.method}`].join(''),
    );
    expect(shown.join(' ')).toBe(expected);
  });
});

describe('the test of deleteWhere and updateWhere', () => {
  const rows = read('t', jsonLines({ schema: { id: 'int', note: 'string?' } }));
  const input = { t: ['{"id":1,"note":null}\n{"id":2,"note":""}\n{"id":7,"note":"a"}\n'] };

  test.each([true, false])('may return any falsy value, with optimize: %s', async (optimize) => {
    const program = rows.deleteWhere((row) => (row.note && row.id === 7) as boolean).select('id');
    const { parts } = await runInMemory(program, input, { optimize });
    expect(Object.values(parts).join('')).toBe('{"id":1}\n{"id":2}\n');
  });

  test.each<[string, (row: { id: number }) => unknown, string]>([
    ['an assignment', (row) => (row.id = 7), 'LISPING_E_JOB_SHAPE'],
    ['a column', (row) => row.id, 'LISPING_E_JOB_SHAPE'],
    ['a promise', async (row) => row.id === 7, 'LISPING_E_ASYNC'],
  ])('must not return %s', async (_, f, code) => {
    const isChosen = f as () => boolean;
    const programs = {
      deleteWhere: rows.deleteWhere(isChosen),
      updateWhere: rows.updateWhere(isChosen, same),
    };
    for (const [method, program] of Object.entries(programs)) {
      await expect(runInMemory(program, input, { optimize: true })).rejects.toMatchObject({
        code,
        message: expect.stringContaining(`${method}() returned`),
      });
    }
  });
});

describe('the function of a merge', () => {
  const old = fromRows([{ id: 1 }, { id: 2 }]);

  test.each([
    ['DELETE removes a matched row', 2, DELETE, '{"id":1}\n'],
    ['DELETE inserts nothing', 3, DELETE, '{"id":1}\n{"id":2}\n'],
    ['null inserts nothing', 3, null, '{"id":1}\n{"id":2}\n'],
  ] as const)('%s', async (_, id, result, expected) => {
    const { parts } = await runInMemory(old.merge(fromRows([{ id }]), 'id', 'id', () => result));
    expect(Object.values(parts).join('')).toBe(expected);
  });

  test('null for a matched row fails the run', async () => {
    const program = old.merge(fromRows([{ id: 2 }]), 'id', 'id', () => null);
    await expect(runInMemory(program)).rejects.toMatchObject({
      code: 'LISPING_E_MERGE',
      hint: expect.stringContaining('`DELETE`'),
    });
  });
});
