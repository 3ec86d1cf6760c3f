// Matches an output pair with the columns of a schema, and converts its values for a format.
import { describeValue, InvalidValueError, type RowCodec } from '@lisping/core';
import { compile, COMPILED_COLUMNS_MAX, escapeAll } from '../compile.ts';
import { createRowCodec } from '../lines/rows.ts';
import {
  isScalar,
  type Field,
  type MapType,
  type ScalarType,
  type StructType,
} from '../types/column-type.ts';
import {
  allowNullHint,
  createConverter,
  formOf,
  isRow,
  type Conversion,
  type Convert,
  type Pairs,
} from '../types/convert.ts';
import { assertOrderIsKnown, findReordered } from './column-order.ts';
import { findByName } from './name-index.ts';

/** What a format writes. */
export interface OutputColumns {
  readonly columns: readonly Field[];
  /** The columns that a row may have as well, since the names of directories hold them. */
  readonly inPath: readonly string[];
}

/** Returns the function with which a format converts the values that fit a field. */
export type Encoder = (field: Field<ScalarType>) => (value: unknown, path: string) => unknown;

/**
 * Returns a new array with one converted value for each column. The properties of objects go to the
 * columns of the same names, and the other fields of the key and value fill the remaining columns
 * in order. A struct also becomes an array, so `{ id: 7, geo: { lon: 2, lat: 1 } }` may give
 * `[7, [1, 2]]`.
 *
 * @throws `LISPING_E_VALUE` if a value is missing, is left over, or does not fit its column.
 */
export type ValuesOf = (key: unknown, value: unknown) => unknown[];

/** Generates code for the usual case, in which the key is an object and there is no value. */
export function createValuesOf(output: OutputColumns, encoder: Encoder): ValuesOf {
  // Each task creates all formats of its program, but writes at most one. So the work waits for the
  // first row.
  let valuesOf: ValuesOf | undefined;
  return (key, value) => (valuesOf ??= prepareValuesOf(output, encoder))(key, value);
}

function prepareValuesOf(output: OutputColumns, encoder: Encoder): ValuesOf {
  const converters = output.columns.map((column) => createFieldWriter(column, encoder));
  const valuesOfRow = compileValuesOfRow(output, converters, encoder);
  const known = new Set([...output.columns.map(({ name }) => name), ...output.inPath]);
  const mayBeReordered = findReordered(output.columns) !== undefined;
  const match = (items: readonly unknown[]): unknown[] => {
    const objects = items.filter(isRow);
    const others = items.filter((item) => !isRow(item)).flatMap(spread);
    if (mayBeReordered && others.length > 0) assertFillableInOrder(output.columns, objects);
    let taken = 0;
    const values = output.columns.map(({ name }, at) => {
      const owner = objects.findLast((object) => Object.hasOwn(object, name));
      return converters[at]!(owner === undefined ? others[taken++] : owner[name]);
    });
    const surplus = objects.flatMap(Object.keys).find((name) => !known.has(name));
    if (surplus !== undefined) throw surplusColumnError(surplus);
    if (taken >= others.length) return values;
    const problem = `the schema has no column for ${describeValue(others[taken])}`;
    throw new InvalidValueError(problem, 'Write an object with a property for each column.');
  };
  return (key, value) => {
    if (value !== undefined) return match([key, value]);
    return (isRow(key) ? valuesOfRow?.(key) : null) ?? match([key]);
  };
}

/** Checks the order of the columns that none of `objects` names. */
function assertFillableInOrder(columns: readonly Field[], objects: readonly object[]): void {
  const unnamed = columns.filter(({ name }) => !objects.some((each) => Object.hasOwn(each, name)));
  assertOrderIsKnown(unnamed, {
    subject: 'Writing values without names',
    alternative: 'Or write an object with a property for each column.',
  });
}

/** Returns null unless the row's properties are exactly the columns, and all its own. */
type ValuesOfRow = (row: object) => unknown[] | null;

function compileValuesOfRow(
  { columns, inPath }: OutputColumns,
  converters: readonly Convert[],
  encoder: Encoder,
): ValuesOfRow | undefined {
  if (columns.length > COMPILED_COLUMNS_MAX) return undefined;
  const names = [...new Set([...columns.map(({ name }) => name), ...inPath])];
  const literals = names.map((name) => `"${escapeAll(name)}"`);
  const hasAll = ['true', ...literals.map((name) => `${name} in row`)].join(' && ');
  const inheritsAny = ['false', ...literals.map((name) => `${name} in prototype`)].join(' || ');
  const fields = columns.map(({ name, path }, at) => {
    const converted = `fits${at}(value) ? encode${at}(value, "${escapeAll(path)}") : convert${at}(value)`;
    return `(value = row["${escapeAll(name)}"], ${converted})`;
  });
  const parameters = columns.map((_, at) => `[fits${at}, encode${at}, convert${at}]`);
  // After the tests with `in`, V8 knows the shape of the row, and so its prototype without a call.
  const bind = compile<ValuesOfRow, unknown>(`(([${parameters.join(', ')}]) => (row) => {
    if (!(${hasAll})) return null;
    const prototype = Object.getPrototypeOf(row);
    if (prototype !== null && (${inheritsAny})) return null;
    if (Object.keys(row).length !== ${names.length}) return null;
    let value;
    return [${fields.join(', ')}];
  })(values)`);
  return bind?.(
    columns.map((column, at) =>
      isScalar(column)
        ? [column.type.fits, encoder(column), converters[at]]
        : [() => false, null, converters[at]],
    ),
  );
}

/** Checks and converts the values of one field. The result throws `LISPING_E_VALUE`. */
export function createFieldWriter(field: Field, encoder: Encoder): Convert {
  let codec: RowCodec | undefined;
  const conversion: Conversion = {
    scalar(scalar) {
      const encode = encoder(scalar);
      return (value) => (scalar.type.fits(value) ? encode(value, scalar.path) : undefined);
    },
    refuse: refuseValue,
    struct: (struct, converters) => createStructWriter(struct, converters, encoder),
    checkMap: (map, pairs, converted) =>
      checkDistinctKeys(map, pairs, converted, (codec ??= createRowCodec())),
  };
  return createConverter(field, conversion);
}

/** Converts a struct to an array with the values of its fields, in the order of the schema. */
function createStructWriter(
  { path, type: { fields } }: Field<StructType>,
  converters: readonly Convert[],
  encoder: Encoder,
): Convert {
  const compiled = compileValuesOfRow({ columns: fields, inPath: [] }, converters, encoder);
  const convertEach = (struct: Record<string, unknown>): unknown[] => {
    const values = fields.map(({ name }, at) =>
      converters[at]!(Object.hasOwn(struct, name) ? struct[name] : undefined),
    );
    const surplus = Object.keys(struct).find((name) => findByName(fields, name) === undefined);
    if (surplus !== undefined) throw surplusColumnError(`${path}.${surplus}`);
    return values;
  };
  return (value) => (isRow(value) ? (compiled?.(value) ?? convertEach(value)) : undefined);
}

function checkDistinctKeys(
  { path }: Field<MapType>,
  pairs: Pairs,
  converted: Pairs,
  codec: RowCodec,
): void {
  if (pairs.length < 2) return;
  const seen = new Set<unknown>();
  for (const [at, [key]] of pairs.entries()) {
    // A Set compares objects, such as two Dates, by identity.
    const given = typeof key === 'object' ? codec.toText(key) : key;
    // Two strings may be stored as one, since a CHAR loses its padding.
    const stored = converted[at]?.[0];
    const encoded = typeof key === 'string' && typeof stored === 'string' ? stored : given;
    if (seen.has(encoded)) {
      const problem = `the map "${path}" has the key ${describeValue(key)} twice`;
      throw new InvalidValueError(problem, 'Keep one pair for each key, or use a list of structs.');
    }
    seen.add(encoded);
  }
}

function surplusColumnError(path: string): InvalidValueError {
  return new InvalidValueError(
    `column "${path}" is not in the schema of the output`,
    'Add it to the schema. To drop it instead, keep only the other columns with select() or map().',
  );
}

export function refuseValue(field: Field, value: unknown): never {
  throw new InvalidValueError(
    `column "${field.path}" has the type ${field.type.name}, but its value is ${describeValue(value)}`,
    hintForValue(field, value),
  );
}

function hintForValue(field: Field, value: unknown): string {
  if (value === null)
    return `${allowNullHint(field)} To leave out such rows of a dataset, call dropNulls() before write().`;
  if (value === undefined)
    return "Give the row every column, with `?? null` where a value may be missing. To change only some of a row's columns, write `{ ...row, column: value }`.";
  return `Convert the value, or change the schema. ${formOf(field, 'write')}`.trim();
}

/** Unlike `flat`, keeps the holes of an array, so that later fields stay in their columns. */
export function spread(item: unknown): unknown[] {
  return Array.isArray(item) ? Array.from<unknown>(item) : [item];
}
