// Decodes the leaves of a nested column in one row group. It also checks that their levels describe
// the same rows, since the assembly would otherwise mix the values of different rows.
import type { DecodedArray, SchemaElement, SchemaTree } from 'hyparquet';
import { assertWithin, LIMITS } from '../../columnar/limits.ts';
import { wrongRowsError, type ColumnInGroup } from '../column-in-group.ts';
import { PageBuffers, pagesOf } from '../pages.ts';
import { isText } from '../values.ts';
import { ROW_LEVELS, withinList, withinOptional, type Levels } from './levels.ts';

/**
 * The buffers for decoding pages, which can fill megabytes. Leaves are decoded one at a time, so
 * all share them.
 */
const BUFFERS = /* @__PURE__ */ new PageBuffers();

export interface LeafEntries {
  readonly element: SchemaElement;
  /** The greatest levels. Only an entry with that definition level has a value. */
  readonly levels: Levels;
  /** One for each entry. */
  readonly definitions: Uint8Array;
  readonly repetitions: Uint8Array;
  readonly pages: readonly LeafPage[];
}

/**
 * The values of a page are `values[indexes[0]]`, `values[indexes[1]]` and so on. Pages may share a
 * dictionary.
 */
export interface LeafPage<Values = DecodedArray> {
  readonly values: Values;
  readonly indexes: Int32Array;
}

/** Returns the levels within a node of a file's schema, given those around it. */
export function levelsWithin({ element }: SchemaTree, outer: Levels): Levels {
  if (element.repetition_type === 'REPEATED') return withinList(outer);
  return element.repetition_type === 'OPTIONAL' ? withinOptional(outer) : outer;
}

/**
 * Returns a map from each node of a column to the first leaf within it.
 *
 * @throws An `Error` if the column is corrupt.
 */
export function decodeLeaves(column: ColumnInGroup): Map<SchemaTree, LeafEntries> {
  const firstLeaves = new Map<SchemaTree, LeafEntries>();
  let chunk = 0;
  // `lists` has the definition level of an item in each list around the node, from the outermost.
  const visit = (node: SchemaTree, outer: Levels, outerLists: readonly number[]): LeafEntries => {
    const levels = levelsWithin(node, outer);
    const lists =
      levels.repetition > outer.repetition ? [...outerLists, levels.definition] : outerLists;
    const [inner, ...others] = node.children.map((child) => visit(child, levels, lists));
    const leaf = inner ?? decodeLeaf(column, chunk++, node.element, levels);
    if (inner === undefined && countRows(leaf, lists) !== column.rows) throw wrongRowsError(column);
    if (inner === undefined) assertRowsFit(leaf, node);
    if (!others.every((other) => agreeDownTo(levels, leaf, other)))
      throw new Error(
        `the fields of column "${column.node.element.name}" disagree about its nulls or lists`,
      );
    firstLeaves.set(node, leaf);
    return leaf;
  };
  visit(column.node, ROW_LEVELS, []);
  return firstLeaves;
}

function decodeLeaf(
  column: ColumnInGroup,
  chunk: number,
  element: SchemaElement,
  levels: Levels,
): LeafEntries {
  const { bytes, meta } = column.chunks[chunk]!;
  const decode = isText(element) ? column.decodeText : null;
  const pages: LeafPage[] = [];
  const definitions: Uint8Array[] = [];
  const repetitions: Uint8Array[] = [];
  // All pages stay in memory. Their headers are read first, so that too many are refused at once.
  const memory = { dictionary: column.memory, page: column.memory };
  const stored = [...pagesOf(bytes, { meta, element, levels, decode, memory }, BUFFERS)];
  for (const { count, read } of stored) {
    // The next page reuses these arrays, so they are copied.
    const page = read();
    pages.push({ values: page.values.all(), indexes: page.indexes.slice() });
    definitions.push(copyLevels(page.definitions, count));
    repetitions.push(copyLevels(page.repetitions, count));
  }
  return {
    element,
    levels,
    pages,
    definitions: joinLevels(definitions),
    repetitions: joinLevels(repetitions),
  };
}

/** A page leaves out levels that can only be 0, and the copy then has zeros. */
function copyLevels(levels: Int32Array, count: number): Uint8Array {
  const copy = new Uint8Array(count);
  copy.set(levels);
  return copy;
}

function joinLevels(pages: readonly Uint8Array[]): Uint8Array {
  const [first, second] = pages;
  return first !== undefined && second === undefined ? first : Buffer.concat(pages);
}

function assertRowsFit({ repetitions }: LeafEntries, { path }: SchemaTree): void {
  if (repetitions.length <= LIMITS.rowItems.max) return;
  const subject = `a row of column "${path.join('.')}"`;
  for (let start = 0, end = 0; start < repetitions.length; start = end) {
    end = entryAfter(repetitions, start, 0);
    assertWithin(LIMITS.rowItems, end - start, subject);
  }
}

/** Returns NaN if an entry continues a list that is null or empty, or that has not begun. */
function countRows({ definitions, repetitions }: LeafEntries, lists: readonly number[]): number {
  let rows = 0;
  let previous = 0;
  for (let entry = 0; entry < repetitions.length; entry++) {
    const repetition = repetitions[entry]!;
    const definition = definitions[entry]!;
    if (repetition === 0) rows++;
    else if (Math.min(previous, definition) < lists[repetition - 1]!) return Number.NaN;
    previous = definition;
  }
  return rows;
}

/**
 * Returns true if two leaves have the same nulls and items, down to their common ancestor with
 * these levels.
 */
function agreeDownTo({ definition, repetition }: Levels, a: LeafEntries, b: LeafEntries): boolean {
  if (
    Buffer.compare(a.definitions, b.definitions) === 0 &&
    Buffer.compare(a.repetitions, b.repetitions) === 0
  )
    return true;
  let inA = 0;
  let inB = 0;
  while (inA < a.repetitions.length && inB < b.repetitions.length) {
    if (a.repetitions[inA] !== b.repetitions[inB]) return false;
    if (Math.min(a.definitions[inA]!, definition) !== Math.min(b.definitions[inB]!, definition))
      return false;
    inA = entryAfter(a.repetitions, inA, repetition);
    inB = entryAfter(b.repetitions, inB, repetition);
  }
  return inA === a.repetitions.length && inB === b.repetitions.length;
}

/** Returns the entry after the value that starts at `start`, and that lies within `depth` lists. */
export function entryAfter(repetitions: Uint8Array, start: number, depth: number): number {
  let end = start + 1;
  while (end < repetitions.length && repetitions[end]! > depth) end++;
  return end;
}
