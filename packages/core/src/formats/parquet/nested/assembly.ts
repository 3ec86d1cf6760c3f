// Builds the values of a nested column from the entries of its leaves, as `levels.ts` explains
// them.
//
// A tree of parts says what to build. For `[{ sku: 'string' }]`, it is a list of a struct of a
// scalar. Each part becomes a function that reads one value, and leaves every leaf within it at the
// entry after that value.
//
// Reading a column with hyparquet, and then converting the result to the schema, would build every
// value two or three times. Here a schema changes the tree of parts instead (`typed-parts.ts`).
import { assert } from '@lisping/core';
import { createFromGetters } from '../../compile.ts';
import type { Convert } from '../values.ts';
import { entryAfter, type LeafEntries, type LeafPage } from './leaf-entries.ts';
import type { Levels } from './levels.ts';

export type Part = ScalarPart | OptionalPart | ListPart | PairPart | StructPart | AbsentPart;

export interface ScalarPart {
  readonly kind: 'scalar';
  readonly leaf: LeafEntries;
  /** The leaf's pages, whose values may have been converted in bulk. */
  readonly pages: readonly LeafPage<ArrayLike<unknown>>[];
  /** Turns one of those values into the value for a row. Undefined if no conversion is needed. */
  readonly convert: Convert | undefined;
}

/** A part that is null in some rows. */
interface OptionalPart {
  readonly kind: 'optional';
  readonly present: Part;
  /** The levels of a value that is present. */
  readonly levels: Levels;
}

/** A list, or a map if its item is a pair. */
interface ListPart {
  readonly kind: 'list';
  readonly item: Part;
  /** The levels of an item. */
  readonly levels: Levels;
}

interface PairPart {
  readonly kind: 'pair';
  readonly key: Part;
  readonly value: Part;
}

export interface StructPart {
  readonly kind: 'struct';
  readonly fields: ReadonlyMap<string, Part>;
  readonly levels: Levels;
  /**
   * A leaf of the struct in the file. If all of `fields` are absent, only this tells where a struct
   * is.
   */
  readonly firstLeaf: LeafEntries;
}

/** A field that the file does not have. */
interface AbsentPart {
  readonly kind: 'absent';
  readonly read: Read;
}

type Read = () => unknown;

/** Creates the value of a row of the group. The rows must be asked for in ascending order. */
export type Assemble = (row: number) => unknown;

export function createAssembler(column: Part): Assemble {
  const cursors: LeafCursor[] = [];
  const read = createReader(column, cursors);
  let nextRow = 0;
  return (row) => {
    assert(row >= nextRow, 'the rows of a nested column are read in ascending order');
    if (row > nextRow) for (const cursor of cursors) cursor.skipValues(row - nextRow, 0);
    nextRow = row + 1;
    return read();
  };
}

/** Appends a cursor to `cursors` for each leaf that the part reads. */
function createReader(part: Part, cursors: LeafCursor[]): Read {
  switch (part.kind) {
    case 'scalar': {
      const { convert } = part;
      const cursor = new LeafCursor(part.leaf, part.pages);
      cursors.push(cursor);
      if (convert === undefined) return () => cursor.takeValue();
      return () => convert(cursor.takeValue() as never); // `convert` was chosen for these values
    }
    case 'optional':
      return optionalReader(part, cursors);
    case 'list':
      return listReader(part, cursors);
    case 'pair': {
      const readKey = createReader(part.key, cursors);
      const readValue = createReader(part.value, cursors);
      return () => [readKey(), readValue()];
    }
    case 'struct':
      return structReader(part, cursors);
    case 'absent':
      return part.read;
  }
}

function optionalReader({ present, levels }: OptionalPart, cursors: LeafCursor[]): Read {
  const { read, leader, skipMissing } = createInnerReader(present, cursors);
  return () => {
    if (leader.isDefinedAt(levels)) return read();
    skipMissing();
    return null;
  };
}

function listReader({ item, levels }: ListPart, cursors: LeafCursor[]): Read {
  const { read, leader, skipMissing } = createInnerReader(item, cursors);
  return () => {
    if (!leader.isDefinedAt(levels)) {
      skipMissing();
      return [];
    }
    const items = [read()];
    while (leader.repeatsAt(levels)) items.push(read());
    return items;
  };
}

/**
 * Like `createReader`, for a part that may be missing. All its leaves agree on that, so `leader`
 * alone decides.
 */
function createInnerReader(part: Part, cursors: LeafCursor[]) {
  const first = cursors.length;
  const read = createReader(part, cursors);
  const within = cursors.slice(first);
  const [leader] = within;
  assert(leader !== undefined, 'a part of a file has a leaf');
  // A null or an empty list has one entry in each leaf.
  const skipMissing = (): void => {
    for (const cursor of within) cursor.skipMissing();
  };
  return { read, leader, skipMissing };
}

function structReader({ fields, levels, firstLeaf }: StructPart, cursors: LeafCursor[]): Read {
  const parts = [...fields.values()];
  const read = createFromGetters(
    [...fields.keys()],
    parts.map((part) => createReader(part, cursors)),
  );
  if (parts.some(({ kind }) => kind !== 'absent')) return read;
  // No field moves a cursor, but the parts around the struct need one for their nulls and items. It
  // reads no values.
  const cursor = new LeafCursor(firstLeaf, []);
  cursors.push(cursor);
  return () => {
    cursor.skipValues(1, levels.repetition);
    return read();
  };
}

const NO_PAGE: ScalarPart['pages'][number] = { values: [], indexes: new Int32Array(0) };

/** The position in the entries and the values of one leaf. */
class LeafCursor {
  readonly #leaf: LeafEntries;
  readonly #pages: ScalarPart['pages'];
  #entry = 0;
  #page = NO_PAGE;
  #nextPage = 0;
  /** The position of the next value, from the start of `#page`. It may lie in a later page. */
  #value = 0;

  constructor(leaf: LeafEntries, pages: ScalarPart['pages']) {
    this.#leaf = leaf;
    this.#pages = pages;
  }

  /**
   * Returns true unless the entry is a null or an empty list at or above the place with these
   * levels.
   */
  isDefinedAt({ definition }: Levels): boolean {
    return this.#leaf.definitions[this.#entry]! >= definition;
  }

  /** Returns true if the entry starts a further item of the list with these levels. */
  repeatsAt({ repetition }: Levels): boolean {
    const { repetitions } = this.#leaf;
    return this.#entry < repetitions.length && repetitions[this.#entry] === repetition;
  }

  takeValue(): unknown {
    while (this.#value >= this.#page.indexes.length) {
      this.#value -= this.#page.indexes.length;
      this.#page = this.#pages[this.#nextPage++]!;
    }
    this.#entry++;
    return this.#page.values[this.#page.indexes[this.#value++]!];
  }

  skipMissing(): void {
    this.#entry++;
  }

  /** Moves past `count` values that lie within `depth` lists. With a depth of 0, they are rows. */
  skipValues(count: number, depth: number): void {
    const { definitions, repetitions, levels } = this.#leaf;
    let end = this.#entry;
    for (let skipped = 0; skipped < count; skipped++) end = entryAfter(repetitions, end, depth);
    for (; this.#entry < end; this.#entry++)
      if (definitions[this.#entry] === levels.definition) this.#value++;
  }
}
