// The private directory in which a run keeps its spills and its staged files. A socket in it tells
// other runs whether the owner is alive, so that they can delete the workspace of a dead run.
import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { OwnerState } from '../file-system.ts';
import { toLocation, type Location } from '../native-path.ts';
import { namesIn } from '../stored-names.ts';
import { listenIfLocal, probeIfLocal } from './liveness-socket.ts';
import { isNamedAfterDeadProcess, temporaryName } from './owner.ts';
import { removeTree } from './remove.ts';

const SOCKET = 'owner.socket';

export interface LocalWorkspace {
  readonly path: Location;
  /** Deletes the directory. It never throws, and may be called again. */
  remove(): void;
}

interface WorkspaceOptions {
  /** A word in its name. */
  readonly tag: string;
  /**
   * The directory from which it inherits its group and its default ACL, as do the files in it. It
   * is created there, and stays there if it cannot be moved. [default: its parent]
   */
  readonly inheritFrom?: string | undefined;
}

/** Creates a workspace in `parent`, after deleting those of dead runs. @throws A system error. */
export async function createWorkspace(
  parent: string,
  { tag, inheritFrom = parent }: WorkspaceOptions,
): Promise<LocalWorkspace> {
  for (const directory of new Set([parent, inheritFrom])) await removeDeadWorkspaces(directory);
  const name = temporaryName(tag);
  const created = join(inheritFrom, name);
  mkdirSync(created, { mode: 0o700 });
  const path = tryRename(created, join(parent, name)) ? join(parent, name) : created;
  const socket = await listenIfLocal(join(path, SOCKET));
  return {
    path: toLocation(path),
    remove() {
      tryDelete(path);
      socket?.close();
    },
  };
}

/** Finds out whether the run that has created the workspace or temporary file `name` has ended. */
export async function ownerStateOf(parent: string, name: string): Promise<OwnerState> {
  // Without a socket, the owner may be starting, or may see this disk through the network.
  const socket = await probeIfLocal(join(parent, name, SOCKET));
  if (socket === 'listening') return 'running';
  return socket === 'refused' || isNamedAfterDeadProcess(name) ? 'ended' : 'unknown';
}

/** Deletes the socket last, so that another run can finish a deletion that is interrupted. */
function deleteWorkspace(path: string): void {
  for (const name of namesIn(path).filter((each) => each !== SOCKET)) removeTree(join(path, name));
  removeTree(path);
}

async function removeDeadWorkspaces(parent: string): Promise<void> {
  for (const name of namesIn(parent).filter((each) => each.startsWith('.lisping-')))
    if ((await ownerStateOf(parent, name)) === 'ended') tryDelete(join(parent, name));
}

function tryDelete(path: string): void {
  try {
    deleteWorkspace(path);
  } catch {
    // The workspace belongs to another user, or the disk is failing. A later run tries again.
  }
}

/**
 * Renames a path, and returns whether that succeeded. A rename fails if the target's parent is
 * read-only, or is on another mount.
 */
export function tryRename(source: string, target: string): boolean {
  try {
    renameSync(source, target);
    return true;
  } catch {
    return false;
  }
}
