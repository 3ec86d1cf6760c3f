// Decodes a DECIMAL column. Each value has its own scale, since Hive drops trailing zeros. In a
// `decimal(9,2)`, 12.50 is stored as 125 with the scale 1, and is decoded to 1250.
import type { SchemaElement } from 'hyparquet';
import { PRECISION_MAX } from '../types/decimal.ts';
import { openIntegers } from './integer-runs.ts';
import { narrow, setSafeInteger } from './longs.ts';
import type { NextValues, PhysicalValues } from './physical.ts';
import type { Stream } from './stream.ts';
import type { ColumnStreams } from './stripe.ts';

/** The bits in the first four bytes of a varint. */
const SMALL_BITS = 28;
/** The bits in the first seven bytes of a varint, which a number holds exactly. */
const SAFE_BITS = 49;
const BITS_MAX = 256;
const POWERS_OF_TEN = [
  1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15,
];

type Unscaled = number | bigint;

export function openDecimals(streams: ColumnStreams, scale: number): NextValues {
  assertScale(scale);
  const data = streams.open('data');
  const nextScales = openIntegers(streams, 'secondary', 'signed');
  return (count) => {
    const scales = narrow(nextScales(count));
    const integers = new Array<Unscaled>(count);
    for (let at = 0; at < count; at++) integers[at] = readUnscaled(data);
    return () => rescaleSafely(integers, scales, scale) ?? rescale(integers, scales, scale);
  };
}

/** Reads a varint of any length, in the zigzag encoding. */
function readUnscaled(data: Stream): Unscaled {
  let zigzag = 0;
  for (let shift = 0; shift < SMALL_BITS; shift += 7) {
    const byte = data.byte();
    zigzag |= (byte & 0x7f) << shift;
    if (byte < 0x80) return (zigzag >> 1) ^ -(zigzag & 1);
  }
  return finishUnscaled(data, zigzag);
}

/** Reads the rest of a varint that is too long for the operators on bits. */
function finishUnscaled(data: Stream, lowestBits: number): Unscaled {
  let zigzag = lowestBits;
  let weight = 1 << SMALL_BITS;
  for (let shift = SMALL_BITS; shift < SAFE_BITS; shift += 7) {
    const byte = data.byte();
    zigzag += (byte & 0x7f) * weight;
    if (byte < 0x80) return (zigzag & 1) === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    weight *= 0x80;
  }
  let wide = BigInt(zigzag);
  for (let shift = SAFE_BITS; shift < BITS_MAX; shift += 7) {
    const byte = data.byte();
    wide |= BigInt(byte & 0x7f) << BigInt(shift);
    if (byte < 0x80) return (wide >> 1n) ^ -(wide & 1n);
  }
  throw new Error('a decimal is too long');
}

/** A shortcut for `rescale` without bigints. Returns null unless all results are safe integers. */
function rescaleSafely(
  integers: readonly Unscaled[],
  scales: Int32Array,
  scale: number,
): PhysicalValues | null {
  const longs = new Int32Array(2 * integers.length);
  for (let at = 0; at < integers.length; at++) {
    const integer = integers[at];
    const factor = POWERS_OF_TEN[scale - scales[at]!];
    if (typeof integer !== 'number' || factor === undefined) return null;
    if (Math.abs(integer * factor) > Number.MAX_SAFE_INTEGER) return null;
    setSafeInteger(longs, at, integer * factor);
  }
  return { element: elementWith(scale), values: new BigInt64Array(longs.buffer) };
}

/**
 * Gives all values the column's scale. If a value is finer, as Hive 0.11 allows, they get its
 * scale, so none is rounded.
 */
function rescale(
  integers: readonly Unscaled[],
  scales: Int32Array,
  columnScale: number,
): PhysicalValues {
  scales.forEach(assertScale);
  const scale = scales.reduce((finest, each) => Math.max(finest, each), columnScale);
  const values = integers.map(
    (integer, at) => BigInt(integer) * 10n ** BigInt(scale - scales[at]!),
  );
  return { element: elementWith(scale), values };
}

function assertScale(scale: number): void {
  if (Math.abs(scale) > PRECISION_MAX) throw new Error('a decimal has an invalid scale');
}

function elementWith(scale: number): SchemaElement {
  return { name: '', type: 'INT64', converted_type: 'DECIMAL', scale };
}
