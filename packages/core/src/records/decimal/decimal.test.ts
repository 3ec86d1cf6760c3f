// The arithmetic of Decimals, and how rows, codecs and messages treat them.
import { inspect } from 'node:util';
import Big from 'big.js';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { deepEqual } from '../codec/deep-equal.ts';
import { jsonError } from '../codec/json-error.ts';
import { RowCodec } from '../rows/row-codec.ts';
import { TYPED_KEYS } from '../rows/typed-keys.ts';
import { describeValue } from '../errors/describe.ts';
import {
  decimal,
  digitsOf,
  fromDouble,
  fromUnscaled,
  isDecimal,
  roundingErrorSign,
} from './decimal.ts';

test.each<[unknown, string]>([
  [decimal('0.1').plus('0.2'), '0.3'],
  [decimal(2n ** 64n).minus(1), '18446744073709551615'],
  [decimal('19.99').times(decimal('-0.10')), '-1.999'],
  [decimal(2).dividedBy(3, 4), '0.6667'],
  [decimal(-1).dividedBy(8, 2), '-0.13'],
  [decimal('2.5').round(0), '3'],
  [decimal('-2.5').round(0), '-3'],
  [decimal('-0.001').toFixed(2), '0.00'],
  [decimal('+.5').toFixed(3), '0.500'],
  [decimal('1e-9'), '0.000000001'],
  [decimal('1E25'), '10000000000000000000000000'],
  [decimal('0.1').toNumber(), '0.1'],
  [fromDouble(0.1), '0.1000000000000000055511151231257827021181583404541015625'],
])('result %# is %s', (result, text) => {
  expect(String(result)).toBe(text);
});

test('arithmetic agrees with that of scaled integers, and equal results are deeply equal', async () => {
  const cents = fc.oneof(fc.bigInt(-300n, 300n), fc.bigInt());
  const property = fc.property(cents, cents, (a, b) => {
    const [x, y] = [fromUnscaled(a, 2), fromUnscaled(b, 2)];
    expect(x.plus(y)).toEqual(fromUnscaled(a + b, 2));
    expect(x.minus(y)).toEqual(fromUnscaled(a - b, 2));
    expect(x.times(y)).toEqual(fromUnscaled(a * b, 4));
    expect(x.compare(y)).toBe(Number(a > b) - Number(a < b));
    if (b === 0n) return;
    expect(x.times(y).dividedBy(y, 5)).toEqual(x);
    const quotient = x.dividedBy(y, 3);
    expect(quotient).toEqual(decimal(quotient.toString()));
  });
  await fc.assert(property, { numRuns: caseCount(500) });
});

test('every method agrees with big.js', async () => {
  const Exact = Big();
  Exact.RM = Big.roundHalfUp;
  const nearLimit = fc.bigInt(-20n, 20n).map((offset) => 2n ** 53n + offset);
  const digits = fc.oneof(
    fc.bigInt(0n, 2000n),
    fc.bigInt(0n, 2n ** 54n),
    nearLimit,
    fc.bigInt(0n, 10n ** 40n),
  );
  const exponents = fc.oneof(fc.integer({ min: -4, max: 0 }), fc.integer({ min: -40, max: 20 }));
  const texts = fc
    .tuple(fc.constantFrom('', '-'), digits, exponents)
    .map(([sign, n, e]) => `${sign}${n}e${e}`);
  const expectSame = (actual: unknown, expected: Big): void =>
    expect(actual).toStrictEqual(decimal(expected.toFixed()));
  const property = fc.property(texts, texts, fc.nat(22), (a, b, places) => {
    const x = decimal(a);
    const big = Exact(a).eq(0) ? Exact(0) : Exact(a);
    expect([x.toString(), x.toNumber()]).toEqual([big.toFixed(), Number(big.toExponential())]);
    expect(x.toFixed(places)).toBe(big.round(places).plus(0).toFixed(places));
    expect(x.compare(b)).toBe(big.cmp(b));
    expectSame(x.plus(b), big.plus(b));
    expectSame(x.minus(b), big.minus(b));
    expectSame(x.times(b), big.times(b));
    expectSame(x.round(places), big.round(places));
    Exact.DP = places;
    if (!Exact(b).eq(0)) expectSame(x.dividedBy(b, places), big.div(b));
    expect(Math.sign(roundingErrorSign(x)) + 0).toBe(
      Exact(fromDouble(x.toNumber()).toString()).cmp(a),
    );
  });
  await fc.assert(property, { numRuns: caseCount(500) });
});

test.each([0.1, 2 ** 53, NaN, '', ' 1', '1,5', '0x10', '1e1000', null])('rejects %o', (value) => {
  expect(() => decimal(value as never)).toThrow('is not an exact decimal');
  expect(() => decimal(1).plus(value as never)).toThrow('is not an exact decimal');
});

test('rejects operators, a divisor of zero and invalid places', () => {
  const one = decimal(1);
  expect(() => one < decimal(2)).toThrow('is used with an operator');
  expect(() => (one as unknown as number) + 1).toThrow('is used with an operator');
  expect(() => one.dividedBy('0.0', 2)).toThrow('divided by zero');
  expect(() => one.dividedBy(3, undefined as never)).toThrow('dividedBy() needs the number');
  expect(() => one.round(-1)).toThrow('round() needs the number');
});

test('counts digits without leading or trailing zeros', () => {
  expect(digitsOf(decimal('0120.50'))).toEqual({ before: 3, after: 1 });
  expect(digitsOf(decimal('0.005'))).toEqual({ before: 0, after: 3 });
});

test('equal Decimals have one encoding in a row', () => {
  const codec = new RowCodec();
  expect(codec.toText([decimal('1.10'), decimal('-0.0')])).toBe(
    codec.toText([decimal('1.1'), decimal(0)]),
  );
});

test('a structured clone fails rather than lose the class', () => {
  expect(() => structuredClone({ price: decimal('1.5') })).toThrow('could not be cloned');
});

test('messages show the value', () => {
  expect(describeValue(decimal('1.10'))).toBe('the Decimal 1.1');
  expect(inspect([decimal('1.10')])).toBe("[ decimal('1.1') ]");
  expect(jsonError({ price: decimal(1) }).hint).toContain('toString()');
});

test("a host accepts the Decimals of a bundle's copy of the class", async () => {
  // The query makes it a second instance of the module.
  const copy = await vi.importActual<{ decimal: typeof decimal }>('./decimal.ts?copy');
  const foreign = copy.decimal('1.1');
  expect(foreign.constructor).not.toBe(decimal(1).constructor);
  expect(isDecimal(foreign)).toBe(true);
  expect(new RowCodec().toText(foreign)).toBe(new RowCodec().toText(decimal('1.1')));
  expect(TYPED_KEYS.encode(foreign)).toEqual(TYPED_KEYS.encode(decimal('1.1')));
  expect(deepEqual(foreign, decimal('1.10'))).toBe(true);
  expect(deepEqual(foreign, decimal('1.2'))).toBe(false);
  expect(decimal(1).plus(foreign).toString()).toBe('2.1');
});
