// Gives physical values the meaning of their logical types, as LogicalTypes.md in
// apache/parquet-format defines it. hyparquet's own conversion rounds decimals and timestamps, so
// it is not used.
import { fromUnscaled } from '@lisping/core';
import type { SchemaElement, SchemaTree } from 'hyparquet';
import {
  bigintOf,
  dateOf,
  dateRangeError,
  decimalText,
  localTimeText,
  millisecondOf,
  timestampText,
} from '../types/exact-values.ts';
import type { AdjustTime } from '../legacy-time/file-calendar.ts';
import { hyparquetConvert } from '../libraries.ts';
import type { ColumnType } from '../types/column-type.ts';
import { NUMBER } from '../types/numbers.ts';
import { STRING } from '../types/strings.ts';
import { DAY_MS } from '../types/time-text.ts';
import { DATE } from '../types/times.ts';

export const DAY_NS = 86_400_000_000_000n;
export const JULIAN_DAY_OF_1970 = 2_440_588n;
/** Larger powers of ten are not exact. */
export const EXACT_SCALE_MAX = 22;
const SCALE_MAX = 1000;

/** The description of a column in a file's footer, with what the reader has added. */
export interface ColumnElement extends SchemaElement {
  /** Present for a leaf whose days or times must be adjusted as its pages are decoded. */
  readonly adjustTime?: AdjustTime;
  /** The annotation that the reader ignores, because the leaf's physical type cannot hold it. */
  readonly invalidAnnotation?: string;
}

/** A column of a file, or a part of a nested one. */
export interface ColumnNode extends SchemaTree {
  readonly element: ColumnElement;
  /** True if the file's table no longer has it. It must not be read, whatever its name. */
  readonly isDropped?: boolean;
  /** The fields that the file's table has added to this struct, and that have a default. */
  readonly defaults?: readonly { readonly name: string; readonly text: string }[];
}

/**
 * Converts one stored value. Its type depends on the column, so the parameter is `never`, and
 * callers cast to that.
 */
export type Convert = (value: never) => unknown;

const identity: Convert = (value) => value;

/** Names a node's type, whether the file has a logical type or only the older converted type. */
export function kindOf({
  logical_type: logical,
  converted_type: converted,
  type,
}: SchemaElement): string {
  if (logical?.type === 'TIMESTAMP') return `TIMESTAMP_${logical.unit}`;
  if (logical?.type === 'INTEGER' && !logical.isSigned) return `UINT_${logical.bitWidth}`;
  return logical?.type ?? converted ?? type ?? 'group';
}

/** Whether a leaf is marked as a time that is not in UTC. An INT96 has no such mark. */
export function isLocalTime({ logical_type: logical }: SchemaElement): boolean {
  return logical?.type === 'TIMESTAMP' && !logical.isAdjustedToUTC;
}

/** Whether a leaf is decoded as UTF-8. Old writers do not mark strings, so a schema can say so. */
export function isText(element: SchemaElement, wanted?: ColumnType): boolean {
  const kind = kindOf(element);
  if (kind === 'BYTE_ARRAY') return wanted === STRING;
  return /BYTE_ARRAY/.test(element.type ?? '') && /^(STRING|UTF8|ENUM|JSON)$/.test(kind);
}

/** What a group stands for. In old files, the repeated field of a list is the item itself. */
export type GroupShape =
  | { readonly kind: 'map'; readonly key: SchemaTree; readonly value: SchemaTree | undefined }
  | { readonly kind: 'list'; readonly item: SchemaTree }
  | { readonly kind: 'old list'; readonly repeated: SchemaTree }
  | { readonly kind: 'struct' };

export function shapeOf({ element, children }: SchemaTree): GroupShape {
  const kind = kindOf(element);
  const [inner] = children;
  if (children.length !== 1 || inner?.element.repetition_type !== 'REPEATED')
    return { kind: 'struct' };
  const [first, second] = inner.children;
  if (kind.startsWith('MAP') && first !== undefined)
    return { kind: 'map', key: first, value: second };
  if (kind !== 'LIST') return { kind: 'struct' };
  const isOld =
    first === undefined ||
    second !== undefined ||
    first.element.repetition_type === 'REPEATED' ||
    ['array', `${element.name}_tuple`].includes(inner.element.name);
  return isOld ? { kind: 'old list', repeated: inner } : { kind: 'list', item: first };
}

/**
 * Converts the values of a leaf. `wanted` is its type in a schema, which can save a detour through
 * text.
 */
export function converterOf(element: SchemaElement, wanted?: ColumnType): Convert {
  const timestamp = (digits: 6 | 9): ((time: bigint) => unknown) => {
    if (wanted === STRING && isLocalTime(element)) return (time) => localTimeText(time, digits);
    const unit = 10n ** BigInt(digits - 3);
    return wanted === DATE
      ? (time) => dateOf(Number(millisecondOf(time, unit)))
      : (time) => timestampText(time, digits);
  };
  switch (kindOf(element)) {
    case 'DECIMAL':
      return decimalConverter(element, wanted);
    case 'DATE':
      return (days: number) => dateOf(days * DAY_MS);
    case 'TIMESTAMP_MILLIS':
      return (time: bigint) => dateOf(Number(time));
    case 'TIMESTAMP_MICROS':
      return timestamp(6);
    case 'TIMESTAMP_NANOS':
      return timestamp(9);
    case 'INT96': {
      const convert = timestamp(9);
      return (value: bigint) => {
        const day = value >> 64n;
        const time = BigInt.asUintN(64, value);
        if (time >= DAY_NS) throw dateRangeError();
        return convert((day - JULIAN_DAY_OF_1970) * DAY_NS + time);
      };
    }
    case 'UINT_32':
      return (value: number) => value >>> 0;
    case 'UINT_64':
      return (value: bigint) => BigInt.asUintN(64, value);
    case 'FLOAT16':
      return hyparquetConvert().parseFloat16;
    case 'UUID':
      return (bytes: Uint8Array): unknown =>
        hyparquetConvert().DEFAULT_PARSERS.uuidFromBytes(bytes);
    default:
      // Bytes are a view of a page or a dictionary, which the job must not retain or modify.
      return /BYTE_ARRAY/.test(element.type ?? '') && !isText(element, wanted)
        ? (bytes: Uint8Array) => bytes.slice()
        : identity;
  }
}

export function scaleOf({ logical_type: logical, scale = 0 }: SchemaElement): number {
  return logical?.type === 'DECIMAL' ? logical.scale : scale;
}

function decimalConverter(element: SchemaElement, wanted: ColumnType | undefined): Convert {
  const scale = scaleOf(element);
  if (!(scale >= 0 && scale <= SCALE_MAX)) throw new Error('a decimal has an invalid scale');
  if (wanted?.kind === 'scalar' && wanted.json === 'decimal') {
    return (unscaled: number | bigint | Uint8Array) => {
      const integer = typeof unscaled === 'object' ? exactIntegerOf(unscaled) : unscaled;
      const value = fromUnscaled(integer, scale);
      // An error shows a value that does not fit with all the digits that the file has.
      return wanted.fits(value) ? value : decimalText(unscaled, scale);
    };
  }
  const divisor = wanted === NUMBER && scale <= EXACT_SCALE_MAX ? Number(`1e${scale}`) : null;
  return (unscaled: number | bigint | Uint8Array) => {
    // The quotient of two exact numbers is rounded once, as the text would be.
    const n = typeof unscaled === 'object' ? integerOf(unscaled) : Number(unscaled);
    return divisor !== null && Number.isSafeInteger(n) ? n / divisor : decimalText(unscaled, scale);
  };
}

function exactIntegerOf(bytes: Uint8Array): number | bigint {
  const nearest = integerOf(bytes);
  return Number.isSafeInteger(nearest) ? nearest : bigintOf(bytes);
}

/** Reads big-endian two's complement. The result is exact if it is a safe integer. */
export function integerOf(bytes: Uint8Array): number {
  let n = (bytes[0] ?? 0) >= 0x80 ? -1 : 0;
  for (const byte of bytes) n = n * 256 + byte;
  return n;
}
