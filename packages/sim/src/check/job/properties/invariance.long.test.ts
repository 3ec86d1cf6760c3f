// Tests which property is blamed for a bug, and how far its input is shrunk.
import { count, exactSum, job, min, sum, type AnyJob, type Emit } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { createSubject } from '../../harness/harness.ts';
import { fold } from '../../properties/fold.ts';
import { keyEquality } from '../../properties/key-equality.ts';
import type { CheckProgress } from '../../result.ts';
import { combiner, combinerTypes } from './combiner.ts';
import { partition } from './partition.ts';
import { splits } from './splits.ts';
import { stringOrder } from './string-order.ts';
import { valueOrder } from './value-order.ts';

const READINGS = Array.from({ length: 200 }, (_, i) => `k${i % 7} ${((i * 37) % 101) + 1}`);

/** Returns the warnings and failures of a job. */
function findings(userJob: AnyJob, lines = READINGS, progress = (_: CheckProgress) => {}) {
  const subject = createSubject({
    pass: 0,
    job: userJob,
    records: lines.map((value, offset) => ({ file: 'input', offset, value, bytes: value.length })),
    seed: 'test',
    reduces: userJob.reduces ?? 1,
    parameters: {},
    files: {},
    locate: () => undefined,
    progress,
  });
  return [combinerTypes, combiner, fold, splits, valueOrder, partition, keyEquality, stringOrder]
    .map((property) => property(subject))
    .filter(({ status }) => status === 'failed' || status === 'warning');
}

function mapping<V>(toValue: (reading: number) => V) {
  return (line: string, emit: (key: string, value: V) => void): void => {
    const [key = '', reading] = line.split(' ');
    emit(key, toValue(Number(reading)));
  };
}

function reducing<V, T>(toResult: (values: V[]) => T) {
  return (key: string, values: Iterable<V>, emit: (key: string, value: T) => void): undefined => {
    emit(key, toResult([...values]));
  };
}

const map = mapping((n) => n);
const tenths = mapping((n) => n / 10);
const add = (a: number, b: number): number => a + b;
const total = reducing((all: number[]) => all.reduce(add));
const mean = reducing((all: number[]) => all.reduce(add) / all.length);
const largest = reducing((all: number[]) => Math.max(...all));
const list = {
  start: (): number[] => [],
  add: (all: number[], n: number) => [...all, n],
  merge: (left: number[], right: number[]) => [...left, ...right],
};

test.each<[string, RegExp, AnyJob, string[]?]>([
  ['combiner failed', /how often/, job({ map, combine: mean, reduce: mean })],
  ['combiner failed', /how often/, job({ map, combine: total, reduce: reducing((all) => all[0]) })],
  [
    'combiner-types failed',
    /from number to string/,
    job({ map: mapping<unknown>(Number), combine: reducing(String), reduce: reducing(count) }),
  ],
  [
    'combiner-types failed',
    /changes the key/,
    job({
      map,
      combine: (key, all, emit) => total(`${key}!`, all as number[], emit),
      reduce: total,
    }),
  ],
  [
    'fold failed',
    /neutral/,
    job({ map, combine: { start: () => 1, add, merge: add }, reduce: total }),
  ],
  [
    'fold failed',
    /neutral/,
    job({
      map: mapping((n) => -n),
      combine: { start: () => 0, add: Math.max, merge: Math.max },
      reduce: largest,
    }),
  ],
  [
    'fold failed',
    /associative/,
    job({ map, combine: { start: () => 0, add, merge: Math.max }, reduce: total }),
  ],
  ['fold failed', /commutative/, job({ map, combine: list, reduce: reducing(String) })],
  ['splits failed', /split/, job({ map, combine: sum, reduce: reducing(count) })],
  ['splits warning', /split/, job({ map: (line, emit, context) => emit(line, context.random()) })],
  ['value-order failed', /^Output/, job({ map, reduce: reducing((all) => all[0]) })],
  ['value-order failed', /rounding/, job({ map: tenths, reduce: total })],
  [
    'value-order warning',
    /order of output lines/,
    job({ map, reduce: (key, all, emit) => [...all].forEach((n) => emit(key, n)) }),
  ],
  ['partition failed', /--reduces 1/, job({ map, reduce: total, partition: () => 1 })],
  [
    'partition failed',
    /different reduce tasks/,
    job({ map, reduce: total, partition: (_, n) => Math.floor(Math.random() * n) }),
  ],
  ['key-equality warning', /Unicode/, job({ map, reduce: total }), ['\u00e9 1', 'e\u0301 2']],
  [
    'string-order warning',
    /10 before 9/,
    job({ map: mapping(String), sortValues: true, reduce: reducing((all) => all[0]) }),
  ],
  [
    'string-order warning',
    /UTF-8/,
    job({ map: (line, emit) => emit('k', line), sortValues: true, reduce: reducing(String) }),
    ['\uff61', 'a', '\u{1f600}'],
  ],
])('reports only %s: %s', (blamed, message, userJob, lines) => {
  const found = findings(userJob, lines);
  expect(found.map(({ name, status }) => `${name} ${status}`)).toEqual([blamed]);
  expect(found[0]?.message).toMatch(message);
  expect(found[0]?.counterexample?.records.length).toBeLessThanOrEqual(3);
});

test.each<[string, AnyJob, string[]?]>([
  ['a built-in fold', job({ map, combine: min, reduce: reducing(min) })],
  [
    'an exact sum',
    job({ map: tenths, combine: exactSum, reduce: (k, all, emit) => emit(k, exactSum(all)) }),
  ],
  [
    'a list that is sorted later',
    job({
      map,
      combine: list,
      reduce: reducing((all: number[][]) => all.flat().sort((a, b) => a - b)),
    }),
  ],
  ['sorted ids', job({ map: mapping(String), sortValues: true, reduce: reducing(String) })],
  ['a fixed number of parts', job({ map, reduce: total, reduces: 2, partition: () => 1 })],
  ['a header in each part', job({ map, output: csv({ columns: ['key', 'n'], header: true }) })],
  [
    'a word count',
    job({
      map: (line, emit) => line.split(' ').forEach((word) => emit(word, 1)),
      combine: sum,
      reduce: total,
    }),
    ['The the 1 01 1.0', '\uff61 \u{1f600} the'],
  ],
])('is quiet on %s', (_, userJob, lines) => {
  expect(findings(userJob, lines)).toEqual([]);
});

test('shrinks a join over 2,000 lines to two, with progress', () => {
  const lines = ['user', 'order'].flatMap((table) =>
    Array.from({ length: 1000 }, (_, id) => `${id} ${table}`),
  );
  const join = job({
    map(line, emit: Emit<string, string>) {
      const [id = '', table = ''] = line.split(' ');
      emit(id, table);
    },
    reduce(id, [user, ...orders], emit) {
      for (const order of orders) emit(id, [user, order]);
    },
  });
  const progress: CheckProgress[] = [];
  const [found] = findings(join, lines, (event) => void progress.push(event));
  expect(found?.counterexample?.records.map(({ text }) => text)).toEqual(['0 user', '0 order']);
  expect(progress[0]).toEqual({ kind: 'shrinking', records: 2000 });
  expect(progress.length).toBeLessThan(30);
});
