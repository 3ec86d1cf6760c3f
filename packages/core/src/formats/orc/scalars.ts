// Decodes the values of a scalar column in one stripe.
import type { DecodedArray, SchemaElement } from 'hyparquet';
import {
  assertPageFits,
  assertWithin,
  LIMITS,
  type ColumnMemory,
  type MemoryCount,
} from '../columnar/limits.ts';
import { UTC } from '../legacy-time/time-zone.ts';
import type { ScalarType } from '../types/column-type.ts';
import { STRING } from '../types/strings.ts';
import { openBooleans, openBytes } from './byte-runs.ts';
import { openDates } from './dates.ts';
import { openDecimals } from './decimals.ts';
import { openIntegers, openOffsets } from './integer-runs.ts';
import { narrow, type Longs } from './longs.ts';
import { createArray, ENTRY_BYTES, type NextValues, type StripeSource } from './physical.ts';
import type { Next } from './stream.ts';
import type { ColumnStreams } from './stripe.ts';
import { openTimestamps } from './timestamps.ts';
import type { OrcScalar } from './types.ts';

const BOOLEAN: SchemaElement = { name: '', type: 'BOOLEAN' };
const INT32: SchemaElement = { name: '', type: 'INT32' };
export const INT64: SchemaElement = { name: '', type: 'INT64' };
const FLOAT: SchemaElement = { name: '', type: 'FLOAT' };
const DOUBLE: SchemaElement = { name: '', type: 'DOUBLE' };
const BINARY: SchemaElement = { name: '', type: 'BYTE_ARRAY' };
const TEXT: SchemaElement = { name: '', type: 'BYTE_ARRAY', converted_type: 'UTF8' };

type DecodeSlice = (bytes: Uint8Array, start: number, end: number) => string | Uint8Array;

/** `wanted` is the column's type in the schema, if it has one. */
export function openScalars(
  type: OrcScalar,
  wanted: ScalarType | undefined,
  source: StripeSource,
): NextValues {
  const { toGregorian, decodeText, memory } = source;
  const streams = source.streamsOf(type.id);
  switch (type.kind) {
    case 'boolean': {
      const next = openBooleans(streams.open('data'));
      return eagerly(BOOLEAN, (count) => createArray(count, next));
    }
    case 'tinyint': {
      const next = openBytes(streams.open('data'));
      return eagerly(INT32, (count) => new Int32Array(count).map(next));
    }
    case 'smallint':
    case 'int':
      return openSigned(streams, INT32, narrow);
    case 'bigint':
      return openSigned(streams, INT64, (longs) => new BigInt64Array(longs.buffer));
    case 'date':
      return openDates(streams, toGregorian);
    case 'float': {
      const data = streams.open('data');
      return eagerly(FLOAT, (count) => new Float32Array(data.take(4 * count).slice().buffer));
    }
    case 'double': {
      const data = streams.open('data');
      return eagerly(DOUBLE, (count) => new Float64Array(data.take(8 * count).slice().buffer));
    }
    case 'string':
    case 'varchar':
    case 'char':
      return openByteArrays(streams, TEXT, decodeText, memory);
    case 'binary':
      if (wanted === STRING) return openByteArrays(streams, TEXT, decodeText, memory);
      return openByteArrays(
        streams,
        BINARY,
        (bytes, start, end) => bytes.subarray(start, end),
        memory,
      );
    case 'decimal':
      return openDecimals(streams, type.scale);
    case 'timestamp':
      return openTimestamps(
        streams,
        { zone: source.findZone(), toGregorian, isInstant: false },
        wanted,
      );
    case 'instant':
      return openTimestamps(streams, { zone: UTC, toGregorian, isInstant: true }, wanted);
  }
}

/** Adapts a decoder that has no work to defer. */
function eagerly(element: SchemaElement, next: Next<DecodedArray>): NextValues {
  return (count) => {
    const values = next(count);
    return () => ({ element, values });
  };
}

function openSigned(
  streams: ColumnStreams,
  element: SchemaElement,
  convert: (longs: Longs) => DecodedArray,
): NextValues {
  const next = openIntegers(streams, 'data', 'signed');
  return eagerly(element, (count) => convert(next(count)));
}

function openByteArrays(
  streams: ColumnStreams,
  element: SchemaElement,
  decode: DecodeSlice,
  memory: ColumnMemory,
): NextValues {
  if (!streams.hasDictionary) {
    const next = openSlices(streams, 'data', decode, memory.page);
    return (count) => {
      const decodeAll = next(count);
      return () => ({ element, values: decodeAll() });
    };
  }
  const values = readDictionary(streams, decode, memory.dictionary);
  const nextKeys = openIntegers(streams, 'data', 'unsigned');
  return (count) => {
    const keys = narrow(nextKeys(count));
    for (let at = 0; at < count; at++)
      if (keys[at]! >>> 0 >= values.length) throw new Error('a string is not in its dictionary');
    return () => ({ element, values, keys });
  };
}

function readDictionary(
  streams: ColumnStreams,
  decode: DecodeSlice,
  memory: MemoryCount,
): unknown[] {
  const { dictionarySize: size } = streams;
  assertWithin(LIMITS.pageValues, size, 'a dictionary');
  memory.add(ENTRY_BYTES * size);
  return openSlices(streams, 'dictionary', decode, memory)(size)();
}

function openSlices(
  streams: ColumnStreams,
  kind: 'data' | 'dictionary',
  decode: DecodeSlice,
  memory: MemoryCount,
): Next<() => unknown[]> {
  const data = streams.open(kind);
  const subject = kind === 'data' ? 'a batch of strings' : 'a dictionary';
  const nextOffsets = openOffsets(streams, (longest, total) => {
    assertWithin(LIMITS.valueBytes, longest, 'a string or a binary value');
    assertPageFits(total, data.storedBytes, subject);
    memory.add(total);
  });
  return (count) => {
    const offsets = nextOffsets(count);
    const bytes = data.take(offsets[count]!);
    return () => createArray(count, (at) => decode(bytes, offsets[at]!, offsets[at + 1]!));
  };
}
