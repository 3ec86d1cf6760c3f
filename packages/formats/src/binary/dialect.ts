// The ways in which hive() reads a Parquet or Avro file differently from parquet() and avro().
import { correctCalendar, type TimeRule } from '../legacy-time/stored-time.ts';
import { findName } from '../schema/names.ts';
import { childrenOf, type Field } from '../types/column-type.ts';

export interface Dialect {
  /** Whether the field `zipCode` of a stored struct is the field `zipcode` of the schema. */
  readonly ignoresCase: boolean;
  readonly timeRule: TimeRule;
}

export const STANDARD_DIALECT: Dialect = { ignoresCase: false, timeRule: correctCalendar };

/**
 * Returns for each stored field of a struct the one of the declared `fields` that reads it, if
 * there is one.
 */
export function matchFields(
  storedNames: readonly string[],
  fields: readonly Field[],
  { ignoresCase }: Pick<Dialect, 'ignoresCase'>,
): (Field | undefined)[] {
  const byStoredName = new Map(
    fields.map((field) => [findName(storedNames, { name: field.name, ignoresCase }), field]),
  );
  return storedNames.map((name) => byStoredName.get(name));
}

/**
 * Returns the declared item, key and value, or fields. It is empty if the field is of another kind,
 * or is not declared.
 */
export function declaredParts(
  field: Field | undefined,
  kind: 'list' | 'map' | 'struct',
): readonly Field[] {
  return field?.type.kind === kind ? childrenOf(field) : [];
}
