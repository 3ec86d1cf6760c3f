import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checksum } from './checksum.ts';

test('detects a flipped bit, a dropped byte and an appended zero', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ minLength: 1, maxLength: 40 }),
      fc.nat(),
      fc.nat(7),
      (bytes, at, bit) => {
        const flipped = bytes.slice();
        flipped[at % bytes.length]! ^= 1 << bit;
        const sum = checksum(bytes);
        expect(checksum(flipped)).not.toBe(sum);
        expect(checksum(bytes.subarray(1))).not.toBe(sum);
        expect(checksum(Uint8Array.of(...bytes, 0))).not.toBe(sum);
        expect(Number.isSafeInteger(sum) && sum >= 0).toBe(true);
      },
    ),
  );
});

test('is stable across versions', () => {
  expect(checksum(new Uint8Array(0))).toMatchInlineSnapshot(`4095458213048627`);
  expect(checksum(Uint8Array.of(1, 2, 3, 4, 5))).toMatchInlineSnapshot(`1506477569296676`);
});
