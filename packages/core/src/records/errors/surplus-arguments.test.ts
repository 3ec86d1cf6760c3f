// Tests that the job API ignores no argument.
import { expect, test } from 'vitest';
import { runRecords } from '../../../test/records/support/run-records.ts';
import * as core from '../index.ts';

const api = { ...core };

const call = (callee: (...args: never[]) => unknown, ...args: unknown[]): unknown =>
  Reflect.apply(callee, undefined, args);
const map = (line: string, emit: core.Emit<string, unknown>): void => emit(line, 1);

test.each(['text', 'int', 'json', 'sortableInt', 'sortableNumber'] as const)(
  '%s() rejects options',
  (name) => {
    expect(() => call(api[name], { descending: true })).toThrow(
      `Unknown ${name}() option "descending"`,
    );
  },
);

test.each(['sum', 'exactSum', 'min', 'max', 'count'] as const)('%s() takes one list', (name) => {
  expect(() => call(api[name], [1], 2)).toThrow(`${name}() got an extra argument`);
  expect([[1]].map((...args) => call(api[name], ...args))).toEqual([1]);
});

test('job(), pipeline() and tuple() reject options', () => {
  expect(() => call(api.job, { map }, { reduces: 2 })).toThrow(/extra argument/);
  expect(() => call(api.pipeline, [api.job({ map })], {})).toThrow(/extra argument/);
  expect(() => call(api.tuple, api.text(), { descending: true })).toThrow(/expects codecs/);
});

test.each(['map', 'combine', 'reduce'])('the emit of %s rejects a third argument', (phase) => {
  const pass = (key: string, _values: unknown, emit: core.Emit<string, unknown>): void =>
    emit(key, 1);
  const forEach = (...args: unknown[]): void =>
    ['k'].forEach(args[phase === 'map' ? 1 : 2] as () => void);
  const wrong = (a: unknown, b: unknown, c: unknown): void => forEach(a, b, c);
  const job = api.job({ map, combine: pass, reduce: pass, [phase]: wrong });
  expect(() => runRecords(job, [['k', 'k']])).toThrow(/emit\(\) takes a key and a value/);
});
