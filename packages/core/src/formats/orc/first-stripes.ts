// Writes the end of an ORC file that has been cut after some of its stripes.
import type { RangeReader } from '@lisping/core';
import { pbf } from '../libraries.ts';
import { storeAsChunk } from './compression.ts';
import { MAGIC, readTail } from './footer.ts';
import { FOOTER, Message, POSTSCRIPT, STRIPE } from './message.ts';

/**
 * Returns the footer and the postscript for the first `length` bytes of a valid file, which end
 * with a stripe. They have only the fields that `orc()` needs.
 */
export function* footerOfFirstStripes(
  file: string,
  size: number,
  length: number,
): RangeReader<Uint8Array> {
  const tail = yield* readTail(file, size);
  const plain = encodeFooter(tail.footer, length);
  const footer = tail.codec === null ? plain : storeAsChunk(plain);
  const postscript = encodePostscript(tail.postscript, footer.length);
  return Buffer.concat([footer, postscript, Uint8Array.of(postscript.length)]);
}

function encodeFooter(original: Message, length: number): Uint8Array {
  const writer = new (pbf().PbfWriter)();
  for (const stripe of original.byteArrays(FOOTER.stripes))
    if (new Message(stripe).number(STRIPE.start) < length)
      writer.writeBytesField(FOOTER.stripes, stripe);
  for (const type of original.byteArrays(FOOTER.types)) writer.writeBytesField(FOOTER.types, type);
  for (const field of [FOOTER.writer, FOOTER.calendar])
    writer.writeVarintField(field, original.number(field));
  return writer.finish();
}

function encodePostscript(original: Message, footerLength: number): Uint8Array {
  const writer = new (pbf().PbfWriter)();
  writer.writeVarintField(POSTSCRIPT.footerLength, footerLength);
  for (const field of [POSTSCRIPT.compression, POSTSCRIPT.chunkBytes])
    writer.writeVarintField(field, original.number(field));
  writer.writeStringField(POSTSCRIPT.magic, MAGIC);
  return writer.finish();
}
