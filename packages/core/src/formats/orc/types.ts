// The tree of types of an ORC file. The footer lists the types in preorder, and a type's position
// is the ID of its column. In `struct<tags:array<string>,n:int>`, the struct is 0, the array 1, the
// string 2 and the int 3.
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { TYPE, type Message } from './message.ts';

/** In the order of their numbers in the footer. `instant` is TIMESTAMP WITH LOCAL TIME ZONE. */
const KINDS = [
  'boolean',
  'tinyint',
  'smallint',
  'int',
  'bigint',
  'float',
  'double',
  'string',
  'binary',
  'timestamp',
  'list',
  'map',
  'struct',
  'union',
  'decimal',
  'date',
  'varchar',
  'char',
  'instant',
] as const;
/** Hive 0.11 and 0.12 declare no precision and no scale. Later versions of Hive assume these. */
const UNDECLARED_DECIMAL = { precision: 38, scale: 18 } as const;
const CORRUPT = 'its list of types is corrupt';

type SimpleKind = Exclude<(typeof KINDS)[number], 'list' | 'map' | 'struct' | 'union' | 'decimal'>;

export type OrcType =
  | OrcScalar
  | OrcStruct
  | { readonly id: number; readonly kind: 'list'; readonly item: OrcType }
  | { readonly id: number; readonly kind: 'map'; readonly key: OrcType; readonly value: OrcType }
  | {
      readonly id: number;
      readonly kind: 'unsupported';
      readonly name: 'a union' | 'of an unknown type';
    };

export type OrcScalar =
  | { readonly id: number; readonly kind: SimpleKind }
  | {
      readonly id: number;
      readonly kind: 'decimal';
      readonly precision: number;
      readonly scale: number;
    };

export interface OrcStruct {
  readonly id: number;
  readonly kind: 'struct';
  readonly fields: readonly OrcField[];
}

export interface OrcField {
  readonly name: string;
  readonly type: OrcType;
}

/**
 * Returns the type of the rows. If the file's values are not structs, they become the column
 * `value`.
 */
export function parseTypes(messages: Iterator<Message, undefined>): OrcStruct {
  let nextId = 0;
  const parse = (id: number, depth: number): OrcType => {
    const message = messages.next().value;
    if (message === undefined || id !== nextId++) throw new Error(CORRUPT);
    assertWithin(LIMITS.depth, depth, 'its schema');
    const children = message.numbers(TYPE.children).map((child) => parse(child, depth + 1));
    return createType(id, message, children);
  };
  const root = parse(0, 0);
  if (messages.next().done !== true) throw new Error(CORRUPT);
  if (root.kind === 'struct') return root;
  return { id: root.id, kind: 'struct', fields: [{ name: 'value', type: root }] };
}

function createType(id: number, message: Message, children: readonly OrcType[]): OrcType {
  const kind = KINDS[message.number(TYPE.kind)];
  if (kind === undefined) return { id, kind: 'unsupported', name: 'of an unknown type' };
  if (kind === 'union') return { id, kind: 'unsupported', name: 'a union' };
  const childAt = (at: number): OrcType => {
    const child = children[at];
    if (child === undefined) throw new Error(CORRUPT);
    return child;
  };
  if (kind === 'list') return { id, kind, item: childAt(0) };
  if (kind === 'map') return { id, kind, key: childAt(0), value: childAt(1) };
  const names = message.strings(TYPE.fieldNames);
  if (names.length !== children.length) throw new Error(CORRUPT);
  if (kind === 'struct')
    return { id, kind, fields: names.map((name, at) => ({ name, type: childAt(at) })) };
  if (kind !== 'decimal') return { id, kind };
  const precision = message.number(TYPE.precision);
  if (precision === 0) return { id, kind, ...UNDECLARED_DECIMAL };
  return { id, kind, precision, scale: message.number(TYPE.scale) };
}
