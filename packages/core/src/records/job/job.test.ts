import { expect, test } from 'vitest';
import { count } from '../fold/count.ts';
import { sum } from '../fold/sum.ts';
import { isJob } from './any-job.ts';
import { isPipeline } from '../plan/graph.ts';
import { job } from './job.ts';
import { pipeline } from './pipeline.ts';

const load = job as (definition: unknown) => unknown; // as a JavaScript file would call it
const map = (): void => {};
const reduce = (): void => {};

const INVALID: readonly [string, unknown, RegExp][] = [
  ['a missing definition', undefined, /expects an object, got undefined/],
  ['a job with no function', {}, /no map/],
  ['a map that is not a function', { map: 1 }, /"map" must be a synchronous function, got 1/],
  ['an async map', { map: async () => {} }, /"map" must be .* got an async function/],
  ['a generator', { map, *reduce() {} }, /"reduce" must be .* got a generator/],
  ['combine without reduce', { map, combine: sum }, /"combine" but no reduce/],
  ['partition without reduce', { map, partition: () => 0 }, /"partition" but no reduce/],
  ['reduces without reduce', { map, reduces: 2 }, /"reduces" but no reduce/],
  ['non-numeric reduces', { map, reduce, reduces: '4' }, /must be an integer/],
  ['negative reduces', { map, reduce, reduces: -1 }, /must be an integer/],
  ['a key that is not a codec', { map, reduce, key: 'int' }, /"key" must be a codec/],
  ['an input that is not a format', { map, reduce, input: 'csv' }, /"input" must be/],
  ['a source that is not iterable', { map, source: 5 }, /"source" must be/],
  ['an iterator as source', { map, source: [1, 2].values() }, /iterable more than once/],
  ['an async final', { map, final: async () => {} }, /"final" must be a synchronous function/],
  ['both input and source', { map, source: [], input: { open() {} } }, /both "input" and "source"/],
  ['an empty name', { map, name: '' }, /"name" must be/],
  ['a multi-line name', { map, name: 'a\nb' }, /"name" must be/],
];

test.each(INVALID)('rejects %s with LISPING_E_JOB_SHAPE', (_what, definition, message) => {
  expect(() => load(definition)).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_JOB_SHAPE',
      message: expect.stringMatching(message),
      exit: 2,
    }),
  );
});

test('suggests the nearest property for an unknown one, or else lists them all', () => {
  expect(() => load({ map, reducer: reduce })).toThrow(
    expect.objectContaining({
      message: 'Unknown job property "reducer"',
      hint: 'Did you mean "reduce"?',
    }),
  );
  expect(() => load({ map, parallelism: 4 })).toThrow(
    expect.objectContaining({
      hint: expect.stringContaining('Expected one of: name, map, combine'),
    }),
  );
});

test.each([
  ['a function of one parameter', (values: unknown) => values, /1 parameter$/],
  ['a function of two parameters', (_k: unknown, values: unknown) => values, /2 parameters$/],
  ['count, which is not a fold', count, /1 parameter$/],
  ['an incomplete fold', { start: () => 0 }, /an object/],
  ['a string', 'sum', /"sum"/],
])('rejects %s as combine with LISPING_E_JOB_SHAPE', (_what, combine, message) => {
  expect(() => load({ map, reduce, combine })).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_JOB_SHAPE',
      message: expect.stringMatching(message),
    }),
  );
});

test('isJob and isPipeline accept only their own kind', () => {
  const good = job({ map() {}, reduce() {} });
  expect(isJob(good)).toBe(true);
  expect(isPipeline(pipeline([good]))).toBe(true);
  for (const other of [null, undefined, {}, { map, reduce }, () => 0, pipeline([good])]) {
    expect(isJob(other)).toBe(false);
  }
  expect(isPipeline(good)).toBe(false);
});

test('a pipeline needs at least one job, and only the first may have a source', () => {
  const good = job({ map(_: unknown) {}, reduce() {} });
  const sourced = job({ source: [['a', 1]], map() {}, reduce() {} });
  expect(() => pipeline([])).toThrow(/one or more jobs/);
  expect(() => pipeline([{} as never])).toThrow(/one or more jobs/);
  expect(() => pipeline([good, sourced])).toThrow(/source/);
  expect(pipeline([sourced, good]).jobs.map(({ source }) => source)).toEqual([
    sourced.source,
    null,
  ]);
});

test('binds functions to the definition, and ignores undefined properties', () => {
  const seen: unknown[] = [];
  const definition = {
    map() {
      seen.push(this);
    },
    combine: undefined,
    reduces: undefined,
  };
  const loaded: ReturnType<typeof job> = job(definition as never);
  loaded.map('', () => {}, {} as never);
  expect(seen).toEqual([definition]);
});
