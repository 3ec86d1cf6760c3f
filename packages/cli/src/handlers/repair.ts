// Implements `lisping repair`.
import {
  FileSystems,
  isTableName,
  repairTable,
  toLocation,
  type Location,
  type RepairOptions,
  type RepairResult,
} from '@lisping/storage/io';
import { connector, inSession, fileSystemSettings } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatRepair } from '../render/repair.ts';

export async function repair(path: string, flags: RepairOptions, io: CommandIO): Promise<Outcome> {
  const location = toLocation(path);
  const onNotice = io.progress.note;
  const options = { ...flags, output: location };
  await using files = new FileSystems(connector(fileSystemSettings(options), onNotice));
  const result = await inSession(options, () => repairAt(files, location, { ...flags, onNotice }));
  return success({ ...result }, formatRepair(result));
}

async function repairAt(
  files: FileSystems,
  location: Location,
  options: RepairOptions,
): Promise<RepairResult> {
  const metastore = isTableName(location) ? await files.openMetastore() : null;
  if (metastore === null) return await repairTable(files, location, options);
  const { repairHiveTable } = await import('@lisping/storage/tables');
  return await repairHiveTable(files, metastore, location, options);
}
