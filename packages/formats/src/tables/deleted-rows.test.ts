import fc from 'fast-check';
import { expect, test } from 'vitest';
import { DeletedRows, encodeDeletedRows } from './deleted-rows.ts';

test('a mask marks exactly the deleted rows of its range', () => {
  const offsets = fc.array(fc.nat(300));
  const property = fc.property(
    fc.constantFrom(0, 2 ** 40),
    offsets,
    fc.nat(300),
    fc.nat(300),
    (base, deleted, first, count) => {
      const mask = new DeletedRows(
        encodeDeletedRows(deleted.map((offset) => base + offset)),
      ).maskOf(base + first, count);
      const expected = Array.from({ length: count }, (_, at) =>
        Number(deleted.includes(first + at)),
      );
      expect([...(mask ?? new Uint8Array(count))]).toEqual(expected);
    },
  );
  fc.assert(property);
});
