// The position in a nested column of a row group. The pages of its leaves end at different rows, so
// it decodes them all when the first row is needed. It then builds the values of only those rows
// that are asked for.
import type { ColumnCursor, Rows } from '../../columnar/column-cursor.ts';
import type { ColumnInGroup } from '../column-in-group.ts';
import { createAssembler, type Assemble } from './assembly.ts';
import { decodeLeaves } from './leaf-entries.ts';
import { describeStored } from './stored-parts.ts';
import { fitToSchema } from './typed-parts.ts';

interface Assemblers {
  /** Null if there is no schema, or if a value does not fit it. */
  readonly typed: Assemble | null;
  readonly stored: Assemble;
}

export class NestedCursor implements ColumnCursor {
  readonly end: number;
  readonly #column: ColumnInGroup;
  #assemblers: Assemblers | undefined;

  constructor(column: ColumnInGroup) {
    this.end = column.rows;
    this.#column = column;
  }

  seek(): void {
    // The whole row group counts as one page.
  }

  read(first: number): Rows {
    this.#assemblers ??= createAssemblers(this.#column);
    const { typed, stored } = this.#assemblers;
    return {
      vector: typed && { kind: 'nested', create: (row) => typed(first + row) },
      storedValueAt: (row) => stored(first + row),
    };
  }
}

function createAssemblers(column: ColumnInGroup): Assemblers {
  const { node, declared } = column;
  const stored = describeStored(node, decodeLeaves(column), declared?.field.type);
  const typed = declared === undefined ? null : fitToSchema(stored, declared);
  return { typed: typed && createAssembler(typed), stored: createAssembler(stored) };
}
