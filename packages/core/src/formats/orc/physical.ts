// What the decoders of scalar columns take and return. They produce the physical values of the
// matching Parquet type, so that both formats convert values to the types of a schema with the same
// code.
import type { Decoder } from '@lisping/core';
import type { DecodedArray, SchemaElement } from 'hyparquet';
import type { ColumnMemory } from '../columnar/limits.ts';
import type { AdjustTime } from '../legacy-time/file-calendar.ts';
import type { TimeZone } from '../legacy-time/time-zone.ts';
import type { ColumnStreams } from './stripe.ts';

/** About the memory for one decoded entry of a column, without the bytes of a string. */
export const ENTRY_BYTES = 16;

/** The fetched columns of one stripe, for the decoder of one top-level column. */
export interface StripeSource {
  readonly streamsOf: (id: number) => ColumnStreams;
  readonly decodeText: Decoder;
  readonly memory: ColumnMemory;
  /** Converts from the file's calendar, unless that is the Gregorian one. */
  readonly toGregorian: AdjustTime | undefined;
  /**
   * Returns the writer's zone. It throws if that is unknown, so only a TIMESTAMP column calls it.
   */
  readonly findZone: () => TimeZone;
}

/** Some values of a column, without its nulls. */
export interface PhysicalValues {
  readonly element: SchemaElement;
  readonly values: DecodedArray;
  /**
   * Present if `values` is a dictionary. These are then the positions of the column's values in it.
   */
  readonly keys?: Int32Array;
}

/**
 * Moves past `count` values. The result finishes decoding them, and is not called if a filter drops
 * all their rows.
 */
export type NextValues = (count: number) => () => PhysicalValues;

/** Like `Array.from({ length }, …)`, which is several times slower. */
export function createArray<T>(length: number, create: (at: number) => T): T[] {
  const values: T[] = [];
  for (let at = 0; at < length; at++) values.push(create(at));
  return values;
}
