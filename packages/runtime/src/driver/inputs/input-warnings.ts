// Warns of inputs that may hold other files than the user expects.
import { posix } from 'node:path';
import { compressionOf, createWarning, isUrl, type PassOutline, type Warning } from '@lisping/core';
import {
  childOf,
  contains,
  createRelativizer,
  isTableName,
  listAlternatives,
  LocationResolver,
  splitOrigin,
  tableOf,
  toAbsolute,
  unescapeName,
  wouldRead,
  type Depth,
  type FileRef,
  type FileSystems,
} from '@lisping/storage/io';
import type { InputRequest } from './input-request.ts';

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

/**
 * Warns of files whose names differ only in a suffix of compression, as after `gzip -k a.csv`. The
 * files of a table are exempt, since Hive names those of two inserts `000000_0` and `000000_0.gz`.
 */
export function compressedCopyWarnings(files: readonly FileRef[]): Warning[] {
  const byPlainName = new Map<string, FileRef>();
  const messages: string[] = [];
  for (const file of files) {
    const { location, path, size, base } = file;
    if (base?.table !== undefined || size === 0) continue;
    const name = compressionOf(path) === null ? location : location.replace(/\.\w+$/, '');
    const other = byPlainName.get(name);
    if (other === undefined) byPlainName.set(name, file);
    else if (other.path !== path)
      messages.push(`The input has both ${other.path} and ${path}, which seem to be the same rows`);
  }
  if (messages.length === 0) return [];
  const warning = createWarning('LISPING_W_DUPLICATE_INPUT.copy', messages[0]!);
  return [{ ...warning, count: messages.length }];
}

/** The paths of one input that are not tables, and what they have led to. */
export interface PlainInput {
  /** The locations of the paths and patterns. */
  readonly globs: readonly string[];
  readonly depth: Depth;
  readonly files: readonly FileRef[];
}

/**
 * Warns if a path of an input reads files of the output, or would once they exist. A program may
 * read the table that it writes, to merge new rows into it, if a path names that table.
 */
export async function outputWarnings(
  { globs, depth, files }: PlainInput,
  passes: readonly PassOutline[],
  { output, outputLocation = output }: InputRequest,
): Promise<Warning[]> {
  if (outputLocation === undefined || isTableName(outputLocation)) return [];
  const resolver = new LocationResolver();
  const namesOutput = createOutputTest(outputLocation, resolver);
  const others = globs.filter((glob) => !namesOutput(glob));
  if (others.length === 0) return [];
  const byDirectory = new Map(files.map(({ location }) => [posix.dirname(location), location]));
  // An earlier run may have given its files other names than the examples have.
  const earlier = byDirectory.entries().find(([each]) => contains(outputLocation, each, resolver));
  const parts = listExampleParts(passes, files[0]).map((path) => childOf(outputLocation, path));
  for (const glob of others) {
    for (const part of earlier ? [earlier[1], ...parts] : parts) {
      if (!(await wouldRead(glob, part, depth, resolver))) continue;
      const message = `The output ${output} is inside the input ${unescapeName(glob)}, so its rows would be read as input`;
      return [createWarning('LISPING_W_OUTPUT_IN_INPUT', message)];
    }
  }
  return [];
}

/** Returns a test for a path in the output, or for partitions or all of the table around it. */
function createOutputTest(output: string, resolver: LocationResolver): (glob: string) => boolean {
  const relativize = createRelativizer(tableOf(output).table);
  return (glob) => {
    const [origin, pattern] = splitOrigin(glob);
    return [...new Set([pattern, ...listAlternatives(pattern)])].some((each) => {
      const location = origin + unescapeName(each);
      const inTable = relativize(location);
      const namesTable = inTable === '' || inTable?.split('/')[0]?.includes('=') === true;
      return namesTable || contains(output, location, resolver);
    });
  };
}

/**
 * Returns a path that each output of the program could write. Its partitions are those of `input`
 * where that file has the column, so that a pattern such as `day=2026-*` matches them.
 */
function listExampleParts(passes: readonly PassOutline[], input: FileRef | undefined): string[] {
  const inputNames = input?.path.split('/') ?? [];
  return passes.flatMap(({ destination, partitionBy = [], fileFormat }) => {
    if (destination.kind !== 'output') return [];
    const partitions = partitionBy.map(
      ({ name }) => inputNames.find((each) => each.startsWith(`${name}=`)) ?? `${name}=0`,
    );
    const part = `part-00000${fileFormat.kind === 'binary' ? fileFormat.suffix : ''}`;
    return [posix.join(destination.directory, ...partitions, part)];
  });
}
