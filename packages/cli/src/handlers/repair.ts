// Implements `lisping repair`.
import { describeRecovery, FileSystems, repairTable, type RepairFlags } from '@lisping/io';
import { connector, inSession, settingsOf } from '../api/file-systems.ts';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { escapeControls } from '../render/terminal/escape.ts';

export async function repair(
  location: string,
  flags: RepairFlags,
  io: CommandIO,
): Promise<Outcome> {
  const onNotice = io.progress.note;
  const files = new FileSystems(connector(settingsOf(flags), onNotice));
  try {
    const { table, recovery } = await inSession({ output: location }, () =>
      repairTable(files, location, { ...flags, onNotice }),
    );
    return success({ table, recovery }, `${escapeControls(describeRecovery(recovery, table))}\n`);
  } finally {
    await files.close();
  }
}
