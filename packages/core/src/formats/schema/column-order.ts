// Refuses to go by position where a schema has lost its order. JavaScript lists the properties that
// are array indexes first, in ascending order. So `{ shop, 2026, 2025 }` cannot be told from
// `{ 2025, 2026, shop }`.
import { LispingError } from '@lisping/core';

const ARRAY_INDEX_MAX = 2 ** 32 - 2;

/** A column, or a field of a struct. */
interface Named {
  readonly name: string;
  readonly children?: readonly Named[] | undefined;
}

/** Returns a name that JavaScript may have moved among these columns. */
export function findReordered(columns: readonly Named[]): string | undefined {
  return columns.length < 2 ? undefined : columns.find(({ name }) => isArrayIndex(name))?.name;
}

function isArrayIndex(name: string): boolean {
  return /^(?:0|[1-9]\d*)$/.test(name) && Number(name) <= ARRAY_INDEX_MAX;
}

/** Something that matches columns by position. */
interface PositionalUse {
  /** Starts the error's message. */
  readonly subject: string;
  /** A sentence with a remedy that keeps the column's name. */
  readonly alternative: string;
}

/**
 * @throws `LISPING_E_FORMAT` if the columns, or their `children`, may not be in the order of their
 * declaration.
 */
export function assertOrderIsKnown(columns: readonly Named[], use: PositionalUse): void {
  for (const { children = [] } of columns) assertOrderIsKnown(children, use);
  const name = findReordered(columns);
  if (name === undefined) return;
  throw new LispingError(
    'LISPING_E_FORMAT',
    `${use.subject} needs the position of column "${name}", but JavaScript moves names that are integers to the start of a schema`,
    { hint: `Rename each such column in the program, as in "c${name}". ${use.alternative}` },
  );
}
