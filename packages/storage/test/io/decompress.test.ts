// Reads compressed files. The bzip2 and zstd fixtures were made with the commands of those names.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { compressionOf, job } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { caseCount } from '@lisping/test-support/cases';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../../runtime/src/local/index.ts';
import {
  createDecompressingParser,
  decompressAll,
} from '../../../core/src/formats/compression/decompress.ts';

const FIRST = Buffer.from('a\nbb\r\nccc');
const SECOND = Buffer.from('X\nY\n');
const BOTH = '0\ta\n2\tbb\n6\tcccX\n11\tY\n';

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'lisping-compressed-'));
});
afterAll(() => rmSync(root, { recursive: true }));

const lineAndOffset = job({
  map(line: string, emit, { input }) {
    emit(String(input.offset), line);
  },
});

async function linesOf(name: string, bytes: Uint8Array): Promise<string> {
  const [input, output] = [join(root, name), join(root, 'out')];
  writeFileSync(input, bytes);
  rmSync(output, { recursive: true, force: true });
  // The tiny split size checks that a compressed file is not divided.
  const { parts } = await run(
    lineAndOffset,
    withSettings({ input: [input], output, splitBytes: 4 }),
  );
  return parts.map(({ name: part }) => readFileSync(join(output, part), 'utf8')).join('');
}

const flipBit = (bytes: Buffer, fromEnd: number): Buffer => {
  const copy = Buffer.from(bytes);
  copy[copy.length - fromEnd]! ^= 1;
  return copy;
};

it.each([
  ['one.gz', gzipSync(FIRST), '0\ta\n2\tbb\n6\tccc\n'],
  ['one.GZ', gzipSync(FIRST), '0\ta\n2\tbb\n6\tccc\n'],
  ['two.gz', Buffer.concat([gzipSync(FIRST), gzipSync(SECOND)]), BOTH],
  ['no-data.gz', gzipSync(''), ''],
  ['empty-first-member.gz', Buffer.concat([gzipSync(''), gzipSync(SECOND)]), '0\tX\n2\tY\n'],
  ['one.deflate', deflateSync(FIRST), '0\ta\n2\tbb\n6\tccc\n'],
  ['two.deflate', Buffer.concat([deflateSync(FIRST), deflateSync(SECOND)]), BOTH],
])('reads %s', async (name, bytes, expected) => {
  expect(await linesOf(name, bytes)).toBe(expected);
});

it.each([
  ['only-zeros.gz', Buffer.alloc(20)],
  ['trailing-text.gz', Buffer.concat([gzipSync(FIRST), Buffer.from('and more')])],
  ['trailing-byte.gz', Buffer.concat([gzipSync(FIRST), Buffer.of(0x1f)])],
  ['truncated.gz', gzipSync(FIRST).subarray(0, -9)],
  ['truncated-trailer.gz', gzipSync(FIRST).subarray(0, -3)],
  ['truncated-header.gz', gzipSync(FIRST).subarray(0, 5)],
  ['bad-checksum.gz', flipBit(gzipSync(FIRST), 6)],
  ['bad-length.gz', flipBit(gzipSync(FIRST), 1)],
  ['plain.gz', FIRST],
  ['zlib.gz', deflateSync(FIRST)],
  ['truncated.deflate', deflateSync(FIRST).subarray(0, -6)],
  ['truncated-trailer.deflate', deflateSync(FIRST).subarray(0, -2)],
  ['bad-checksum.deflate', flipBit(deflateSync(FIRST), 2)],
  ['raw.deflate', deflateRawSync(FIRST)],
  ['gzip.deflate', gzipSync(FIRST)],
  ['plain.deflate', FIRST],
])('rejects %s as corrupt', async (name, bytes) => {
  const expected = expect.objectContaining({
    code: 'LISPING_E_INPUT_READ',
    message: expect.stringContaining(name),
  });
  await expect(linesOf(name, bytes)).rejects.toThrow(expected);
  expect(() => decompressAll(name, compressionOf(name)!, bytes)).toThrow(expected);
});

it('decompresses data that is much larger than its buffer', () => {
  const bytes = Buffer.alloc(3_000_000, 'all work and no play 0123456789\n');
  const read = decompressAll('f', 'gzip', Buffer.concat([gzipSync(bytes), gzipSync(bytes)]));
  expect(Buffer.compare(read, Buffer.concat([bytes, bytes]))).toBe(0);
});

const base64 = (text: string): Buffer => Buffer.from(text, 'base64');
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const LONG = Buffer.from(`${'all work and no play 0123456789\n'.repeat(93_750)}the end of it\n\n`);
const BZIP2_LONG = base64(
  'QlpoOTFBWSZTWYLRe5EDpc/ZgAAQQAB/4CQN0KAwAVgAUaMgaNMjQo0ZA0aZGgmqojQZBiZNKEInNCET59QhEwoQib0IRNkIRO9CETxQhE80IRM6EImlCET1QhE90IRPlCET7QhE1oQia0IRM4IRNKEIm6EInCEImKEInFCETiQhEyoQiZUIROUIRMaEImyEImCEInWhCJ/MUFZJlNZHc+0sgVdQtmAABBAAH/gJA3QoDABWABRoyBo0yNCjRkDRpkaCaqpoaGQwmTOhCJyhCJpQhE0oQiboQibUIRPCEInlCET0hCJkhCJmhCJ7oQifKEIn2hCJpQhE1oQia0IRMqEImaEIm9CETihCJhQhE4QhE4qEImeNCETFCETmhCJghCJtQhE6UIRO6EIn8xQVkmU1muUxthApMpWYAAEEAAf+AkDdCgMAFYAFGjIGjTI0KNGQNGmRoJqqmjRoyNPUaNUIRP1CETehCJvQhE+UIRMIQidqEImlCETvQhE8UIRNaEIm1CETj0hCJuhCJ7QhEwhCJhCETWhCJtQhE+0IRNKEImSEInFCEThQhEzoQiZ0IRPyEImVCETCEInJCETpQhE/mKCskymsiEZW24C3J2zAAAggAD/wE7bqUBgArAEU0aANAABTRoA0AABSqRGR+kI2o2Rp56AkRwy3gkR/wSI76aISI2gkRqCRGIJEZwSI6QSI6wSI7QSI/IJEfsEiO8EiNIJEf0EiNASIxBIjOCRGyEiNePbxw5egSI5gkR6gkR5gSI8coJEYgkRluCRGUEiMAkRvjiCRHOCRHxdyRThQkC2flTA=',
);
const ZSTD_LONG = base64(
  'KLUv/QRYVAEABAJhbGwgd29yayBhbmQgbm8gcGxheSAwMTIzNDU2Nzg5CgEA6P4fuXoCTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACTAAACGEBAPz/ORACxQAAgGF0aGUgZW5kIG9mIGl0CgoBALzGORACVWTN7Q==',
);

describe.each([
  ['gz', 'gzip', gzipSync(FIRST), gzipSync(SECOND)],
  ['deflate', 'zlib', deflateSync(FIRST), deflateSync(SECOND)],
  [
    'bz2',
    'bzip2',
    base64('QlpoOTFBWSZTWWmzr58AAAHBAAASOAAgADDNAMaAXTCnF3JFOFCQabOvnw=='),
    base64('QlpoOTFBWSZTWcyumUkAAAFCAAAQAGAgADDMDHqCcXckU4UJDMrplJA='),
  ],
  ['zst', 'zstd', base64('KLUv/QRYSQAAYQpiYg0KY2NjVnX0PQ=='), base64('KLUv/QRYIQAAWApZCroXSoo=')],
  // Literals only. The first block has two chunks.
  [
    'snappy',
    'snappy',
    hex('00000009 00000004 0204610a 00000009 071862620d0a636363'),
    hex('00000004 00000006 040c580a590a'),
  ],
] as const)('.%s', (suffix, compression, first, second) => {
  const padded = Buffer.concat([first, Buffer.alloc(8), second, Buffer.alloc(21)]);
  /** The distance between the bytes at which the tests damage `first`. */
  const stride = Math.ceil(first.length / caseCount(first.length, { quick: 6 }));

  it('reads concatenated members with padding, and an empty file', async () => {
    expect(await linesOf(`padded.${suffix}`, padded)).toBe(BOTH);
    expect(await linesOf(`empty.${suffix}`, Buffer.alloc(0))).toBe('');
  });

  it('accepts its input byte by byte, in a reused buffer', () => {
    let text = '';
    const parser = createDecompressingParser('f', compression, {
      write: (bytes) => (text += Buffer.from(bytes).toString()) !== '',
      end: () => undefined,
    });
    const chunk = new Uint8Array(1);
    for (const byte of padded) parser.write(chunk.fill(byte));
    parser.end();
    expect(text).toBe('a\nbb\r\ncccX\nY\n');
  });

  it('rejects truncation and trailing garbage', () => {
    // The first three bytes of a Snappy block are zeros, like padding.
    for (let length = compression === 'snappy' ? 4 : 1; length < first.length; length += stride) {
      const cut = Buffer.concat([second, first.subarray(0, length)]);
      expect(() => decompressAll('f', compression, cut)).toThrow('Cannot decompress f: ');
    }
    const garbage = Buffer.concat([first, Buffer.from('and some more')]);
    expect(() => decompressAll('f', compression, garbage)).toThrow('Cannot decompress f: ');
  });

  it('does not blame the file for an error of the parser', () => {
    const parser = createDecompressingParser('f', compression, {
      write() {
        throw new Error('of the job');
      },
      end: () => undefined,
    });
    expect(() => parser.write(first) && parser.end()).toThrow(/^of the job$/);
  });

  it.skipIf(compression === 'snappy')('never returns other data after a bit flip', () => {
    for (let fromEnd = 1; fromEnd <= first.length; fromEnd += stride) {
      let outcome: string;
      try {
        outcome = Buffer.from(decompressAll('f', compression, flipBit(first, fromEnd))).toString();
      } catch (error) {
        outcome = String(error);
      }
      expect(outcome).toMatch(/^a\nbb\r\nccc$|Cannot decompress f: /);
    }
  });
});

it.each([
  ['bzip2', BZIP2_LONG],
  ['zstd', ZSTD_LONG],
] as const)('passes on highly compressed %s in small pieces', (compression, bytes) => {
  const pieces: Buffer[] = [];
  const parser = createDecompressingParser('f', compression, {
    write: (piece) => pieces.push(Buffer.from(piece)) > 0,
    end: () => undefined,
  });
  parser.write(bytes);
  parser.end();
  expect(Buffer.concat(pieces).equals(LONG)).toBe(true);
  expect(Math.max(...pieces.map(({ length }) => length))).toBeLessThanOrEqual(256 * 1024);
});

it.each([
  ['a Snappy chunk that is shorter than it declares', 'snappy', '00000005 00000006 050c580a590a'],
  ['a Snappy chunk of 4 GiB', 'snappy', 'ffffffff 00000005 ffffffff0f'],
] as const)('rejects %s', (_, compression, bytes) => {
  expect(() => decompressAll('f', compression, hex(bytes))).toThrow('Cannot decompress f: ');
});
