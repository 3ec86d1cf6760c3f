// Prepares a column of a Parquet file for reading, by walking the stored column and the declared
// one side by side. A struct keeps only the fields that the schema declares, with the schema's
// spelling, so the others are not even fetched. Each leaf of days or times gets the adjustment that
// it needs.
import type { FormatContext } from '@lisping/core';
import { declaredFields, declaredParts, matchFields, type Dialect } from '../binary/dialect.ts';
import type { Field } from '../types/column-type.ts';
import type { WriterNotes } from './footer.ts';
import { describeTime } from './stored-times.ts';
import { shapeOf, type ColumnNode } from './values.ts';

export interface FileDialect extends Dialect {
  readonly file: string;
  readonly writer: WriterNotes;
  readonly context: FormatContext;
}

/** `declared` is undefined for a column or a part that the schema leaves out. */
export function prepareColumn(
  node: ColumnNode,
  declared: Field | undefined,
  dialect: FileDialect,
): ColumnNode {
  const isRepeated = node.element.repetition_type === 'REPEATED';
  const field = isRepeated ? declaredParts(declared, 'list')[0] : declared;
  if (node.children.length === 0) return prepareLeaf(node, field, dialect);
  return { ...node, children: prepareChildren(node, field, dialect) };
}

function prepareLeaf(
  node: ColumnNode,
  declared: Field | undefined,
  { file, writer, context, timeRule }: FileDialect,
): ColumnNode {
  const time = describeTime(node.element, writer);
  const adjustTime =
    time && timeRule({ ...time, file, context, properties: writer.properties }, declared);
  return adjustTime === undefined ? node : { ...node, element: { ...node.element, adjustTime } };
}

function prepareChildren(
  node: ColumnNode,
  declared: Field | undefined,
  dialect: FileDialect,
): ColumnNode[] {
  const shape = shapeOf(node);
  switch (shape.kind) {
    case 'old list': {
      // An old list may be recognized by its item's name, which is derived from the list's, and
      // that may change.
      return [rename(prepareColumn(shape.repeated, declared, dialect), 'array')];
    }
    case 'list':
    case 'map': {
      const parts = declaredParts(declared, shape.kind);
      return node.children.map((entry) => ({
        ...entry,
        children: entry.children.map((part, at) => prepareColumn(part, parts[at], dialect)),
      }));
    }
    case 'struct':
      return prepareFields(node.children, declared, dialect);
  }
}

function prepareFields(
  stored: readonly ColumnNode[],
  struct: Field | undefined,
  dialect: FileDialect,
): ColumnNode[] {
  const declared = declaredFields(struct);
  const names = stored.map(({ element }) => element.name);
  // The fields have the names that their table gives them, which a schema must spell exactly.
  const isExact = dialect.context.base?.table !== undefined && !dialect.ignoresCase;
  const matches = matchFields(names, declared, { file: dialect.file, isExact });
  const prepared = stored.map((child, at) =>
    rename(prepareColumn(child, matches[at], dialect), matches[at]?.name ?? child.element.name),
  );
  const used = prepared.filter(
    (child, at) => matches[at] !== undefined && child.isDropped !== true,
  );
  // A struct that lacks a declared field stays whole, since the warning about that lists its
  // fields.
  return used.length > 0 && used.length === declared.fields.length ? used : prepared;
}

function rename(node: ColumnNode, name: string): ColumnNode {
  return { ...node, element: { ...node.element, name } };
}
