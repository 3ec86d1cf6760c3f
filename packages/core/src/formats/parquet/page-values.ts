// The values of a page or a dictionary, of which a reader may need only a few.
import type { Decoder } from '@lisping/core';
import type { ColumnMetaData, DecodedArray, Encoding } from 'hyparquet';
import { bigintOf } from '../types/exact-values.ts';
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { hyparquetDataPage } from '../libraries.ts';
import {
  decodeDeltaIntegers,
  decodeDeltaLengths,
  decodeDeltaPrefixes,
  type ByteArrays,
} from './deltas.ts';
import { nameColumn } from './footer.ts';
import { layoutOf, LENGTH_BYTES } from './plain.ts';
import { adjustTimes } from './stored-times.ts';
import { kindOf, type ColumnElement } from './values.ts';

const INVALID_ENCODING = 'a page has an invalid encoding';

export interface PageValues {
  readonly length: number;
  readonly all: () => DecodedArray;
  /**
   * Returns the values at some positions. Null for values that several pages share, which are
   * converted once.
   */
  readonly pick: ((positions: Int32Array) => DecodedArray) | null;
}

/** The leaf to which some values belong. */
export interface ValueSource {
  readonly meta: ColumnMetaData;
  readonly element: ColumnElement;
  /** Null unless the leaf holds text. */
  readonly decode: Decoder | null;
}

/** The last section of a page, or a dictionary. */
interface EncodedValues {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly encoding: Encoding;
}

/**
 * Decodes values that have no runs. Throws an `Error` if they are corrupt.
 *
 * @param reserve - Receives the size of byte arrays that expand, before they are allocated.
 */
export function decodeValues(
  encoded: EncodedValues,
  leaf: ValueSource,
  reserve: (bytes: number) => void,
): PageValues {
  const { element } = leaf;
  let values = decodeStored(encoded, leaf, reserve);
  if (element.type === 'FIXED_LEN_BYTE_ARRAY' && kindOf(element).startsWith('TIMESTAMP')) {
    // A timestamp of 12 bytes is a little-endian integer. It becomes a bigint, as one of 8 does.
    const arrays = values.all() as Uint8Array[];
    values = ownValues(arrays.map((bytes) => bigintOf(bytes.toReversed())));
  }
  if (element.adjustTime === undefined) return values;
  return ownValues(adjustTimes(element, values.all(), element.adjustTime));
}

function decodeStored(
  encoded: EncodedValues,
  leaf: ValueSource,
  reserve: (bytes: number) => void,
): PageValues {
  const { bytes, count, encoding } = encoded;
  const { meta, decode } = leaf;
  if (encoding === 'PLAIN' && meta.type === 'BYTE_ARRAY')
    return sliceValues(locatePlain(bytes, count), LENGTH_BYTES, leaf);
  if (encoding === 'DELTA_LENGTH_BYTE_ARRAY' || encoding === 'DELTA_BYTE_ARRAY') {
    if (!meta.type.endsWith('BYTE_ARRAY')) throw new Error(INVALID_ENCODING);
    const arrays =
      encoding === 'DELTA_BYTE_ARRAY'
        ? decodeDeltaPrefixes(bytes, count, reserve)
        : decodeDeltaLengths(bytes, count);
    return sliceValues(arrays, 0, leaf);
  }
  const values = decodeFixed(encoded, leaf);
  if (decode === null) return ownValues(values);
  const texts = values as Uint8Array[]; // text is a byte array
  return ownValues(texts.map((each) => decode(each, 0, each.length)));
}

/** Decodes values that all have the same width. */
function decodeFixed(
  { bytes, count, encoding }: EncodedValues,
  { meta: { type }, element }: ValueSource,
): DecodedArray {
  if (encoding === 'DELTA_BINARY_PACKED') {
    if (type !== 'INT32' && type !== 'INT64') throw new Error(INVALID_ENCODING);
    return decodeDeltaIntegers(bytes, count, type === 'INT32' ? 32 : 64);
  }
  // hyparquet allocates its result before it looks at the bytes. Only ALP compresses them.
  const width = type === 'BOOLEAN' ? 1 / 8 : layoutOf(element).width;
  if (encoding !== 'ALP' && !(width > 0 && count * width <= bytes.length))
    throw new Error('a page is too short for its values');
  // hyparquet reads only these members. With an empty path, it expects no levels.
  const header = { num_values: count, encoding };
  const column = { type, element: { type_length: element.type_length ?? 0 }, schemaPath: [] };
  return hyparquetDataPage().readDataPage(bytes, header as never, column as never).dataPage;
}

export function sharedValues(values: DecodedArray): PageValues {
  return { length: values.length, all: () => values, pick: null };
}

function ownValues(values: DecodedArray): PageValues {
  return { ...sharedValues(values), pick: (positions) => gather(values, positions) };
}

/** Returns an array of the same kind as `values`, since that tells the type of its elements. */
function gather(values: DecodedArray, positions: Int32Array): DecodedArray {
  const picked = values.slice(0, positions.length);
  for (let at = 0; at < positions.length; at++) picked[at] = values[positions[at]!] as never;
  return picked;
}

/**
 * Returns strings or byte arrays, which are created on demand. hyparquet would create a view of
 * each string, which costs as much as decoding it. `gap` bytes come before each value.
 */
function sliceValues({ bytes, starts }: ByteArrays, gap: number, leaf: ValueSource): PageValues {
  const length = starts.length - 1;
  if (bytes.length > LIMITS.valueBytes.max) {
    const subject = `a value of ${nameColumn(leaf.meta)}`;
    for (let at = 0; at < length; at++)
      assertWithin(LIMITS.valueBytes, starts[at + 1]! - starts[at]! - gap, subject);
  }
  const create = leaf.decode ?? viewBytes;
  const valueAt = (at: number): unknown => create(bytes, starts[at]! + gap, starts[at + 1]!);
  return {
    length,
    all() {
      const values: unknown[] = [];
      for (let at = 0; at < length; at++) values.push(valueAt(at));
      return values;
    },
    pick: (positions) => Array.from(positions, valueAt),
  };
}

function viewBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  return bytes.subarray(start, end);
}

/** Locates byte arrays in the PLAIN encoding, each of which starts with its length. */
function locatePlain(bytes: Uint8Array, count: number): ByteArrays {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const starts = new Int32Array(count + 1);
  for (let at = 1, end = 0; at <= count; at++) {
    end += LENGTH_BYTES + view.getUint32(end, true);
    if (end > bytes.length) throw new Error('a string is longer than its page');
    starts[at] = end;
  }
  return { bytes, starts };
}
