// The staging area on the local disk. It also removes the temporary files of dead processes.
import {
  accessSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LispingError } from '@lisping/core';
import { withWriteErrors } from '../errors.ts';
import type { FileSystem, StagingArea } from '../file-system.ts';
import { canonical } from '../location.ts';
import { directoryStaging } from '../output/directory-staging.ts';
import { syncDirectory, writeContent } from './file-writer.ts';
import { isAbandoned, temporaryName } from './owner.ts';

/** Implements `FileSystem.stage`. */
export function localStaging(files: FileSystem, path: string): StagingArea {
  assertNoBrokenLink(path);
  const target = resolve(canonical(path));
  const parent = dirname(target);
  const workspace = join(canStageBeside(target) ? parent : target, temporaryName());
  const area = directoryStaging(files, path, workspace);
  const missingParents = missingAncestors(target);
  /** The staged directories whose entries are not durable yet. */
  const unsynced = new Set<string>();
  const writing = (action: () => void): void => withWriteErrors(path, action);
  const removeWorkspace = (): void => {
    try {
      rmSync(workspace, { recursive: true, force: true });
      for (const each of missingParents.toReversed()) rmdirSync(each);
    } catch {
      // A parent is in use or was never created, or the disk failure has already been reported.
    }
  };

  removeAbandoned(parent);
  removeAbandoned(target);
  try {
    // Not `recursive`, which loops forever on a file system that keeps returning ENOENT. A
    // concurrent run may have created a parent meanwhile.
    for (const each of [...missingParents, workspace, area.directory])
      if (!existsSync(each)) writing(() => mkdirSync(each));
  } catch (error) {
    removeWorkspace();
    throw error;
  }
  return {
    ...area,

    async add({ name, content, location }) {
      const staged = join(area.directory, name);
      for (let at = dirname(staged); at !== workspace; at = dirname(at)) unsynced.add(at);
      if (name.includes('/')) writing(() => mkdirSync(dirname(staged), { recursive: true }));
      if (location?.startsWith(workspace) === true) writing(() => renameSync(location, staged));
      else await writeContent(staged, join(path, name), content);
    },

    async publish(inner) {
      writing(() => unsynced.forEach(syncDirectory));
      unsynced.clear();
      await area.publish(inner);
    },

    discard: async () => removeWorkspace(),
  };
}

function assertNoBrokenLink(path: string): void {
  const entry = withWriteErrors(path, () => lstatSync(resolve(path), { throwIfNoEntry: false }));
  if (entry === undefined || existsSync(path)) return;
  const message = `Output path ${path} is a symbolic link to a path that does not exist`;
  const hint = "Choose another path, or pass the link's target.";
  throw new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
}

/**
 * A workspace next to the output is out of reach of a reader's `**` pattern. It must be inside the
 * output if that is a mount point, or if its parent is read-only.
 */
function canStageBeside(target: string): boolean {
  if (!existsSync(target)) return true;
  try {
    accessSync(dirname(target), constants.W_OK);
    return statSync(dirname(target)).dev === statSync(target).dev;
  } catch {
    return false;
  }
}

function removeAbandoned(directory: string): void {
  for (const name of namesIn(directory).filter(isAbandoned)) {
    try {
      rmSync(join(directory, name), { recursive: true, force: true });
    } catch {
      // It belongs to another user.
    }
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function missingAncestors(target: string): string[] {
  const missing: string[] = [];
  for (let path = dirname(target); !existsSync(path); path = dirname(path)) missing.unshift(path);
  return missing;
}
