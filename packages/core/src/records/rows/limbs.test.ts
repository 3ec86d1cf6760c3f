import { expect, test } from 'vitest';
import { splitLowerLimbs } from './limbs.ts';
import { RowCodec } from './row-codec.ts';

const HUGE = [2n ** 1024n, 2n ** 2100n - 1n, 3n ** 700n, 7n ** 2000n].flatMap((n) => [n, -n]);

test('splits off the limbs that shifting would give', () => {
  for (const value of HUGE) {
    let shifted = value;
    const rest = splitLowerLimbs(value, (limb) => {
      expect(limb).toBe(Number(BigInt.asUintN(42, shifted)));
      shifted >>= 42n;
    });
    expect(rest).toBe(shifted);
    expect(Number.isSafeInteger(Number(rest))).toBe(false);
  }
});

test('a row holds a huge BigInt', () => {
  const codec = new RowCodec();
  for (const value of [...HUGE, (1n << 4_000_000n) + 5n])
    expect(codec.fromText(codec.toText(value)) === value).toBe(true);
});
