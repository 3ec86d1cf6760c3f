// Streams and other iterables as the input of `run()`.
import { Readable } from 'node:stream';
import { csv, read, run } from 'lisping';
import { expect, test } from 'vitest';

const ids = read('ids', csv({ header: true, schema: { id: 'int' } }));

test('any iterable is an input, even an empty one or the result of another run', async () => {
  expect(await Array.fromAsync(await run(ids, { input: new Set<object>() }))).toEqual([]);
  const first = await run(ids, { input: [{ id: 1 }].values() });
  expect(await Array.fromAsync(await run(ids, { input: { ids: first } }))).toEqual([{ id: 1 }]);
});

test('a stream that fails, or that has strings or an invalid row, fails the run', async () => {
  const cause = new Error('The connection was lost');
  function* failing(): Generator<object> {
    yield { id: 1 };
    throw cause;
  }
  await expect(run(ids, { input: failing() })).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_READ',
    cause,
  });
  await expect(run(ids, { input: Readable.from(['id', '1']) })).rejects.toThrow(
    'only rows or only bytes',
  );
  await expect(run(ids, { input: { ids: new Set([{ id: 1 }, { id: 'x' }]) } })).rejects.toThrow(
    'Invalid row ids[1]',
  );
});

test('an iterator can be read once, and a collection many times', async () => {
  const rows = new Set([{ id: 1 }]);
  const iterator = rows.values();
  for (const input of [rows, rows, iterator]) await run(ids, { input });
  await expect(run(ids, { input: iterator })).rejects.toThrow('has already been read');
});
