// The input format for Hadoop's SequenceFiles, version 6, as the Javadoc of that class specifies
// them.
import type { InputFormat } from '@lisping/core';
import { Cursor } from '../binary/cursor.ts';
import {
  assertMarker,
  decompressed,
  supported,
  syncedFormat,
  type Block,
  type BlockParser,
  createReadText,
  type ReadText,
  type SplitContext,
} from '../binary/synced-format.ts';
import { StoredText } from '../binary/stored-text.ts';
import type { BlockCodec } from '../compression/block.ts';
import { assertFormatOptions } from '../options.ts';

type Writable = (cursor: Cursor, readText: ReadText) => unknown;

/** By class, in `org.apache.hadoop.io`. */
const WRITABLES: Readonly<Record<string, Writable>> = {
  Text: (cursor, readText) => readText(cursor, vInt(cursor)),
  BytesWritable: (cursor) => new Uint8Array(cursor.take(int(cursor))),
  NullWritable: () => null,
  BooleanWritable: (cursor) => cursor.byte() !== 0,
  ByteWritable: (cursor) => cursor.take(1).readInt8(),
  ShortWritable: (cursor) => cursor.take(2).readInt16BE(),
  IntWritable: int,
  VIntWritable: vInt,
  LongWritable: (cursor) => cursor.take(8).readBigInt64BE(),
  VLongWritable: vLong,
  FloatWritable: (cursor) => cursor.take(4).readFloatBE(),
  DoubleWritable: (cursor) => cursor.take(8).readDoubleBE(),
};

/** By class, in `org.apache.hadoop.io.compress`. */
const CODECS: Readonly<Record<string, BlockCodec>> = {
  DefaultCodec: 'zlib',
  DeflateCodec: 'zlib',
  GzipCodec: 'gzip',
  BZip2Codec: 'bzip2',
  SnappyCodec: 'snappy',
  ZStandardCodec: 'zstd',
};

/** Stands in place of a record's length, before the 16 bytes of a sync marker. */
const SYNC_ESCAPE = [0xff, 0xff, 0xff, 0xff];

interface Header {
  readonly key: Writable;
  readonly value: Writable;
  readonly codec: BlockCodec | null;
  /** Whether records are compressed together. Otherwise, `codec` applies to each value. */
  readonly hasBlocks: boolean;
  readonly marker: Uint8Array;
}

/**
 * Reads Hadoop's SequenceFiles. A record is `[key, value]`. Files are split at their sync markers,
 * and may have record or block compression with deflate, gzip, bzip2, Snappy or zstd.
 *
 * Text is a string, BytesWritable a `Uint8Array`, NullWritable null, and BooleanWritable a boolean.
 * LongWritable and VLongWritable are bigints, and the other numeric Writables are numbers. Any
 * other class, or a corrupt file, fails the job with `LISPING_E_INPUT_READ`. A block or a record
 * above 256 MiB fails it with `LISPING_E_LIMIT`.
 *
 * @typeParam K - The type of the keys. Like `V`, it is not checked at run time.
 * @example
 * job({
 *   input: sequenceFile<string, bigint>(),
 *   map([word, count], emit) {
 *     emit(word, String(count));
 *   },
 * });
 */
export function sequenceFile<K = unknown, V = unknown>(): InputFormat<[key: K, value: V]>;
export function sequenceFile(options?: unknown): InputFormat<[unknown, unknown]> {
  assertFormatOptions('sequenceFile', options, []);
  return createFormat(WRITABLES);
}

/** Like `sequenceFile()`, but gives Text as bytes, which are valid only while they are emitted. */
export function sequenceFileOfBytes(): InputFormat<[unknown, unknown]> {
  return createFormat({ ...WRITABLES, Text: (cursor) => cursor.take(vInt(cursor)) });
}

function createFormat(writables: typeof WRITABLES): InputFormat<[unknown, unknown]> {
  return syncedFormat({
    name: 'sequenceFile',
    kind: 'SequenceFile',
    markerAt: 'start',
    parseHeader: (cursor, file) => parseHeader(cursor, file, writables),
    createBlockParser,
  });
}

function parseHeader(cursor: Cursor, file: string, writables: typeof WRITABLES): Header {
  if (cursor.take(4).toString('latin1') !== 'SEQ\x06')
    throw new Error('it does not start with "SEQ" and version 6');
  const className = (): string =>
    field(cursor)
      .toString()
      .replace(/^org\.apache\.hadoop\.io\.(compress\.)?/, '');
  const key = supported(writables, className(), 'key class', file);
  const value = supported(writables, className(), 'value class', file);
  const isCompressed = cursor.byte() !== 0;
  const hasBlocks = cursor.byte() !== 0;
  const codec = isCompressed ? supported(CODECS, className(), 'codec', file) : null;
  for (let metadata = 2 * int(cursor); metadata > 0; metadata--) cursor.skip(vInt(cursor));
  const marker = Uint8Array.of(...SYNC_ESCAPE, ...cursor.take(16));
  return { key, value, codec, hasBlocks, marker };
}

function createBlockParser(
  { key, value, codec, hasBlocks, marker }: Header,
  context: SplitContext,
): BlockParser<[unknown, unknown]> {
  const text = new StoredText({ format: 'sequenceFile', file: context.file, context });
  const readText = createReadText(text);
  const whole = (read: Writable, cursor: Cursor): unknown => {
    const result = read(cursor, readText);
    cursor.assertDone();
    return result;
  };
  /** Without block compression, each record and each marker is a block of its own. */
  const parseRecord = (cursor: Cursor): Block<[unknown, unknown]> => {
    const length = int(cursor);
    if (length === -1) {
      assertMarker(cursor, marker.subarray(SYNC_ESCAPE.length));
      return { count: 0, next: () => undefined };
    }
    const keyBytes = cursor.take(int(cursor));
    const valueBytes = cursor.take(length - keyBytes.length);
    return {
      count: 1,
      next: () => [whole(key, new Cursor(keyBytes)), whole(value, decompressed(codec, valueBytes))],
    };
  };
  const parseBlock = (cursor: Cursor): Block<[unknown, unknown]> => {
    assertMarker(cursor, marker);
    const count = vInt(cursor);
    // The lengths of the keys, the keys, the lengths of the values, and the values.
    const stored = [0, 1, 2, 3].map(() => field(cursor));
    let usedBytes = 0;
    const parts = stored.map((bytes) => {
      const part = decompressed(codec, bytes, usedBytes);
      usedBytes += part.bytes.length;
      return part;
    });
    const nextOf = (at: number): Cursor => new Cursor(parts[at + 1]!.take(vInt(parts[at]!)));
    return {
      count,
      next: () => [whole(key, nextOf(0)), whole(value, nextOf(2))],
      end: () => parts.forEach((part) => part.assertDone()),
    };
  };
  return { parseBlock: hasBlocks ? parseBlock : parseRecord, text };
}

function int(cursor: Cursor): number {
  return cursor.bytes.readInt32BE(cursor.skip(4));
}

function field(cursor: Cursor): Buffer {
  return cursor.take(vInt(cursor));
}

function vInt(cursor: Cursor): number {
  // Most lengths are one byte, and need no bigint.
  if (cursor.bytes[cursor.at]! < 0x80) return cursor.byte();
  const value = Number(vLong(cursor));
  if (value !== (value | 0)) throw new Error('an integer in it exceeds 32 bits');
  return value;
}

/**
 * WritableUtils.readVLong: the first byte is a small value, or else gives the sign and the length.
 */
function vLong(cursor: Cursor): bigint {
  const first = cursor.take(1).readInt8();
  if (first >= -112) return BigInt(first);
  const isNegative = first < -120;
  const value = BigInt(`0x${cursor.take((isNegative ? -120 : -112) - first).toString('hex')}`);
  return isNegative ? ~value : value;
}
