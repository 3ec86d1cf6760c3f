import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { DeletedRows, encodeDeletedRows, mergeDeletedRows } from './deleted-rows.ts';

const offsets = fc.array(fc.nat(200), { size: 'medium' });

test('a mask marks exactly the deleted rows of its range, for ranges in any order', async () => {
  const ranges = fc.array(fc.tuple(fc.nat(200), fc.nat(50)));
  const property = fc.property(
    fc.constantFrom(0, 2 ** 40),
    offsets,
    ranges,
    (base, deleted, groups) => {
      const rows = new DeletedRows(encodeDeletedRows(deleted.map((offset) => base + offset)));
      for (const [first, count] of groups) {
        const expected = Array.from({ length: count }, (_, at) =>
          Number(deleted.includes(first + at)),
        );
        expect([...(rows.maskOf(base + first, count) ?? new Uint8Array(count))]).toEqual(expected);
      }
    },
  );
  await fc.assert(property);
});

test('a merge deletes the rows of both texts', async () => {
  const property = fc.property(offsets, offsets, (first, second) => {
    const merged = mergeDeletedRows(encodeDeletedRows(first), encodeDeletedRows(second));
    expect(merged).toBe(encodeDeletedRows([...first, ...second]));
  });
  await fc.assert(property);
});
