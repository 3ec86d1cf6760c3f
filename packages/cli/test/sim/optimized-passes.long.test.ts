// The oracle runs a pass without the engine's readers and tables, and must still expect the bytes of their fast paths.
import { createHash } from 'node:crypto';
import { fromRows, parquet, read, run, simulate } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});

test('a thinned sample and blocks of keys pass a simulation', async () => {
  // The text makes the file large enough to be thinned.
  const format = parquet({ schema: { id: 'int', text: 'string' } });
  const rows = Array.from({ length: 3000 }, (_, at) => ({
    id: (at * 7919) % 1500,
    text: createHash('shake128', { outputLength: 150 }).update(`${at}`).digest('hex'),
  }));
  await run(fromRows(rows).write(format), { output: sandbox.file('t') });
  const table = read('t', format).select('id');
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
