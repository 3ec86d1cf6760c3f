// The broadcast table: the hash table in which each task holds the small side of a join.
//
// Rows stay encoded, in the blocks of bytes in which they were read, so the garbage collector has
// little to trace. The rows of one key form a linked list, from the last to the first. The first
// lookup of the key 7 decodes its rows. The second decodes them again and caches them, and later
// lookups return the cached rows.
import type { Block, RowCodec } from '@lisping/core';
import { IntList } from '../hashing/int-list.ts';
import { ABSENT, KeyIndex } from '../hashing/key-index.ts';
import type { TypedKey } from '../hashing/typed-key.ts';

// A row is three integers: the index of its block, its start in that block, and the previous row of
// its key or `ABSENT`.
const BLOCK = 0;
const START = 1;
const PREVIOUS = 2;
// In `#keys`, a key is two integers: its last row, and the index of its cached rows in `#decoded`.
// Until the rows are cached, the second integer is `UNMATCHED` or `MATCHED_ONCE`.
const KEY_WIDTH = 2;
const LAST_ROW = 0;
const DECODED = 1;
const UNMATCHED = -2;
const MATCHED_ONCE = -1;

/** The matches of every key in a table that holds no rows. */
const PRESENT: readonly unknown[] = [null];

/**
 * Holds either keys alone, from `addKey`, or keys with rows, from `addRow`. A caller must not mix
 * the two.
 */
export class BroadcastTable {
  readonly #reader: ReturnType<RowCodec['createRandomReader']>;
  readonly #index = new KeyIndex();
  readonly #blocks: Block[] = [];
  readonly #rows = new IntList();
  readonly #keys = new IntList();
  /**
   * The rows of the keys that have been matched twice. Most keys of a large table are matched once
   * at most.
   */
  readonly #decoded: (readonly unknown[])[] = [];

  constructor(codec: RowCodec) {
    this.#reader = codec.createRandomReader();
  }

  /** Adds a key without a row, as for a semi join. Returns true if the key is new. */
  addKey(key: TypedKey): boolean {
    const isNew = this.#index.find(key) === ABSENT;
    if (isNew) this.#index.add(key);
    return isNew;
  }

  /** Adds the encoded row at `start` in a block. Returns true if its key is new. */
  addRow(key: TypedKey, block: Block, start: number): boolean {
    const known = this.#index.find(key);
    if (known === ABSENT) {
      this.#keys.push(ABSENT);
      this.#keys.push(UNMATCHED);
    }
    const entry = KEY_WIDTH * (known === ABSENT ? this.#index.add(key) : known);
    if (this.#blocks.at(-1) !== block) this.#blocks.push(block);
    const row = this.#rows.length;
    this.#rows.push(this.#blocks.length - 1);
    this.#rows.push(start);
    this.#rows.push(this.#keys.items[entry + LAST_ROW]!);
    this.#keys.items[entry + LAST_ROW] = row;
    return known === ABSENT;
  }

  /**
   * Returns the rows of a key in the order in which they were added, or null if the table does not
   * have the key. `onFirstMatch` gets their number if they have not been returned before.
   */
  matchesOf(key: TypedKey, onFirstMatch: (rows: number) => void): readonly unknown[] | null {
    const number = this.#index.find(key);
    if (number === ABSENT) return null;
    if (this.#rows.length === 0) return PRESENT;
    const keys = this.#keys.items;
    const entry = KEY_WIDTH * number;
    const state = keys[entry + DECODED]!;
    if (state >= 0) return this.#decoded[state]!;
    const matches = this.#decode(keys[entry + LAST_ROW]!);
    if (state === UNMATCHED) {
      keys[entry + DECODED] = MATCHED_ONCE;
      onFirstMatch(matches.length);
    } else {
      keys[entry + DECODED] = this.#decoded.length;
      this.#decoded.push(matches);
    }
    return matches;
  }

  #decode(lastRow: number): unknown[] {
    const rows = this.#rows.items;
    const matches = [this.#decodeRow(lastRow)];
    for (let row = rows[lastRow + PREVIOUS]!; row !== ABSENT; row = rows[row + PREVIOUS]!)
      matches.push(this.#decodeRow(row));
    return matches.length === 1 ? matches : matches.reverse();
  }

  #decodeRow(row: number): unknown {
    const rows = this.#rows.items;
    return this.#reader.read(this.#blocks[rows[row + BLOCK]!]!, rows[row + START]!);
  }
}
