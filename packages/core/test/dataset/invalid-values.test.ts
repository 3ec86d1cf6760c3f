// An error about a value that a row or a key cannot hold names the value's path, wherever the value
// is found.
import { csv, jsonLines, parquet } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const ids = fromRows([{ id: 1 }]);
/** The cast hides the value from the compiler, as JavaScript does. */
const visit = (vendor?: unknown) => ({ id: 1, agent: { vendor: vendor as string } });
const visits = ids.map(() => visit());
const schema = { id: 'int', agent: { vendor: 'string?' } } as const;

// prettier-ignore
test.each<[string, () => unknown, string]>([
  ['the default output', () => visits, 'in a row, at agent.vendor'],
  ['fromRows', () => fromRows([visit()]), 'at agent.vendor'],
  ['a shuffle', () => visits.sortBy('id'), 'at agent.vendor'],
  ['distinct', () => visits.distinct(), 'at agent.vendor'],
  ['cache', () => visits.cache(), 'at agent.vendor'],
  ['tryMap', () => ids.tryMap(() => visit()).rows, 'at agent.vendor'],
  ['a join', () => visits.join(ids, 'id', 'id', { broadcast: false }), 'at agent.vendor'],
  ['a broadcast', () => ids.join(visits, 'id', 'id', { broadcast: true }), 'at agent.vendor'],
  ['merge', () => ids.merge(ids, 'id', 'id', () => visit()), 'at agent.vendor'],
  ['a fold', () => ids.aggregate((a) => ({ v: a.fold({ start: () => visit(), add: (v) => v, merge: (v) => v }) })), 'agent.vendor'],
  ['the key of an aggregate', () => ids.groupBy(() => visit()).aggregate((a) => ({ n: a.count() })), 'in a key, at agent.vendor'],
  ['the key of a group', () => ids.groupBy(() => visit()).flatMapGroups(() => []), 'in a key, at agent.vendor'],
  ['a key of columns', () => visits.groupBy('id', 'agent').aggregate((a) => ({ n: a.count() })), 'in a key, at agent.vendor'],
  ['the key of a join', () => ids.join(ids, () => visit(), () => visit('a'), { broadcast: true }), 'in a key, at agent.vendor'],
  ['a sort key', () => ids.sortBy(() => [1, visit().agent.vendor]), 'in a key, at [1]'],
  ['JSON with a schema', () => visits.write(jsonLines({ schema })), '"agent.vendor"'],
  ['Parquet', () => visits.write(parquet({ schema })), '"agent.vendor"'],
])('undefined is named in %s', async (_, program, place) => {
  await expect(async () => runInMemory(program())).rejects.toMatchObject({
    message: expect.stringContaining(place),
    hint: expect.stringContaining('?? null'),
  });
});

test.each([
  [[1, { 'a b': new Set() }], 'at agent.vendor[1]["a b"]', '[...value]'],
  [Promise.resolve(), 'a Promise is not allowed in a row, at agent.vendor', 'synchronously'],
  [Number.NaN, 'JSON cannot hold NaN, at agent.vendor', 'null'],
])('%o has its own remedy', async (value, problem, remedy) => {
  await expect(runInMemory(ids.map(() => visit(value)))).rejects.toMatchObject({
    message: expect.stringContaining(problem),
    hint: expect.stringContaining(remedy),
  });
});

test('CSV without a schema names the column', async () => {
  const output = visits.write(csv({ columns: ['id', 'agent'] }));
  await expect(runInMemory(output)).rejects.toThrow('undefined at vendor, in column "agent"');
});
