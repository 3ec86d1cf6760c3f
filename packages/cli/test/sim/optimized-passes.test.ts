// The oracle runs a pass without the engine's readers and tables, and must still expect the bytes of their fast paths.
// @module-tag long
import { fromRows, parquet, read, run, simulate } from 'lisping';
import { afterAll, expect, test } from 'vitest';
import { createSandbox } from '../support/lisping.ts';

const sandbox = createSandbox({});
afterAll(() => sandbox.remove());

test('a thinned sample and blocks of keys pass a simulation', async () => {
  const format = parquet({ schema: { id: 'int' } });
  const rows = Array.from({ length: 3000 }, (_, at) => ({ id: (at * 7919) % 1500 }));
  await run(fromRows(rows).write(format), { output: sandbox.file('t') });
  const table = read('t', format);
  const counts = table.groupBy('id').aggregate((a) => ({ n: a.count() }));
  for (const program of [table.sortBy('id'), counts.sortBy('id')]) {
    const result = await simulate(program, {
      input: { t: sandbox.file('t') },
      reduces: 2,
      seed: '1',
    });
    expect(result.verdict).toBe('passed');
  }
});
