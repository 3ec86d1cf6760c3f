// Reads the end of an ORC file. The last byte is the length of the postscript, which gives the
// compression and the length of the footer before it. The footer lists the types and the stripes.
import type { ByteRange, RangeReader } from '@lisping/core';
import { fetchFooter, type RowGroup } from '../columnar/row-groups.ts';
import type { Calendar } from '../legacy-time/file-calendar.ts';
import type { ZoneRules } from '../legacy-time/time-zone.ts';
import { decompressMetadata, findCodec, type Codec } from './compression.ts';
import { FOOTER, Message, POSTSCRIPT, STRIPE } from './message.ts';
import { parseTypes, type OrcStruct } from './types.ts';
import { COPY_HINT, unsupportedError } from './unsupported.ts';

export const MAGIC = 'ORC';
/** Most footers are shorter, and then take one request. */
const TAIL_BYTES = 32_768;
const CALENDAR = { unknown: 0, hybrid: 1 } as const;
const TRUNCATED = 'it does not end with a footer, so it may be truncated';
const JAVA_WRITER = 0;
/** The writer version of ORC 1.5.1, which Hive 3.1.0 has. */
const FIRST_VERSION_OF_HIVE_3_1 = 6;
/** The columns in which a transactional table wraps each inserted, updated or deleted row. */
const ACID_COLUMNS = 'operation,originaltransaction,bucket,rowid,currenttransaction,row';

export interface Footer {
  readonly root: OrcStruct;
  /** The stripes that have rows, in file order. */
  readonly stripes: readonly Stripe[];
  readonly codec: Codec;
  readonly calendar: Calendar;
  readonly zoneRules: ZoneRules;
  /**
   * The number of the program that wrote the file, and a version that says which of its bugs were
   * fixed.
   */
  readonly writer: { readonly id: number; readonly version: number };
  /** The section with the statistics of the stripes. */
  readonly metadata: ByteRange;
  /** The number of stripes, including those without rows. */
  readonly stripeCount: number;
}

/** Its range covers its streams, and then its own footer. */
export interface Stripe extends RowGroup {
  readonly footer: ByteRange;
  /** Its position among all stripes of the file. */
  readonly index: number;
}

interface Tail {
  readonly postscript: Message;
  readonly footer: Message;
  readonly footerStart: number;
  readonly codec: Codec;
}

/**
 * @throws `LISPING_E_INPUT_READ` for a feature that is not supported, and a plain `Error` for a
 * corrupt file.
 */
export function* readFooter(file: string, size: number): RangeReader<Footer> {
  const { postscript, footer, footerStart, codec } = yield* readTail(file, size);
  const root = parseTypes(footer.messages(FOOTER.types));
  // Without its key, an encrypted column would read as its mask, such as null.
  if (footer.has(FOOTER.encryption))
    throw unsupportedError(
      file,
      'it has encrypted columns',
      `${COPY_HINT} The copy is not encrypted.`,
    );
  if (root.fields.map(({ name }) => name.toLowerCase()).join() === ACID_COLUMNS) {
    const hint = `Such files hold changes, which Hive must merge. ${COPY_HINT}`;
    throw unsupportedError(file, 'it belongs to a transactional (ACID) table', hint);
  }
  const writer = {
    id: footer.number(FOOTER.writer),
    version: postscript.number(POSTSCRIPT.writerVersion),
  };
  const metadataLength = postscript.number(POSTSCRIPT.metadataLength);
  return {
    root,
    stripes: parseStripes(footer, size),
    codec,
    calendar: findCalendar(footer.number(FOOTER.calendar), writer),
    zoneRules: writer.id === JAVA_WRITER ? 'java.util' : 'java.time',
    writer,
    metadata: { start: footerStart - metadataLength, length: metadataLength },
    stripeCount: footer.byteArrays(FOOTER.stripes).length,
  };
}

function findCalendar(mark: number, writer: Footer['writer']): Calendar {
  if (mark !== CALENDAR.unknown) return mark === CALENDAR.hybrid ? 'hybrid' : 'gregorian';
  if (writer.id !== JAVA_WRITER) return 'gregorian';
  // Hive 3.1 passes Gregorian days to the same versions of the library to which Spark 2 passes
  // hybrid days.
  return writer.version < FIRST_VERSION_OF_HIVE_3_1 ? 'hybrid' : 'assumed-hybrid';
}

export function* readTail(file: string, size: number): RangeReader<Tail> {
  const last = (length: number): ByteRange => ({ start: size - length, length });
  const end = yield last(Math.min(size, TAIL_BYTES));
  // Hive 0.11 writes the magic number only at the start.
  const endsWithMagic = isMagic(end.subarray(-1 - MAGIC.length, -1));
  if (!endsWithMagic && !isMagic(yield { start: 0, length: MAGIC.length }))
    throw new Error(`it does not start with "${MAGIC}"`);
  const postscriptBytes = (end.at(-1) ?? 0) + 1;
  const postscript = parsePostscript(end.subarray(-postscriptBytes, -1));
  const [major = 0, minor = 0] = postscript.numbers(POSTSCRIPT.version);
  // A later version ends with the magic number. Without that, other bytes have only looked like a
  // postscript.
  if (major > 0 && !endsWithMagic) throw new Error(TRUNCATED);
  if (major > 0) throw unsupportedError(file, `it has version ${major}.${minor} of ORC`, COPY_HINT);
  const codec = findCodec(
    file,
    postscript.number(POSTSCRIPT.compression),
    postscript.number(POSTSCRIPT.chunkBytes),
  );
  const length = postscript.number(POSTSCRIPT.footerLength) + postscriptBytes;
  const tail = length > end.length ? yield* fetchFooter(last(length)) : end;
  const footer = new Message(decompressMetadata(tail.subarray(-length, -postscriptBytes), codec));
  return { postscript, footer, footerStart: size - length, codec };
}

function isMagic(bytes: Uint8Array): boolean {
  return Buffer.from(bytes).toString('latin1') === MAGIC;
}

function parsePostscript(bytes: Uint8Array): Message {
  let cause: unknown;
  try {
    const postscript = new Message(bytes);
    if (postscript.number(POSTSCRIPT.footerLength) > 0) return postscript;
  } catch (error) {
    cause = error;
  }
  throw new Error(TRUNCATED, { cause });
}

function parseStripes(footer: Message, size: number): Stripe[] {
  const stripes = Array.from(footer.messages(FOOTER.stripes), parseStripe).filter(
    ({ rows }) => rows > 0,
  );
  let end = MAGIC.length;
  let rows = 0;
  for (const stripe of stripes) {
    if (stripe.start < end) throw new Error('its stripes overlap');
    end = stripe.start + stripe.length;
    rows += stripe.rows;
  }
  if (end > size) throw new Error('a stripe lies outside the file');
  if (footer.has(FOOTER.rows) && rows !== footer.number(FOOTER.rows))
    throw new Error('its stripes do not add up to its number of rows');
  return stripes;
}

function parseStripe(message: Message, index: number): Stripe {
  const start = message.number(STRIPE.start);
  const streamBytes = message.number(STRIPE.indexLength) + message.number(STRIPE.dataLength);
  const footer = { start: start + streamBytes, length: message.number(STRIPE.footerLength) };
  return {
    start,
    length: streamBytes + footer.length,
    rows: message.number(STRIPE.rows),
    footer,
    index,
  };
}
