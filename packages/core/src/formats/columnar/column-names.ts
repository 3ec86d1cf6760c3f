// Finds the columns of a file, or the fields of a struct, by their exact names.
import { assert } from '@lisping/core';

const AMBIGUOUS = -1;

/**
 * Returns a function that gives the position of a column in constant time. That function throws an
 * `Error` if two columns have the name. `nameOf` returns null for a column that must not be found.
 */
export function indexByName<Column>(
  columns: readonly Column[],
  nameOf: (column: Column) => string | null,
): (name: string) => number {
  const positions = new Map<string | null, number>();
  for (const [at, column] of columns.entries()) {
    const name = nameOf(column);
    positions.set(name, positions.has(name) ? AMBIGUOUS : at);
  }
  return (name) => {
    const position = positions.get(name);
    assert(position !== undefined, 'only a column that the file has is read');
    if (position === AMBIGUOUS) throw new Error(`it has two columns "${name}"`);
    return position;
  };
}
