// Implements `lisping repair`.
import { FileSystems, repairTable, toLocation, type RepairOptions } from '@lisping/io';
import { connector, inSession, fileSystemSettings } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { formatRepair } from '../render/repair.ts';

export async function repair(path: string, flags: RepairOptions, io: CommandIO): Promise<Outcome> {
  const location = toLocation(path);
  const onNotice = io.progress.note;
  const options = { ...flags, output: location };
  const files = new FileSystems(connector(fileSystemSettings(options), onNotice));
  try {
    const result = await inSession(options, () =>
      repairTable(files, location, { ...flags, onNotice }),
    );
    return success({ ...result }, formatRepair(result));
  } finally {
    await files.close();
  }
}
