// Resolves the paths of a run's inputs and side files to versions of files.
import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import {
  checkSideFileName,
  compareStrings,
  errorCode,
  isUrl,
  sideFileError,
  type Warning,
} from '@lisping/core';
import {
  fileAt,
  InputFinder,
  isHidden,
  type FileRef,
  type FileSystems,
  type PartitionSkipper,
} from '@lisping/io';
import { bindInputs } from './bind-inputs.ts';
import type { InputRequest, InputSource } from './input-request.ts';
import { mixedInputWarnings, outputWarnings, withoutLinkedCopies } from './input-warnings.ts';
import type { Program } from './program.ts';
import { findUnskipped, type SkippedPartitions } from './skipped-partitions.ts';

export interface ResolvedInputs {
  /** The paths and files that each input of the program is bound to, by its name. */
  readonly bound: ReadonlyMap<string, readonly InputSource[]>;
  /** The files of each input. The only input of a job has the name ''. */
  readonly files: ReadonlyMap<string, readonly FileRef[]>;
  readonly sideFiles: Readonly<Record<string, FileRef>>;
  /** One for each input of which the program's filters reject some directories. */
  readonly skipped?: readonly SkippedPartitions[];
  readonly warnings?: readonly Warning[];
}

/**
 * Finds the input files and side files of a run, and notes their versions. It skips the partitions that
 * the program's filters reject, unless `filterPartitions` is absent.
 *
 * @throws `LISPING_E_USAGE` if the paths do not fit the program's inputs, `LISPING_E_SIDE_FILE`, or
 * the errors of `InputFinder`.
 */
export async function resolveInputs(
  { passes, filterPartitions }: Pick<Program, 'passes'> & Partial<Program>,
  request: InputRequest,
  fileSystems: FileSystems,
): Promise<ResolvedInputs> {
  const { recursive, locate = (path) => path } = request;
  const finder = new InputFinder(fileSystems, request.onNotice);
  const bound = await bindInputs(passes, request, async (glob) =>
    (await finder.findPaths(locate(glob))).filter((path) => !isHidden(path)),
  );
  const warnings: Warning[] = [];
  const files = new Map<string, FileRef[]>();
  const skipped: SkippedPartitions[] = [];
  for (const [name, paths] of bound) {
    const readers = passes.flatMap(({ inputs }) =>
      inputs.filter(({ origin }) => origin?.input === name),
    );
    const depth =
      recursive === true || (readers.some(({ hasPartitions }) => hasPartitions) && 'partitions');
    const sources = paths.map((path) =>
      typeof path !== 'string' && 'bytes' in path
        ? fileSystems.memory.add(path.path, path.bytes)
        : path,
    );
    await finder.prefetch(sources.filter((source) => typeof source === 'string').map(locate));
    const find = async (skipper?: PartitionSkipper): Promise<FileRef[]> => {
      const found: FileRef[][] = [];
      for (const source of sources) {
        if (typeof source !== 'string') found.push([source]);
        else found.push(await finder.find(locate(source), { recursive: depth, skipper }));
      }
      return found.flat();
    };
    const withoutCopies = (found: readonly FileRef[]): FileRef[] =>
      withoutLinkedCopies(found, fileSystems, warnings);
    if (filterPartitions && readers.some(({ hasPartitionFilter }) => hasPartitionFilter)) {
      const { unskipped, partitions } = await findUnskipped(name, {
        filterPartitions,
        find,
        withoutCopies,
      });
      files.set(name, unskipped);
      if (partitions.locations.length > 0) skipped.push(partitions);
    } else files.set(name, withoutCopies(await find()));
  }
  await finder.assertReadable();
  const sideFiles: Record<string, FileRef> = {};
  const named = Object.entries(request.files ?? {}).sort(([a], [b]) => compareStrings(a, b));
  for (const [name, path] of named)
    sideFiles[name] = await findSideFile(
      fileSystems,
      name,
      path,
      isUrl(path) ? locate(path) : resolve(path),
    );
  warnings.push(...mixedInputWarnings(files, request), ...(await outputWarnings(bound, request)));
  return { bound, files, sideFiles, skipped, warnings };
}

/** Returns the input files, and then the side files. */
export function allFilesOf({ files, sideFiles }: ResolvedInputs): FileRef[] {
  return [...[...files.values()].flat(), ...Object.values(sideFiles)];
}

/** `location` is literal, and not a glob. */
async function findSideFile(
  fileSystems: FileSystems,
  name: string,
  given: string,
  location: string,
): Promise<FileRef> {
  checkSideFileName(name);
  try {
    if (!isUrl(location)) accessSync(location, constants.R_OK);
  } catch (error) {
    const code = errorCode(error);
    throw sideFileError(
      name,
      given,
      code === 'ENOENT' ? 'does not exist on this machine' : `cannot be read (${code})`,
    );
  }
  const status = await fileSystems.status(location);
  if (status?.kind === 'file') return fileAt(location, status);
  throw sideFileError(name, given, status === null ? 'does not exist' : 'is not a regular file');
}

/** Returns the paths that `context.file()` gives for side files on the local disk. */
export function pathsOf(sideFiles: Readonly<Record<string, FileRef>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(sideFiles).map(([name, { location }]) => [name, resolve(location)]),
  );
}
