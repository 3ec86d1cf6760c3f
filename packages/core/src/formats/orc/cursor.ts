// The position in one column of a stripe. Streams can only be read in order, so the cursor passes
// through every page, but it creates the values of only those that are asked for.
import { assert } from '@lisping/core';
import type { ColumnCursor, Rows } from '../columnar/column-cursor.ts';
import type { Reservation } from '../columnar/limits.ts';
import type { Vector } from '../schema/vectors.ts';
import type { Stripe } from './footer.ts';
import type { NextPage } from './pages.ts';

const PAGE_ROWS_MAX = 2048;
/** Large rows get shorter pages, which stand for about this many bytes of the file. */
const PAGE_BYTES = 524_288;
/** The same for the decompressed bytes, which matter only if the file compresses extremely well. */
const PAGE_DECODED_BYTES = 16 * 1024 * 1024;
/** A null takes almost no bytes, so the entries of all columns are bounded too. */
const PAGE_ENTRIES = 8 * 1024 * 1024;

/** Returns the rows of a page for some `columns`, whose streams decompress to `decodedBytes`. */
export function choosePageRows(
  { rows, length }: Stripe,
  decodedBytes: number,
  columns: number,
): number {
  const share = Math.min(PAGE_BYTES / length, PAGE_DECODED_BYTES / decodedBytes);
  return Math.ceil(Math.min(PAGE_ROWS_MAX, rows * share, PAGE_ENTRIES / columns));
}

export class StripeCursor implements ColumnCursor {
  end = 0;
  readonly #nextPage: NextPage<Rows>;
  readonly #stripeRows: number;
  readonly #pageRows: number;
  readonly #memory: Reservation;
  #start = 0;
  #finishPage: (() => Rows) | undefined;
  #page: Rows | undefined;

  /** `nextPage` adds to `memory`, which the cursor releases before the next page. */
  constructor({ rows }: Stripe, pageRows: number, nextPage: NextPage<Rows>, memory: Reservation) {
    this.#nextPage = nextPage;
    this.#stripeRows = rows;
    this.#pageRows = pageRows;
    this.#memory = memory;
  }

  seek(row: number): void {
    assert(row < this.#stripeRows, 'a cursor stays within its stripe');
    while (row >= this.end) {
      this.#start = this.end;
      this.end = Math.min(this.#start + this.#pageRows, this.#stripeRows);
      this.#memory.release();
      this.#finishPage = this.#nextPage(this.end - this.#start);
      this.#page = undefined;
    }
  }

  read(first: number): Rows {
    this.seek(first);
    this.#page ??= this.#finishPage!(); // set by `seek`
    const skipped = first - this.#start;
    if (skipped === 0) return this.#page;
    const { vector, storedValueAt } = this.#page;
    return {
      vector: vector && skipRows(vector, skipped),
      storedValueAt: (row) => storedValueAt(skipped + row),
    };
  }
}

function skipRows(vector: Vector, count: number): Vector {
  if (vector.kind === 'flat') return { ...vector, indexes: vector.indexes.subarray(count) };
  return { kind: 'nested', create: (row) => vector.create(count + row) };
}
