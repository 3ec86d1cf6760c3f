// Warns of inputs that may hold other files than the user expects.
import { createWarning, isUrl, splitPathList, type Warning } from '@lisping/core';
import {
  contains,
  LocationResolver,
  reachesOutput,
  toAbsolute,
  unescapeName,
  type FileRef,
  type FileSystems,
} from '@lisping/io';
import { type InputRequest, type InputSource } from './input-request.ts';

/**
 * Removes the duplicates of a file that an input reaches several times, through symbolic links or
 * through paths that overlap. It keeps the path without links, or else the first, and adds a note
 * to `warnings`.
 */
export function withoutDuplicates(
  files: readonly FileRef[],
  { memory }: FileSystems,
  warnings: Warning[],
): FileRef[] {
  const absolute = ({ location }: FileRef): string => toAbsolute(location);
  const resolver = new LocationResolver();
  const identify = (file: FileRef, at: number): string | number => {
    if (memory.holds(file)) return at;
    const resolved = isUrl(file.location) ? file.location : resolver.resolve(file.location);
    const table = file.base?.table;
    // Two partitions of a Hive table may have one directory, and two versions of a lake table may
    // delete different rows of one file. Each of them has its own rows.
    return table ? JSON.stringify([resolved, table.constants, table.deletedRows]) : resolved;
  };
  const identities = files.map(identify);
  const chosen = new Map<string | number, number>();
  const hasNoLink = (at: number): boolean => identities[at] === absolute(files[at]!);
  for (const [at, identity] of identities.entries()) {
    const earlier = chosen.get(identity);
    if (earlier === undefined || (hasNoLink(at) && !hasNoLink(earlier))) chosen.set(identity, at);
  }
  const messages: string[] = [];
  const kept = files.filter((file, at) => {
    const chosenAt = chosen.get(identities[at]!)!;
    if (chosenAt === at) return true;
    const other = files[chosenAt]!;
    messages.push(
      absolute(other) === absolute(file)
        ? `The input names ${file.path} more than once, and it was read once`
        : `Skipped ${file.path}, which is the same file as ${other.path}`,
    );
    return false;
  });
  if (messages.length > 0)
    warnings.push({
      ...createWarning('LISPING_W_DUPLICATE_INPUT', messages[0]!),
      count: messages.length,
    });
  return kept;
}

/** Warns if the output is inside an input. */
export async function outputWarnings(
  bound: ReadonlyMap<string, readonly InputSource[]>,
  { output, outputLocation, locate = (path) => path }: InputRequest,
): Promise<Warning[]> {
  if (output === undefined) return [];
  const lists = [...bound.values()].flat().filter((source) => typeof source === 'string');
  for (const path of lists.flatMap(splitPathList)) {
    const target = outputLocation ?? output;
    // A program may read the table that it writes, to merge new rows into it.
    if (contains(target, unescapeName(locate(path)))) continue;
    if (!(await reachesOutput(locate(path), target))) continue;
    const message = `Output ${output} is inside the input ${unescapeName(path)}, so later jobs on that input will read it too`;
    return [createWarning('LISPING_W_OUTPUT_IN_INPUT', message)];
  }
  return [];
}
