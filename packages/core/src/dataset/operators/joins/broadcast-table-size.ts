// Estimates the memory of a broadcast table: the hash table in which each task holds one side of a
// join. The table stores rows encoded, but also keeps those decoded that are matched repeatedly, so
// the estimate is for decoded rows.
//
// The estimate decides whether a side is below a fixed limit for broadcasting. All hosts must
// decide that alike, so the size is computed from the values, and not measured on the heap.
import { estimateBytes } from '@lisping/core';
import { textOf } from '../encoding.ts';
import { canonicalScalar, createKeyEncoder } from '../keys.ts';
import type { Operator } from '../operator.ts';
import { hasNull } from './matching.ts';

/** The estimated overhead per key of a table. */
const ENTRY_BYTES = 100;

/** Estimates the memory that a row takes in a table. `keyBytes` comes from `createKeyMeasure`. */
export function tableBytesOf(row: unknown, keyBytes: number = estimateBytes(null)): number {
  return ENTRY_BYTES + keyBytes + estimateBytes(row);
}

/**
 * Returns a function that estimates the memory of a key in a table. It throws for an invalid key.
 */
export function createKeyMeasure(operator: Operator): (key: unknown) => number {
  const encodeKey = createKeyEncoder(operator);
  return (key) => {
    const value = canonicalScalar(key);
    if (typeof value === 'number' && !Number.isNaN(value)) return estimateBytes(value);
    const encoded = encodeKey(key);
    return estimateBytes(hasNull(key) ? null : textOf(encoded));
  };
}
