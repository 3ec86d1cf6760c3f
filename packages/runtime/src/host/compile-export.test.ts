import { setImmediate } from 'node:timers/promises';
import { declarations } from '@lisping/core';
import { expect, test } from 'vitest';
import { withOwnDeclarations } from './compile-export.ts';

test('loads that overlap each collect their own inputs', async () => {
  const evaluate = (name: string) =>
    withOwnDeclarations(async () => {
      declarations()?.inputs.add(`${name}1`);
      await setImmediate();
      return [...(declarations()?.inputs.add(`${name}2`) ?? [])];
    });
  expect(await Promise.all([evaluate('a'), evaluate('b')])).toEqual([
    ['a1', 'a2'],
    ['b1', 'b2'],
  ]);
  expect(declarations()).toBeUndefined();
});
