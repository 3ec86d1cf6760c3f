// Tests the limits of the decompressors, and their results for damaged data.
import { deflateSync, gzipSync } from 'node:zlib';
import { isLispingError, type Compression } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decompressBlock } from './block.ts';
import { ByteQueue, OutputTooLong } from './decoder.ts';
import { createDecompressingParser, decompressAll } from './decompress.ts';

const parseHex = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');
/** A zstd frame of dots, in blocks of 128 KiB. */
const zstdOf = (blocks: number): Buffer =>
  parseHex(`28b52ffd 0058 ${'0200102e'.repeat(blocks)} 010000`);

const TEXT = 'a\nbb\r\nccc';
const FILES: [Compression, Buffer][] = [
  ['gzip', gzipSync(TEXT)],
  ['zlib', deflateSync(TEXT)],
  ['bzip2', Buffer.from('QlpoOTFBWSZTWWmzr58AAAHBAAASOAAgADDNAMaAXTCnF3JFOFCQabOvnw==', 'base64')],
  ['zstd', parseHex('28b52ffd 0458 490000 610a62620d0a636363 5675f43d')],
  ['snappy', parseHex('00000009 0000000b 0920 610a62620d0a636363')],
];

test.each(FILES)('%s tells a result that is too long from corrupt data', (codec, bytes) => {
  expect(decompressBlock(codec, bytes, 9)).toHaveLength(9);
  expect(() => decompressBlock(codec, bytes, 8)).toThrow(OutputTooLong);
});

test.each(FILES)(
  'damaged %s gives bytes, or an error that names the file',
  async (codec, bytes) => {
    const changes = fc.array(fc.tuple(fc.nat(bytes.length - 1), fc.nat(255)), { maxLength: 3 });
    const property = fc.property(changes, (list) => {
      const damaged = Buffer.from(bytes);
      for (const [at, byte] of list) damaged[at] = byte;
      try {
        return decompressAll('f', codec, damaged).length < 1e6;
      } catch (error) {
        return isLispingError(error) && error.message.includes(' f: ');
      }
    });
    await fc.assert(property, { numRuns: caseCount(200, { quick: 10, ci: 65 }) });
  },
);

test.each([
  ['zstd window exceeds the limit of 128 MiB', 'zstd', parseHex('28b52ffd 00a0 010000')],
  ['chunk exceeds the limit of 64 MiB', 'snappy', parseHex('40000000 04000000 8080808004')],
  ['expands to more than 256 MiB', 'zstd', zstdOf(2049)],
] as const)('reports a limit: %s', (problem, compression, bytes) => {
  const message = expect.stringMatching(new RegExp(`^Cannot read f: .*${problem}`)) as string;
  expect(() => decompressAll('f', compression, bytes)).toThrow(
    expect.objectContaining({ code: 'LISPING_E_LIMIT', message }),
  );
});

test('does not take text for a large Snappy chunk', () => {
  expect(() => decompressAll('f', 'snappy', Buffer.from('name,age\nann,31\n'))).toThrow(
    'invalid Snappy data',
  );
});

test('stops decoding when the parser has enough', () => {
  const parser = createDecompressingParser('f', 'zstd', { write: () => false, end() {} });
  expect(parser.write(Buffer.concat([zstdOf(4), Buffer.from('not decoded')]))).toBe(false);
  parser.end();
});

test('a queue collects many chunks in linear time', () => {
  const queue = new ByteQueue();
  const taking = queue.take(50_000 * 256);
  const chunk = new Uint8Array(256);
  while (taking.next().done !== true) queue.push(chunk);
  queue.end();
  expect(queue.peek(1).next().value).toHaveLength(0);
});
