// Creates, commits and discards an output directory. A reader sees the old output, no output or the
// complete new output, but never a mixture.
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  renameSync,
  rmdirSync,
  rmSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { errorCode, LispingError } from '@lisping/core';
import { recoverSwap, type OutputPlan } from './output-plan.ts';
import { withWriteErrors } from './write-errors.ts';

/** Creates the workspace next to the target, so that the commit is a rename on one file system. */
export function prepareOutput(plan: OutputPlan): void {
  // Not `recursive`, which loops forever on a file system that keeps returning ENOENT.
  withWriteErrors(plan.displayPath, () => {
    for (const path of plan.missingParents) makeIfMissing(path);
    mkdirSync(plan.workspace);
    mkdirSync(plan.parts);
  });
}

/** Publishes the parts atomically as the target directory. They must already be synced. */
export function commitOutput(plan: OutputPlan): void {
  withWriteErrors(plan.displayPath, () => {
    syncDirectory(plan.parts);
    if (plan.overwrite && existsSync(plan.target)) swap(plan);
    else publish(plan);
    syncParent(dirname(plan.target));
    rmSync(plan.backup, { recursive: true, force: true });
    rmSync(plan.workspace, { recursive: true, force: true });
  });
}

/** Removes everything that an uncommitted run created. Idempotent, and safe at any point. */
export function discardOutput(plan: OutputPlan): void {
  try {
    rmSync(plan.workspace, { recursive: true, force: true });
    recoverSwap(plan);
  } catch {
    return; // either nothing could be created there, or the disk failure has already been reported
  }
  if (existsSync(plan.target)) return;
  for (const path of plan.missingParents.toReversed()) {
    try {
      rmdirSync(path);
    } catch {
      return; // the directory is in use, or was never created
    }
  }
}

/** A concurrent run may have created the same parent since planning. */
function makeIfMissing(path: string): void {
  if (!existsSync(path)) mkdirSync(path);
}

function swap(plan: OutputPlan): void {
  renameSync(plan.target, plan.backup);
  renameSync(plan.parts, plan.target);
}

function publish(plan: OutputPlan): void {
  try {
    renameSync(plan.parts, plan.target);
  } catch (error) {
    if (!existsSync(plan.target)) throw error;
    throw new LispingError(
      'LISPING_E_OUTPUT_EXISTS',
      `Output directory ${plan.displayPath} was created by another process while the job was running`,
      {
        cause: error,
      },
    );
  }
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
