import { expect, test } from 'vitest';
import { limitRowCounters, rowCountersOf, RowCounts, rowCountsIn } from './row-counts.ts';

const counts = Object.assign(new RowCounts(), { in: 5, out: 3 });
const counters = Object.fromEntries(
  [0, 1, 2].flatMap((position) => rowCountersOf(position, counts)),
);

test.each([
  [6, 3, [5, 5, 5]],
  [5, 3, [5, 5, undefined]],
  [6, 1, [5, undefined, undefined]],
  [0, 3, [undefined, undefined, undefined]],
])(
  'with room for %i counters and %i operators, a count is whole or absent',
  (room, positions, expected) => {
    const limited = limitRowCounters(counters, room, positions);
    expect([0, 1, 2].map((position) => rowCountsIn(limited, 3)[position]?.in)).toEqual(expected);
    expect(Object.keys(limited).length).toBeLessThanOrEqual(room + 1);
  },
);
