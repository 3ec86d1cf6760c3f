// Plans the paths of an output directory. The plan is plain data and is made before any work starts,
// so the main thread can clean up after a terminated worker.
//
//   OUT                         the target, which readers see
//   .OUT.lisping-HOST-PID-RND   the workspace: segments, and parts that are being written
//   .OUT.lisping-old            the backup of the old output while --overwrite swaps the two
import { randomBytes } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, renameSync, rmSync, type Stats } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isUrl, LispingError } from '@lisping/core';
import { hostId, isAlive } from './owner.ts';
import { withWriteErrors } from './write-errors.ts';

/** Every path that a run may create for one output directory. */
export interface OutputPlan {
  /** The target as the user typed it, for messages. */
  readonly displayPath: string;
  readonly target: string;
  readonly workspace: string;
  /** The directory in the workspace that is renamed to the target. */
  readonly parts: string;
  readonly backup: string;
  readonly overwrite: boolean;
  /** The target's ancestors that do not exist yet, outermost first. */
  readonly missingParents: readonly string[];
}

/** The paths to which a task writes. */
export type TaskPaths = Pick<OutputPlan, 'displayPath' | 'workspace' | 'parts'>;

/**
 * Plans an output directory, and cleans up after any crashed run that used it.
 *
 * @param overwrite - Null if the command has no `--overwrite` flag, so hints do not suggest it.
 * @throws `LISPING_E_OUTPUT_EXISTS` if the path exists, unless `overwrite` is set and it holds only
 * job output; `LISPING_E_USAGE` for a URL.
 */
export function planOutput(path: string, overwrite: boolean | null): OutputPlan {
  assertNotUrl(path);
  const target = resolve(path);
  const prefix = `.${basename(target)}.lisping-`;
  const parent = dirname(target);
  const owner = `${hostId()}-${process.pid}-${randomBytes(3).toString('hex')}`;
  const workspace = join(parent, `${prefix}${owner}`);
  const plan: OutputPlan = {
    displayPath: path,
    target,
    workspace,
    parts: join(workspace, 'output'),
    backup: join(parent, `${prefix}old`),
    overwrite: overwrite ?? false,
    missingParents: missingAncestors(target),
  };
  recoverSwap(plan);
  sweepWorkspaces(parent);
  assertReplaceable(plan, overwrite !== null);
  return plan;
}

/** Without this check, a URL would create a local directory named `hdfs:`. */
function assertNotUrl(path: string): void {
  if (!isUrl(path)) return;
  throw new LispingError('LISPING_E_USAGE', `Output must be a local path, got ${path}`, {
    hint: 'Write to a local directory and upload it with `lisping hdfs put`, or run the job on the cluster with `lisping submit`.',
  });
}

function assertReplaceable(plan: OutputPlan, canOverwrite: boolean): void {
  const stats = statsOf(plan.target);
  if (stats === undefined) return;
  if (!stats.isDirectory()) {
    throw new LispingError(
      'LISPING_E_OUTPUT_EXISTS',
      `Output path ${plan.displayPath} exists and is ${stats.isSymbolicLink() ? 'a symbolic link' : 'not a directory'}`,
      {
        hint: stats.isSymbolicLink()
          ? "Choose another path, or pass the link's target."
          : 'Choose another path.',
      },
    );
  }
  if (!plan.overwrite) {
    throw new LispingError(
      'LISPING_E_OUTPUT_EXISTS',
      `Output directory ${plan.displayPath} already exists`,
      {
        hint: canOverwrite
          ? 'Pass `--overwrite` to replace it, or choose another directory.'
          : undefined,
      },
    );
  }
  const other = readdirSync(plan.target, { withFileTypes: true }).find(
    (entry) => !(entry.isFile() ? OUTPUT_FILE : OUTPUT_DIRECTORY).test(entry.name),
  )?.name;
  if (other === undefined) return;
  throw new LispingError(
    'LISPING_E_OUTPUT_EXISTS',
    `Cannot overwrite ${plan.displayPath}: it contains ${other}, which is not job output`,
    { hint: 'Choose another output directory, or delete this one manually.' },
  );
}

/** The files that Lisping and Hadoop write, including Hadoop's .crc checksums. */
const OUTPUT_FILE =
  /^(part-([mr]-)?\d{5,}(-[\da-f-]{36}\S*|(\.\w+)*)|_SUCCESS|\.(part-([mr]-)?\d{5,}|_SUCCESS)\S*\.crc)$/;
const OUTPUT_DIRECTORY = /^(_temporary|_logs)$/;

/** Uses `lstat`, so a dangling link exists. Any failure counts as a missing path. */
function statsOf(path: string): Stats | undefined {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
}

/** Completes or rolls back a swap that a crash interrupted. */
export function recoverSwap(plan: OutputPlan): void {
  if (!existsSync(plan.backup)) return;
  withWriteErrors(plan.displayPath, () => {
    if (existsSync(plan.target)) rmSync(plan.backup, { recursive: true, force: true });
    else renameSync(plan.backup, plan.target);
  });
}

/** Removes the workspaces of this machine's dead processes, whatever their output was. */
function sweepWorkspaces(parent: string): void {
  const workspace = new RegExp(`^\\..+\\.lisping-${hostId()}-(\\d+)-[^.]+$`);
  for (const name of namesIn(parent)) {
    const pid = workspace.exec(name)?.[1];
    if (pid === undefined || isAlive(Number(pid))) continue;
    try {
      rmSync(join(parent, name), { recursive: true, force: true });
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
