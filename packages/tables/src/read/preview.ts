// The schema and the first rows of a table, for `lisping head`.
import { compareStrings, plural, type TableColumn } from '@lisping/core';
import { parquet, type Schema } from '@lisping/formats';
import { firstRecords } from '@lisping/formats/first-records';
import type { Preview } from '@lisping/formats/preview';
import { toDeclaration } from '@lisping/formats/tables';
import { runReading } from '@lisping/io';
import { unsupportedError } from '../errors.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import type { Table } from '../table.ts';
import { scanTable } from './scan.ts';

/** Returns the table's own schema, so a table without files has one too, and up to `count` rows. */
export async function previewTable(
  files: ReadableFiles,
  table: Table,
  count: number,
): Promise<Preview> {
  const declared = withSafeIntegers(table).map(
    (column) => [column.name, toDeclaration(column)] as const,
  );
  const schema: Schema = Object.fromEntries(
    declared.flatMap(([name, type]) => (type === null ? [] : [[name, type]])),
  );
  if (Object.keys(schema).length === 0)
    throw unsupportedError(table.root, 'read', 'only columns of other types');
  const format = parquet({ schema });
  const rows: Preview['rows'][number][] = [];
  for (const dataFile of table.files.toSorted((a, b) => compareStrings(a.location, b.location))) {
    const wanted = count - rows.length;
    if (wanted <= 0) break;
    for (const file of await scanTable(files, { ...table, files: [dataFile] }))
      rows.push(
        ...(await runReading(
          files,
          file,
          firstRecords(format, file, { min: wanted, max: wanted }, () => {}),
        )),
      );
  }
  const version = table.version === null ? 'without a commit' : `at version ${table.version}`;
  const notes = [`${table.kind} table ${version}, with ${plural(table.files.length, 'file')}.`];
  const omitted = declared.filter(([, type]) => type === null).map(([name]) => name);
  if (omitted.length > 0)
    notes.push(
      `The schema leaves out these columns, since no type holds them: ${omitted.join(', ')}.`,
    );
  return { format: 'parquet', options: { schema }, columns: Object.keys(schema), rows, notes };
}

/** Makes a column of 64 bits an `int`, which is a number, unless the metadata shows a value that does not fit. */
function withSafeIntegers({ columns, files }: Table): TableColumn[] {
  const safe = new Set(columns.filter(({ type }) => type === 'bigint'));
  const isSafe = (text: string | null): boolean => Number.isSafeInteger(Number(text));
  for (const file of files) {
    const ranges = file.rangesOf([...safe]);
    for (const column of safe) {
      const range = ranges.get(column.name);
      const ends = range
        ? [range.min, range.max]
        : [
            Object.hasOwn(file.constants, column.name)
              ? (file.constants[column.name] ?? null)
              : null,
          ];
      if (!ends.every(isSafe)) safe.delete(column);
    }
  }
  return columns.map((column) => (safe.has(column) ? { ...column, type: 'int' } : column));
}
