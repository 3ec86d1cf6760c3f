// Reads and extends the name mapping of an Iceberg table. The mapping finds the columns in files
// without field ids, such as those of `add_files`. With the entry
// `{ "field-id": 2, "names": ["note"] }`, their column `note` is field 2.
import { LispingError, type TableColumn } from '@lisping/core';
import * as v from 'valibot';
import { Count, parseJsonAs, type Schema } from '../metadata/json.ts';

/** The table property that holds the mapping, as JSON. */
export const NAME_MAPPING = 'schema.name-mapping.default';

/** An entry of a name mapping. */
interface MappedField {
  readonly 'field-id'?: number | null | undefined;
  readonly names: readonly string[];
  readonly fields?: readonly MappedField[] | null | undefined;
}

const NameMapping: Schema<MappedField[]> = v.array(
  v.object({
    'field-id': v.nullish(Count),
    names: v.array(v.string()),
    fields: v.nullish(v.lazy(() => NameMapping)),
  }),
);

/** The names that each field may have in a file, by its id. */
export type StoredNames = ReadonlyMap<number, readonly string[]>;

export function parseNameMapping(json: string, file: string): StoredNames {
  const entriesOf = ({
    'field-id': id,
    names,
    fields,
  }: MappedField): [number, readonly string[]][] => [
    ...(typeof id === 'number' ? [[id, names] satisfies [number, readonly string[]]] : []),
    ...(fields ?? []).flatMap(entriesOf),
  ];
  return new Map(parseJsonAs(NameMapping, json, file).flatMap(entriesOf));
}

/**
 * Returns the mapping with entries for the new fields of `columns`, at any depth: those with an id
 * above `lastOldId`.
 *
 * @throws `LISPING_E_TABLE_MISMATCH` if the mapping has a new field's name for a renamed or dropped
 * one, whose values in old files would then appear in the new field.
 */
export function extendNameMapping(
  json: string,
  columns: readonly TableColumn[],
  lastOldId: number,
  table: string,
): string {
  const extend = (
    entries: readonly MappedField[],
    siblings: readonly TableColumn[],
  ): MappedField[] => {
    const added = siblings.filter(({ id }) => id !== undefined && id > lastOldId);
    const isAdded = (name: string): boolean => added.some((column) => column.name === name);
    const kept = entries.map((entry): MappedField => {
      const column = siblings.find(({ id }) => id === entry['field-id']);

      const taken = entry.names.find(isAdded);
      if (taken !== undefined) throw takenNameError(table, taken, column);
      return column?.children
        ? { ...entry, fields: extend(entry.fields ?? [], column.children) }
        : entry;
    });
    return [...kept, ...added.map(createEntry)];
  };
  return JSON.stringify(extend(parseJsonAs(NameMapping, json, table), columns));
}

function createEntry({ id, name, children }: TableColumn): MappedField {
  return { 'field-id': id, names: [name], fields: children?.map(createEntry) };
}

function takenNameError(table: string, name: string, owner: TableColumn | undefined): LispingError {
  const meaning = owner === undefined ? 'a dropped column' : `the column "${owner.name}"`;
  const message = `Cannot add the column "${name}" to ${table}: in its files without field ids, that name means ${meaning}`;
  const alternative =
    owner === undefined
      ? `If all files have field ids, you can instead remove the name from the table's property ${NAME_MAPPING}.`
      : `If the values belong to "${owner.name}", write them under that name instead.`;
  return new LispingError('LISPING_E_TABLE_MISMATCH', message, {
    hint: `Give the new column another name. ${alternative}`,
  });
}
