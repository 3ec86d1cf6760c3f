// Where the labels of faults go. A character is 10 pixels wide in the tests of one row.
import { expect, test } from 'vitest';
import type { ReportedFault } from '../format/report.ts';
import { placeLabels } from './fault-labels.ts';
import { packFaults } from './lanes.ts';

const TEXT = 'replica-1: crashes';

test.each([
  ['follow their marks', [0, 200], { 6: TEXT, 206: TEXT }],
  ['are shortened before the next mark', [0, 150], { 6: 'replica-1: c…', 156: TEXT }],
  ['are omitted between close marks', [0, 0, 50], { 56: TEXT }],
  ['go to the left at the right edge', [0, 490], { 6: TEXT, 304: TEXT }],
  ['stop at the previous label on the left', [150, 490], { 156: TEXT, 344: 'replica-1: cr…' }],
  ['stop at the previous mark on the left', [480, 490], {}],
  ['stay on the right if it has more room', [100, 350], { 106: TEXT, 356: 'replica-1: c…' }],
])('labels %s', (_, marks, expected) => {
  const placed = placeLabels(
    marks.map((x) => ({ x, text: TEXT })),
    { left: 0, right: 500 },
    (text) => 10 * text.length,
  );
  expect(Object.fromEntries(placed.map(({ x, text }) => [x, text]))).toEqual(expected);
});

function crash(at: number): ReportedFault {
  return { kind: 'crash', target: 'replica-1', text: TEXT, at, until: null, node: 1, link: null };
}

test.each([
  ['share a row on a wide screen', 1040, [0, 20, 40], [[0, 20, 40]]],
  ['take more rows on a phone', 390, [0, 20, 40], [[0], [20], [40]]],
  ['leave room for a label on the left', 1040, [80, 99], [[80], [99]]],
  ['crowd only the last row', 1040, [0, 1, 2, 3, 4, 5, 6], [[0], [1], [2], [3], [4], [5, 6]]],
])('faults %s', (_, width, times, expected) => {
  const rows = packFaults(times.map(crash), { from: 0, to: 100, width });
  expect(rows.map((row) => row.map(({ at }) => at))).toEqual(expected);
});
