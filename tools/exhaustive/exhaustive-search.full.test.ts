// Runs a small part of the exhaustive search, and checks that its shards add up to the whole.
import { assert } from '@lisping/core';
import { expect, test } from 'vitest';
import { SEED } from '@lisping/test-support/cases';
import { VARIANTS } from '@lisping/test-support/variants';
import { exhaustiveSearch, searchSingleFaults, type SearchStep } from './exhaustive-search.ts';

const SLOW = { timeout: 600_000 };

function search(options: Parameters<typeof exhaustiveSearch>[0]): SearchStep[] {
  const steps: SearchStep[] = [];
  exhaustiveSearch({ ...options, onStep: (step) => void steps.push(step) });
  return steps;
}

test('every variant passes without faults', () => {
  expect(search({ depth: 0 })).toMatchObject(
    VARIANTS.map(({ name }) => ({ variant: name, schedules: 1, failing: null })),
  );
});

test('no pair of faults violates an invariant in one shard, which the seed selects', SLOW, () => {
  const shards = 320;
  const shard = Math.abs(SEED) % shards;
  const steps = search({ depth: 2, variants: ['baseline'], shard, shards });
  for (const { failing } of steps) expect(failing, `shard ${shard} of ${shards}`).toBeNull();
  expect(steps.filter(({ branch }) => branch >= 0).length).toBeGreaterThan(1);
});

test('the results do not depend on the number of shards', SLOW, () => {
  const options = { depth: 2, variants: ['one-map'] };
  const open = searchSingleFaults(options);
  assert(open !== null, 'no single fault violates an invariant');
  const start = (open['one-map'] ?? []).length - 20;
  const whole = search({ ...options, open, shard: start, shards: 10 });
  expect(whole.length).toBeGreaterThan(1);
  const halves = [start, start + 10].flatMap((shard) =>
    search({ ...options, open, shard, shards: 20 }),
  );
  expect(halves).toEqual(whole);
});
