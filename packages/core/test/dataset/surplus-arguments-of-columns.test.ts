// JavaScript ignores surplus arguments, so the methods of `a` and `w` refuse them.
import { expect, test } from 'vitest';
import { fromRows } from '../../src/dataset/index.ts';

const groups = fromRows([{ n: 1 }])
  .groupBy()
  .sortBy('n');

const callOn = (methods: object, name: string, args: unknown[]): never =>
  Reflect.apply(Reflect.get(methods, name) as () => never, methods, args) as never;
const aggregate = (name: string, ...args: unknown[]) =>
  groups.aggregate((a) => ({ v: callOn(a, name, args) }));
const window = (name: string, ...args: unknown[]) =>
  groups.window((w) => ({ v: callOn(w, name, args) }));
const counting = (a: object): never => callOn(a, 'count', []);

test.each<[string, typeof aggregate | typeof window, unknown[], string]>([
  ['count', aggregate, ['n'], 'only one argument'],
  ['countDistinct', aggregate, ['n'], 'only one argument'],
  ['mean', aggregate, ['n', 2], 'at most 2 arguments'],
  ['maxBy', aggregate, ['n', 'n'], 'at most 2 arguments'],
  ['pivot', aggregate, ['n', counting], 'at most 2 arguments'],
  ['rank', window, [], 'no argument'],
  ['lead', window, ['n', 2], 'at most 2 arguments'],
  ['aggregate', window, [counting, 'all'], 'at most 2 arguments'],
])('%s takes no further argument, except undefined', (name, call, args, expected) => {
  call(name, ...args, undefined);
  expect(() => call(name, ...args, null)).toThrow(`${name}() takes ${expected}`);
});

test('first takes any number of sort keys', () => {
  expect(() => aggregate('first', 1, 'n', 'n', 'n')).not.toThrow();
});

test('the hint for lag shows how to get a default', () => {
  expect(() => window('lag', 'n', 1, -1)).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_JOB_SHAPE',
      hint: expect.stringContaining('row.previous ?? 0') as unknown,
    }) as Error,
  );
});
