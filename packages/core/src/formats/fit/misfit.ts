// The ways in which an output can differ from a file of its table, and the rules that all formats
// share.
import type { Field } from '../types/column-type.ts';

/** A difference that would make the table unreadable, or would lose data. */
export interface Misfit {
  /** `layout` is the header, the delimiter or the order of the columns in CSV. */
  readonly kind: 'format' | 'layout' | 'missing column' | 'new column' | 'type' | 'unwritable type';
  /** Completes a sentence that starts with the file's path. */
  readonly problem: string;
  /** What to do, if the usual advice for the kind does not apply. */
  readonly remedy?: string;
}

/** `unknown` means that the file is empty or corrupt, and so says nothing about its table. */
export type Fit = Misfit | 'fits' | 'unknown';

/**
 * What becomes of a file of the table:
 *
 * - `kept`: readers will read it together with the new files, with the output's schema;
 * - `replaced`: it is deleted;
 * - `rewritten`: the run reads it and deletes it, so every line of JSON is examined.
 */
export type Fate = 'kept' | 'replaced' | 'rewritten';

export interface Comparison {
  readonly fate: Fate;
  /** The columns that the output keeps in the names of directories. */
  readonly inPath: readonly string[];
}

export function otherFormat(found: string, written: string): Misfit {
  return { kind: 'format', problem: `is ${found}, but the output is ${written}` };
}

export function missingColumn(path: string): Misfit {
  return { kind: 'missing column', problem: `has the column "${path}", which the output lacks` };
}

export function otherType({ path, type }: Field, found: string): Misfit {
  const problem = `has ${found} in the column "${path}", but the output has the type ${type.name}`;
  return { kind: 'type', problem };
}

/** Checks the fields of the output that a file lacks. A reader takes them for null there. */
export function findRequired(added: readonly Field[], { fate }: Comparison): Misfit | undefined {
  const required = fate === 'kept' ? added.find(({ isNullable }) => !isNullable) : undefined;
  if (required === undefined) return undefined;
  const problem = `lacks the column "${required.path}", which does not allow null in the output`;
  return { kind: 'new column', problem };
}
