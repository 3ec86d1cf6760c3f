// Tests a clock that is released while it holds its value after a backward jump.
import { expect, test } from 'vitest';
import { ClockSkew } from './clock.ts';

test.each([
  [11, 19],
  [15, 18],
])('a clock that jumps back by 2 at 10, and is released at %i, reads %i at 20', (at, reading) => {
  const clock = new ClockSkew();
  clock.jump(10, -2, 0);
  clock.release(at);
  expect(clock.read(20)).toBe(reading);
});
