// The fetched bytes of one column of a row group, which `flat-cursor.ts` or `nested/cursor.ts`
// decodes.
import type { Decoder } from '@lisping/core';
import type { GroupMemory } from '../columnar/limits.ts';
import type { DeclaredColumn } from '../schema/typed-values.ts';
import type { Chunk } from './footer.ts';
import type { ColumnNode } from './values.ts';

export interface ColumnInGroup {
  readonly node: ColumnNode;
  /** The column in the schema, if there is a schema. */
  readonly declared: DeclaredColumn | undefined;
  /** One for each leaf. */
  readonly chunks: readonly FetchedChunk[];
  readonly rows: number;
  readonly decodeText: Decoder;
  /** Shared by all columns of the group. */
  readonly memory: GroupMemory;
}

interface FetchedChunk extends Chunk {
  readonly bytes: Uint8Array;
}

export function wrongRowsError({ node }: ColumnInGroup): Error {
  return new Error(`column "${node.element.name}" does not have the rows of its row group`);
}
