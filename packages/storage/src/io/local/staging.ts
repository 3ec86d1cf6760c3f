// The staging area on the local disk, which holds a run's files until they are renamed into the
// output. Only its owner can enter it. A rename keeps a file's permissions, so the staged files and
// directories are given the group, the mode and the ACL that they would have got if they had been
// created in the output.
import { chmodSync, existsSync, lstatSync, mkdirSync, rmdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { errorCode, LispingError } from '@lisping/core';
import { withWriteErrors, writeError } from '../errors.ts';
import type { FileSystem, StagingArea } from '../file-system.ts';
import { ancestorsOf, resolveLocation } from '../identity.ts';
import { childOf, isWithin, prefixesOf } from '../location.ts';
import { toLocation } from '../native-path.ts';
import { StoredNames } from '../stored-names.ts';
import { directoryStaging, workspaceTag } from '../table/directory-staging.ts';
import { isPartition, nameOf } from '../table/names.ts';
import { collisionError } from '../table/partition-spelling.ts';
import { syncDirectory, writeContent } from './file-writer.ts';
import { temporaryName } from './owner.ts';
import { trySetGroup } from './permissions.ts';
import { removeQuietly } from './remove.ts';
import { renameWithRetrySync } from './rename.ts';
import { createWorkspace, tryRename, type LocalWorkspace } from './workspace.ts';

const OWNER_ACCESS = 0o700;
const SET_GROUP_ID = 0o2000;

/** Implements `FileSystem.stage`. */
export async function localStaging(files: FileSystem, path: string): Promise<StagingArea> {
  assertNoBrokenLink(path);
  const target = resolveLocation(path);
  const workspace = await createBeside(target).catch((error: unknown) => {
    throw writeError(path, error);
  });
  const area = directoryStaging(files, path, workspace.path);
  /** The staged directories whose entries are not durable yet. */
  const unsynced = new Set<string>();
  /** The staged directories, and whether each stands for a member of `outputs()` that exists. */
  const isMember = new Map<string, boolean>();
  const writing = (action: () => void): void => withWriteErrors(path, action);
  const createDirectory = (directory: string): void => {
    if (isMember.has(directory)) return;
    const staged = childOf(area.directory, directory);
    if (existsSync(staged)) throw collisionError(directory, new StoredNames().find(staged));
    const model = join(target, directory);
    const inherits = !isPartition(nameOf(directory)) && tryCreateLike(model, staged);
    if (!inherits) {
      mkdirSync(staged);
      copyGroupAndMode(model, staged);
    }
    isMember.set(directory, inherits);
  };

  try {
    writing(() => mkdirSync(area.directory));
  } catch (error) {
    workspace.remove();
    throw error;
  }
  return {
    ...area,

    async add({ name, content, location }) {
      const staged = join(area.directory, name);
      const directories = prefixesOf(name).slice(0, -1);
      writing(() => directories.forEach(createDirectory));
      for (const directory of ['', ...directories]) unsynced.add(join(area.directory, directory));
      // A file in the workspace has the group of the output, which a member need not share.
      const canMove =
        location !== undefined &&
        isWithin(toLocation(location), workspace.path) &&
        !directories.some((directory) => isMember.get(directory));
      if (canMove) writing(() => moveInheritingGroup(location, staged));
      else await writeContent(staged, childOf(path, name), content);
    },

    async publish(inner) {
      writing(() => unsynced.forEach(syncDirectory));
      unsynced.clear();
      await area.publish(inner);
    },

    discard: async () => workspace.remove(),
  };
}

/**
 * Creates a workspace next to the output, where it is out of reach of a reader's `**` pattern. It
 * creates the missing parents too, and `remove` deletes them if they are empty.
 */
async function createBeside(target: string): Promise<LocalWorkspace> {
  const missingParents = missingAncestors(target);
  const removeParents = (): void => {
    try {
      for (const each of missingParents.toReversed()) rmdirSync(each);
    } catch {
      // A parent is in use or was never created.
    }
  };
  try {
    missingParents.forEach(createUnlessPresent);
    const workspace = await createWorkspace(dirname(target), {
      tag: workspaceTag(target),
      inheritFrom: existsSync(target) ? target : undefined,
    });
    const remove = (): void => {
      workspace.remove();
      removeParents();
    };
    return { path: workspace.path, remove };
  } catch (error) {
    removeParents();
    throw error;
  }
}

/**
 * Creates one directory, unless it exists. Node's `recursive` option would loop forever on a file
 * system that keeps returning ENOENT.
 */
function createUnlessPresent(directory: string): void {
  try {
    mkdirSync(directory);
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error;
  }
}

/**
 * Creates the directory `path` with the mode, the group and the default ACL of the directory
 * `model`. Returns false if there is no such directory, or if this user cannot write to it.
 */
function tryCreateLike(model: string, path: string): boolean {
  const stats = statSync(model, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return false;
  const created = join(model, temporaryName());
  try {
    mkdirSync(created);
    if (!tryRename(created, path)) return false;
  } catch {
    return false;
  } finally {
    removeQuietly(created);
  }
  copyGroupAndMode(model, path);
  return true;
}

/** Does nothing if there is no directory `model`. The owner keeps the access that staging needs. */
function copyGroupAndMode(model: string, path: string): void {
  const stats = statSync(model, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true) return;
  trySetGroup(path, stats.gid);
  const mode = stats.mode | OWNER_ACCESS;
  if (statSync(path).mode !== mode) chmodSync(path, mode);
}

/** Moves a file, and gives it the group that it would have if it had been created there. */
function moveInheritingGroup(from: string, to: string): void {
  renameWithRetrySync(from, to);
  const { mode, gid } = statSync(dirname(to));
  if ((mode & SET_GROUP_ID) !== 0) trySetGroup(to, gid);
}

function assertNoBrokenLink(path: string): void {
  const entry = withWriteErrors(path, () => lstatSync(resolve(path), { throwIfNoEntry: false }));
  if (entry === undefined || existsSync(path)) return;
  const message = `Output path ${path} is a symbolic link to a path that does not exist`;
  const hint = "Choose another path, or pass the link's target.";
  throw new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
}

function missingAncestors(target: string): string[] {
  const missing: string[] = [];
  for (const { directory } of ancestorsOf(target).slice(1)) {
    if (existsSync(directory)) break;
    missing.unshift(directory);
  }
  return missing;
}
