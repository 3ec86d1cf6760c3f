// Finds the bounds of a column in the statistics of a stripe. Those of all stripes lie just before
// the file's footer.
import type { RangeReader } from '@lisping/core';
import type { SchemaElement } from 'hyparquet';
import type { IntegerBounds, StoredBounds } from '../columnar/bounds.ts';
import { LIMITS } from '../columnar/limits.ts';
import { decompressMetadata } from './compression.ts';
import { DATE } from './dates.ts';
import type { Footer, Stripe } from './footer.ts';
import { BOUNDS, Message, METADATA, STATISTICS, STRIPE_STATISTICS, UTC_BOUNDS } from './message.ts';
import type { Part } from './parts.ts';
import { INT64 } from './scalars.ts';
import type { OrcScalar } from './types.ts';

const MILLISECONDS: SchemaElement = { ...INT64, converted_type: 'TIMESTAMP_MILLIS' };
/**
 * The writer versions from which the maxima of stripes are right and strings are in the order of
 * UTF-8 (HIVE-8732), and from which times are in UTC (ORC-135).
 */
const FIRST_VERSION = { withBounds: 1, withTimes: 6 } as const;
/** Apache's writers in Java and C++. Only their bounds of times and strings are trusted. */
const APACHE_WRITERS = [0, 1];
const INTEGER_KINDS = ['tinyint', 'smallint', 'int', 'bigint'];

type FindBounds = (stripe: Stripe, part: Part) => StoredBounds | null;

/** Where the statistics have the bounds of a type, and what those mean. */
interface Layout extends Pick<IntegerBounds, 'element' | 'isAdjusted'> {
  readonly field: number;
  readonly ends: typeof BOUNDS | typeof UTC_BOUNDS;
}

export const NO_BOUNDS: FindBounds = () => null;

/**
 * Reads the statistics of a file's stripes, and returns a function that looks up a top-level column
 * in them.
 */
export function* readStripeBounds(footer: Footer): RangeReader<FindBounds> {
  const { metadata, writer, codec } = footer;
  if (metadata.length === 0 || metadata.start < 0 || writer.version < FIRST_VERSION.withBounds)
    return NO_BOUNDS;
  if (metadata.length > LIMITS.footerBytes.max) return NO_BOUNDS;
  const bytes = yield metadata;
  const stripes = parseOrNull(() =>
    new Message(decompressMetadata(bytes, codec)).byteArrays(METADATA.stripes),
  );
  if (stripes?.length !== footer.stripeCount) return NO_BOUNDS;
  return ({ index, rows }, part) => {
    const layout = part.kind === 'scalar' ? chooseLayout(part.type, footer) : null;
    const ofStripe = stripes[index];
    if (layout === null || ofStripe === undefined) return null;
    return parseOrNull(() => {
      const ofColumn = new Message(ofStripe).byteArrays(STRIPE_STATISTICS.columns)[part.id];
      return ofColumn === undefined ? null : parseBounds(new Message(ofColumn), layout, rows);
    });
  };
}

/** Statistics are optional, so those that cannot be parsed count as absent. */
function parseOrNull<T>(parse: () => T): T | null {
  try {
    return parse();
  } catch {
    return null;
  }
}

function chooseLayout(
  { kind }: OrcScalar,
  { writer, calendar }: Footer,
): Layout | 'strings' | null {
  // The bounds of a `char` may differ from its values in their padding.
  if (kind === 'string' || kind === 'varchar')
    return APACHE_WRITERS.includes(writer.id) ? 'strings' : null;
  if (INTEGER_KINDS.includes(kind))
    return { field: STATISTICS.integers, ends: BOUNDS, element: INT64, isAdjusted: false };
  if (kind === 'date')
    return {
      field: STATISTICS.dates,
      ends: BOUNDS,
      element: DATE,
      isAdjusted: calendar !== 'gregorian',
    };
  if (kind !== 'timestamp' && kind !== 'instant') return null;
  if (!APACHE_WRITERS.includes(writer.id) || writer.version < FIRST_VERSION.withTimes) return null;
  // The margin of an adjusted time covers the writer's zone, and also the digits after the
  // millisecond.
  return { field: STATISTICS.times, ends: UTC_BOUNDS, element: MILLISECONDS, isAdjusted: true };
}

function parseBounds(
  statistics: Message,
  layout: Layout | 'strings',
  rows: number,
): StoredBounds | null {
  const [bounds] = statistics.messages(layout === 'strings' ? STATISTICS.strings : layout.field);
  if (bounds === undefined) return null;
  // Old writers leave out `hasNull`, but all count the values other than null.
  const mayBeNull =
    statistics.number(STATISTICS.hasNull) !== 0 || statistics.number(STATISTICS.values) !== rows;
  if (layout === 'strings') {
    const [min] = bounds.strings(BOUNDS.min);
    const [max] = bounds.strings(BOUNDS.max);
    return min === undefined || max === undefined ? null : { min, max, mayBeNull, isString: true };
  }
  const { ends, element, isAdjusted } = layout;
  const min = parseSigned(bounds, ends.min);
  const max = parseSigned(bounds, ends.max);
  return min === null || max === null ? null : { element, min, max, mayBeNull, isAdjusted };
}

/**
 * Decodes a zigzag integer. Returns null if it is absent, or so large that `Message` has rounded
 * it.
 */
function parseSigned(message: Message, field: number): bigint | null {
  if (!message.has(field) || !Number.isSafeInteger(message.number(field))) return null;
  const zigzag = BigInt(message.number(field));
  return (zigzag >> 1n) ^ -(zigzag & 1n);
}
