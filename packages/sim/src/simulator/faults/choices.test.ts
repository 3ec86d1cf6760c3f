// Tests the random choices behind a fault.
import { Draws } from '@lisping/runtime/host/instruments';
import { expect, test } from 'vitest';
import { Choices } from './choices.ts';

test('pick returns each of its arguments, also null and undefined', () => {
  const choices = new Choices(new Draws('seed', 'choices'), 0);
  const picked = Array.from({ length: 50 }, () => choices.pick(1, null, undefined));
  expect(new Set(picked)).toEqual(new Set([1, null, undefined]));
});
