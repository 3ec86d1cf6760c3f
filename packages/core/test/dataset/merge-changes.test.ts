// The changes of a `merge()`: ties among them, and the keys of the rows that they insert.
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { desc, fromRows, outputs, read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const schema = { id: 'int', at: 'int', status: 'string' } as const;
const feed = read('feed', csv({ header: false, schema, quotedNewlines: false }));
const old = fromRows([{ id: 1, at: 0, status: 'new' }]);
const newest = (n: number) => feed.groupBy('id').sortBy(desc('at')).limit(n);
const TIE = {
  code: 'LISPING_W_TIED_CHANGES',
  count: 1,
  message: expect.stringContaining('{"id":1}'),
};

/** Runs a program on changes of the key 1, which are given as in `5,a 4,b`. */
async function findWarnings(program: unknown, changes: string, splitBytes: number | null = null) {
  const text = changes
    .split(' ')
    .map((change) => `1,${change}\n`)
    .join('');
  const options = { splitBytes, optimize: splitBytes !== null };
  return (await runInMemory(program, { feed: [text] }, options)).summary.warnings;
}

test.each([
  [1, '5,a 5,b 5,c', true],
  [1, '5,a 5,a 5,b', true],
  [2, '5,a 5,b 5,b', true],
  [1, '5,a 5,a 4,b', false],
  [1, '5,a 4,b 4,c', false],
  [2, '5,a 5,b 4,c', false],
  [3, '5,a 5,b 4,c 4,c', false],
])('a limit of %i on %s warns: %s', async (n, changes, warns) => {
  const program = old.merge(
    newest(n).filter(({ at }) => at > 0),
    'status',
    'status',
  );
  for (const splitBytes of [null, 6])
    expect(await findWarnings(program, changes, splitBytes)).toMatchObject(warns ? [TIE] : []);
});

test.each([
  ['without a merge', newest(1)],
  ['among the old rows', newest(1).merge(old, 'id', 'id')],
  ['in consulted rows', old.merge(old.semiJoin(newest(1), 'id', 'id'), 'id', 'id')],
])('a tie %s does not warn', async (_, program) => {
  expect(await findWarnings(program, '5,a 5,b')).toEqual([]);
});

describe('changes that tie, and differ only in the status', () => {
  const tied = newest(1);
  type Change = { id: number; at: number; status: string };
  const resolving = (resolve: (row: unknown, change: Change) => unknown) =>
    old.merge(tied, 'id', 'id', resolve as never);
  const merging = (changes: unknown) => old.merge(changes as typeof tied, 'id', 'id');
  const toRow = ({ id, at }: Change) => ({ id, at });

  // prettier-ignore
  test.each<[string, boolean, unknown]>([
    ['is dropped', false, merging(tied.drop('status'))],
    ['is not selected', false, merging(tied.select('id', 'at'))],
    ['is left out by a map', false, merging(tied.map((change) => ({ id: change.id })))],
    ['is left out by a helper', false, resolving((_, change) => toRow(change))],
    ['is left out of a rest', false, resolving((_, { status: _status, ...rest }) => rest)],
    ['is left out of a rest in the body', false, resolving((_, change) => { const { status: _status, ...rest } = change; return rest; })],
    ['is dropped after the merge', false, merging(tied).drop('status')],
    ['is dropped after a lookup', false, merging(tied.lookup(old, 'id', 'id', { was: 'at' }).drop('status'))],
    ['is only logged', false, outputs({ table: merging(tied.drop('status')), log: tied })],
    ['stays while another column is dropped', true, merging(tied.drop('at'))],
    ['is renamed', true, merging(tied.map(({ status, ...rest }) => ({ ...rest, state: status })))],
    ['decides a filter', true, merging(tied.filter(({ status }) => status !== 'a').drop('status'))],
    ['decides the function', true, resolving((row, { status, ...rest }) => (status === 'a' ? row : rest))],
    ['is also read from the whole change', true, resolving((_, change) => { const { status: _status, ...rest } = change; return { ...rest, copy: change }; })],
    ['is the key of a lookup', true, merging(tied.lookup(old, 'status', 'status', { was: 'at' }).drop('status'))],
    ['reaches one of two tables', true, outputs({ a: merging(tied.drop('status')), b: merging(tied) })],
  ])('which %s, warn: %s', async (_, warns, program) => {
    const message = expect.stringContaining('which differ in "status"');
    expect(await findWarnings(program, '5,a 5,b', 6)).toMatchObject(warns ? [{ message }] : []);
  });
});

test.each([3, '2', null])('the change of key 2 cannot insert the key %j', async (id) => {
  const changes = fromRows([{ of: 2 }]);
  for (const program of [
    old.merge(changes, 'id', 'of', () => ({ id })),
    old.merge(changes, ['id'], ['of'], () => ({ id })),
    old.merge(
      changes,
      (row) => row.id,
      'of',
      () => ({ id }),
    ),
  ])
    await expect(runInMemory(program)).rejects.toThrow('inserted a row with the key');
});

test.each([
  ['give a matched row another key', 1, { id: 9 }, '{"id":9}'],
  ['insert an equal key of another type', 2, { id: 2n }, '{"id":2}'],
  ['insert a row of another type', 2, { added: 2 }, '{"added":2}'],
])('the function may %s', async (_, id, result, text) => {
  const { parts } = await runInMemory(old.merge(fromRows([{ id }]), 'id', 'id', () => result));
  expect(Object.values(parts).join('')).toContain(text);
});
