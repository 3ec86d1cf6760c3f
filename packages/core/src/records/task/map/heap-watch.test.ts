import { expect, test } from 'vitest';
import type { FoldDefinition } from '../../fold/fold.ts';
import { job } from '../../job/job.ts';
import type { HeapGauge } from '../config.ts';
import { FailureTracker } from '../failure-tracker.ts';
import type { Position } from '../position.ts';
import { createFoldTable } from './create-fold-table.ts';
import { PairEncoder } from './pair-encoder.ts';

const MIB = 2 ** 20;
const LIMIT = 64 * MIB;

class FakeHeap implements HeapGauge {
  live = 10 * MIB;
  garbage = 0;
  collections = 0;

  usedBytes(): number {
    return this.live + this.garbage;
  }

  collectGarbage(): void {
    this.garbage = 0;
    this.collections++;
  }
}

/** Folds 1,000 values, each of which adds 1 MiB to the heap. Returns the number of drains. */
function countDrains(heap: FakeHeap, grows: 'live' | 'garbage', create: () => unknown): number {
  const fold: FoldDefinition<number, unknown> = {
    start: () => null,
    add() {
      heap[grows] += MIB;
      return create();
    },
    merge: (left) => left,
  };
  const folding = job({ map() {}, combine: fold, reduce() {} });
  const position: Position = { kind: 'record', input: 'in', offset: 0, text: () => '' };
  const failures = new FailureTracker(position, undefined);
  const task = { failures, position, mayValuesWait: false, heap };
  const table = createFoldTable(folding, fold, new PairEncoder(folding, 1, failures), task);
  const empty = heap.live;
  let drains = 0;
  for (let value = 0; value < 1000; value++) {
    table.add(`${value % 100}`, value);
    if (!table.isFull(LIMIT)) continue;
    table.drain({ writeEncoded() {} });
    heap.garbage += heap.live - empty;
    heap.live = empty;
    drains++;
  }
  return drains;
}

class Sketch {
  readonly #bits = [];

  get size(): number {
    return this.#bits.length;
  }
}

test.each([
  ['an instance', () => new Sketch()],
  ['a nested Set', () => ({ seen: [new Set()] })],
  ['a Map', () => new Map()],
  ['a closure', () => () => 0],
  ['a long string', () => 'x'.repeat(100)],
])('a table is full once %s hides too much memory, but not because of garbage', (_, create) => {
  expect(countDrains(new FakeHeap(), 'live', create)).toBeOneOf([14, 15]);
  expect(countDrains(new FakeHeap(), 'garbage', create)).toBe(0);
});

test('a table of plain data neither drains nor collects because the heap grows', () => {
  const heap = new FakeHeap();
  expect(countDrains(heap, 'live', () => ({ totals: [1, 2] }))).toBe(0);
  expect(heap.collections).toBe(0);
});

test('a table is full once plain data has grown far faster than estimated', () => {
  const large = new Uint8Array(MIB);
  let calls = 0;
  const create = (): unknown => (calls++ < 100 ? [] : [large]);
  expect(countDrains(new FakeHeap(), 'live', create)).toBeGreaterThan(10);
});
