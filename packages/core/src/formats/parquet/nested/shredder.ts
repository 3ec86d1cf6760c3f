// Distributes the values of a row to the leaves of its columns, with the levels that `levels.ts`
// explains.
//
// A leaf is a scalar within a column, and Parquet stores each leaf separately. For example, the
// list `[{ sku: 'a', n: 1 }, { sku: 'b', n: 2 }]` adds 'a' and 'b' to the leaf `sku`, and 1 and 2
// to the leaf `n`.
import type { Field, PhysicalValue } from '../../types/column-type.ts';
import type { LeafColumn, LeafWriter } from '../leaf-writer.ts';
import { ROW_LEVELS, withinList, withinOptional } from './levels.ts';

/** A value from `ValuesOf`, in which rows, structs, lists, maps and their pairs are all arrays. */
export type StoredValue = PhysicalValue | null | readonly StoredValue[];

/** A place in the schema of a file. */
type Place = Omit<LeafColumn, 'type'>;

/** A field, with the range of the leaves within it. */
export interface FieldNode {
  readonly kind: 'leaf' | 'list' | 'tuple';
  /** The fields of a tuple, or the one item of a list. */
  readonly children: readonly FieldNode[];
  readonly firstLeaf: number;
  readonly leavesEnd: number;
  /** The definition level of a value that is not null. A null has one less. */
  readonly definition: number;
  /** The number of lists around the field. */
  readonly repetition: number;
}

/**
 * The fields of a row as a tree, with its leaves. It holds no values, so all files of an output
 * share one.
 */
export class FieldTree {
  /** In the order of the file's chunks. */
  readonly leaves: LeafColumn[] = [];
  readonly root: FieldNode;

  constructor(columns: readonly Field[]) {
    this.root = this.#planTuple(columns, { path: [], levels: ROW_LEVELS });
  }

  #planField({ name, type, isNullable }: Field, parent: Place): FieldNode {
    const levels = isNullable ? withinOptional(parent.levels) : parent.levels;
    const place = { path: [...parent.path, name], levels };
    const itemsIn = (group: string): Place => ({
      path: [...place.path, group],
      levels: withinList(levels),
    });
    switch (type.kind) {
      case 'scalar':
        this.leaves.push({ ...place, type });
        return this.#finishNode('leaf', place, []);
      case 'struct':
        return this.#planTuple(type.fields, place);
      case 'list':
        return this.#finishNode('list', place, [this.#planField(type.item, itemsIn('list'))]);
      case 'map':
        return this.#finishNode('list', place, [
          this.#planTuple([type.key, type.value], itemsIn('key_value')),
        ]);
    }
  }

  #planTuple(fields: readonly Field[], place: Place): FieldNode {
    const children = fields.map((field) => this.#planField(field, place));
    return this.#finishNode('tuple', place, children);
  }

  /** Creates the node whose leaves have just been added. */
  #finishNode(
    kind: FieldNode['kind'],
    { levels }: Place,
    children: readonly FieldNode[],
  ): FieldNode {
    const leavesEnd = this.leaves.length;
    const firstLeaf = children[0]?.firstLeaf ?? leavesEnd - 1;
    return { kind, children, firstLeaf, leavesEnd, ...levels };
  }
}

/**
 * Adds the value of a field, or a whole row, to `writers`, which has a writer for each leaf.
 * `repetition` is the level of the value's first entry in each leaf.
 */
export function shred(
  node: FieldNode,
  value: StoredValue,
  repetition: number,
  writers: readonly LeafWriter[],
): void {
  if (value === null) pushMissing(node, node.definition - 1, repetition, writers);
  else if (hasParts(value)) shredParts(node, value, repetition, writers);
  else writers[node.firstLeaf]!.pushValue(value, repetition);
}

/** Adds the items of a list or the fields of a tuple. */
function shredParts(
  node: FieldNode,
  parts: readonly StoredValue[],
  repetition: number,
  writers: readonly LeafWriter[],
): void {
  if (parts.length === 0) pushMissing(node, node.definition, repetition, writers);
  const isList = node.kind === 'list';
  for (let at = 0; at < parts.length; at++) {
    const part = parts[at] ?? null;
    const child = node.children[isList ? 0 : at]!;
    const level = isList && at > 0 ? child.repetition : repetition;
    shred(child, part, level, writers);
  }
}

const hasParts: (value: StoredValue) => value is readonly StoredValue[] = Array.isArray;

/** A null or an empty list has one entry in each leaf within it. */
function pushMissing(
  node: FieldNode,
  definition: number,
  repetition: number,
  writers: readonly LeafWriter[],
): void {
  for (let leaf = node.firstLeaf; leaf < node.leavesEnd; leaf++)
    writers[leaf]!.pushLevels(definition, repetition);
}
