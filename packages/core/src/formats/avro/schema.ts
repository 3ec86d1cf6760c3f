// Compiles an Avro schema to a function that decodes its values.
//
// Avro data has no field names or type tags, so the schema alone says what comes next. For example,
// the union `["null", "string"]` becomes a function that reads the index of a branch, and then
// nothing or a string.
//
// We do not use avsc, because it trusts lengths and drops the key `__proto__`. Values are decoded
// by the writer's schema alone: Avro's resolution against a reader's schema is not implemented.
import type { Cursor } from '../binary/cursor.ts';
import { exactly, structOf, unsupported, widened } from '../binary/description.ts';
import { declaredFields, declaredParts, matchFields } from '../binary/dialect.ts';
import { createToObject } from '../compile.ts';
import type { Field } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { mapOf, orNull } from '../types/declaration.ts';
import { NAME_LENGTH_MAX, nameLengthError, SCHEMA_DEPTH_MAX, schemaDepthError } from './limits.ts';
import { logicalType } from './logical-types.ts';
import {
  choose,
  extentOf,
  int,
  itemCount,
  long,
  readAs,
  sized,
  skipperOf,
  varint,
  type AvroType,
  type Decoder,
  type Extent,
  type Read,
  type Reading,
} from './types.ts';

const string = (decoder: Decoder): string => decoder.readText(decoder, varint(decoder));
const skipSized = (cursor: Cursor): number => cursor.skip(varint(cursor));

const EMPTY_EXTENT: Extent = { depth: 0, parts: 0, emptyValues: 1 };
/** A level of a schema takes up to four levels of JSON: a record, its fields, a field, a union. */
const JSON_DEPTH_MAX = 5 * SCHEMA_DEPTH_MAX;

const PRIMITIVES: readonly AvroType[] = [
  { name: 'null', read: () => null, describe: widened('null', 'string?'), extent: EMPTY_EXTENT },
  { name: 'boolean', read: boolean, describe: exactly('boolean') },
  { name: 'int', read: int, describe: exactly('int32') },
  { name: 'long', read: long, describe: exactly('int') },
  {
    name: 'float',
    read: (cursor) => cursor.bytes.readFloatLE(cursor.skip(4)),
    describe: exactly('float32'),
  },
  {
    name: 'double',
    read: (cursor) => cursor.bytes.readDoubleLE(cursor.skip(8)),
    describe: exactly('number'),
  },
  {
    name: 'bytes',
    read: (cursor) => new Uint8Array(sized(cursor)),
    skip: skipSized,
    describe: exactly('bytes'),
  },
  { name: 'string', read: string, skip: skipSized, describe: exactly('string') },
];

function boolean(cursor: Cursor): boolean {
  const byte = cursor.byte();
  if (byte > 1) throw new Error('a boolean in it is neither 0 nor 1');
  return byte === 1;
}

type Schema = Readonly<Record<string, unknown>>;
/** The primitive types, and the named types that have been defined so far. */
type Names = Map<string, AvroType>;

/** Throws a plain `Error` if the schema is invalid, and `LISPING_E_LIMIT` if it is too deep. */
export function compileSchema(json: string): AvroType {
  assertShallow(json);
  const type = compile(JSON.parse(json), '', new Map(PRIMITIVES.map((each) => [each.name, each])));
  const columnDepth = extentOf(type).depth - (type.fields === undefined ? 0 : 1);
  if (columnDepth > SCHEMA_DEPTH_MAX) throw schemaDepthError();
  return type;
}

/** Refuses deep JSON before it is parsed, which takes much memory, and compiled by recursion. */
function assertShallow(json: string): void {
  let depth = 0;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const character = json[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === '[' || character === '{') depth++;
    else if (character === ']' || character === '}') depth--;
    if (depth > JSON_DEPTH_MAX) throw schemaDepthError();
  }
}

function compile(schema: unknown, namespace: string, named: Names): AvroType {
  const inner = (part: unknown): AvroType => compile(part, namespace, named);
  if (typeof schema === 'string')
    return named.get(`${namespace}.${schema}`) ?? named.get(schema) ?? invalid(schema);
  if (Array.isArray(schema)) return union(schema.map(inner));
  if (!isRow(schema)) return invalid(schema);
  switch (schema['type']) {
    case 'array':
      return array(inner(schema['items']));
    case 'map':
      return map(inner(schema['values']));
    case 'enum':
      return define(schema, namespace, named, enumeration);
    case 'fixed':
      return define(schema, namespace, named, fixed);
    case 'record':
    case 'error':
      return define(schema, namespace, named, record);
    default:
      return logicalType(inner(schema['type']), schema);
  }
}

/** Compiles a named type, and adds it to `named`. */
function define(
  schema: Schema,
  namespace: string,
  named: Names,
  create: (schema: Schema, name: string, named: Names) => AvroType,
): AvroType {
  const given = textOf(schema['name']);
  const space = textOf(schema['namespace'] ?? namespace);
  const name = nameOf(given.includes('.') || space === '' ? given : `${space}.${given}`);
  // A record can refer to itself before it is complete.
  named.set(name, {
    name,
    read: (decoder) => compiled.read(decoder),
    skip: (decoder) => skipperOf(compiled)(decoder),
    // The recursion ends where the declared type does.
    adapt: (declared, reading) =>
      declared === undefined ? compiled.read : readAs(compiled, declared, reading),
    describe: unsupported('it contains itself'),
  });
  const compiled = create(schema, name, named);
  named.set(name, compiled);
  return compiled;
}

/** Returns the extent of a type that has these parts, and whose values take bytes. */
function extentAround(types: readonly AvroType[]): Extent {
  let depth = 0;
  let parts = 0;
  for (const extent of types.map(extentOf)) {
    depth = Math.max(depth, extent.depth);
    parts += 1 + extent.parts;
  }
  return { depth: depth + 1, parts, emptyValues: 0 };
}

/** Whether a function builds a value, or only moves past it. */
type Mode = 'read' | 'skip';

/** `emptyValues` is that of the items' type. */
function readItems(readItem: Read, emptyValues: number, mode: Mode): Read {
  return (decoder) => {
    const items: unknown[] = [];
    decoder.enter();
    for (let count; (count = itemCount(decoder)) > 0;) {
      decoder.reserve(count, emptyValues);
      decoder.countValues(count);
      if (mode === 'read') for (; count > 0; count--) items.push(readItem(decoder));
      else for (; count > 0; count--) readItem(decoder);
    }
    decoder.leave();
    return items;
  };
}

function array(itemType: AvroType): AvroType {
  const { describe } = itemType;
  const readArray = (readItem: Read, mode: Mode = 'read'): Read =>
    readItems(readItem, extentOf(itemType).emptyValues, mode);
  return {
    name: 'array',
    extent: extentAround([itemType]),
    read: readArray(itemType.read),
    skip: readArray(skipperOf(itemType), 'skip'),
    adapt: (declared, reading) =>
      readArray(readAs(itemType, declaredParts(declared, 'list')[0], reading)),
    describe(path, notes) {
      const item = describe(`${path}[]`, notes);
      return item && [item];
    },
  };
}

function map(valueType: AvroType): AvroType {
  const { describe } = valueType;
  const readMap = (readValue: Read, mode: Mode = 'read'): Read => {
    const readKey = mode === 'read' ? string : skipSized;
    const readEntry: Read = (decoder) => {
      decoder.countValues(2);
      decoder.enter();
      const entry = [readKey(decoder), readValue(decoder)];
      decoder.leave();
      return entry;
    };
    return readItems(readEntry, 0, mode);
  };
  return {
    name: 'map',
    extent: extentAround([valueType]),
    read: readMap(valueType.read),
    skip: readMap(skipperOf(valueType), 'skip'),
    adapt: (declared, reading) =>
      readMap(readAs(valueType, declaredParts(declared, 'map')[1], reading)),
    describe(path, notes) {
      const value = describe(`${path}.value`, notes);
      return value && mapOf('string', value);
    },
  };
}

function enumeration(schema: Schema, name: string): AvroType {
  const symbols = listOf(schema['symbols']).map(textOf);
  return { name, read: (cursor) => choose(cursor, symbols), describe: widened('enum', 'string') };
}

function fixed(schema: Schema, name: string): AvroType {
  const length = Number.isInteger(schema['size']) ? Number(schema['size']) : invalid(schema);
  const read = (cursor: Cursor): Uint8Array => new Uint8Array(cursor.take(length));
  const extent = length === 0 ? EMPTY_EXTENT : undefined;
  const skip = (cursor: Cursor): number => cursor.skip(length);
  return logicalType({ name, read, skip, extent, describe: widened('fixed', 'bytes') }, schema);
}

function record(schema: Schema, name: string, named: Names): AvroType {
  const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
  const fields = listOf(schema['fields']).map((field) =>
    isRow(field)
      ? ([nameOf(field['name']), compile(field['type'], namespace, named)] as const)
      : invalid(field),
  );
  const names = fields.map(([field]) => field);
  if (new Set(names).size < names.length) invalid(names);
  const types = fields.map(([, type]) => type);
  const emptyValues = types.reduce((sum, type) => sum + extentOf(type).emptyValues, 0);
  const isEmpty = types.every((type) => extentOf(type).emptyValues > 0);
  // An empty value is counted as a whole, by the type or the block that contains it.
  const countedValues = isEmpty ? 0 : emptyValues;
  const adapt = (struct: Field | undefined, reading: Reading): Read => {
    const wanted = declaredFields(struct);
    const declared = matchFields(names, wanted, { file: reading.times.file });
    // A field that the schema leaves out must not cause a warning about its calendar.
    const isLeftOut = (at: number): boolean =>
      wanted.fields.length > 0 && declared[at] === undefined;
    return readRecord(
      names.map((stored, at) => declared[at]?.name ?? stored),
      types.map((type, at) => (isLeftOut(at) ? type.read : readAs(type, declared[at], reading))),
      countedValues,
    );
  };
  // All undeclared uses of the type share one function, since their number can be exponential.
  const undeclared = new WeakMap<Reading, Read>();
  return {
    name,
    fields,
    extent: { ...extentAround(types), emptyValues: isEmpty ? 1 + emptyValues : 0 },
    read: readRecord(
      names,
      types.map(({ read }) => read),
      countedValues,
    ),
    skip: readRecord(null, types.map(skipperOf), countedValues),
    adapt(struct, reading) {
      if (struct !== undefined) return adapt(struct, reading);
      return undeclared.getOrInsertComputed(reading, () => adapt(undefined, reading));
    },
    describe: structOf(fields.map(([field, { describe }]) => [field, describe])),
  };
}

/** Without `names`, the result only moves past a record. */
function readRecord(
  names: readonly string[] | null,
  readers: readonly Read[],
  emptyValues: number,
): Read {
  // It is generated on first use, since a schema can have many types that no value has.
  let toObject: ((values: readonly unknown[]) => unknown) | undefined;
  return (decoder) => {
    decoder.countEmptyValues(emptyValues);
    decoder.countValues(readers.length);
    decoder.enter();
    // With `map`, the deepest values would overflow the stack.
    const values = new Array<unknown>(readers.length);
    for (let at = 0; at < readers.length; at++) values[at] = readers[at]!(decoder);
    decoder.leave();
    return names && (toObject ??= createToObject(names))(values);
  };
}

/**
 * Compiles a union. If several branches are not null, a value names its branch, as in `{ int: 7 }`.
 */
function union(branches: readonly AvroType[]): AvroType {
  const others = branches.filter(({ name }) => name !== 'null');
  const readUnion = (readBranch: (branch: AvroType) => Read, mode: Mode = 'read'): Read => {
    const readers = branches.map((branch): Read => {
      const read = countEmpty(branch, readBranch(branch));
      if (branch.name === 'null' || others.length === 1) return read;
      return (decoder) => {
        decoder.countValues(1);
        decoder.enter();
        const value = read(decoder);
        decoder.leave();
        return mode === 'read' ? { [branch.name]: value } : null;
      };
    });
    return (decoder) => choose(decoder, readers)(decoder);
  };
  const { depth, parts } = extentAround(others);
  // A union is not a level or a part of its own.
  const extent = { depth: depth - 1, parts: parts - others.length, emptyValues: 0 };
  return {
    name: 'union',
    extent,
    read: readUnion(({ read }) => read),
    adapt(declared, reading) {
      if (others.length === 1) return readUnion((branch) => readAs(branch, declared, reading));
      const byName = new Map(declaredFields(declared).fields.map((field) => [field.name, field]));
      return readUnion((branch) => readAs(branch, byName.get(branch.name), reading));
    },
    skip: readUnion(skipperOf, 'skip'),
    describe(path, notes) {
      const [only] = others;
      if (only === undefined || others.length > 1) return unsupported('it is a union')(path, notes);
      const declared = only.describe(path, notes);
      return declared && orNull(declared, others.length < branches.length);
    },
  };
}

/** Makes a union's branch count the values in it, if they take no bytes. */
function countEmpty(branch: AvroType, read: Read): Read {
  const { emptyValues } = extentOf(branch);
  // The index of the branch takes a byte, which stands for one value.
  if (emptyValues <= 1) return read;
  return (decoder) => {
    decoder.countEmptyValues(emptyValues - 1);
    return read(decoder);
  };
}

function nameOf(text: unknown): string {
  const name = textOf(text);
  if (name.length > NAME_LENGTH_MAX) throw nameLengthError();
  return name;
}

function listOf(list: unknown): unknown[] {
  return Array.isArray(list) ? list : invalid(list);
}

function textOf(text: unknown): string {
  return typeof text === 'string' ? text : invalid(text);
}

function invalid(part: unknown): never {
  throw new Error(`its schema is invalid at ${String(JSON.stringify(part)).slice(0, 100)}`);
}
