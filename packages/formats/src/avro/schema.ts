// Compiles an Avro schema to a function that decodes its values.
//
// Avro data has no field names or type tags, so the schema alone says what comes next. For example,
// the union `["null", "string"]` becomes a function that reads the index of a branch, and then
// nothing or a string.
import type { Cursor } from '../binary/cursor.ts';
import { exactly, structOf, unsupported, widened } from '../binary/description.ts';
import { declaredFields, declaredParts, matchFields } from '../binary/dialect.ts';
import { createToObject } from '../compile.ts';
import { isRow } from '../types/convert.ts';
import { mapOf, orNull } from '../types/declaration.ts';
import { logicalType } from './logical-types.ts';
import {
  choose,
  int,
  items,
  long,
  readAs,
  sized,
  varint,
  type AvroType,
  type Decoder,
  type Read,
} from './types.ts';

const string = (decoder: Decoder): string => decoder.readText(decoder, varint(decoder));
const skipSized = (cursor: Cursor): number => cursor.skip(varint(cursor));

const PRIMITIVES: readonly AvroType[] = [
  { name: 'null', read: () => null, describe: widened('null', 'string?') },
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

/** Throws a plain `Error` if the schema is invalid. */
export function compileSchema(root: unknown): AvroType {
  return compile(root, '', new Map(PRIMITIVES.map((type) => [type.name, type])));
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
  const name = given.includes('.') || space === '' ? given : `${space}.${given}`;
  // A record can refer to itself before it is complete.
  named.set(name, {
    name,
    read: (decoder) => compiled.read(decoder),
    // The recursion ends where the declared type does.
    adapt: (declared, reading) =>
      declared === undefined ? compiled.read : readAs(compiled, declared, reading),
    describe: unsupported('it contains itself'),
  });
  const compiled = create(schema, name, named);
  named.set(name, compiled);
  return compiled;
}

function array(itemType: AvroType): AvroType {
  const { describe } = itemType;
  const readArray =
    (readItem: Read): Read =>
    (decoder) =>
      items(decoder, readItem);
  return {
    name: 'array',
    read: readArray(itemType.read),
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
  const readMap = (readValue: Read): Read => {
    const entry = (decoder: Decoder): unknown[] => [string(decoder), readValue(decoder)];
    return (decoder) => items(decoder, entry);
  };
  return {
    name: 'map',
    read: readMap(valueType.read),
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
  return logicalType({ name, read, describe: widened('fixed', 'bytes') }, schema);
}

function record(schema: Schema, name: string, named: Names): AvroType {
  const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
  const fields = listOf(schema['fields']).map((field) =>
    isRow(field)
      ? ([textOf(field['name']), compile(field['type'], namespace, named)] as const)
      : invalid(field),
  );
  const names = fields.map(([field]) => field);
  if (new Set(names).size < names.length) invalid(names);
  return {
    name,
    fields,
    read: readRecord(
      names,
      fields.map(([, { read }]) => read),
    ),
    adapt(struct, reading) {
      const wanted = declaredFields(struct);
      const declared = matchFields(names, wanted, { file: reading.times.file });
      // A field that the schema leaves out must not cause a warning about its calendar.
      const isLeftOut = (at: number): boolean =>
        wanted.fields.length > 0 && declared[at] === undefined;
      return readRecord(
        names.map((stored, at) => declared[at]?.name ?? stored),
        fields.map(([, type], at) =>
          isLeftOut(at) ? type.read : readAs(type, declared[at], reading),
        ),
      );
    },
    describe: structOf(fields.map(([field, { describe }]) => [field, describe])),
  };
}

function readRecord(names: readonly string[], readers: readonly Read[]): Read {
  const toObject = createToObject<unknown>(names);
  return (decoder) => toObject(readers.map((read) => read(decoder)));
}

/**
 * Compiles a union. If several branches are not null, a value names its branch, as in `{ int: 7 }`.
 */
function union(branches: readonly AvroType[]): AvroType {
  const others = branches.filter(({ name }) => name !== 'null');
  const readUnion = (readBranch: (branch: AvroType) => Read): Read => {
    const readers = branches.map((branch): Read => {
      const read = readBranch(branch);
      if (branch.name === 'null' || others.length === 1) return read;
      return (decoder) => ({ [branch.name]: read(decoder) });
    });
    return (decoder) => choose(decoder, readers)(decoder);
  };
  const skippers = branches.map(({ read, skip }) => skip ?? read);
  return {
    name: 'union',
    read: readUnion(({ read }) => read),
    adapt(declared, reading) {
      if (others.length === 1) return readUnion((branch) => readAs(branch, declared, reading));
      const { fields } = declaredFields(declared);
      return readUnion((branch) => {
        const field = fields.find(({ name }) => name === branch.name);
        return readAs(branch, field, reading);
      });
    },
    skip: (decoder) => choose(decoder, skippers)(decoder),
    describe(path, notes) {
      const [only] = others;
      if (only === undefined || others.length > 1) return unsupported('it is a union')(path, notes);
      const declared = only.describe(path, notes);
      return declared && orNull(declared, others.length < branches.length);
    },
  };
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
