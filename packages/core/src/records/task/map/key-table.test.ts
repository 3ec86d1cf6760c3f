import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { text } from '../../codec/text.ts';
import { wireOf } from '../../codec/wire.ts';
import { KeyBatch, KeyTable } from './key-table.ts';

function encode(key: string): ByteWriter {
  const encoded = new ByteWriter();
  wireOf(text()).write(encoded, key, 'key');
  return encoded;
}

function countAll(keys: readonly string[], find: (table: KeyTable, key: string) => number) {
  const table = new KeyTable(0);
  for (const key of keys) {
    const index = find(table, key);
    table.values[index]!++;
  }
  const counts: [string, number][] = [];
  table.drain((bytes, start, end, count) => counts.push([decodeUtf8(bytes, start, end), count]));
  return counts;
}

test('counts strings as a Map does, whether or not they are encoded first', async () => {
  // 'Ã©' has the code units of the bytes of 'é', and a backslash and a 't' are an encoded TAB.
  const unit = fc.constantFrom('\0', 'a', 't', '\\', '\t', 'é', 'Ã©', '12345678');
  const keys = fc.array(fc.string({ unit, maxLength: 4 }), { maxLength: 200, size: 'max' });
  const batch = new KeyBatch(1);
  await fc.assert(
    fc.property(keys, (list) => {
      let calls = 0;
      const counts = countAll(list, (table, key) =>
        calls++ % 2 === 0 && batch.setText(0, key)
          ? table.findInBatch(batch, 0)
          : table.find(encode(key)),
      );
      const expected = new Map<string, number>();
      for (const key of list.map((each) => decodeUtf8(encode(each).take())))
        expected.set(key, (expected.get(key) ?? 0) + 1);
      expect(new Map(counts)).toEqual(expected);
      expect(counts.length).toBe(expected.size);
    }),
  );
});

test('distinguishes long keys of one length, of which several share a 27-bit hash', () => {
  const keys = Array.from({ length: 50_000 }, (_, i) => `https://example.com/${1e6 + i}`);
  expect(countAll(keys, (table, key) => table.find(encode(key))).length).toBe(keys.length);
});
