// Tests the limits and the tables of the core with more data than a quick test can afford.
import { expect, test } from 'vitest';
import { job, json, sum } from '../../src/records/index.ts';
import { runRecords } from './support/run-records.ts';

test('the JSON codec rejects a circular reference', () => {
  const loop: { self?: unknown } = {};
  loop.self = loop;
  const emitting = job({
    value: json(),
    map: (line: string, emit) => emit(line, loop),
    reduce() {},
  });
  expect(() => runRecords(emitting, [['a']])).toThrow(/circular/);
});

test('a fold keeps thousands of keys and sorts them by their bytes', () => {
  const keys = Array.from({ length: 20_000 }, (_, i) => `k${(i * 7919) % 20_011}`);
  const counting = job({
    map(line, emit) {
      emit(line, 1);
    },
    combine: sum,
    reduce(key, counts, emit) {
      emit(key, sum(counts));
    },
  });
  const sorted = keys.toSorted((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
  expect(runRecords(counting, [[...keys, ...keys]]).parts[0]).toBe(
    sorted.map((key) => `${key}\t2\n`).join(''),
  );
});
