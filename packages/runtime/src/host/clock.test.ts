import { expect, onTestFinished, test } from 'vitest';
import { replaceClock, replaceTimeOrigin } from './clock.ts';

test('an inner replacement changes the time, but not the class', () => {
  onTestFinished(replaceClock(() => 1000));
  const Kept = Date;
  class Later extends Date {}
  const restore = replaceClock((previous) => previous() + 1);
  const times = [Date.now(), new Kept().getTime(), new Later().getTime(), new Date(5).getTime()];
  const classes = [Date, new Date().constructor, structuredClone(new Date()).constructor];
  restore();
  expect([...times, Date.now()]).toEqual([1001, 1001, 1001, 5, 1000]);
  expect(classes).toEqual([Kept, Kept, Kept]);
});

test.each([undefined, () => {}])(
  'functions keep their name and length, and are restored',
  (onDateAccess) => {
    const format = new Intl.DateTimeFormat('en', { year: 'numeric', timeZone: 'UTC' });
    // oxlint-disable-next-line typescript/unbound-method -- they are not called
    const list = () => [
      Date,
      Date.prototype.constructor,
      Date.now,
      Reflect.get(format, 'format'),
      Reflect.get(format, 'formatToParts'),
    ];
    const describe = () => list().map(({ name, length }) => [name, length]);
    const before = { functions: list(), described: describe() };
    const restore = replaceClock(() => 0, onDateAccess);
    const during = [describe(), format.format(), Date.now()];
    restore();
    expect(during).toEqual([before.described, '1970', 0]);
    expect(list()).toEqual(before.functions);
  },
);

test('performance.timeOrigin follows a replaced clock', () => {
  const real = performance.timeOrigin;
  const restores = [replaceClock(() => 1000), replaceTimeOrigin()];
  const replaced = performance.timeOrigin;
  for (const restore of restores) restore();
  expect([replaced, performance.timeOrigin]).toEqual([1000, real]);
});
