// The parsed input records on which properties are tested.
import { classOf, isDate, isTangled, plainParts, recordText, type RecordRef } from '@lisping/core';
import { findObjects } from './circular.ts';
import type { Counterexample } from './result.ts';

/** A record as `map` receives it, and its position for `context.input`. */
export interface InputRecord {
  readonly file: string;
  readonly offset: number;
  readonly value: unknown;
  /** The approximate size of `value`, which limits how many records a sample has. */
  readonly bytes: number;
  /** The bytes that it takes in its file. Absent if unknown, as in a compressed file. */
  readonly fileBytes?: number;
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
export function snapshot(value: unknown): unknown {
  return isTangled(value, plainParts) ? copyCircular(value) : copyTree(value, 0);
}

/** The parts of a value that lie deeper than this are shared. */
const DEPTH_MAX = 8;
/** A tangled value with this many objects is shared. It may link to the whole of its document. */
export const CIRCULAR_OBJECTS_MAX = 1000;

function copyTree(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return value;
  return copyLevel(value, (part) => copyTree(part, depth + 1));
}

/** Copies each object of a tangled value once, so that the copy has the same links. */
function copyCircular(value: unknown): unknown {
  const objects = findObjects(value, CIRCULAR_OBJECTS_MAX);
  if (objects.size === CIRCULAR_OBJECTS_MAX) return value;
  const copies = new Map<unknown, object>();
  for (const object of objects)
    copies.set(
      object,
      copyLevel(object, (part) => part),
    );
  for (const [original, copy] of copies) {
    if (copy === original) continue;
    for (const [name, part] of Object.entries(copy))
      Reflect.set(copy, name, copies.get(part) ?? copyTree(part, 0));
  }
  return copies.get(value);
}

/** Copies an object, and its elements or properties with `copyPart`. */
function copyLevel(value: object, copyPart: (part: unknown) => unknown): object {
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (isDate(value)) return new Date(value.getTime());
  if (Array.isArray(value)) return value.map((item) => copyPart(item));
  if (plainParts(value) === null) return value;
  const copy: Record<string, unknown> = { ...value };
  for (const name of Object.keys(copy)) copy[name] = copyPart(copy[name]);
  if (classOf(value) === null) Object.setPrototypeOf(copy, null);
  return copy;
}
