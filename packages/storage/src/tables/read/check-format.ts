// Checks, before the first task, that a program reads a table with the right format and with
// columns that it has.
import {
  LispingError,
  shellCommand,
  shorten,
  type InputOutline,
  type TableColumn,
} from '@lisping/core';
import { toTableColumn } from '@lisping/core/formats/tables';
import type { Table } from '../table.ts';

/**
 * `location` is the table as the user has named it.
 *
 * @throws `LISPING_E_TABLE_FORMAT` or `LISPING_E_TABLE_MISMATCH`.
 */
export function assertReadsTable(
  { hiveColumns }: InputOutline,
  { kind, columns }: Table,
  location: string,
): void {
  const hint = `${shellCommand`lisping head ${location}`} prints the call that reads it.`;
  if ((kind === 'Hive') !== (hiveColumns !== undefined)) {
    const message = `The ${kind} table ${location} must be read with ${kind === 'Hive' ? 'hive' : 'parquet'}()`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, { hint });
  }
  const declared = (hiveColumns ?? []).map(([name, type]) => toTableColumn(name, type));
  const [problem] = compareFields(declared, columns, '');
  if (problem !== undefined)
    throw new LispingError('LISPING_E_TABLE_MISMATCH', `The table ${location} ${problem}`, {
      hint,
    });
}

/**
 * Returns what the table has, or lacks, in place of each declared column or field that does not
 * match.
 */
function compareFields(
  declared: readonly TableColumn[],
  stored: readonly TableColumn[],
  prefix: string,
): string[] {
  return declared.flatMap((field) => {
    const match = stored.find(({ name }) => name.toLowerCase() === field.name.toLowerCase());
    if (match !== undefined) return compareTypes(field, match, prefix + field.name);
    const names = shorten(stored.map(({ name }) => prefix + name).join(', '), 400);
    return [`has no column "${prefix}${field.name}", only ${names}`];
  });
}

/**
 * Compares only the nesting. A scalar may be read as any type that holds its values, which the
 * tasks check.
 */
function compareTypes(declared: TableColumn, stored: TableColumn, path: string): string[] {
  const { children: declaredParts = [] } = declared;
  const { children: storedParts = [] } = stored;
  const isNested =
    declaredParts.length + storedParts.length > 0 || stored.type.includes('uniontype');
  if (!isNested) return [];
  if (declared.type !== stored.type)
    return [`has the type ${stored.type} for "${path}", and not ${declared.type}`];
  if (declared.type === 'struct') return compareFields(declaredParts, storedParts, `${path}.`);
  return declaredParts.flatMap((part, at) => {
    const storedPart = storedParts[at];
    const partPath = declared.type === 'list' ? `${path}[]` : `${path}.${part.name}`;
    return storedPart === undefined ? [] : compareTypes(part, storedPart, partPath);
  });
}
