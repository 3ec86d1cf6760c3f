// Matches an output pair with the columns of a schema, and converts its values for a format.
import { describeValue, InvalidValueError, type RowCodec } from '@lisping/core';
import { compile, escapeAll } from '../compile.ts';
import { createRowCodec } from '../lines/rows.ts';
import { isScalar, type Field, type MapType, type ScalarType } from '../types/column-type.ts';
import {
  allowNullHint,
  createConverter,
  formOf,
  isRow,
  type Conversion,
  type Convert,
} from '../types/convert.ts';

/** What a format writes. */
export interface OutputColumns {
  readonly columns: readonly Field[];
  /** The columns that a row may have as well, since the names of directories hold them. */
  readonly inPath: readonly string[];
}

/** Returns the function with which a format converts the values that fit a field within `column`. */
export type Encoder = (
  field: Field<ScalarType>,
  column: Field,
) => (value: unknown, path: string) => unknown;

/**
 * Returns a new array with one converted value for each column. The properties of objects go to the
 * columns of the same names, and the other fields of the key and value fill the remaining columns in order.
 *
 * @throws `LISPING_E_VALUE` if a value is missing, is left over, or does not fit its column.
 */
export type ValuesOf = (key: unknown, value: unknown) => unknown[];

/** Generates code for the usual case, in which the key is an object and there is no value. */
export function createValuesOf(output: OutputColumns, encoder: Encoder): ValuesOf {
  const converters = output.columns.map((column) => createFieldWriter(column, encoder));
  const valuesOfRow = compileValuesOfRow(output, converters, encoder);
  const known = new Set([...output.columns.map(({ name }) => name), ...output.inPath]);
  const match = (items: readonly unknown[]): unknown[] => {
    const objects = items.filter(isRow);
    const others = items.filter((item) => !isRow(item)).flatMap(spread);
    const values = output.columns.map(({ name }, at) => {
      const owner = objects.findLast((object) => Object.hasOwn(object, name));
      return converters[at]!(owner === undefined ? others.shift() : owner[name]);
    });
    const surplus = objects.flatMap(Object.keys).find((name) => !known.has(name));
    if (surplus !== undefined) throw surplusColumnError(surplus);
    if (others.length === 0) return values;
    const problem = `the schema has no column for ${describeValue(others[0])}`;
    throw new InvalidValueError(problem, 'Write an object with a property for each column.');
  };
  return (key, value) => {
    if (value !== undefined) return match([key, value]);
    return (isRow(key) ? valuesOfRow?.(key) : null) ?? match([key]);
  };
}

/** Returns null unless the row's properties are exactly the columns, and all its own. */
type ValuesOfRow = (row: object) => unknown[] | null;

function compileValuesOfRow(
  { columns, inPath }: OutputColumns,
  converters: readonly Convert[],
  encoder: Encoder,
): ValuesOfRow | undefined {
  const names = [...new Set([...columns.map(({ name }) => name), ...inPath])];
  const isNotOwn = names
    .map((name) => `"${escapeAll(name)}"`)
    .map((name) => ` || !(${name} in row) || (prototype !== null && ${name} in prototype)`);
  const fields = columns.map(({ name, path }, at) => {
    const converted = `fits${at}(value) ? encode${at}(value, "${escapeAll(path)}") : convert${at}(value)`;
    return `(value = row["${escapeAll(name)}"], ${converted})`;
  });
  const parameters = columns.map((_, at) => `[fits${at}, encode${at}, convert${at}]`);
  const bind = compile<ValuesOfRow, unknown>(`(([${parameters.join(', ')}]) => (row) => {
    const prototype = Object.getPrototypeOf(row);
    if (Object.keys(row).length !== ${names.length}${isNotOwn.join('')}) return null;
    let value;
    return [${fields.join(', ')}];
  })(values)`);
  return bind?.(
    columns.map((column, at) =>
      isScalar(column)
        ? [column.type.fits, encoder(column, column), converters[at]]
        : [() => false, null, converters[at]],
    ),
  );
}

/** Checks and converts the values of one field. The result throws `LISPING_E_VALUE`. */
export function createFieldWriter(field: Field, encoder: Encoder): Convert {
  let codec: RowCodec | undefined;
  const conversion: Conversion = {
    scalar(scalar) {
      const encode = encoder(scalar, field);
      return (value) => (scalar.type.fits(value) ? encode(value, scalar.path) : undefined);
    },
    refuse: refuseValue,
    checkStruct({ path, type: { fields } }, struct) {
      const names = Object.keys(struct);
      if (names.length <= fields.length) return;
      const surplus = names.find((name) => fields.every((each) => each.name !== name));
      throw surplusColumnError(`${path}.${surplus}`);
    },
    checkMap: (map, pairs) => checkDistinctKeys(map, pairs, (codec ??= createRowCodec())),
  };
  return createConverter(field, conversion);
}

function checkDistinctKeys(
  { path }: Field<MapType>,
  pairs: readonly (readonly unknown[])[],
  codec: RowCodec,
): void {
  const seen = new Set<string>();
  for (const [key] of pairs) {
    const encoded = codec.toText(key === 0 ? 0 : key); // -0 is the same key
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
    value === null
      ? allowNullHint(field)
      : `Convert the value, or change the schema. ${formOf(field, 'write')}`.trim(),
  );
}

/** Unlike `flat`, keeps the holes of an array, so that later fields stay in their columns. */
export function spread(item: unknown): unknown[] {
  return Array.isArray(item) ? Array.from<unknown>(item) : [item];
}
