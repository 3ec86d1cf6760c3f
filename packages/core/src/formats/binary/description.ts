// Describes the columns of a Parquet, ORC or Avro file as a schema would declare them, for
// `lisping head`.
import { isValidDecimalType } from '../types/decimal.ts';
import type { Declaration, ScalarName } from '../types/declaration.ts';

/** Collects where a schema differs from the file. Each entry starts with the path of a field. */
export interface TypeNotes {
  /**
   * The fields whose exact type a schema lacks. A copy of the file would hold their values with
   * another type.
   */
  readonly widened: string[];
  /** The fields that no type of a schema can hold. A copy of the file would lack them. */
  readonly omitted: string[];
}

/** Returns the declaration of the field at `path`, or null if no type holds it. */
export type Describe = (path: string, notes: TypeNotes) => Declaration | null;

export function exactly(declared: Declaration): Describe {
  return () => declared;
}

export function widened(original: string, declared: ScalarName | `${ScalarName}?`): Describe {
  return (path, notes) => {
    notes.widened.push(`${path} (${original} as ${declared})`);
    return declared;
  };
}

export function unsupported(reason: string): Describe {
  return (path, notes) => {
    notes.omitted.push(`${path} (${reason})`);
    return null;
  };
}

export function decimalOf(precision: number, scale: number): Describe {
  const name = `decimal(${precision},${scale})` as const;
  return isValidDecimalType(precision, scale) ? exactly(name) : widened(name, 'string');
}

/**
 * Describes a column of nanoseconds by a type with microseconds, which is all that such columns
 * usually hold. Reading a finer value is an error, so nothing is rounded.
 */
export function nanoseconds(original: string, declared: 'timestamp' | 'datetime'): Describe {
  return widened(`${original}, in nanoseconds,`, declared);
}

/** Describes a struct, leaving out the fields that no type can hold. */
export function structOf(fields: readonly (readonly [name: string, Describe])[]): Describe {
  return (path, notes) => {
    const entries = fields.flatMap(([name, describe]) => {
      const declared = describe(`${path}.${name}`, notes);
      return declared === null ? [] : [[name, declared] as const];
    });
    if (entries.length > 0) return Object.fromEntries(entries);
    return fields.length === 0 ? unsupported('it has no fields')(path, notes) : null;
  };
}
