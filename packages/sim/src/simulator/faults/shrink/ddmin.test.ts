import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ddmin } from './ddmin.ts';

const list = fc.uniqueArray(fc.nat(), { maxLength: 60 });
/** A list fails if it contains any one group completely, so several sublists can be minimal. */
const causes = fc.array(fc.uniqueArray(fc.nat(59), { maxLength: 5 }), {
  minLength: 1,
  maxLength: 4,
});

test('the result fails and is 1-minimal', async () => {
  const property = fc.property(list, causes, (items, groups) => {
    const needed = groups.map((group) => group.flatMap((place) => items.slice(place, place + 1)));
    const fails = (some: readonly number[]): boolean =>
      needed.some((group) => group.every((item) => some.includes(item)));
    const kept = ddmin(items, fails);
    expect(fails(kept)).toBe(true);
    for (const item of kept) expect(fails(kept.filter((other) => other !== item))).toBe(false);
    expect(items.filter((item) => kept.includes(item))).toEqual(kept);
  });
  await fc.assert(property);
});

test('finds one item among 1,000 in fewer than 40 runs', () => {
  let runs = 0;
  const items = Array.from({ length: 1000 }, (_, i) => i);
  const kept = ddmin(items, (some) => {
    runs++;
    return some.includes(617);
  });
  expect(kept).toEqual([617]);
  expect(runs).toBeLessThan(40);
});

test('returns the empty list if that fails too', () => {
  expect(ddmin([1, 2, 3], () => true)).toEqual([]);
});
