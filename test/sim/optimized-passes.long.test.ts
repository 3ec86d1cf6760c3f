// The oracle runs a pass without the engine's readers and tables, and must still expect the bytes
// of their fast paths.
import { fromRows, parquet, read, run, simulate } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});

test('blocks of keys pass a simulation', async () => {
  const format = parquet({ schema: { id: 'int' } });
  const rows = Array.from({ length: 3000 }, (_, at) => ({ id: (at * 7919) % 1500 }));
  await run(fromRows(rows).write(format), { output: sandbox.file('t') });
  const counts = read('t', format)
    .groupBy('id')
    .aggregate((a) => ({ n: a.count() }));
  const result = await simulate(counts.sortBy('id'), {
    input: { t: sandbox.file('t') },
    reduces: 2,
    seed: '1',
  });
  expect(result.verdict).toBe('passed');
});
