// Implements the `lisping table` subcommands.
import type { RestoreOptions, TableOptions, VacuumOptions } from '../api/tables/options.ts';
import { restoreTable, tableHistory, vacuumTable } from '../api/tables/tables.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatHistory, formatRestore, formatVacuum } from '../render/table-upkeep.ts';

export async function history(
  table: string,
  options: TableOptions,
  io: CommandIO,
): Promise<Outcome> {
  const { versions } = await tableHistory(table, { ...options, onNotice: io.progress.note });
  return success({ versions }, formatHistory(versions, io.stdout));
}

export async function restore(
  table: string,
  version: string,
  options: RestoreOptions,
  io: CommandIO,
): Promise<Outcome> {
  const result = await restoreTable(table, version, { ...options, onNotice: io.progress.note });
  return success({ ...result }, formatRestore(table, version, result, io.stdout));
}

export async function vacuum(
  table: string,
  options: VacuumOptions,
  io: CommandIO,
): Promise<Outcome> {
  const result = await vacuumTable(table, { ...options, onNotice: io.progress.note });
  return success({ ...result }, formatVacuum(result, options, io.stdout));
}
