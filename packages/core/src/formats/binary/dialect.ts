// The ways in which hive() reads a Parquet or Avro file differently from parquet() and avro().
import { correctCalendar, type TimeRule } from '../legacy-time/stored-time.ts';
import { matchName } from '../schema/names.ts';
import { childrenOf, type Field, type StructType } from '../types/column-type.ts';

export interface Dialect {
  /** Whether the field `zipCode` of a stored struct is the schema's `zipcode` even in a table. */
  readonly ignoresCase: boolean;
  readonly timeRule: TimeRule;
}

export const STANDARD_DIALECT: Dialect = { ignoresCase: false, timeRule: correctCalendar };

export type DeclaredFields = Pick<StructType, 'fields' | 'declared'>;

/**
 * Returns for each stored field of a struct the one of the declared `fields` that reads it, if
 * there is one. Unless `isExact`, names match across case and surrounding spaces.
 *
 * @throws `LISPING_E_RECORD` if two names could stand for one field.
 */
export function matchFields(
  storedNames: readonly string[],
  { fields, declared = fields }: DeclaredFields,
  { file, isExact = false }: { readonly file: string; readonly isExact?: boolean },
): (Field | undefined)[] {
  const declaredNames = declared.map(({ name }) => name);
  const exactNames = new Set(storedNames);
  const toStoredName = (field: Field): string | undefined =>
    isExact || exactNames.has(field.name)
      ? field.name
      : matchName(storedNames, field, declaredNames, file);
  const byStoredName = new Map(fields.map((field) => [toStoredName(field), field]));
  return storedNames.map((name) => byStoredName.get(name));
}

/** Returns the fields of a struct. There are none if it is of another kind, or is not declared. */
export function declaredFields(struct: Field | undefined): DeclaredFields {
  return struct?.type.kind === 'struct' ? struct.type : { fields: [] };
}

/**
 * Returns the declared item, or key and value. It is empty if the field is of another kind,
 * or is not declared.
 */
export function declaredParts(field: Field | undefined, kind: 'list' | 'map'): readonly Field[] {
  return field?.type.kind === kind ? childrenOf(field) : [];
}
