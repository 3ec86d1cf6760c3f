// Encodes the key of a `sortBy()` as bytes, since the shuffle can only sort bytes in ascending
// order (ADR 49). For `sortBy('shop', desc('price'))`, the key is the encoded shop, and then the
// encoded price with its bytes mirrored, so that a greater price sorts first.
//
// A "sortable row" is the row's sort key, a separator, and the encoded row, which breaks ties.
import {
  checkNesting,
  InvalidValueError,
  KEY_PART_END,
  KEY_TAGS,
  withPath,
  writeKeyPart,
  type ByteWriter,
  type RowCodec,
  type RowWriter,
  type Span,
} from '@lisping/core';
import { isDescending, isNullsLast, type SortColumn } from '../logical/expressions.ts';
import { SEPARATOR, SEPARATOR_BYTE } from './encoding.ts';
import { assertOrdered, getterOf } from './keys.ts';
import type { Operator } from './operator.ts';

/**
 * Appends bytes that sort in the order of a `sortBy`. No key is a prefix of another, so anything
 * may follow one.
 */
export type WriteSortKey = (out: ByteWriter, row: unknown) => void;

export const NO_SORT_KEY: WriteSortKey = () => {};

/** The tag of a value in descending order. */
const DESCENDING = ')'.charCodeAt(0);
/** The encoding of a null in `nullsLast()`. It is greater than every tag. */
const LAST_NULL = '*'.charCodeAt(0);
const DESC_HINT = 'Remove nullsLast(), since desc() already puts nulls last.';
/** `MIRROR - byte` inverts the sort order of the bytes from 0x10 to 0x7f. */
const MIRROR = 0x10 + 0x7f;
/** U+0080, which sorts after all of ASCII. */
const AFTER_ASCII = Uint8Array.of(0xc2, 0x80);

export function createSortKey(operator: Operator, columns: readonly SortColumn[]): WriteSortKey {
  const parts = columns.map((column) => ({
    get: getterOf(operator, column.selector),
    write: writerOf(column),
  }));
  return (out, row) => {
    try {
      for (const { get, write } of parts) write(out, get(row));
    } catch (error) {
      throw operator.invalid('key', error);
    }
  };
}

function writerOf(column: SortColumn): (out: ByteWriter, value: unknown) => void {
  if (column.isNullsLast === true) return (out, value) => writeAscending(out, value, 0, true);
  return column.isDescending ? writeDescending : writeAscending;
}

/**
 * Appends a value in ascending order. Unlike other keys, a sort key may contain `desc()` and
 * `nullsLast()` at any depth.
 */
export function writeAscending(
  out: ByteWriter,
  value: unknown,
  depth = 0,
  putsNullsLast = false,
): void {
  if (Array.isArray(value)) {
    checkNesting(value, depth);
    out.writeByte(KEY_TAGS.array);
    try {
      for (const item of value) writeAscending(out, item, depth + 1, putsNullsLast);
    } catch (error) {
      throw depth === 0 ? withPath(error, value) : error;
    }
    out.writeByte(KEY_PART_END);
  } else if (isDescending(value)) {
    writeDescending(out, value.descending, depth);
  } else if (isNullsLast(value)) {
    writeAscending(out, value.nullsLast, depth, true);
  } else if (value === null && putsNullsLast) {
    out.writeByte(LAST_NULL);
  } else {
    assertOrdered(value);
    writeKeyPart(out, value);
  }
}

function writeDescending(out: ByteWriter, value: unknown, depth = 0): void {
  if (isDescending(value)) throw new InvalidValueError('desc() is nested', 'Remove both calls.');
  if (isNullsLast(value)) throw new InvalidValueError('nullsLast() is in desc()', DESC_HINT);
  out.writeByte(DESCENDING);
  const start = out.length;
  writeAscending(out, value, depth);
  mirror(out, start);
}

/**
 * Rewrites the bytes from `start` on so that they sort in the opposite order. The range 0x10 to
 * 0x7f is mirrored, so `a` (0x61) becomes 0x2e and `b` becomes 0x2d. A greater byte must now sort
 * first, so it becomes 0x0f and the two hexadecimal digits of its complement. A 0x0f from an inner
 * `desc()` must sort last, so it becomes `AFTER_ASCII`.
 */
function mirror(out: ByteWriter, start: number): void {
  const { bytes, length } = out;
  let at = start;
  for (; at < length && bytes[at]! >= 0x10 && bytes[at]! < 0x80; at++)
    bytes[at] = MIRROR - bytes[at]!;
  if (at === length) return;
  const rest = bytes.slice(at, length);
  out.length = at;
  for (const byte of rest) {
    if (byte >= 0x80) out.writeAscii(`\x0f${(0xff - byte).toString(16).padStart(2, '0')}`);
    else if (byte >= 0x10) out.writeByte(MIRROR - byte);
    else out.writeBytes(AFTER_ASCII);
  }
}

/** Replaces the bytes of `out` by a sortable row. */
export function writeSortable(
  out: ByteWriter,
  sortKey: WriteSortKey,
  writer: RowWriter,
  row: unknown,
): void {
  out.length = 0;
  sortKey(out, row);
  out.writeByte(SEPARATOR_BYTE);
  writer.write(out, row);
}

/** Returns the position of the separator in a sortable row. */
export function endOfSortKey({ block: { bytes }, start }: Span): number {
  let at = start;
  while (bytes[at]! > SEPARATOR_BYTE) at++;
  return at;
}

/** Decodes the last field of a sortable row that has been converted to a string. */
export function rowOfSortable(codec: RowCodec, sortable: string): unknown {
  return codec.fromText(sortable.slice(sortable.lastIndexOf(SEPARATOR) + 1));
}
