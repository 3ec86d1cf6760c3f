import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeUtf8, type InputFormat } from '@lisping/core';
import { bytes, lines } from '../index.ts';

function read(format: InputFormat<unknown>, numbered: string): [string, number][] {
  const found: [string, number][] = [];
  const text = (record: unknown): string =>
    record instanceof Uint8Array ? decodeUtf8(record) : String(record);
  const parser = format.openNumbered!('f', (record, offset) => found.push([text(record), offset]), {
    decode: decodeUtf8,
    count() {},
    warn() {},
  });
  parser.write(Buffer.from(numbered));
  parser.end();
  return found;
}

const FORMATS = [lines(), bytes()] as const;
const offset = fc.oneof(fc.nat(20_000), fc.maxSafeNat());
const line = fc.string({ unit: fc.constantFrom('a', '1', '\t', 'é'), maxLength: 12 });

test('parses any offsets in any order, before lines that contain TABs', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(line, offset), { minLength: 1 }), (drawn) => {
      const numbered = drawn.map(([text, at]) => `${at}\t${text}\n`).join('');
      expect(read(lines(), numbered)).toEqual(drawn);
      expect(read(bytes(), numbered)).toEqual(drawn);
    }),
  );
});

test.each(['12x4\ta', '1:34\ta', '/234\ta', '12é\ta', '-123\ta', ' 123\ta', '\ta', 'no TAB'])(
  'rejects %j, which does not start with an offset',
  (wrong) => {
    for (const format of FORMATS) {
      const numbered = [`1000\ta\n${wrong}\n1234\tb\n`, `${wrong}\n1\tb\n`];
      for (const each of numbered) expect(() => read(format, each)).toThrow(/without an offset/);
    }
  },
);
