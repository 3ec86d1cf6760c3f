// Locates and fetches the streams of a stripe. A column has up to five, besides its indexes. For
// the strings 'ab', null and 'c', `present` has the bits 101, `length` has 2 and 1, and `data` has
// `abc`.
import type { ByteRange, RangeReader } from '@lisping/core';
import { fetchFooter, readChunks } from '../columnar/row-groups.ts';
import { decompressChunks, decompressMetadata, estimateBytes, type Codec } from './compression.ts';
import type { Stripe } from './footer.ts';
import { ENCODING, Message, STREAM, STRIPE_FOOTER } from './message.ts';
import { Stream } from './stream.ts';

/** In the order of their numbers. Those that are missing here, such as indexes, hold no values. */
const STREAM_KINDS = ['present', 'data', 'length', 'dictionary', undefined, 'secondary'] as const;
/** DIRECT, DICTIONARY, DIRECT_V2 and DICTIONARY_V2. */
const ENCODINGS = [
  { runVersion: 1, hasDictionary: false },
  { runVersion: 1, hasDictionary: true },
  { runVersion: 2, hasDictionary: false },
  { runVersion: 2, hasDictionary: true },
] as const;
/** The densest encoding is that of booleans, in which two bytes stand for 130 times 8 values. */
const ROWS_PER_BYTE_MAX = 520;

export type StreamKind = NonNullable<(typeof STREAM_KINDS)[number]>;

interface StreamRange extends ByteRange {
  readonly kind: StreamKind;
  readonly column: number;
}

export interface StripeFooter {
  /** The streams that hold values. */
  readonly streams: readonly StreamRange[];
  /** An encoded message for each column. */
  readonly encodings: readonly Uint8Array[];
  /** The writer's time zone, which Hive records since version 1.2. */
  readonly zone: string | undefined;
}

/** The fetched streams of one column, with their encoding. */
export interface ColumnStreams {
  /** The version of the run-length encoding of integers. */
  readonly runVersion: 1 | 2;
  readonly hasDictionary: boolean;
  readonly dictionarySize: number;
  has(kind: StreamKind): boolean;
  /** A stream that the writer has left out is empty. */
  open(kind: StreamKind): Stream;
}

export function* readStripeFooter(stripe: Stripe, codec: Codec): RangeReader<StripeFooter> {
  const footer = new Message(decompressMetadata(yield* fetchFooter(stripe.footer), codec));
  const streams: StreamRange[] = [];
  let start = stripe.start;
  for (const stream of footer.messages(STRIPE_FOOTER.streams)) {
    const kind = STREAM_KINDS[stream.number(STREAM.kind)];
    const length = stream.number(STREAM.length);
    if (kind !== undefined && length > 0)
      streams.push({ kind, column: stream.number(STREAM.column), start, length });
    start += length;
  }
  if (start !== stripe.footer.start)
    throw new Error('the streams of a stripe do not add up to its length');
  yield* assertRoomForRows(stripe, streams, codec);
  const [zone] = footer.strings(STRIPE_FOOTER.zone).filter((name) => name !== '');
  return { streams, encodings: footer.byteArrays(STRIPE_FOOTER.encodings), zone };
}

/**
 * Refuses more rows than the streams could encode. A program that only counts reads no column, and
 * would otherwise never finish with a corrupt number. Only a stripe of nearly constant values has
 * to be decompressed for this.
 */
function* assertRoomForRows(
  stripe: Stripe,
  streams: readonly StreamRange[],
  codec: Codec,
): RangeReader<void> {
  let missingBytes = stripe.rows / ROWS_PER_BYTE_MAX - stripe.length;
  if (missingBytes <= 0) return;
  for (const stored of (yield* readChunks(streams)).values()) {
    for (const chunk of decompressChunks(stored, codec)) {
      missingBytes -= chunk.length;
      if (missingBytes <= 0) return;
    }
  }
  throw new Error('a stripe is too short for its number of rows');
}

/** Returns the streams of the columns `ids`. */
export function findStreams(footer: StripeFooter, ids: ReadonlySet<number>): StreamRange[] {
  return footer.streams.filter(({ column }) => ids.has(column));
}

interface FetchedStreams {
  readonly streamsOf: (id: number) => ColumnStreams;
  /** About the bytes of all the streams once they are decompressed. */
  readonly estimatedBytes: number;
}

/** Fetches the streams of the columns `ids`. */
export function* fetchStreams(
  footer: StripeFooter,
  ids: ReadonlySet<number>,
  codec: Codec,
): RangeReader<FetchedStreams> {
  const chunks = yield* readChunks(findStreams(footer, ids));
  const stored = new Map<`${number} ${StreamKind}`, Uint8Array>();
  let estimatedBytes = 0;
  for (const [{ column, kind }, bytes] of chunks) {
    stored.set(`${column} ${kind}`, bytes);
    estimatedBytes += estimateBytes(bytes, codec);
  }
  const streamsOf = (id: number): ColumnStreams => {
    const encoded = footer.encodings[id];
    if (encoded === undefined) throw new Error('a stripe lacks the encoding of a column');
    const message = new Message(encoded);
    const encoding = ENCODINGS[message.number(ENCODING.kind)];
    if (encoding === undefined) throw new Error('a column has an unknown encoding');
    return {
      ...encoding,
      dictionarySize: message.number(ENCODING.dictionarySize),
      has: (kind) => stored.has(`${id} ${kind}`),
      open: (kind) => new Stream(stored.get(`${id} ${kind}`) ?? new Uint8Array(0), codec),
    };
  };
  return { streamsOf, estimatedBytes };
}
