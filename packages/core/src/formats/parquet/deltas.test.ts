import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { ByteWriter } from 'hyparquet-writer';
import { deltaBinaryPack, deltaByteArray } from 'hyparquet-writer/src/delta.js';
import { expect, test } from 'vitest';
import { decodeDeltaIntegers, decodeDeltaPrefixes } from './deltas.ts';

const options = { numRuns: caseCount(500, { quick: 30 }), seed: 1 };
const lengths = { minLength: 1, maxLength: 300, size: 'max' } as const;

function encode<T>(write: (writer: ByteWriter, values: T) => void, values: T): Uint8Array {
  const writer = new ByteWriter();
  write(writer, values);
  return writer.getBytes();
}

test('integers of any width decode to those that hyparquet-writer encoded', async () => {
  const integers = fc.bigInt(0n, 63n).chain((bits) => {
    return fc.array(fc.bigInt(-(1n << bits), (1n << bits) - 1n), lengths);
  });
  const property = fc.property(integers, (values) => {
    const longs = BigInt64Array.from(values);
    const ints = new Int32Array(longs.buffer);
    expect(
      decodeDeltaIntegers(
        encode((writer, all) => deltaBinaryPack(writer, all, 'INT64'), longs),
        longs.length,
        64,
      ),
    ).toEqual(longs);
    expect(
      decodeDeltaIntegers(
        encode((writer, all) => deltaBinaryPack(writer, all, 'INT32'), ints),
        ints.length,
        32,
      ),
    ).toEqual(ints);
  });
  await fc.assert(property, options);
});

test('byte arrays with shared prefixes decode, after their size is reserved', () => {
  const texts = ['', 'ab', 'abc', 'b', 'x'.repeat(40), `${'x'.repeat(40)}y`, 'x'];
  const page = encode(
    deltaByteArray,
    texts.map((text) => Buffer.from(text)),
  );
  const reserved: number[] = [];
  const { bytes, starts } = decodeDeltaPrefixes(page, texts.length, (size) => reserved.push(size));
  const decoded = Buffer.from(bytes).toString();
  expect(texts.map((_, at) => decoded.slice(starts[at], starts[at + 1]))).toEqual(texts);
  expect(reserved).toEqual([texts.join('').length]);
});

test.each([
  ['a block of -32 values, which would lead back to its start', 'e0ffffff0f 01 02 00 00 01'],
  ['a billion miniblocks', '8001 8080808004 02 00 00'],
  ['a first value that never ends', `8001 04 02 ${'ff'.repeat(1_000_000)}`],
  ['a width above 64 bits', '08 01 02 00 00 41'],
  ['a first prefix that is not empty', '08 01 02 02 00 00  08 01 02 00 00 00'],
])('refuses %s', (_, digits) => {
  const page = Buffer.from(digits.replaceAll(' ', ''), 'hex');
  expect(() => decodeDeltaPrefixes(page, 2, () => {})).toThrow(/invalid deltas|truncated/);
});
