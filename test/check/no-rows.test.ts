// A property test generates an empty array, and shrinks to one.
import { scratch } from '../support/cli.ts';
import { check, job, simulate } from 'lisping';
import { expect, test } from 'vitest';
import { TABLE } from '../support/city-table.ts';

const counts = TABLE.groupBy('city').aggregate((a) => ({ n: a.count() }));
const copy = job({ map: (line, emit) => emit(line, 1) });

test.each([
  { program: counts, input: [] },
  { program: counts, input: { t: [] } },
  { program: copy, input: { lines: [] } },
])('the input $input passes', async ({ program, input }) => {
  expect((await check(program, { input, seed: 'a' })).verdict).toBe('passed');
  expect((await simulate(program, { input, seed: 'a', replicas: 3 })).verdict).toBe('passed');
});

test('a path without records is still an error', async () => {
  await expect(check(counts, { input: scratch(), seed: 'a' })).rejects.toThrow(
    'Nothing was tested',
  );
});
