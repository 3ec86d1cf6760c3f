// Compares an output's columns with those in the footer of a Parquet file.
//
// A column fits if the output has the type that `lisping head` prints, so following the hint works
// for every type that Lisping can write. Nullability is not compared, since most writers mark every
// column as optional.
import type { FileSchema, RangeReader } from '@lisping/core';
import type { SchemaElement, SchemaTree } from 'hyparquet';
import { describeLeaf, sizedKindOf } from '../parquet/describe.ts';
import { readFooter, type Footer } from '../parquet/footer.ts';
import { isLocalTime, kindOf, shapeOf } from '../parquet/values.ts';
import { includesName, namesOf, positionIgnoringCase, positionOf } from '../schema/name-index.ts';
import type { Field } from '../types/column-type.ts';
import { findMovedForImpala, findOtherZone, findUnreadableByHive } from './hive-parquet.ts';
import {
  findRequired,
  missingColumn,
  otherType,
  type Comparison,
  type Fit,
  type Misfit,
} from './misfit.ts';

/**
 * The Parquet types that Lisping can read only as another type, and so cannot write as the table
 * has them.
 */
const UNWRITABLE = /^(UUID|FLOAT16|TIME|TIME_\w+|INTERVAL|BSON|GEOMETRY|GEOGRAPHY|VARIANT)$/;
/**
 * The narrow and unsigned integers, which Lisping writes as wider types. While an old file with
 * such a type stays in the table, readers convert the values of new files to that type, and fail if
 * one does not fit.
 */
const NARROW = /^(INT_(8|16)|UINT_\d+)$/;
const NANOSECONDS = /^(TIMESTAMP_NANOS|INT96)$/;

export type ParquetSchema = Extract<FileSchema, { format: 'parquet' }>;

interface ParquetComparison extends Comparison {
  readonly dialect: ParquetSchema['dialect'];
  readonly timeZone?: string | undefined;
}

export function* compareParquet(
  size: number,
  columns: readonly Field[],
  comparison: ParquetComparison,
): RangeReader<Fit> {
  const footer = yield* tryReadFooter(size);
  if (footer === null) return 'unknown';
  const inPath = comparison.inPath.map((name) => ({ name }));
  const inFile = footer.columns.filter(
    ({ element }) => findPosition(inPath, element.name, comparison) < 0,
  );
  const misfit = compareFields(inFile, columns, '', comparison);
  if (comparison.dialect === 'hive') {
    const otherZone =
      comparison.fate === 'kept' ? findOtherZone(footer, columns, comparison.timeZone) : undefined;
    return misfit ?? otherZone ?? findMovedForImpala(footer, columns) ?? 'fits';
  }
  // The advice to use hive() comes first, since hive() also fits more names and types.
  return findUnreadableByHive(footer, columns) ?? misfit ?? 'fits';
}

/** Finds a name as the readers of the output do, or returns -1. Hive ignores case. */
function findPosition(
  columns: readonly { readonly name: string }[],
  name: string,
  { dialect }: ParquetComparison,
): number {
  return dialect === 'hive'
    ? positionIgnoringCase(columns, name)
    : positionOf(namesOf(columns), name);
}

/**
 * Compares the types of the columns `names`, by default all that the file has. Returns the first
 * misfit, or else the names of the columns that the file leaves undecided: it lacks them, or gives
 * them or a part of them the null type.
 */
export function* compareParquetTypes(
  size: number,
  columns: readonly Field[],
  dialect: ParquetSchema['dialect'],
  names: readonly string[] | undefined,
): RangeReader<Misfit | string[]> {
  const stored = (yield* tryReadFooter(size))?.columns ?? [];
  const comparison: ParquetComparison = { fate: 'kept', inPath: [], dialect };
  const elements = stored.map(({ element }) => element);
  const undecided: string[] = [];
  for (const field of columns) {
    const node = stored[findPosition(elements, field.name, comparison)];
    const isWanted = names === undefined ? node !== undefined : includesName(names, field.name);
    if (!isWanted) continue;
    const misfit = node && compareField(node, field, comparison);
    if (misfit !== undefined) return misfit;
    if (node === undefined || hasNullType(node)) undecided.push(field.name);
  }
  return undecided;
}

function hasNullType({ element, children }: SchemaTree): boolean {
  return kindOf(element) === 'NULL' || children.some(hasNullType);
}

/** Returns null for a corrupt file, which a load may replace. */
export function* tryReadFooter(size: number): RangeReader<Footer | null> {
  const footer = readFooter(size);
  try {
    return yield* footer;
  } catch {
    return null;
  }
}

function compareFields(
  stored: readonly SchemaTree[],
  fields: readonly Field[],
  prefix: string,
  comparison: ParquetComparison,
): Misfit | undefined {
  for (const node of stored) {
    const field = fields[findPosition(fields, node.element.name, comparison)];
    const misfit = field
      ? compareField(node, field, comparison)
      : missingColumn(prefix + node.element.name);
    if (misfit !== undefined) return misfit;
  }
  const elements = stored.map(({ element }) => element);
  const added = fields.filter(({ name }) => findPosition(elements, name, comparison) < 0);
  return findRequired(added, comparison);
}

function compareField(
  node: SchemaTree,
  field: Field,
  comparison: ParquetComparison,
): Misfit | undefined {
  if (node.element.repetition_type !== 'REPEATED') return compareValue(node, field, comparison);
  const { type } = field;
  return type.kind === 'list'
    ? compareValue(node, type.item, comparison)
    : otherType(field, 'a list');
}

/** Compares one value of a node, whatever its repetition. */
function compareValue(
  node: SchemaTree,
  field: Field,
  comparison: ParquetComparison,
): Misfit | undefined {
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
  if (node.children.length === 0) {
    const compare = comparison.dialect === 'hive' ? compareHiveLeaf : compareLeaf;
    return compare(node.element, field);
  }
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

/** Like `compareLeaf`, for the output of `hive()`, which stores every time as an INT96 in UTC. */
function compareHiveLeaf(element: SchemaElement, field: Field): Misfit | undefined {
  const { name } = field.type;
  if (isLocalTime(element)) {
    const problem = `has local times in the column "${field.path}", but hive() stores times in UTC`;
    return { kind: 'type', problem, remedy: 'Write the output with parquet() instead of hive().' };
  }
  const kind = kindOf(element);
  if (kind === 'INT96' && (name === 'datetime' || name === 'date')) return undefined;
  // Impala and old versions of Hive do not mark strings.
  if (kind === 'BYTE_ARRAY' && (name === 'string' || name === 'json')) return undefined;
  return compareLeaf(element, field);
}

/** The types that Parquet stores exactly as it does another type. */
const STORED_AS: ReadonlyMap<string, string> = new Map([
  ['bigint', 'int'],
  ['json', 'string'],
]);

/** The output must have the type that `lisping head` declares. */
function compareLeaf(element: SchemaElement, field: Field): Misfit | undefined {
  // Arrow gives this type to a column that holds only nulls.
  if (kindOf(element) === 'NULL') return undefined;
  const declared = describeLeaf(element, [])(field.path, { widened: [], omitted: [] });
  const written = STORED_AS.get(field.type.name) ?? field.type.name;
  if (declared === written) return undefined;
  return otherType(field, `the type ${typeof declared === 'string' ? declared : kindOf(element)}`);
}
