// Derives column tests from the table of a broadcast join, so that a reader drops rows without a match (ADR 81).
import type { ColumnTest, ColumnVerdict, JoinSide } from '@lisping/core';
import type { BroadcastJoinNode } from '../../logical/nodes.ts';
import { createKeyCoder, KeyFilter } from './key-filter.ts';
import type { JoinKeyTypes } from './key-types.ts';
import { loadedSideOf, streamedColumnsOf, streamedKeyOf } from './matching.ts';

/** Collects the keys of a table while it is loaded. */
export class KeyTestBuilder {
  readonly #columns: readonly string[];
  readonly #isList: boolean;
  readonly #loaded: JoinSide;
  readonly #codeOf = createKeyCoder();
  /** For each key column, the codes of its values. */
  readonly #codes: readonly number[][];
  /** Some key does not have one value per column. No row may then be dropped, because the join must warn of it. */
  #hasOtherShape = false;

  constructor(join: BroadcastJoinNode) {
    this.#columns = streamedColumnsOf(join) ?? [];
    this.#isList = typeof streamedKeyOf(join) !== 'string';
    this.#loaded = loadedSideOf(join);
    this.#codes = this.#columns.map(() => []);
  }

  /** Adds a valid key without a null. */
  add(key: unknown): void {
    const values = this.#isList ? key : [key];
    if (!Array.isArray(values) || values.length !== this.#columns.length) {
      this.#hasOtherShape = true;
      return;
    }
    for (const [at, codes] of this.#codes.entries()) codes.push(this.#codeOf(values[at]));
  }

  /** Returns a test for each key column. `types` has the types of all keys of the table. */
  build(types: JoinKeyTypes): ColumnTest[] {
    if (this.#hasOtherShape) return [];
    const codeOf = this.#codeOf;
    return this.#codes.map((codes, at) => {
      const filter = new KeyFilter(codes);
      const conflicts = types.createConflictTest(this.#loaded, this.#isList ? at : null);
      const judge = (value: unknown): ColumnVerdict => {
        if (value === null) return 'rejects';
        try {
          // A value of the wrong type passes, so that the join warns of it.
          return filter.mayContain(codeOf(value)) || conflicts(value) ? 'accepts' : 'rejects';
        } catch {
          return 'unknown'; // The join reports the invalid key, with its row.
        }
      };
      return { column: this.#columns[at]!, judge };
    });
  }
}
