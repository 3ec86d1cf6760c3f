// Gives the columns of a Parquet file the names that they now have in its table. A table can
// rename, drop and add columns without rewriting its files, so it identifies a column by a field id
// or by a name that never changes.
//
// For example, if the file calls field 2 `cost` and the lake table now calls it `price`, the column
// is read as `price`.
import type { TableColumn, TableFile } from '@lisping/core';
import { shapeOf, type ColumnNode } from './values.ts';

const UUID_BYTES = 16;

interface AppliedColumns {
  /** The file's columns, in their order. */
  readonly nodes: readonly ColumnNode[];
  /**
   * The file's metadata from its lake table, with a constant added for each column that the file
   * lacks.
   */
  readonly table: TableFile | undefined;
}

/** Returns the columns unchanged unless the file is in a table. */
export function applyTableColumns(
  nodes: readonly ColumnNode[],
  table: TableFile | undefined,
): AppliedColumns {
  if (table === undefined) return { nodes, table };
  const hasIds = nodes.some(({ element }) => element.field_id !== undefined);
  if (!hasIds && table.columns.every(({ storedNames }) => storedNames === undefined))
    throw new Error('it has no field ids, and its table has no name mapping');
  const { renamed, absent } = new Renamer(hasIds).renameFields(nodes, table.columns);
  const defaults = absent.map(({ name, initialValue = null }) => [name, initialValue] as const);
  const constants = { ...Object.fromEntries(defaults), ...table.constants };
  return { nodes: renamed, table: { ...table, constants } };
}

function firstPositions<K>(keys: readonly K[]): Map<K, number> {
  return new Map(keys.map((key, at) => [key, at] as const).reverse());
}

class Renamer {
  readonly #hasIds: boolean;

  constructor(hasIds: boolean) {
    this.#hasIds = hasIds;
  }

  /**
   * Renames the columns of a file or the fields of a struct. `absent` has those that the table has
   * added since.
   */
  renameFields(
    nodes: readonly ColumnNode[],
    columns: readonly TableColumn[],
  ): { renamed: ColumnNode[]; absent: TableColumn[] } {
    const found = columns.map(this.#createFinder(nodes));
    const positions = firstPositions(found);
    const renamed = nodes.map((node): ColumnNode => {
      const column = columns[positions.get(node) ?? -1];
      if (column === undefined) return { ...node, isDropped: true };
      const inner = this.#renameWithin(node, column);
      return { ...inner, element: { ...inner.element, name: column.name } };
    });
    return { renamed, absent: columns.filter((_, at) => found[at] === undefined) };
  }

  /** Returns a function that finds the first of `nodes` that stores a column of the table. */
  #createFinder(nodes: readonly ColumnNode[]): (column: TableColumn) => ColumnNode | undefined {
    const byId = firstPositions(nodes.map(({ element }) => element.field_id));
    const byName = firstPositions(nodes.map(({ element }) => element.name));
    const byLowerCase = firstPositions(nodes.map(({ element }) => element.name.toLowerCase()));
    const findFirst = <K>(positions: ReadonlyMap<K, number>, keys: readonly K[]) =>
      nodes[Math.min(...keys.map((key) => positions.get(key) ?? Infinity))];
    return ({ id, storedNames = [] }) => {
      if (this.#hasIds && id !== undefined) return findFirst(byId, [id]);
      // Spark and Hive ignore case, so their files may spell a name otherwise.
      const inLowerCase = storedNames.map((name) => name.toLowerCase());
      return findFirst(byName, storedNames) ?? findFirst(byLowerCase, inLowerCase);
    };
  }

  #renameWithin(node: ColumnNode, { type, children = [] }: TableColumn): ColumnNode {
    // Arrow does not mark the bytes of a UUID.
    const { type: physical, type_length: length } = node.element;
    if (type === 'uuid' && physical === 'FIXED_LEN_BYTE_ARRAY' && length === UUID_BYTES)
      return { ...node, element: { ...node.element, logical_type: { type: 'UUID' } } };
    const [first, second] = children;
    if (first === undefined) return node;
    if (type === 'struct') return this.#renameStruct(node, children);
    const shape = shapeOf(node);
    // A repeated field without a list around it is its own item.
    if (shape.kind === 'struct') return this.#renameWithin(node, first);
    if (shape.kind === 'old list') {
      // The item's old name may be derived from the list's, which is about to change.
      const item = this.#renameWithin(shape.repeated, first);
      return { ...node, children: [{ ...item, element: { ...item.element, name: 'array' } }] };
    }
    const renameParts = (entry: ColumnNode): ColumnNode => ({
      ...entry,
      children: entry.children.map((part, at) =>
        this.#renameWithin(part, (at > 0 && second) || first),
      ),
    });
    return { ...node, children: node.children.map(renameParts) };
  }

  #renameStruct(node: ColumnNode, fields: readonly TableColumn[]): ColumnNode {
    const { renamed, absent } = this.renameFields(node.children, fields);
    const defaults = absent.flatMap(({ name, initialValue }) =>
      initialValue === undefined ? [] : [{ name, text: initialValue }],
    );
    return { ...node, children: renamed, defaults };
  }
}
