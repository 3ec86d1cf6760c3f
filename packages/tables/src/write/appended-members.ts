// Protects a member of `outputs()` that has no partitions, and has grown by appends. Say a daily
// load appends to `good`, by day, and to the quarantine `bad`. A correction with
// `--overwrite-partitions good/day=tue` would replace `bad` whole, and so delete the quarantined
// rows of all other days.
import { existsError } from '@lisping/io';
import type { TableVersion, WritableTable } from '../lake-table.ts';

/**
 * Follows the name of an append in a member that got no rows. The name itself stays free, but a
 * retry whose input is gone can tell that the member has committed.
 */
export const WITHOUT_ROWS = ' (no rows)';

/**
 * @throws `LISPING_E_OUTPUT_EXISTS` if a run that replaces only some partitions would empty such a
 * member.
 */
export async function assertKeepsAppends(table: WritableTable, name: string): Promise<void> {
  const writer = table.writer('add');
  if (writer.partitions.length > 0 || table.files.length === 0) return;
  const hasNamedAppends = [...writer.appendNames().keys()].some(
    (each) => !each.endsWith(WITHOUT_ROWS),
  );
  if (!holdsAppends(await table.history.list(), hasNamedAppends)) return;
  throw existsError(
    `The table ${name} has no partitions, so the run would delete all rows that were appended to it`,
    'To add rows, pass `--append NAME`. To replace a partition of another member, export only that dataset, and pass its table as the output. `--overwrite-partitions all` deletes the old rows of every member.',
  );
}

/**
 * Returns whether rows may have been appended since the last overwrite. `versions` start with the
 * newest.
 */
function holdsAppends(versions: readonly TableVersion[], hasNamedAppends: boolean): boolean {
  const loads = versions.filter(({ addedFiles }) => addedFiles !== 0);
  for (const [at, { mode, removedFiles }] of loads.entries()) {
    if (mode === 'overwrite') return false;
    // A restore also restores the names of appends, so they say whether it has brought back
    // appended rows.
    if (mode === 'restore' && hasNamedAppends) return true;
    // Another tool's append has no name, but removes no file. The oldest load does not count, since
    // it had none to remove.
    if (removedFiles === 0 && at < loads.length - 1) return true;
  }
  return hasNamedAppends;
}
