// Thrift's values, with functions that build and read them. A value carries its type, and a struct
// keeps every field by its number. So a table can be changed and sent back without losing the
// fields that a newer Hive has added.

/** The codes of Thrift's types. */
export const TYPE = {
  bool: 2,
  byte: 3,
  double: 4,
  i16: 6,
  i32: 8,
  i64: 10,
  string: 11,
  struct: 12,
  map: 13,
  set: 14,
  list: 15,
  uuid: 16,
} as const;

export type Fields = Readonly<Record<number, Value>>;

export type Value = { readonly type: number } &
  /** A number, a boolean or a string, as it is encoded. A string need not be UTF-8. */
  (
    | { readonly kind: 'scalar'; readonly bytes: Buffer }
    | { readonly kind: 'struct'; readonly fields: Fields }
    /** A list or a set. */
    | { readonly kind: 'list'; readonly itemType: number; readonly items: readonly Value[] }
    | {
        readonly kind: 'map';
        readonly keyType: number;
        readonly valueType: number;
        readonly entries: readonly (readonly [Value, Value])[];
      }
  );

/** A reply is not Thrift, or does not have the shape that its method declares. */
export class MalformedReply extends Error {}

/**
 * A reply exceeds a limit. It may be valid, but before the login has succeeded, it more probably
 * comes from another kind of server.
 */
export class OversizedReply extends MalformedReply {
  constructor(limit: string) {
    super(`it exceeds the limit of ${limit}`);
  }
}

/** Encodes a big-endian integer in `width` bytes. */
export function encodeInteger(value: number, width: number): Buffer {
  const bytes = Buffer.alloc(width);
  bytes.writeIntBE(value, 0, width);
  return bytes;
}

const scalar = (type: number, bytes: Buffer): Value => ({ kind: 'scalar', type, bytes });

export const bool = (value: boolean): Value => scalar(TYPE.bool, Buffer.of(Number(value)));
export const i16 = (value: number): Value => scalar(TYPE.i16, encodeInteger(value, 2));
export const i32 = (value: number): Value => scalar(TYPE.i32, encodeInteger(value, 4));
export const text = (value: string): Value => scalar(TYPE.string, Buffer.from(value));
export const struct = (fields: Fields): Value => ({ kind: 'struct', type: TYPE.struct, fields });

export function list(itemType: number, items: readonly Value[]): Value {
  return { kind: 'list', type: TYPE.list, itemType, items };
}

export const textList = (items: readonly string[]): Value => list(TYPE.string, items.map(text));
export const structList = (items: readonly Fields[]): Value => list(TYPE.struct, items.map(struct));

export function textMap(map: Readonly<Record<string, string>>): Value {
  const entries = Object.entries(map).map(([key, value]) => [text(key), text(value)] as const);
  return { kind: 'map', type: TYPE.map, keyType: TYPE.string, valueType: TYPE.string, entries };
}

// Each reader takes a field that is not set as empty, and throws `MalformedReply` for another type.

export function readText(value: Value = text('')): string {
  return readScalar(value, 'string').toString();
}

export function readI32(value: Value = i32(0)): number {
  return readScalar(value, 'i32').readInt32BE();
}

export function readBool(value: Value = bool(false)): boolean {
  return readScalar(value, 'bool').readInt8() !== 0;
}

export function readStruct(value: Value = struct({})): Fields {
  if (value.kind !== 'struct') throw wrongTypeError(value, 'struct');
  return value.fields;
}

export function readList(value: Value = textList([])): readonly Value[] {
  if (value.kind !== 'list') throw wrongTypeError(value, 'list');
  return value.items;
}

export function readTextMap(value: Value = textMap({})): Record<string, string> {
  if (value.kind !== 'map') throw wrongTypeError(value, 'map');
  return Object.fromEntries(value.entries.map(([key, item]) => [readText(key), readText(item)]));
}

/** Returns a field whose absence must not be taken for an empty value. */
export function requireField(fields: Fields, id: number): Value {
  const value = fields[id];
  if (value === undefined) throw new MalformedReply(`the required field ${id} is missing`);
  return value;
}

function readScalar(value: Value, type: keyof typeof TYPE): Buffer {
  if (value.kind !== 'scalar' || value.type !== TYPE[type]) throw wrongTypeError(value, type);
  return value.bytes;
}

function wrongTypeError({ type }: Value, expected: keyof typeof TYPE): MalformedReply {
  return new MalformedReply(`expected the type ${TYPE[expected]} (${expected}), got ${type}`);
}
