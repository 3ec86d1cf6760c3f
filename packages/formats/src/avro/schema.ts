// Compiles an Avro schema to a function that decodes its values.
import type { Cursor } from '../binary/cursor.ts';
import { exactly, structOf, unsupported, widened } from '../binary/description.ts';
import { createToObject } from '../compile.ts';
import { isRow } from '../types/convert.ts';
import { mapOf, orNull } from '../types/declaration.ts';
import { logicalType } from './logical-types.ts';
import { choose, int, items, long, sized, varint, type AvroType, type Decoder } from './types.ts';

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

/** Throws a plain `Error` if the schema is invalid. */
export function compileSchema(root: unknown): AvroType {
  const named = new Map(PRIMITIVES.map((type) => [type.name, type]));
  const invalid = (part: unknown): never => {
    throw new Error(`its schema is invalid at ${String(JSON.stringify(part)).slice(0, 100)}`);
  };
  const listOf = (list: unknown): unknown[] => (Array.isArray(list) ? list : invalid(list));
  const textOf = (text: unknown): string => (typeof text === 'string' ? text : invalid(text));

  const compile = (schema: unknown, namespace: string): AvroType => {
    if (typeof schema === 'string')
      return named.get(`${namespace}.${schema}`) ?? named.get(schema) ?? invalid(schema);
    if (Array.isArray(schema)) return union(schema.map((each) => compile(each, namespace)));
    if (!isRow(schema)) return invalid(schema);
    const { type } = schema;
    if (type === 'array' || type === 'map') {
      const { read, describe } = compile(schema[type === 'map' ? 'values' : 'items'], namespace);
      const item = type === 'map' ? (decoder: Decoder) => [string(decoder), read(decoder)] : read;
      return {
        name: type,
        read: (decoder) => items(decoder, item),
        describe(path, notes) {
          const inner = describe(type === 'map' ? `${path}.value` : `${path}[]`, notes);
          return inner && (type === 'map' ? mapOf('string', inner) : [inner]);
        },
      };
    }
    if (type !== 'record' && type !== 'error' && type !== 'enum' && type !== 'fixed')
      return logicalType(compile(type, namespace), schema);
    const [given, space] = [textOf(schema['name']), textOf(schema['namespace'] ?? namespace)];
    const name = given.includes('.') || space === '' ? given : `${space}.${given}`;
    // A record can refer to itself before it is complete.
    named.set(name, {
      name,
      read: (decoder) => compiled.read(decoder),
      describe: unsupported('it contains itself'),
    });
    const compiled = compileNamed(schema, name);
    named.set(name, compiled);
    return compiled;
  };

  const compileNamed = (schema: Readonly<Record<string, unknown>>, name: string): AvroType => {
    const { type, size } = schema;
    if (type === 'enum') {
      const symbols = listOf(schema['symbols']).map(textOf);
      return {
        name,
        read: (cursor) => choose(cursor, symbols),
        describe: widened('enum', 'string'),
      };
    }
    if (type === 'fixed') {
      const length = Number.isInteger(size) ? Number(size) : invalid(schema);
      const read = (cursor: Cursor): Uint8Array => new Uint8Array(cursor.take(length));
      return logicalType({ name, read, describe: widened('fixed', 'bytes') }, schema);
    }
    const namespace = name.slice(0, Math.max(0, name.lastIndexOf('.')));
    const fields = listOf(schema['fields']).map((field) =>
      isRow(field)
        ? ([textOf(field['name']), compile(field['type'], namespace)] as const)
        : invalid(field),
    );
    const names = fields.map(([field]) => field);
    if (new Set(names).size < names.length) invalid(names);
    const toObject = createToObject<unknown>(names);
    const readers = fields.map(([, { read }]) => read);
    return {
      name,
      fields,
      read: (decoder) => toObject(readers.map((read) => read(decoder))),
      describe: structOf(fields.map(([field, { describe }]) => [field, describe])),
    };
  };
  return compile(root, '');
}

/** If several branches are not null, a value names its branch, as in Avro's JSON encoding. */
function union(branches: readonly AvroType[]): AvroType {
  const others = branches.filter(({ name }) => name !== 'null');
  const readers = branches.map(({ name, read }) =>
    name === 'null' || others.length === 1
      ? read
      : (decoder: Decoder) => ({ [name]: read(decoder) }),
  );
  const skippers = branches.map(({ read, skip }) => skip ?? read);
  return {
    name: 'union',
    read: (decoder) => choose(decoder, readers)(decoder),
    skip: (decoder) => choose(decoder, skippers)(decoder),
    describe(path, notes) {
      const [only] = others;
      if (only === undefined || others.length > 1) return unsupported('it is a union')(path, notes);
      const declared = only.describe(path, notes);
      return declared && orNull(declared, others.length < branches.length);
    },
  };
}
