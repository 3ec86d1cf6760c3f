// Estimates the memory of a custom fold's accumulator.
//
// `estimateBytes` counts only the values of an object, which suits a row, since all rows share
// their names. An accumulator may instead use an object as a table. For `{ 300: 1 }`, V8 allocates
// an array with 300 holes, and for an object with hundreds of names a hash table.
import { isTangled } from '../../links.ts';
import { isSelfContained } from './clone-value.ts';
import { estimateTree, MEASURED_DEPTH_MAX, OBJECT_BYTES } from './value-size.ts';

/** If more properties than about this many are added one by one, V8 keeps them in a hash table. */
const FAST_PROPERTIES_MAX = 16;
const TABLE_ENTRY_BYTES = 48;
/** V8 keeps the properties whose names are integers below this in an array, with holes. */
const DENSE_INDEX_MAX = 1024;
/** An element of that array, which V8 makes half again as long as it needs to be. */
const ELEMENT_BYTES = 12;
const DIGIT_NINE = 0x39;
/** A longer string may be a rope, which takes 32 bytes for each piece that was appended. */
const FLAT_LENGTH_MAX = 64;

export function estimateAccumulatorBytes(accumulator: unknown): number {
  if (isTangled(accumulator)) return OBJECT_BYTES;
  return estimateTree(accumulator, 0) + estimateTables(accumulator, 0);
}

/** Returns whether an accumulator may hold memory that `estimateAccumulatorBytes` does not see. */
export function mayHideMemory(accumulator: unknown): boolean {
  return !isSelfContained(accumulator, FLAT_LENGTH_MAX);
}

/** Estimates the arrays and hash tables that hold the properties of a value's objects. */
function estimateTables(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null || depth === MEASURED_DEPTH_MAX) return 0;
  if (ArrayBuffer.isView(value)) return 0;
  let bytes = 0;
  if (Array.isArray(value)) {
    for (const element of value)
      if (typeof element === 'object') bytes += estimateTables(element, depth + 1);
    return bytes;
  }
  let count = 0;
  let elements = 0;
  for (const name in value) {
    bytes += estimateTables(value[name as never], depth + 1);
    count++;
    const isIndex = name.charCodeAt(0) <= DIGIT_NINE && Number(name) < DENSE_INDEX_MAX;
    if (isIndex) elements = Math.max(elements, Number(name));
  }
  const entries = count > FAST_PROPERTIES_MAX ? count : 0;
  return bytes + entries * TABLE_ENTRY_BYTES + elements * ELEMENT_BYTES;
}
