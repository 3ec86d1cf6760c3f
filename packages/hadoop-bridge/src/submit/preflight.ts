// Checks before the upload for the problems that Hadoop would report only after it. The checks run
// concurrently, and a failure is reported in the order in which they are listed.
import { splitPathList, LispingError } from '@lisping/core';
import { ambiguousPathError, isS3 } from '@lisping/io';
import {
  parentOf,
  statusOrNull,
  type Access,
  type Configuration,
  type Hdfs,
  type WriteProbe,
} from '@lisping/hdfs';
import type { Queue } from '../yarn/resource-manager.ts';
import { allInOrder } from './all-in-order.ts';
import { toClusterPath, type PathContext } from './hdfs-location.ts';
import { requestedMemory } from './memory.ts';

/** The paths that a job writes to, and the client to check them with. */
interface OutputCheck {
  readonly probe: WriteProbe;
  /** An absolute HDFS path. */
  readonly output: string;
  readonly staging: string;
  readonly reduces: number;
}

/** @throws LISPING_E_USAGE if a comma-separated list is also the name of a file. */
export async function checkLists(
  hdfs: Hdfs,
  inputs: readonly string[],
  home: PathContext,
): Promise<void> {
  for (const input of inputs) {
    // A name in HDFS cannot contain the colon of a second URI.
    if (isS3(input) || splitPathList(input).length === 1 || /,.*:/s.test(input)) continue;
    const status = await statusOrNull(hdfs, toClusterPath(input, home)).catch(() => null);
    if (status !== null) throw ambiguousPathError(input);
  }
}

/** Hadoop would expand `${...}` in the path, and read or write a different file. */
export function assertNoVariables(what: 'input' | 'output', path: string): void {
  const [variable] = /\$\{[^}$ ]+\}/.exec(path) ?? [];
  if (variable === undefined) return;
  const text = `The ${what} path ${path} contains ${variable}, which Hadoop would expand as a variable`;
  throw new LispingError('LISPING_E_HDFS_PATH', text, { hint: `Use a path without ${variable}.` });
}

/**
 * @throws LISPING_E_HDFS_QUOTA, LISPING_E_HDFS_DENIED or another HDFS error.
 */
export async function checkOutput(check: OutputCheck): Promise<void> {
  const { output, staging, reduces } = check;
  assertNoVariables('output', output);
  await allInOrder([
    checkAccess(check),
    // The parts, plus the output directory, _SUCCESS and _temporary.
    checkQuota(check, output, reduces + 3),
    checkQuota(check, staging, 8),
  ]);
}

/** Checks write access to the output, or to its nearest existing ancestor. */
async function checkAccess({ probe, output }: OutputCheck): Promise<void> {
  let nearest: Access = 'missing';
  for (const directory of [output, ...ancestors(output).reverse()]) {
    nearest = await probe.accessTo(directory);
    if (nearest !== 'missing') break;
  }
  if (typeof nearest !== 'object') return;
  const { code, message, hint } = nearest;
  const text = `Cannot create the output directory ${output}: ${message}`;
  throw new LispingError(code, text, { hint, cause: nearest });
}

/** The ancestors of a path, starting at the root. */
function ancestors(path: string): string[] {
  const directories: string[] = [];
  for (let at = path; at !== '/'; at = parentOf(at)) directories.unshift(parentOf(at));
  return directories;
}

/** Checks every ancestor, because any of them can have a quota. */
async function checkQuota({ probe }: OutputCheck, path: string, names: number): Promise<void> {
  const directories = ancestors(path);
  const quotas = await Promise.all(directories.map((each) => probe.quotaOf(each)));
  quotas.forEach((quota, index) => {
    if (quota === null) return;
    const { names: namesLeft, bytes: bytesLeft } = quota;
    if (namesLeft !== null && namesLeft < names) {
      throw quotaError(
        directories[index]!,
        `the job needs ${names} files and directories, with ${namesLeft} left`,
      );
    }
    if (bytesLeft !== null && bytesLeft <= 0)
      throw quotaError(directories[index]!, 'no space is left');
  });
}

function quotaError(directory: string, reason: string): LispingError {
  return new LispingError('LISPING_E_HDFS_QUOTA', `HDFS quota of ${directory} exceeded: ${reason}`);
}

/**
 * Does nothing if the scheduler does not list its queues.
 *
 * @throws LISPING_E_YARN if the queue does not exist or is stopped.
 */
export function checkQueue(wanted: string | null, queues: readonly Queue[] | null): void {
  if (queues === null || queues.length === 0) return;
  const name = wanted ?? 'default';
  const queue = queues.find((each) => each.name === name || each.path === name);
  const others = queues.filter(({ isRunning }) => isRunning).map((each) => each.name);
  const hint = `Choose one with --queue: ${others.join(', ')}.`;
  if (queue === undefined) {
    if (wanted === null) return; // the cluster may have placement rules instead of a default queue
    throw new LispingError('LISPING_E_YARN', `Unknown queue "${name}"`, { hint });
  }
  if (queue.isRunning) return;
  throw new LispingError('LISPING_E_YARN', `Queue "${name}" is stopped`, { hint });
}

/**
 * Catches an oversized request now. The application master would fail the job half a minute later.
 *
 * @throws LISPING_E_YARN if a task requests more than the maximum container size.
 */
export function checkMemory(configuration: Configuration, memoryMax: number): void {
  for (const side of ['map', 'reduce'] as const) {
    const requested = requestedMemory(configuration, side) ?? 0;
    if (requested <= memoryMax) continue;
    throw new LispingError(
      'LISPING_E_YARN',
      `A ${side} task requests ${requested} MB, but the maximum container size is ${memoryMax} MB`,
      { hint: `Request less: --property mapreduce.${side}.memory.mb=${memoryMax}.` },
    );
  }
}
