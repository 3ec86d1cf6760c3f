// Which of these files are accepted, and with what records, was recorded on Hadoop 3.4.2.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { job } from '@lisping/core';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { run } from '../run/run.ts';
import { readWhole } from './read-whole.ts';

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
  const { parts } = await run(lineAndOffset, { input: [input], output, splitBytes: 4 });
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
  ['empty.gz', Buffer.alloc(0)],
  ['trailing-zeros.gz', Buffer.concat([gzipSync(FIRST), Buffer.alloc(20)])],
  ['trailing-text.gz', Buffer.concat([gzipSync(FIRST), Buffer.from('and more')])],
  ['trailing-byte.gz', Buffer.concat([gzipSync(FIRST), Buffer.of(0x1f)])],
  ['truncated.gz', gzipSync(FIRST).subarray(0, -9)],
  ['truncated-trailer.gz', gzipSync(FIRST).subarray(0, -3)],
  ['truncated-header.gz', gzipSync(FIRST).subarray(0, 5)],
  ['bad-checksum.gz', flipBit(gzipSync(FIRST), 6)],
  ['bad-length.gz', flipBit(gzipSync(FIRST), 1)],
  ['plain.gz', FIRST],
  ['zlib.gz', deflateSync(FIRST)],
  ['empty.deflate', Buffer.alloc(0)],
  ['trailing-zeros.deflate', Buffer.concat([deflateSync(FIRST), Buffer.alloc(20)])],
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
  expect(() => readWhole(join(root, name))).toThrow(expected);
});

it('decompresses data that is much larger than its buffer', async () => {
  const bytes = Buffer.alloc(3_000_000, 'all work and no play 0123456789\n');
  const path = join(root, 'long.gz');
  writeFileSync(path, Buffer.concat([gzipSync(bytes), gzipSync(bytes)]));
  const { bytes: read, compressedSize } = readWhole(path);
  expect(Buffer.compare(read, Buffer.concat([bytes, bytes]))).toBe(0);
  expect(compressedSize).toBe(readFileSync(path).length);
});
