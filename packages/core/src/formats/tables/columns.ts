// Converts between the schema of a program and the columns of a table.
import { type TableColumn } from '@lisping/core';
import { ifDeclarable } from '../columnar/describe-column.ts';
import { childrenOf, isScalar, type ColumnType, type Field } from '../types/column-type.ts';
import {
  byTypeName,
  mapOf,
  orNull,
  parseColumn,
  parseScalar,
  type Declaration,
  type ScalarName,
  type SimpleScalarName,
} from '../types/declaration.ts';

/**
 * The types that a lake table stores as another type. It has one type for integers of 64 bits, one
 * for instants, and one for text.
 */
type AliasName = 'int' | 'date' | 'json';

/** The scalar types, other than decimals, that both schemas and lake tables have. */
export type LakeScalarName = Exclude<SimpleScalarName, AliasName>;

const TYPES_IN_TABLE = byTypeName<AliasName, LakeScalarName>({
  int: 'bigint',
  date: 'timestamp',
  json: 'string',
});

/** The types of a schema that can read the types of a table which schemas lack. */
const READ_AS: ReadonlyMap<string, ScalarName> = new Map([
  ['byte', 'int32'],
  ['short', 'int32'],
  ['time', 'int'],
  ['char', 'string'],
  ['varchar', 'string'],
  ['uuid', 'string'],
  ['fixed', 'bytes'],
]);

/** Returns the name of the type with which a table stores a type of a schema. */
export function nameInTable({ name }: ColumnType): string {
  return TYPES_IN_TABLE.get(name) ?? name;
}

/** Returns the column of a table that holds a column of a valid schema. */
export function toTableColumn(name: string, declaration: unknown): TableColumn {
  const convert = (field: Field): TableColumn => ({
    name: field.name,
    type: nameInTable(field.type),
    isNullable: field.isNullable,
    ...(!isScalar(field) && { children: childrenOf(field).map(convert) }),
  });
  const invalid = (problem: string): never => {
    throw new Error(problem);
  };
  return convert(parseColumn(name, declaration, invalid));
}

/**
 * Returns the declaration with which a schema reads a column of a table, or null if no type holds
 * its values, or if it is deeper than a schema allows.
 */
export function toDeclaration(column: TableColumn): Declaration | null {
  return ifDeclarable(() => declareColumn(column))(column.name, { widened: [], omitted: [] });
}

function declareColumn(column: TableColumn): Declaration | null {
  const declared = declareType(column);
  return declared === null ? null : orNull(declared, column.isNullable);
}

function declareType({ type, children }: TableColumn): Declaration | null {
  if (children === undefined) {
    const isKnown = parseScalar(type, '') !== undefined;
    return isKnown ? (type as ScalarName) : (READ_AS.get(type.replace(/\(\d+\)$/, '')) ?? null);
  }
  const fields = new Map<string, Declaration>();
  for (const child of children) {
    const declared = declareColumn(child);
    if (declared === null) return null;
    fields.set(child.name, declared);
  }
  const [first, second] = fields.values();
  if (first === undefined) return null;
  if (type === 'struct') return Object.fromEntries(fields);
  return second === undefined ? [first] : mapOf(first, second);
}
