// Matches the columns of an ORC file with those of its table, as Hive does.
//
// Hive 1 names the columns of every file `_col0`, `_col1` and so on, so those match by position.
// All other names, and the fields of structs, match by name, ignoring case.
import { LispingError, plural } from '@lisping/core';
import {
  declaredFields,
  declaredParts,
  matchFields,
  type DeclaredFields,
} from '../binary/dialect.ts';
import type { OrcDialect } from '../orc/reader.ts';
import type { OrcField, OrcStruct, OrcType } from '../orc/types.ts';
import { areUnnamed } from '../schema/names.ts';
import type { Field } from '../types/column-type.ts';
import type { HiveRead } from './hive-read.ts';
import {
  assertReadableByPosition,
  indexOfName,
  LIST_ALL_COLUMNS_HINT,
  listStoredColumns,
  type StoredColumns,
} from './stored-columns.ts';
import { assertNotString, isInstant, localTimeError, missingZoneError } from './times.ts';

export function createOrcDialect({ schema, matcher, timeZone }: HiveRead): OrcDialect {
  return {
    renameColumns(root, file, { base }) {
      const stored = listStoredColumns(schema, file, base);
      const hasNames = !areUnnamed(root.fields.map(({ name }) => name));
      const fields = hasNames ? root.fields : nameByPosition(root, stored, file);
      if (stored.source === 'metastore') {
        for (const column of matcher.selected) assertNotRenamed(column, fields, stored, file);
      }
      return { ...root, fields: respellFields(fields, { fields: matcher.selected }, file) };
    },
    defaultZone(file) {
      if (timeZone === undefined) throw missingZoneError(file, 'its times');
      return timeZone;
    },
  };
}

function nameByPosition(
  { fields }: OrcStruct,
  { columns, source }: StoredColumns,
  file: string,
): OrcField[] {
  // The fields of structs match by name, so their order does not matter.
  const topLevel = columns.map((column) => ({ ...column, children: [] }));
  assertReadableByPosition({ columns: topLevel, source }, file);
  if (source === 'schema' && fields.length > columns.length) {
    const message = `${file} has ${plural(fields.length, 'column')} without names instead of ${columns.length}`;
    throw new LispingError('LISPING_E_RECORD', message, { hint: LIST_ALL_COLUMNS_HINT });
  }
  return fields.flatMap(({ type }, at) => {
    const column = columns[at];
    return column === undefined ? [] : [{ name: column.name, type }];
  });
}

/**
 * Refuses a column that the file lacks, if the file has a column at its position that the table
 * lacks. Spark reads null there, while Trino and some versions of Hive read that other column, so
 * neither answer is safe.
 */
function assertNotRenamed(
  column: Field,
  fields: readonly OrcField[],
  table: StoredColumns,
  file: string,
): void {
  const isInFile = indexOfName(fields, column) >= 0;
  const other = fields[indexOfName(table.columns, column)];
  if (isInFile || other === undefined) return;
  const isOtherInTable = indexOfName(table.columns, other) >= 0;
  if (isOtherInTable) return;
  throw new LispingError(
    'LISPING_E_TABLE_FORMAT',
    `${file} has the column "${other.name}" where its table has "${column.name}", so the column may have been renamed`,
    {
      hint: `Hive and Spark disagree on its values. Leave it out, or read the table's directory with orc(), and declare both "${other.name}" and "${column.name}" as optional.`,
    },
  );
}

/** Gives the fields that are read the spelling of the schema, at every depth. */
function respellFields(
  fields: readonly OrcField[],
  declared: DeclaredFields,
  file: string,
): OrcField[] {
  const names = fields.map(({ name }) => name);
  const matches = matchFields(names, declared, { file });
  return fields.map(({ name, type }, at) => ({
    name: matches[at]?.name ?? name,
    type: respell(type, matches[at], file),
  }));
}

function respell(type: OrcType, declared: Field | undefined, file: string): OrcType {
  if (declared === undefined) return type;
  if (type.kind === 'timestamp') assertNotString(file, declared);
  if (type.kind === 'timestamp' && isInstant(declared)) throw localTimeError(file, declared);
  if (type.kind === 'struct')
    return { ...type, fields: respellFields(type.fields, declaredFields(declared), file) };
  if (type.kind === 'list')
    return { ...type, item: respell(type.item, declaredParts(declared, 'list')[0], file) };
  if (type.kind !== 'map') return type;
  const [key, value] = declaredParts(declared, 'map');
  return { ...type, key: respell(type.key, key, file), value: respell(type.value, value, file) };
}
