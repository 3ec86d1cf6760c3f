import crypto from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { Evaluation } from './evaluation-conditions.ts';
import { interceptClock, interceptCrypto, takeImpureSource } from './impure-sources.ts';

const CONDITIONS = { time: 1000, seed: 'a' };

function draw(): unknown[] {
  return [
    Math.random(),
    crypto.randomUUID(),
    crypto.randomUUIDv7(),
    crypto.webcrypto.randomUUID(),
    crypto.randomBytes(9).toString('hex'),
    crypto.randomInt(5, 2 ** 40),
    crypto.getRandomValues(new Uint32Array(3)).join(),
    crypto.randomFillSync(new Uint16Array(6), 1, 4).join(),
  ];
}

test('every evaluation with one seed draws the same numbers, and another seed gives others', () => {
  onTestFinished(interceptCrypto());
  const first = new Evaluation(CONDITIONS).run(draw);
  expect(new Evaluation(CONDITIONS).run(draw)).toEqual(first);
  expect(first[1]).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(first[2]).toMatch(/^00000000-03e8-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  expect(first.at(-1)).toMatch(/^0,.*,0$/);
  const others = new Evaluation({ ...CONDITIONS, seed: 'b' }).run(draw);
  expect(others.filter((each) => first.includes(each))).toEqual([]);
});

test('a function that a program has kept gives real values after the evaluation, and is seen', () => {
  onTestFinished(interceptClock());
  const evaluation = new Evaluation(CONDITIONS);
  const kept = evaluation.run(() => ({ now: Date.now, random: Math.random, loadedAt: new Date() }));
  expect([kept.loadedAt.getTime(), evaluation.uses.length > 0]).toEqual([1000, true]);
  expect(kept.now()).toBeGreaterThan(1000);
  expect(takeImpureSource()).toBe('clock');
  kept.random();
  expect([takeImpureSource(), takeImpureSource()]).toEqual(['random', null]);
});
