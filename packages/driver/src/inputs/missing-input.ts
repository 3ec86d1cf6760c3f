// Warns of an input whose files may not have arrived. A run on such an input would publish a total
// of 0, for example, so most of these warnings are stops.
import { posix } from 'node:path';
import { createWarning, type Warning } from '@lisping/core';
import {
  contains,
  escapeName,
  isPattern,
  splitOrigin,
  unescapeName,
  type InputFinder,
} from '@lisping/io';
import type { InputRequest } from './input-request.ts';
import type { ResolvedInputs } from './inputs.ts';

const SUCCESS = '_SUCCESS';

/**
 * Warns of each plain path that has no files. `globs` are the locations of these paths. A path may
 * be empty if it is the run's own output, or if a job has marked it as complete.
 */
export async function emptyPathWarnings(
  globs: readonly string[],
  finder: InputFinder,
  { output, outputLocation = output }: InputRequest,
): Promise<Warning[]> {
  const warnings: Warning[] = [];
  for (const glob of globs) {
    const path = unescapeName(glob);
    if (outputLocation !== undefined && contains(outputLocation, path)) continue;
    if (await isMarkedComplete(glob, finder)) continue;
    const hint = `Check that the export has finished and has succeeded, and check the path. To mark a directory as complete without files, create a file called ${SUCCESS} in it.`;
    warnings.push(createWarning('LISPING_W_EMPTY_INPUT', `The input ${path} has no files`, hint));
  }
  return warnings;
}

async function isMarkedComplete(glob: string, finder: InputFinder): Promise<boolean> {
  if ((await finder.expand(`${glob}/**/${SUCCESS}`)).length > 0) return true;
  // A member of outputs() has the marker of the whole output beside it. That says nothing about a
  // partition, which another load may write, or about a directory that is newer than the marker.
  const [origin, path] = splitOrigin(glob);
  if (posix.basename(path).includes('=') || isPattern(path)) return false;
  const marker = await finder.status(origin + posix.join(path, '..', SUCCESS));
  const directory = await finder.status(glob);
  return marker !== null && (marker.modifiedMs ?? Infinity) >= (directory?.modifiedMs ?? 0);
}

/**
 * Returns true if one of these partitions, which have no data files, seems meant to be empty. A
 * hidden entry such as `_temporary` without `_SUCCESS` says that a writer has not finished.
 */
export async function hasEmptyPartition(
  locations: readonly string[],
  finder: InputFinder,
): Promise<boolean> {
  for (const location of locations) {
    const [origin, path] = splitOrigin(location);
    const entries = await finder.expand(`${origin}${escapeName(path)}/*`);
    const names = entries.map((entry) => posix.basename(entry));
    if (names.length === 0 || names.includes(SUCCESS)) return true;
  }
  return false;
}

/**
 * Warns of each input whose partitions the filters have all skipped, as they do if today's
 * partition is late. The `ownInputs` read the table that the run loads, which is expected to lack
 * the new partition.
 */
export function skippedInputWarnings(
  { files, skipped = [], tables = [] }: ResolvedInputs,
  ownInputs: readonly string[] = [],
): Warning[] {
  const skipping = [...skipped, ...tables.filter((scan) => scan.skipsAllPartitions)];
  const acceptsEmptyPartition = (input: string): boolean =>
    skipped.some((each) => each.input === input && each.acceptsEmptyPartition) ||
    tables.some((scan) => scan.input === input && (scan.partitions?.read ?? 0) > 0);
  return [...new Set(skipping.map(({ input }) => input))]
    .filter((input) => files.get(input)?.length === 0 && !ownInputs.includes(input))
    .map((input) =>
      createWarning(
        acceptsEmptyPartition(input) ? 'LISPING_W_INPUT_SKIPPED.empty' : 'LISPING_W_INPUT_SKIPPED',
        `The input "${input}" has no partition with files that the filters accept, so it gives no rows`,
      ),
    );
}
