// Implements the functions of `tables.ts`: it checks their arguments, and connects to the table's
// file system.
import { usageError } from '@lisping/core';
import { FileSystems, toLocation, type Location } from '@lisping/storage/io';
import {
  compact,
  listVersions,
  openToChange,
  restore,
  vacuum,
  type CompactResult,
  type RestoreResult,
  type TableVersion,
  type VacuumResult,
} from '@lisping/storage/tables';
import { connector, fileSystemSettings, inSession } from '../file-systems.ts';
import { COMPACT, HISTORY, RESTORE, VACUUM } from '../../options/upkeep.ts';
import { validateOptions } from '../validate.ts';
import type { CompactOptions, RestoreOptions, TableOptions, VacuumOptions } from './options.ts';

export function readHistory(table: string, options: TableOptions): Promise<TableVersion[]> {
  validateOptions('tableHistory', options, HISTORY);
  return withFiles(table, options, (files, location) => listVersions(files, location));
}

export function restoreVersion(
  table: string,
  version: string,
  options: RestoreOptions,
): Promise<RestoreResult> {
  validateOptions('restoreTable', options, RESTORE);
  if (typeof version !== 'string')
    throw usageError(
      'restoreTable() expects the version as a string',
      "Pass it as in `restoreTable('sales', '6')`.",
    );
  return withFiles(table, options, async (files, location) =>
    restore(
      await openToChange(files, location, { ...options, environment: process.env }),
      version,
      options,
    ),
  );
}

export function deleteOldFiles(table: string, options: VacuumOptions): Promise<VacuumResult> {
  validateOptions('vacuumTable', options, VACUUM);
  return withFiles(table, options, async (files, location) =>
    vacuum(await openToChange(files, location, { ...options, environment: process.env }), options),
  );
}

export async function mergeSmallFiles(
  table: string,
  options: CompactOptions,
): Promise<CompactResult> {
  validateOptions('compactTable', options, COMPACT);
  const { copyRows } = await import('./copy-rows.ts');
  return await withFiles(table, options, async (files, location) =>
    compact(await openToChange(files, location, { ...options, environment: process.env }), {
      ...options,
      copyRows: (compaction) => copyRows(table, compaction, options),
    }),
  );
}

async function withFiles<T>(
  table: string,
  { nameNode, onNotice = () => {} }: TableOptions,
  use: (files: FileSystems, location: Location) => Promise<T>,
): Promise<T> {
  if (typeof table !== 'string' || table === '')
    throw usageError(
      'Expected the name of a table',
      'Pass its directory, or table://NAMESPACE.NAME.',
    );
  const paths = { output: table, nameNode };
  await using files = new FileSystems(connector(fileSystemSettings(paths), onNotice));
  return await inSession(paths, () => use(files, toLocation(table)));
}
