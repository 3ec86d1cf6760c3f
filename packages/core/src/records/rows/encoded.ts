// The codecs of a dataset's shuffle. Its operators encode keys and rows themselves, into a
// `ByteWriter` that they reuse, and decode them in place. The bytes are UTF-8 without TAB, LF or
// CR, so they need no escaping.
import { appendWords, ByteWriter, WORD_SLACK } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { writeUtf8 } from '../bytes/utf8-encode.ts';
import { blockOf, builtIn, type Block, type BuiltInCodec, type Codec } from '../codec/codec.ts';
import { wireOf } from '../codec/wire.ts';

/** A key or value as `reduce` gets it. It is valid only until the next value is pulled. */
export class Span {
  readonly block: Block;
  readonly start: number;
  readonly end: number;

  constructor(block: Block, start: number, end: number) {
    this.block = block;
    this.start = start;
    this.end = end;
  }

  static of(bytes: Uint8Array): Span {
    return new Span(blockOf(bytes), 0, bytes.length);
  }

  toString(): string {
    return decodeUtf8(this.block.bytes, this.start, this.end);
  }
}

/** What an operator emits. The engine has copied the bytes when `emit` returns. */
export type Encoded = ByteWriter | Span | string;

export function appendEncoded(out: ByteWriter, encoded: Encoded): void {
  if (typeof encoded === 'string') {
    writeUtf8(out, encoded);
  } else if ('block' in encoded) {
    out.writeBytes(encoded.block.bytes, encoded.start, encoded.end);
  } else {
    encoded.reserve(WORD_SLACK);
    appendWords(out, encoded.bytes, encoded.view, 0, encoded.length);
  }
}

function write(out: ByteWriter, encoded: unknown): void {
  appendEncoded(out, encoded as Encoded); // only a dataset's operators emit to these codecs
}

function encode(encoded: unknown): Uint8Array {
  const out = new ByteWriter();
  write(out, encoded);
  return out.take();
}

/** Takes what is `Encoded`, and gives a `Span`. */
export const AS_SPAN: BuiltInCodec<unknown> = builtIn<unknown>(
  { encode, decode: (bytes) => Span.of(bytes) },
  {
    name: 'encoded',
    missing: 'empty',
    borrowsBuffers: true,
    write,
    read: (bytes, start, end, _role, block = blockOf(bytes)) => new Span(block, start, end),
  },
);

/** Takes what is `Encoded`, and gives a string. */
export const AS_STRING: BuiltInCodec<unknown> = builtIn<unknown>(
  { encode, decode: (bytes) => decodeUtf8(bytes) },
  {
    name: 'encoded-text',
    missing: 'empty',
    borrowsBuffers: true,
    write,
    read: (bytes, start, end) => decodeUtf8(bytes, start, end),
  },
);

/**
 * Returns whether the keys or values of a codec refer to buffers that are reused, so that only a
 * copy may be kept.
 */
export function borrowsBuffers(codec: Codec<unknown>): boolean {
  return wireOf(codec).borrowsBuffers === true;
}
