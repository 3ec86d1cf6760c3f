// Warns of inputs that may hold other files than the user expects.
import { createWarning, isLispingError, isUrl, splitPathList, type Warning } from '@lisping/core';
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
 * Removes the duplicates of a file that symbolic links reach by several paths. It keeps the path
 * without links, or else the first. A path that is given twice is read twice, as on Hadoop. Both
 * cases add to `warnings`.
 */
export function withoutLinkedCopies(
  files: readonly FileRef[],
  { memory }: FileSystems,
  warnings: Warning[],
): FileRef[] {
  const absolute = ({ location }: FileRef): string => toAbsolute(location);
  const resolver = new LocationResolver();
  const identify = (file: FileRef, at: number): string | number => {
    if (memory.holds(file)) return at;
    const resolved = isUrl(file.location) ? file.location : resolver.resolve(file.location);
    // Two partitions of a Hive table may have one directory, and each has its rows.
    return file.base?.table ? JSON.stringify([resolved, file.base.table.constants]) : resolved;
  };
  const identities = files.map(identify);
  const chosen = new Map<string | number, FileRef>();
  for (const [at, file] of files.entries())
    if (!chosen.has(identities[at]!) || identities[at] === absolute(file))
      chosen.set(identities[at]!, file);
  const messages: string[] = [];
  const kept = files.filter((file, at) => {
    const other = chosen.get(identities[at]!)!;
    if (other === file) return true;
    const isSamePath = absolute(other) === absolute(file);
    messages.push(
      isSamePath
        ? `The input names ${file.path} more than once, so it was read each time`
        : `Skipped ${file.path}, which is the same file as ${other.path}`,
    );
    return isSamePath;
  });
  if (messages.length > 0)
    warnings.push({
      ...createWarning('LISPING_W_DUPLICATE_INPUT', messages[0]!),
      count: messages.length,
    });
  return kept;
}

/**
 * Starts the hint of a failed job with the warning about a desktop's file. A failed run shows no
 * warnings.
 */
export function withDesktopFileHint(error: unknown, warnings: readonly Warning[]): unknown {
  const warning = warnings.find(({ code }) => code === 'LISPING_W_DESKTOP_FILE');
  if (warning === undefined || !isLispingError(error)) return error;
  return error.replacing({
    hint: `${warning.message}. ${warning.hint} If the error remains: ${error.hint}`,
  });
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
