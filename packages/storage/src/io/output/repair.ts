// Implements `lisping repair`: recovers an interrupted commit, deletes the workspaces of dead runs,
// and lists the workspaces whose runs may be dead.
import { compareStrings, LispingError } from '@lisping/core';
import type { Recovery } from '../commit/journal.ts';
import type { LockOptions } from '../commit/lock.ts';
import { recoverTable } from '../commit/recovery.ts';
import type { FileSystem, FoundWorkspace } from '../file-system.ts';
import type { Location } from '../native-path.ts';
import { commandOn, tableOf } from '../table/names.ts';

/**
 * How long a repair waits for the lock. The timeout is short, because the user most likely needs
 * the resulting error, which has the lock id for `--take-over`.
 */
const REPAIR_WAIT_MS = 10_000;

export interface RepairOptions extends LockOptions {
  /** The ids of workspaces whose runs the user has declared dead. */
  readonly deleteWorkspaces?: readonly string[] | undefined;
}

export interface RepairResult {
  readonly table: string;
  readonly recovery: Recovery;
  /** The locations of the workspaces that were deleted. */
  readonly deletedWorkspaces: readonly string[];
  /** The workspaces whose runs may or may not be alive, oldest first. */
  readonly workspaces: readonly LeftWorkspace[];
}

interface LeftWorkspace {
  readonly id: string;
  readonly location: string;
  /** The time since the workspace was created or last changed, or null if unknown. */
  readonly ageSeconds: number | null;
  /** The command line that deletes the workspace. */
  readonly command: string;
}

/**
 * Completes or undoes an interrupted commit to the table that `location` belongs to, unlocks the
 * table, and deletes the workspaces of dead runs.
 *
 * @throws `LISPING_E_OUTPUT_MISSING`, `LISPING_E_USAGE`, `LISPING_E_TABLE_LOCKED`,
 * `LISPING_E_TABLE_INCOMPLETE` or `LISPING_E_LATER_FORMAT`.
 */
export async function repairTable(
  files: FileSystem,
  location: Location,
  options: RepairOptions = {},
): Promise<RepairResult> {
  const target = tableOf(location);
  const { table } = target;
  const found = (await files.findWorkspaces?.(location)) ?? [];
  // A run that dies before its first commit leaves only a workspace.
  if (found.length === 0 && (await files.status(table))?.kind !== 'directory') {
    const hint = 'Pass the output directory of the run that was interrupted.';
    throw new LispingError('LISPING_E_OUTPUT_MISSING', `Table not found: ${table}`, { hint });
  }
  const declaredDead = (options.deleteWorkspaces ?? []).map((id) => findById(found, id, table));
  const recovery = await recoverTable(files, target, options, REPAIR_WAIT_MS);
  const dead = found.filter((each) => each.owner === 'ended' || declaredDead.includes(each));
  for (const workspace of dead) await workspace.delete();
  const workspaces = found
    .filter((each) => each.owner === 'unknown' && !dead.includes(each))
    .sort((a, b) => (a.modifiedMs ?? 0) - (b.modifiedMs ?? 0) || compareStrings(a.id, b.id))
    .map((each) => describeLeft(each, location, options));
  return { table, recovery, deletedWorkspaces: dead.map((each) => each.location), workspaces };
}

function findById(found: readonly FoundWorkspace[], id: string, table: string): FoundWorkspace {
  const workspace = found.find((each) => each.id === id);
  if (workspace !== undefined && workspace.owner !== 'running') return workspace;
  const message = workspace
    ? `Cannot delete ${workspace.location}: its run is still alive`
    : `${table} has no workspace ${id}`;
  const hint = 'Without `--delete-workspace`, the command lists those that can be deleted.';
  throw new LispingError('LISPING_E_USAGE', message, { hint });
}

function describeLeft(
  { id, location, modifiedMs }: FoundWorkspace,
  output: string,
  { nameNode }: RepairOptions,
): LeftWorkspace {
  return {
    id,
    location,
    ageSeconds: modifiedMs && Math.max(0, Math.round((Date.now() - modifiedMs) / 1000)),
    // The flag uses `=`, because the id of an S3 upload may start with a dash.
    command: commandOn(output, ['repair', output, `--delete-workspace=${id}`], nameNode),
  };
}
