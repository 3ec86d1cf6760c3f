// The parsed input records on which properties are tested.
import { classOf, isDate, recordText, type RecordRef } from '@lisping/core';
import type { Counterexample } from './result.ts';

/** A record as `map` receives it, and its position for `context.input`. */
export interface InputRecord {
  readonly file: string;
  readonly offset: number;
  readonly value: unknown;
}

/** A counterexample that may still be large shows at most this many records. */
export const RECORDS_SHOWN_MAX = 5;

/** Returns records as a counterexample shows them. */
export function describeRecords(records: readonly InputRecord[]): Counterexample['records'] {
  return records.map(({ file, offset, value }) => ({ file, offset, text: recordText(value) }));
}

/**
 * Returns the current record of a map task as the records of a counterexample. Returns no records
 * for a reduce task, whose position is only a key.
 */
export function recordsAt(record: RecordRef | undefined): Counterexample['records'] {
  return record === undefined || record.kind === 'key'
    ? []
    : [{ file: record.input, offset: record.offset, text: record.text }];
}

/** Returns the first few records, and how many others there are. */
export function firstRecords(
  records: readonly InputRecord[],
): Pick<Counterexample, 'records' | 'omitted'> {
  const omitted = records.length - RECORDS_SHOWN_MAX;
  return {
    records: describeRecords(records.slice(0, RECORDS_SHOWN_MAX)),
    ...(omitted > 0 && { omitted }),
  };
}

/**
 * Copies a record or an emitted value, which a parser may reuse and a job may modify. An instance
 * of a user's class is shared, because its private fields cannot be copied.
 */
export function snapshot(value: unknown, depth = 0): unknown {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return value;
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (isDate(value)) return new Date(value.getTime());
  if (Array.isArray(value)) return value.map((item) => snapshot(item, depth + 1));
  const prototype = classOf(value);
  if (prototype !== null && prototype !== Object.prototype) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const name of Object.keys(copy)) copy[name] = snapshot(copy[name], depth + 1);
  return prototype === null ? Object.setPrototypeOf(copy, null) : copy;
}

/** Ends the recursion in a cyclic value. */
const DEPTH_MAX = 8;
