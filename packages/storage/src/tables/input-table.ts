// Opens any table that an input names, behind one interface for a run and for `lisping head`.
import { LispingError } from '@lisping/core';
import type { InputFinder, MetastoreReader, TableLocation } from '@lisping/storage/io';
import { readAvroColumns } from './hive/avro-schema.ts';
import { previewHiveTable } from './hive/preview.ts';
import { listDirectories, selectDirectories } from './hive/scan.ts';
import { lookUpTable, type HiveTable } from './hive/table.ts';
import type { LakeTable } from './lake-table.ts';
import type { ReadableFiles } from './metadata/files.ts';
import type { FileFilter, TableFiles } from './table.ts';
import { openTable } from './read/open.ts';
import { previewTable, type TablePreview } from './read/preview.ts';
import { rejectsAllPartitions, scanTable } from './read/scan.ts';

export interface InputTable {
  readonly table: LakeTable | HiveTable;
  /** Applies a program's filters to the table's metadata. */
  select(filter?: FileFilter): Promise<ListFiles>;
  /** Returns the table's schema and up to `count` rows. */
  preview(count: number): Promise<TablePreview>;
}

/**
 * Gives the selected files. Each call lists the directories of a Hive table again, since a commit
 * may change them.
 */
export type ListFiles = (finder: InputFinder) => Promise<TableFiles>;

/** @throws The errors of `openTable`, `lookUpTable` and the metastore. */
export async function openInputTable(
  files: ReadableFiles,
  location: TableLocation,
): Promise<InputTable> {
  const metastore = location.kind === 'catalog' ? await files.openMetastore?.() : null;
  if (!metastore) return createLakeInput(files, await openTable(files, location));
  const found = await lookUpTable(metastore, location.location, 'read');
  if (found === null) {
    throw new LispingError(
      'LISPING_E_INPUT_MISSING',
      `The metastore has no table ${location.location}`,
      {
        hint: 'Check the database and the name. `lisping doctor` shows which metastore is in use.',
      },
    );
  }
  if (found.kind === 'Iceberg') {
    const metadata = {
      ...location,
      kind: 'iceberg-metadata',
      location: found.metadataLocation,
    } as const;
    return createLakeInput(files, await openTable(files, metadata));
  }
  if (location.version !== undefined) {
    throw new LispingError('LISPING_E_USAGE', `The Hive table ${found.location} has no versions`, {
      hint: `Leave out @${location.version} to read its current rows.`,
    });
  }
  const storedColumns = (await readAvroColumns(files, found)) ?? found.storedColumns;
  const columns = [...storedColumns, ...found.partitionColumns];
  return createHiveInput(files, metastore, { ...found, storedColumns, columns });
}

function createLakeInput(files: ReadableFiles, table: LakeTable): InputTable {
  const { warnings } = table;
  return {
    table,
    async select(filter) {
      let selected = await scanTable(files, table, filter);
      const judge = filter?.ignoringPlan ?? (selected.length === 0 ? filter : undefined);
      const skipsAllPartitions = judge !== undefined && (await rejectsAllPartitions(table, judge));
      if (selected.length === 0 && !skipsAllPartitions && filter?.needsTask === true)
        selected = await scanTable(files, { ...table, files: table.files.slice(0, 1) });
      const skippedFiles = table.files.length - selected.length;
      return async () => ({ files: selected, skippedFiles, skipsAllPartitions, warnings });
    },
    preview: async (count) => ({ ...(await previewTable(files, table, count)), warnings }),
  };
}

function createHiveInput(
  files: ReadableFiles,
  metastore: MetastoreReader,
  table: HiveTable,
): InputTable {
  return {
    table,
    async select(filter) {
      const selection = await selectDirectories(metastore, table, filter);
      return (finder) => listDirectories(finder, table, selection);
    },
    preview: (count) => previewHiveTable(files, metastore, table, count),
  };
}
