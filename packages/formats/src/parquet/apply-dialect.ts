// Prepares a column of a Parquet file for a dialect, by walking the stored column and the declared one side by side.
// Each field of a struct gets the schema's spelling, and each leaf of days or times gets the adjustment that it needs.
import { declaredParts, matchFields, type Dialect } from '../binary/dialect.ts';
import type { Field } from '../types/column-type.ts';
import type { WriterNotes } from './footer.ts';
import { describeTime } from './stored-times.ts';
import { shapeOf, type ColumnNode } from './values.ts';

export interface FileDialect extends Dialect {
  readonly file: string;
  readonly writer: WriterNotes;
}

/** `declared` is undefined for a column or a part that the schema leaves out. */
export function applyDialect(
  node: ColumnNode,
  declared: Field | undefined,
  dialect: FileDialect,
): ColumnNode {
  const isRepeated = node.element.repetition_type === 'REPEATED';
  const field = isRepeated ? declaredParts(declared, 'list')[0] : declared;
  if (node.children.length === 0) return applyToLeaf(node, field, dialect);
  return { ...node, children: applyToChildren(node, field, dialect) };
}

function applyToLeaf(
  node: ColumnNode,
  declared: Field | undefined,
  { file, writer, timeRule }: FileDialect,
): ColumnNode {
  const time = describeTime(node.element, writer);
  const adjustTime = time && timeRule({ ...time, file, properties: writer.properties }, declared);
  return adjustTime === undefined ? node : { ...node, element: { ...node.element, adjustTime } };
}

function applyToChildren(
  node: ColumnNode,
  declared: Field | undefined,
  dialect: FileDialect,
): ColumnNode[] {
  const shape = shapeOf(node);
  switch (shape.kind) {
    case 'old list': {
      // An old list may be recognized by its item's name, which is derived from the list's, and that may change.
      return [rename(applyDialect(shape.repeated, declared, dialect), 'array')];
    }
    case 'list':
    case 'map': {
      const parts = declaredParts(declared, shape.kind);
      return node.children.map((entry) => ({
        ...entry,
        children: entry.children.map((part, at) => applyDialect(part, parts[at], dialect)),
      }));
    }
    case 'struct': {
      const names = node.children.map(({ element }) => element.name);
      const fields = matchFields(names, declaredParts(declared, 'struct'), dialect);
      return node.children.map((child, at) =>
        rename(applyDialect(child, fields[at], dialect), fields[at]?.name ?? child.element.name),
      );
    }
  }
}

function rename(node: ColumnNode, name: string): ColumnNode {
  return { ...node, element: { ...node.element, name } };
}
