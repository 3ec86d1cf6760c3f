import { crc32 } from 'node:zlib';
import { expect, test } from 'vitest';
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { readRun, writeRun, type SpillCodec } from './stored-run.ts';

test('a block of the codec is freed once it is written, or the next one is read', () => {
  const blocks: Uint8Array[] = [];
  const copy = (bytes: Uint8Array): Uint8Array => blocks[blocks.push(bytes.slice()) - 1]!;
  const spillCodec: SpillCodec = { compress: copy, decompress: copy };
  const out = new ByteWriter();
  const file = new ByteWriter();
  const pairs = ['a', 'bc'];
  const fill = (): void => out.writeAscii(pairs.shift() ?? '');
  const length = writeRun(out, { crc32, spillCodec }, fill, (block) => file.writeBytes(block));
  const read = (buffer: Uint8Array, position: number): number => {
    buffer.set(file.bytes.subarray(position, position + buffer.length));
    return buffer.length;
  };
  const source = readRun({ offset: 0, length, read }, { crc32, spillCodec });
  expect([source.next()?.length, source.next()?.length]).toEqual([1, 2]);
  expect(blocks.map((block) => block.length)).toEqual([0, 0, 0, 2]);
});
