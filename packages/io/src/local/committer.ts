// Commits an output directory on the local disk, with a rename. All its paths are next to each other:
//
//   OUT                         the target, which readers see
//   .OUT.lisping-HOST-PID-RND   the workspace
//   .OUT.lisping-old            the backup of the old output while --overwrite swaps the two
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, lstatSync, mkdirSync, openSync } from 'node:fs';
import { readdirSync, renameSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { errorCode, LispingError } from '@lisping/core';
import { withWriteErrors } from '../errors.ts';
import type { FileSystem, OutputCommitter } from '../file-system.ts';
import { assertReplaceable, createdMeanwhileError } from '../overwrite.ts';
import { writeContent } from './file-writer.ts';
import { hostId, isAlive } from './owner.ts';

/** Implements `FileSystem.committer`. It first cleans up after any crashed run. */
export async function localCommitter(
  files: FileSystem,
  path: string,
  overwrite: boolean | null,
): Promise<OutputCommitter> {
  const target = resolve(path);
  const parent = dirname(target);
  const hidden = join(parent, `.${basename(target)}.lisping`);
  const workspace = `${hidden}-${hostId()}-${process.pid}-${randomBytes(3).toString('hex')}`;
  const [staging, backup] = [join(workspace, 'output'), `${hidden}-old`];
  const missingParents = missingAncestors(target);
  const directories = new Set([staging]);
  const writing = (action: () => void): void => withWriteErrors(path, action);
  /** Completes or rolls back a swap that was interrupted. */
  const recoverSwap = (): void => {
    if (!existsSync(backup)) return;
    writing(() => (existsSync(target) ? remove(backup) : renameSync(backup, target)));
  };

  recoverSwap();
  sweepWorkspaces(parent);
  if (existsAsItself(path)) await assertReplaceable(files, path, overwrite);
  return {
    workspace,
    staging,

    async setupJob() {
      // Not `recursive`, which loops forever on a file system that keeps returning ENOENT. A
      // concurrent run may have created a parent meanwhile.
      for (const each of [...missingParents, workspace, staging])
        writing(() => void (existsSync(each) || mkdirSync(each)));
    },

    async commitTask(added) {
      for (const { name, content, location } of added) {
        const staged = join(staging, name);
        for (let at = dirname(staged); at !== staging; at = dirname(at)) directories.add(at);
        if (name.includes('/')) writing(() => mkdirSync(dirname(staged), { recursive: true }));
        if (location?.startsWith(workspace) === true) writing(() => renameSync(location, staged));
        else await writeContent(staged, join(path, name), content);
      }
    },

    commitJob: async () =>
      writing(() => {
        writeFileSync(join(staging, '_SUCCESS'), '', { flush: true });
        directories.forEach(syncDirectory);
        if (overwrite === true && existsSync(target)) renameSync(target, backup);
        try {
          renameSync(staging, target);
        } catch (error) {
          throw existsSync(target) ? createdMeanwhileError(path, error) : error;
        }
        syncParent(parent);
        [backup, workspace].forEach(remove);
      }),

    async abortJob() {
      try {
        remove(workspace);
        recoverSwap();
        if (!existsSync(target)) for (const each of missingParents.toReversed()) rmdirSync(each);
      } catch {
        // A parent is in use or was never created, or the disk failure has already been reported.
      }
    },
  };
}

/** Any failure counts as a missing path. @throws `LISPING_E_OUTPUT_EXISTS` for a symbolic link. */
function existsAsItself(path: string): boolean {
  try {
    if (!lstatSync(resolve(path)).isSymbolicLink()) return true;
  } catch {
    return false;
  }
  const message = `Output path ${path} exists and is a symbolic link`;
  const hint = "Choose another path, or pass the link's target.";
  throw new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true });
}

/** Tolerates a write-only parent, or a file system that cannot sync directories. */
function syncParent(path: string): void {
  try {
    syncDirectory(path);
  } catch (error) {
    const code = errorCode(error);
    if (!['EACCES', 'EPERM', 'EINVAL'].includes(code)) throw error;
  }
}

function syncDirectory(path: string): void {
  const fd = openSync(path, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Removes the workspaces of this machine's dead processes, whatever their output was. */
function sweepWorkspaces(parent: string): void {
  const workspace = new RegExp(`^\\..+\\.lisping-${hostId()}-(\\d+)-[^.]+$`);
  for (const name of namesIn(parent)) {
    const pid = workspace.exec(name)?.[1];
    if (pid === undefined || isAlive(Number(pid))) continue;
    try {
      remove(join(parent, name));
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
