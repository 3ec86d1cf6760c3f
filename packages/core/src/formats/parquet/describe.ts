// Describes the columns of a Parquet file from its footer, for `lisping head` and for the check of
// a load.
import type { RangeReader } from '@lisping/core';
import type { ColumnMetaData, SchemaElement, SchemaTree } from 'hyparquet';
import {
  decimalOf,
  exactly,
  nanoseconds,
  structOf,
  widened,
  type Describe,
} from '../binary/description.ts';
import { ifDeclarable } from '../columnar/describe-column.ts';
import { mapOf, orNull } from '../types/declaration.ts';
import { leavesOf, readFooter } from './footer.ts';
import { HIVE_ROOT_NAME } from './stored-times.ts';
import { isText, isLocalTime, kindOf, scaleOf, shapeOf, type ColumnElement } from './values.ts';

type Statistics = ColumnMetaData['statistics'];

/** What the footer says about the values of a file. */
interface Evidence {
  /**
   * Returns the statistics of a leaf (a scalar column, or a scalar within a nested one) in each row
   * group.
   */
  statisticsOf(leaf: SchemaTree): Statistics[];
  /** False if the table has other files, which may have nulls where this one has none. */
  readonly isWholeTable: boolean;
}

export function* parquetColumns(
  size: number,
  isWholeTable: boolean,
): RangeReader<{ columns: [string, Describe][]; rowCount: number; isFromHive: boolean }> {
  const { columns, groups, writer } = yield* readFooter(size);
  const positions = new Map(columns.flatMap(leavesOf).map((leaf, at) => [leaf, at]));
  const chunks = groups.map((group) => group.chunks.flat());
  const evidence: Evidence = {
    statisticsOf: (leaf) => chunks.map((each) => each[positions.get(leaf)!]?.meta.statistics),
    isWholeTable,
  };
  return {
    columns: columns.map((column) => [
      column.element.name,
      ifDeclarable(describeField(column, evidence)),
    ]),
    rowCount: groups.reduce((sum, { rows }) => sum + rows, 0),
    isFromHive: writer.rootName === HIVE_ROOT_NAME,
  };
}

function describeField(node: SchemaTree, evidence: Evidence): Describe {
  const describe = describeValue(node, evidence);
  if (node.element.repetition_type === 'REPEATED') return listOf(describe);
  return (path, notes) => {
    const declared = describe(path, notes);
    return declared && orNull(declared, mayBeNull(node, evidence));
  };
}

/**
 * Returns false if a field is required, or if the statistics show that the whole table has no null
 * in it. Most writers mark every field as optional, so that mark alone says little. A null in a
 * nested field counts in all its leaves.
 */
function mayBeNull(node: SchemaTree, evidence: Evidence): boolean {
  if (node.element.repetition_type === 'REQUIRED') return false;
  const hasNoNulls = (leaf: SchemaTree): boolean =>
    evidence.statisticsOf(leaf).every((each) => each?.null_count === 0n);
  return !(evidence.isWholeTable && leavesOf(node).every(hasNoNulls));
}

function listOf(item: Describe): Describe {
  return (path, notes) => {
    const declared = item(`${path}[]`, notes);
    return declared && [declared];
  };
}

/** Describes one value of a node, whatever its repetition. */
function describeValue(node: SchemaTree, evidence: Evidence): Describe {
  const describe = describeShape(node, evidence);
  const lost = lostAnnotation(node.element);
  return (path, notes) => {
    if (lost !== undefined) notes.widened.push(`${path} (${lost})`);
    return describe(path, notes);
  };
}

/** Names a logical type that the reader ignores, so that a copy has only the underlying type. */
function lostAnnotation(element: ColumnElement): string | undefined {
  const { logical_type: logical, invalidAnnotation: invalid, type } = element;
  if (invalid !== undefined)
    return `without the logical type ${invalid}, which its ${type} cannot hold`;
  if (logical === undefined) return undefined;
  // hyparquet gives no name to a logical type that it does not know.
  if (!Object.hasOwn(logical, 'type')) return 'without its unknown logical type';
  return /^(VARIANT|FILE)$/.test(logical.type) ? `${logical.type} as a struct` : undefined;
}

function describeShape(node: SchemaTree, evidence: Evidence): Describe {
  if (node.children.length === 0) return describeLeaf(node.element, evidence.statisticsOf(node));
  const shape = shapeOf(node);
  switch (shape.kind) {
    case 'list':
      return listOf(describeField(shape.item, evidence));
    case 'old list':
      return describeField(shape.repeated, evidence);
    case 'map': {
      const key = describeValue(shape.key, evidence);
      const value = shape.value
        ? describeField(shape.value, evidence)
        : widened('absent', 'string?');
      return (path, notes) => {
        const keys = key(`${path}.key`, notes);
        const values = value(`${path}.value`, notes);
        return keys && values && mapOf(keys, values);
      };
    }
    case 'struct':
      return structOf(
        node.children.map((child) => [child.element.name, describeField(child, evidence)]),
      );
  }
}

/** Like `kindOf`, but a signed integer has its width, such as `INT_8`. */
export function sizedKindOf(element: SchemaElement): string {
  const { logical_type: logical } = element;
  const isSigned = logical?.type === 'INTEGER' && logical.isSigned;
  return isSigned ? `INT_${logical.bitWidth}` : kindOf(element);
}

export function describeLeaf(element: SchemaElement, statistics: readonly Statistics[]): Describe {
  const { logical_type: logical, type } = element;
  const kind = sizedKindOf(element);
  const isLocal = isLocalTime(element);
  const fine = isLocal ? 'datetime' : 'timestamp';
  const int64 = statistics.some(exceedsSafeIntegers) ? 'bigint' : 'int';
  switch (kind) {
    case 'STRING':
    case 'UTF8':
      return exactly('string');
    case 'BYTE_ARRAY':
      return exactly('bytes');
    case 'BOOLEAN':
      return exactly('boolean');
    case 'INT32':
    case 'INT_32':
      return exactly('int32');
    case 'INT64':
    case 'INT_64':
      return exactly(int64);
    case 'FLOAT':
      return exactly('float32');
    case 'DOUBLE':
      return exactly('number');
    case 'DECIMAL': {
      const precision = logical?.type === 'DECIMAL' ? logical.precision : element.precision;
      return decimalOf(Number(precision), scaleOf(element));
    }
    case 'DATE':
      return exactly('day');
    case 'TIMESTAMP_MILLIS':
      return isLocal ? widened(kind, fine) : exactly('date');
    case 'TIMESTAMP_MICROS':
      return exactly(fine);
    case 'TIMESTAMP_NANOS':
      return nanoseconds('TIMESTAMP', fine);
    case 'INT96':
      return nanoseconds(kind, 'timestamp');
    case 'UINT_32':
      return widened(kind, 'int');
    case 'UINT_64':
      return widened(kind, 'decimal(20,0)');
    case 'FLOAT16':
      return widened(kind, 'float32');
    default:
      if (kind === 'UUID' || isText(element)) return widened(kind, 'string');
      if (type === 'INT32') return widened(kind, 'int32');
      return widened(kind, type === 'INT64' ? int64 : 'bytes');
  }
}

function exceedsSafeIntegers(statistics: Statistics): boolean {
  const { min, max, min_value: least = min, max_value: greatest = max } = statistics ?? {};
  return [least, greatest].some((n) => typeof n === 'bigint' && !Number.isSafeInteger(Number(n)));
}
