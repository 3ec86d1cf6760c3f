// Compares an output's columns with the properties in a file of JSON Lines.
import {
  isLispingError,
  parseJson,
  shorten,
  type InputFile,
  type RangeReader,
} from '@lisping/core';
import { mapValuesOf } from '../json/fields.ts';
import { isWrittenAsObject } from '../json/output.ts';
import { jsonTexts } from '../json/json.ts';
import { lines } from '../lines/lines.ts';
import { visitRecords } from '../preview/first-records.ts';
import { findByName } from '../schema/name-index.ts';
import type { ColumnType, Field } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import {
  findRequired,
  missingColumn,
  otherType,
  type Comparison,
  type Fit,
  type Misfit,
} from './misfit.ts';

/**
 * How many objects are read to learn a file's columns. One is not enough, since some writers leave
 * out a null.
 */
const SAMPLE_OBJECTS = 100;
/** Deeper properties are not compared, since visiting them could overflow the stack. */
const DEPTH_MAX = 500;

export function* compareJson(
  file: InputFile,
  columns: readonly Field[],
  comparison: Comparison,
): RangeReader<Fit> {
  const isWholeFile = comparison.fate === 'rewritten';
  const unseen = new Set(columns);
  const top = new Map(columns.map((column) => [column.name, column]));
  const typed = new Set<Field>();
  let misfit: Misfit | undefined;
  let count = 0;
  yield* visitObjects(file, isWholeFile, (object) => {
    count++;
    for (const [name, value] of Object.entries(object)) {
      if (comparison.inPath.includes(name)) continue;
      const column = top.get(name);
      if (column !== undefined) unseen.delete(column);
      misfit ??= column ? compareValue(value, column, typed) : missingColumn(name);
    }
    return misfit === undefined && (isWholeFile || count < SAMPLE_OBJECTS);
  });
  return count === 0 ? 'unknown' : (misfit ?? findRequired([...unseen], comparison) ?? 'fits');
}

/**
 * Passes the lines of a file that `jsonLines()` has written, if they are not objects. `onLine`
 * returns whether to go on.
 */
export function* visitNonObjects(
  file: InputFile,
  onLine: (line: string) => boolean,
): RangeReader<void> {
  yield* visitRecords(lines(), file, {
    chunkBytes: 4096 * 1024,
    warn() {},
    onRecord: (line) => line.startsWith('{') || onLine(line),
  });
}

/**
 * Passes the path of every property in a file, such as `stops[].name`, until `onPath` returns
 * false. Returns the number of lines so far whose value is not an object.
 */
export function visitPaths(
  file: InputFile,
  onPath: (path: string) => boolean,
): RangeReader<number> {
  const visit = (value: unknown, path: string, depth: number): boolean => {
    if (depth > DEPTH_MAX) return true;
    if (Array.isArray(value)) return value.every((item) => visit(item, `${path}[]`, depth + 1));
    if (!isRow(value)) return true;
    return Object.entries(value).every(([name, inner]) => {
      const innerPath = path === '' ? name : `${path}.${name}`;
      return onPath(innerPath) && visit(inner, innerPath, depth + 1);
    });
  };
  return visitObjects(file, true, (object) => visit(object, '', 0));
}

/**
 * Skips the records that are not objects, and returns how many lines have one.
 *
 * `onObject` returns whether to go on, and may get an object twice: if a line of a whole file is no
 * object, the program may read that file with `json()`, so its records are visited too.
 */
function* visitObjects(
  file: InputFile,
  isWholeFile: boolean,
  onObject: (object: Record<string, unknown>) => boolean,
): RangeReader<number> {
  const seen = { nonObjects: 0, hasOtherLines: false, isEnough: false };
  const visitor = {
    chunkBytes: (isWholeFile ? 4096 : 64) * 1024,
    warn() {},
    onRecord(text: string) {
      const value = parseJson(text);
      if (isRow(value)) seen.isEnough = !onObject(value);
      else seen.hasOtherLines ||= text.trim() !== '';
      if (value !== undefined && !isRow(value)) seen.nonObjects++;
      return !seen.isEnough;
    },
  };
  yield* visitRecords(lines(), file, visitor);
  const { nonObjects } = seen;
  if (!isWholeFile || !seen.hasOtherLines || seen.isEnough) return nonObjects;
  try {
    yield* visitRecords(jsonTexts({}), file, visitor);
  } catch (error) {
    // `json()` cannot read the file, so only its lines count.
    if (!isLispingError(error) || error.code !== 'LISPING_E_RECORD') throw error;
  }
  return nonObjects;
}

/**
 * `typed` has the fields that have had a value. Only the first must have the field's type: a later
 * one of another type is a dirty record, which the program may reject.
 */
function compareValue(value: unknown, field: Field, typed: Set<Field>): Misfit | undefined {
  if (value === null) return undefined;
  const isFirst = !typed.has(field);
  typed.add(field);
  if (!hasFormOf(field.type, value)) return isFirst ? misfitOf(value, field) : undefined;
  for (const [part, inner] of partsOf(value, field)) {
    const misfit =
      typeof inner === 'string' ? missingColumn(inner) : compareValue(part, inner, typed);
    if (misfit !== undefined) return misfit;
  }
  return undefined;
}

/**
 * Pairs the values within `value` with their fields, or with their paths if the output has no
 * field.
 */
function partsOf(value: unknown, { type, path }: Field): (readonly [unknown, Field | string])[] {
  const items: readonly unknown[] = Array.isArray(value) ? value : [];
  const members = isRow(value) ? Object.entries(value) : [];
  switch (type.kind) {
    case 'scalar':
      return [];
    case 'list':
      return items.map((item) => [item, type.item]);
    case 'map':
      return mapValuesOf(value).map((each) => [each, type.value]);
    case 'struct':
      return members.map(([name, each]) => [
        each,
        findByName(type.fields, name) ?? `${path}.${name}`,
      ]);
  }
}

function hasFormOf(type: ColumnType, value: unknown): boolean {
  if (type.kind === 'list') return Array.isArray(value);
  if (type.kind === 'map') return Array.isArray(value) || (isRow(value) && isWrittenAsObject(type));
  if (type.kind === 'struct') return isRow(value);
  if (type.json === 'embedded') return true;
  // A quoted int or number does not fit: the table's column may be a string, which could not read
  // the new files.
  if (typeof value === 'string') return type.json !== 'bare' && type.fromText(value) !== undefined;
  if (typeof value === 'boolean') return type.name === 'boolean';
  if (typeof value !== 'number' || type.json === 'quoted' || type.name === 'boolean') return false;
  return Number.isInteger(value) || type.roundsFractions === true || type.json === 'decimal';
}

function misfitOf(value: unknown, field: Field): Misfit {
  if (field.type.kind !== 'map' || !isRow(value)) return otherType(field, describeForm(value));
  const problem = `has an object in the column "${field.path}", but Lisping writes a map as a list of pairs unless its keys are strings`;
  return { kind: 'unwritable type', problem };
}

function describeForm(value: unknown): string {
  if (typeof value === 'object') return Array.isArray(value) ? 'an array' : 'an object';
  return `the value ${shorten(JSON.stringify(value), 60)}`;
}
