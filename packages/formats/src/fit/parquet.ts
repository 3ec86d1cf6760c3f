// Compares an output's columns with those in the footer of a Parquet file.
import type { RangeReader } from '@lisping/core';
import type { SchemaElement, SchemaTree } from 'hyparquet';
import { describeLeaf, sizedKindOf } from '../parquet/describe.ts';
import { readFooter } from '../parquet/footer.ts';
import { kindOf, shapeOf } from '../parquet/values.ts';
import type { Field } from '../types/column-type.ts';
import {
  findRequired,
  missingColumn,
  otherType,
  type Comparison,
  type Fit,
  type Misfit,
} from './misfit.ts';

/** The Parquet types that Lisping can read only as another type, and so cannot write as the table has them. */
const UNWRITABLE = /^(UUID|FLOAT16|TIME|TIME_\w+|INTERVAL|BSON|GEOMETRY|GEOGRAPHY|VARIANT)$/;
/**
 * The narrow and unsigned integers, which Lisping writes as wider types. While an old file with such a type stays in
 * the table, readers convert the values of new files to that type, and fail if one does not fit.
 */
const NARROW = /^(INT_(8|16)|UINT_\d+)$/;
const NANOSECONDS = /^(TIMESTAMP_NANOS|INT96)$/;

export function* compareParquet(
  size: number,
  columns: readonly Field[],
  comparison: Comparison,
): RangeReader<Fit> {
  const stored = yield* readColumns(size);
  if (stored === null) return 'unknown';
  const inFile = stored.filter(({ element }) => !comparison.inPath.includes(element.name));
  return compareFields(inFile, columns, '', comparison) ?? 'fits';
}

/**
 * Compares the types of the columns `names`, by default all that the file has. Returns the first misfit, or else the
 * names of the columns that the file leaves undecided: it lacks them, or gives them or a part of them the null type.
 */
export function* compareParquetTypes(
  size: number,
  columns: readonly Field[],
  names: readonly string[] | undefined,
): RangeReader<Misfit | string[]> {
  const stored = (yield* readColumns(size)) ?? [];
  const wanted = names ?? stored.map(({ element }) => element.name);
  const undecided: string[] = [];
  for (const field of columns.filter(({ name }) => wanted.includes(name))) {
    const node = stored.find(({ element }) => element.name === field.name);
    const misfit = node && compareField(node, field, { fate: 'kept', inPath: [] });
    if (misfit !== undefined) return misfit;
    if (node === undefined || hasNullType(node)) undecided.push(field.name);
  }
  return undecided;
}

function hasNullType({ element, children }: SchemaTree): boolean {
  return kindOf(element) === 'NULL' || children.some(hasNullType);
}

/** Returns null for a corrupt file, which a load may replace. */
function* readColumns(size: number): RangeReader<readonly SchemaTree[] | null> {
  const footer = readFooter(size);
  try {
    return (yield* footer).columns;
  } catch {
    return null;
  }
}

function compareFields(
  stored: readonly SchemaTree[],
  fields: readonly Field[],
  prefix: string,
  comparison: Comparison,
): Misfit | undefined {
  for (const node of stored) {
    const field = fields.find(({ name }) => name === node.element.name);
    const misfit = field
      ? compareField(node, field, comparison)
      : missingColumn(prefix + node.element.name);
    if (misfit !== undefined) return misfit;
  }
  const added = fields.filter(({ name }) => stored.every(({ element }) => element.name !== name));
  return findRequired(added, comparison);
}

function compareField(node: SchemaTree, field: Field, comparison: Comparison): Misfit | undefined {
  if (node.element.repetition_type !== 'REPEATED') return compareValue(node, field, comparison);
  const { type } = field;
  return type.kind === 'list'
    ? compareValue(node, type.item, comparison)
    : otherType(field, 'a list');
}

/** Compares one value of a node, whatever its repetition. */
function compareValue(node: SchemaTree, field: Field, comparison: Comparison): Misfit | undefined {
  const kind = sizedKindOf(node.element);
  const isUnwritable =
    UNWRITABLE.test(kind) ||
    (NARROW.test(kind) && comparison.fate === 'kept') ||
    // Only a string holds a time whose nanoseconds are not zero.
    (NANOSECONDS.test(kind) && field.type.name === 'string');
  if (isUnwritable) {
    const problem = `has the type ${kind} in the column "${field.path}", which Lisping cannot write`;
    return { kind: 'unwritable type', problem };
  }
  if (node.children.length === 0) return compareLeaf(node.element, field);
  const { type } = field;
  const shape = shapeOf(node);
  switch (shape.kind) {
    case 'old list':
      return compareField(shape.repeated, field, comparison);
    case 'list':
      if (type.kind !== 'list') return otherType(field, 'a list');
      return compareField(shape.item, type.item, comparison);
    case 'map':
      if (type.kind !== 'map') return otherType(field, 'a map');
      return (
        compareField(shape.key, type.key, comparison) ??
        (shape.value && compareField(shape.value, type.value, comparison))
      );
    case 'struct':
      if (type.kind !== 'struct') return otherType(field, 'a struct');
      return compareFields(node.children, type.fields, `${field.path}.`, comparison);
  }
}

/** The output must have the type that `lisping head` declares. */
function compareLeaf(element: SchemaElement, field: Field): Misfit | undefined {
  // Arrow gives this type to a column that holds only nulls.
  if (kindOf(element) === 'NULL') return undefined;
  const declared = describeLeaf(element, [])(field.path, { widened: [], omitted: [] });
  const written = field.type.name === 'bigint' ? 'int' : field.type.name; // they are stored alike
  if (declared === written) return undefined;
  return otherType(field, `the type ${typeof declared === 'string' ? declared : kindOf(element)}`);
}
