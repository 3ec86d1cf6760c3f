// Resolves the paths of a run's inputs and side files to lists of files, each with its size and
// version.
//
// For example, with `--input sales=data` and a filter that keeps only day 2, the input `sales` gets
// the files in `data/day=2`, and `data/day=1` is recorded as skipped. If `data` is a lake table
// (Delta Lake or Iceberg), the files come from its metadata, and not from a listing.
import { accessSync, constants } from 'node:fs';
import { resolve } from 'node:path';
import {
  assert,
  checkSideFileName,
  compareStrings,
  errorCode,
  isUrl,
  sideFileError,
  splitPathList,
  type InputOutline,
  type InputDirectory,
  type MissingPartition,
  type ProgramOutline,
  type SkipObstacle,
  type Warning,
} from '@lisping/core';
import {
  contains,
  escapeLiteralPaths,
  escapeName,
  fileAt,
  findConsistently,
  isDesktopFile,
  isVisibleOrUpload,
  isTableName,
  requestAll,
  StrayFiles,
  toAbsolute,
  unescapeName,
  asLocation,
  type Depth,
  type FileRef,
  type FileSystems,
  type InputFinder,
  type Location,
  type PartitionSkipper,
  type RunInput,
} from '@lisping/storage/io';
import { otherTimeZone } from '@lisping/runtime/host';
import { bindInputs } from './bind-inputs.ts';
import type { InputRequest, InputSource } from './input-request.ts';
import { compressedCopyWarnings, outputWarnings, withoutDuplicates } from './input-warnings.ts';
import { emptyPathWarnings, findEmptyFiles, listInputsWithoutBytes } from './missing-input.ts';
import { findMixedInput, mixedInputWarnings, type MixedInput } from './mixed-input.ts';
import { NewTables, type NewTable } from './new-tables.ts';
import type { Program } from '../program.ts';
import type { RunSettings } from '../settings.ts';
import { findUnskipped, type SkippedPartitions } from './skipped-partitions.ts';
import { TableInputs, type TableScan } from './table-inputs.ts';

export interface ResolvedInputs {
  /** The paths and files that each input of the program is bound to, by its name. */
  readonly bound: ReadonlyMap<string, readonly InputSource[]>;
  /** The files of each input. The only input of a job has the name ''. */
  readonly files: ReadonlyMap<string, readonly FileRef[]>;
  readonly sideFiles: Readonly<Record<string, FileRef>>;
  /** The skipped partitions of each input that has any. */
  readonly skipped?: readonly SkippedPartitions[];
  /** Why the filters of an input have skipped no partition, by the name of the input. */
  readonly obstacles?: ReadonlyMap<string, SkipObstacle>;
  /** What each input reads of Delta Lake, Iceberg and Hive tables. */
  readonly tables?: readonly TableScan[];
  /**
   * The input paths that are read as empty, because they name an output that this run will create.
   */
  readonly newTables?: readonly NewTable[];
  /** The days and times that an input lacks, and that its filters ask for, by its name. */
  readonly missing?: ReadonlyMap<string, readonly MissingPartition[]>;
  /**
   * The inputs that have only files of 0 bytes, and no `_SUCCESS`, as after an export that has
   * failed. A stream counts as such a file until it has been stored.
   */
  readonly withoutBytes?: readonly string[];
  /** The result of `findEmptyFiles`, for each input whose format always has bytes. */
  readonly emptyFiles?: ReadonlyMap<string, readonly FileRef[]>;
  /** The inputs with a missing path. See `OutputKind.duplicate`. */
  readonly archived?: readonly string[];
  /** Present if the only input is a directory that seems to hold other tables too. */
  readonly mixed?: MixedInput | undefined;
  readonly warnings?: readonly Warning[];
  /** The inputs in the form that the committer needs to protect a table that the run reads. */
  readonly asRunInput?: RunInput;
}

/** The inputs of a run, apart from its side files. */
interface FoundInputs extends Required<
  Omit<
    ResolvedInputs,
    'sideFiles' | 'mixed' | 'missing' | 'withoutBytes' | 'emptyFiles' | 'warnings' | 'asRunInput'
  >
> {
  /** What the search has found, by the name of the input. */
  readonly byInput: ReadonlyMap<string, FoundInput>;
  /**
   * The locations of the input paths and patterns, including the paths of tables that do not exist
   * yet.
   */
  readonly paths: readonly string[];
}

/** What the search has found for one input of a program. */
interface FoundInput {
  readonly files: FileRef[];
  readonly tables: readonly TableScan[];
  readonly warnings: readonly Warning[];
  /** The locations of the paths and patterns that are not tables. */
  readonly globs: readonly string[];
  readonly skipped?: SkippedPartitions;
  /** Why the input's filters have skipped no partition. */
  readonly obstacle?: SkipObstacle | undefined;
  /** All partitions that have arrived, if the input has filters. */
  readonly arrived?: readonly InputDirectory[];
  /** The paths of the directories that the filters reject, and that the plan reads nevertheless. */
  readonly unwanted?: readonly string[];
}

/** A program whose inputs can be found. Without `filterPartitions`, nothing is skipped. */
export interface InputProgram
  extends ProgramOutline, Partial<Pick<Program, 'findMissingPartitions'>> {
  readonly filterPartitions?: Program['filterPartitions'] | undefined;
}

/**
 * Prepares a program whose tasks run on other machines. To skip partitions, the driver calls the
 * program's filters in this process. If the tasks have another time zone, a filter on dates could
 * reject a partition here that it would accept there. In that case the returned program skips
 * nothing.
 */
export function withFiltersOfTasks(program: InputProgram, { env }: RunSettings): InputProgram {
  const isOtherZone = otherTimeZone(env['TZ'] ?? 'UTC') !== null;
  return isOtherZone ? { ...program, filterPartitions: undefined } : program;
}

/**
 * Finds the input files and side files of a run, and records their versions. It skips the
 * partitions that the program's filters reject, unless `filterPartitions` is absent.
 *
 * @throws `LISPING_E_USAGE` if the paths do not fit the program's inputs, `LISPING_E_SIDE_FILE`, or
 * the errors of `findConsistently`.
 */
export async function resolveInputs(
  program: InputProgram,
  request: InputRequest,
  fileSystems: FileSystems,
): Promise<ResolvedInputs> {
  const { locate = (path) => path } = request;
  const search = new InputSearch(request, fileSystems);
  const { bound, files, skipped, obstacles, tables, newTables, archived, paths, byInput } =
    await search.run(program);
  const sideFiles: Record<string, FileRef> = {};
  const named = Object.entries(request.settings.files).sort(([a], [b]) => compareStrings(a, b));
  for (const [name, path] of named)
    sideFiles[name] = await findSideFile(
      fileSystems,
      name,
      path,
      isUrl(path) ? locate(path) : toAbsolute(path),
    );
  const read = allFilesOf({ bound, files, sideFiles });
  if (request.command !== 'explain') await assertClosed(fileSystems, read, tables);
  return {
    bound,
    files,
    mixed: findMixedInput(files, request),
    sideFiles,
    skipped,
    obstacles,
    tables,
    newTables,
    archived,
    missing: await findMissing(byInput, program),
    withoutBytes: await listInputsWithoutBytes(files, fileSystems),
    emptyFiles: await listEmptyFiles(byInput, program, fileSystems),
    warnings: await listInputWarnings(byInput, program, request),
    asRunInput: {
      paths,
      newTables: newTables.map(({ location }) => location),
      files: read,
      skipped: skipped.flatMap(({ locations }) => locations),
      parsed: new Set(
        parsedInputsOf(program)
          .flatMap((name) => files.get(name) ?? [])
          .map(({ location }) => location),
      ),
      async findAgain(which) {
        const again = await search.run(
          which === 'all' ? { ...program, filterPartitions: undefined } : program,
        );
        return [...again.files.values()].flat();
      },
    },
  };
}

/**
 * Refuses a file that is still being written, whose size could end within a row. A lake table
 * commits only closed files, which saves a request for each.
 */
async function assertClosed(
  fileSystems: FileSystems,
  files: readonly FileRef[],
  scans: readonly TableScan[],
): Promise<void> {
  const committed = new Set(
    scans
      .flatMap((scan) => (scan.table.kind === 'Hive' ? [] : scan.files))
      .map((file) => file.location),
  );
  const others = files.filter(
    (file) => isUrl(file.location) && !committed.has(file.location) && !hasFooter(file),
  );
  await requestAll(others, (file) => fileSystems.assertClosed(file));
}

/**
 * Returns true for a Parquet file that needs no such request, since its reader fails without the
 * footer. An open one usually has only whole blocks, and is checked to give a clearer error.
 */
function hasFooter({ location, size, blockSize }: FileRef): boolean {
  return location.endsWith('.parquet') && size % (blockSize ?? Infinity) > 0;
}

async function listEmptyFiles(
  byInput: FoundInputs['byInput'],
  { passes }: InputProgram,
  fileSystems: FileSystems,
): Promise<Map<string, FileRef[]>> {
  const empty = new Map<string, FileRef[]>();
  for (const [name, { files, unwanted = [] }] of byInput) {
    if (!listReaders(passes, name).some(({ alwaysHasBytes }) => alwaysHasBytes)) continue;
    const found = await findEmptyFiles(files, fileSystems);
    empty.set(
      name,
      found.filter(({ path }) => !unwanted.some((each) => path.startsWith(each))),
    );
  }
  return empty;
}

async function findMissing(
  byInput: FoundInputs['byInput'],
  { findMissingPartitions }: InputProgram,
): Promise<Map<string, readonly MissingPartition[]>> {
  const missing = new Map<string, readonly MissingPartition[]>();
  for (const [input, { arrived: directories = [] }] of byInput) {
    if (findMissingPartitions !== undefined && directories.length > 0)
      missing.set(input, await findMissingPartitions({ input, directories }));
  }
  return missing;
}

/** Lists the warnings about all inputs, each with the name of its input. */
async function listInputWarnings(
  byInput: FoundInputs['byInput'],
  { passes }: InputProgram,
  request: InputRequest,
): Promise<Warning[]> {
  const filesByInput = new Map(Array.from(byInput, ([name, { files }]) => [name, files]));
  const all = new Map<string, Warning>();
  for (const [input, { files, tables, globs, warnings }] of byInput) {
    const depth = chooseDepth(listReaders(passes, input), request);
    for (const warning of [
      ...warnings,
      ...tables.flatMap((scan) => scan.warnings),
      ...compressedCopyWarnings(files),
      ...mixedInputWarnings(filesByInput, request),
      ...(await outputWarnings({ globs, depth, files }, passes, request)),
    ]) {
      // Two inputs may read the same table. Its stop is kept for both, since each must allow it.
      const key = JSON.stringify([warning.message, warning.severity === 'stop' && input]);
      all.set(key, input === '' ? warning : { ...warning, input });
    }
  }
  return [...all.values()];
}

/** Lists the places where the passes read an input. */
function listReaders(passes: InputProgram['passes'], name: string): InputOutline[] {
  return passes.flatMap(({ inputs }) => inputs.filter(({ origin }) => origin?.input === name));
}

function chooseDepth(readers: readonly InputOutline[], { settings }: InputRequest): Depth {
  if (settings.recursive) return 'all';
  return readers.some((reader) => reader.hasPartitions) ? 'partitions' : 'top';
}

/** Lists the inputs whose text the program reads as columns. */
function parsedInputsOf({ passes }: InputProgram): string[] {
  const inputs = passes.flatMap((pass) => pass.inputs).filter(({ parsesColumns }) => parsesColumns);
  return [...new Set(inputs.flatMap(({ origin }) => origin?.input ?? []))];
}

/** Binds the paths of a request to the inputs of a program, and expands them. */
class InputSearch {
  readonly #request: InputRequest;
  readonly #fileSystems: FileSystems;
  readonly #locate: (path: string) => string;
  /** The file created for each in-memory source, so that a repeated search finds the same file. */
  readonly #inMemory = new Map<InputSource, FileRef>();
  readonly #tables: TableInputs;

  constructor(request: InputRequest, fileSystems: FileSystems) {
    this.#request = request;
    this.#fileSystems = fileSystems;
    this.#locate = request.locate ?? ((path) => path);
    this.#tables = new TableInputs(fileSystems, {
      ...request.outputTarget?.tableVersions,
      ...request.tableVersions,
    });
  }

  run(program: InputProgram): Promise<FoundInputs> {
    this.#tables.forgetPartitions();
    return findConsistently(this.#fileSystems, this.#request, (finder) =>
      this.#findAll(program, finder),
    );
  }

  async #findAll(program: InputProgram, finder: InputFinder): Promise<FoundInputs> {
    const newTables = new NewTables(program.passes, this.#request, finder);
    const given = await bindInputs(program, this.#request, {
      expand: async (glob) =>
        (await finder.expand(this.#locate(glob))).filter(
          (path) => isVisibleOrUpload(path) && !isDesktopFile(path),
        ),
      toGlobs: (input) => this.#toGlobs(input, finder),
      isNewTable: (path) => newTables.includes(path),
    });
    const bound = new Map<string, InputSource[]>();
    const files = new Map<string, FileRef[]>();
    const skipped: SkippedPartitions[] = [];
    const obstacles = new Map<string, SkipObstacle>();
    const tables: TableScan[] = [];
    const byInput = new Map<string, FoundInput>();
    const archived: string[] = [];
    for (const [name, all] of given) {
      const sources = await withoutNewTables(name, all, newTables);
      bound.set(name, sources);
      const found = await this.#findInput(name, sources, program, finder, newTables).catch(
        (error: unknown): FoundInput => {
          const isMissing = errorCode(error) === 'LISPING_E_INPUT_MISSING';
          if (!isMissing || !this.#request.outputTarget?.duplicate) throw error;
          archived.push(name);
          return { files: [], tables: [], warnings: [], globs: [] };
        },
      );
      files.set(name, found.files);
      tables.push(...found.tables);
      byInput.set(name, found);
      if (found.skipped !== undefined) skipped.push(found.skipped);
      if (found.obstacle !== undefined) obstacles.set(name, found.obstacle);
    }
    const paths = this.#listPaths([...given.values()].flat(), tables);
    return {
      bound,
      files,
      skipped,
      obstacles,
      tables,
      newTables: newTables.removed,
      archived,
      byInput,
      paths,
    };
  }

  async #findInput(
    name: string,
    sources: readonly InputSource[],
    { passes, filterPartitions }: InputProgram,
    finder: InputFinder,
    newTables: NewTables,
  ): Promise<FoundInput> {
    const readers = listReaders(passes, name);
    await finder.prefetch(this.#locationsOf(sources));
    const outline = readers.find(({ partitionFilter }) => partitionFilter)?.partitionFilter;
    const filter = filterPartitions && outline && { ...outline, input: name, filterPartitions };

    const strays = new StrayFiles();
    const scans = new Map<string, TableScan>();
    const scanTable = async (location: string): Promise<readonly FileRef[] | null> => {
      const scan = await this.#tables.scan(finder, location, { name, readers, filter });
      finder.takeTableStrays().forEach(strays.add);
      if (scan !== null) scans.set(location, scan);
      return scan?.files ?? null;
    };
    const emptyPaths = new Set<string>();
    const globs = new Set<string>();
    const findPlain = (glob: string, skipper?: PartitionSkipper): Promise<FileRef[]> => {
      globs.add(glob);
      return finder.find(glob, {
        depth: chooseDepth(readers, this.#request),
        skipper,
        onStray: strays.add,
        onEmpty: (path) => emptyPaths.add(path),
        mayBeMissing: async (path) => (await newTables.removeFrom(name, asLocation(path))) === null,
      });
    };
    const find = (skipper?: PartitionSkipper): Promise<FileRef[]> =>
      this.#findFiles(sources, (list) =>
        findInList(list, scanTable, (glob) => findPlain(glob, skipper)),
      );
    const duplicates: Warning[] = [];
    const withoutCopies = (found: readonly FileRef[]): FileRef[] =>
      withoutDuplicates(found, this.#fileSystems, duplicates);
    const describe = async (files: FileRef[]): Promise<FoundInput> => ({
      files,
      tables: [...scans.values()],
      globs: [...globs],
      warnings: [
        ...strays.listWarnings(),
        ...(await emptyPathWarnings([...emptyPaths], finder, this.#request)),
        ...duplicates,
      ],
    });

    if (filter === undefined) return await describe(withoutCopies(await find()));
    const { unskipped, partitions, obstacle, arrived, unwanted } = await findUnskipped(filter, {
      find,
      withoutCopies,
      finder,
    });
    const found = {
      ...(await describe(unskipped)),
      unwanted,
      arrived: [...arrived, ...scans.values().flatMap(({ judged }) => judged)],
    };
    const inTables = found.tables.flatMap((scan) => scan.partitions?.skipped ?? []);
    const locations = [...partitions.locations, ...inTables];
    if (locations.length === 0) return { ...found, obstacle };
    return { ...found, skipped: { ...partitions, locations } };
  }

  /**
   * A Hive table counts with its directory, since a run may also write that as a plain directory.
   */
  #listPaths(sources: readonly InputSource[], tables: readonly TableScan[]): string[] {
    const paths = this.#locationsOf(sources)
      .flatMap(splitPathList)
      .filter((path) => !isTableName(path));
    const roots = tables.flatMap(({ table }) => (table.kind === 'Hive' ? [table.root] : []));
    return [...paths.map(unescapeName), ...roots];
  }

  /**
   * Escapes the literal paths in an input. The output counts as one before it exists, since the run
   * may read it as empty.
   */
  #toGlobs(input: Location, finder: InputFinder): Promise<Location> {
    const { output, outputLocation = output } = this.#request;
    return escapeLiteralPaths(input, {
      expand: (glob) => finder.expand(this.#locate(glob)),
      exists: async (path) => {
        // `locate` takes a list, and would split the path at a comma.
        const location = unescapeName(this.#locate(escapeName(path)));
        const leadsToOutput = outputLocation !== undefined && contains(location, outputLocation);
        return leadsToOutput || (await finder.exists(location));
      },
    });
  }

  async #findFiles(
    sources: readonly InputSource[],
    find: (list: string) => Promise<FileRef[]>,
  ): Promise<FileRef[]> {
    const found: FileRef[][] = [];
    for (const source of sources)
      found.push(
        typeof source === 'string' ? await find(this.#locate(source)) : [this.#fileOf(source)],
      );
    return found.flat();
  }

  #fileOf(source: Exclude<InputSource, string>): FileRef {
    if (!('bytes' in source)) return source;
    return this.#inMemory.getOrInsertComputed(source, () =>
      this.#fileSystems.memory.add(source.path, source.bytes),
    );
  }

  #locationsOf(sources: readonly InputSource[]): string[] {
    return sources.filter((source) => typeof source === 'string').map(this.#locate);
  }
}

/** Finds the files of a comma-separated list of paths, each of which may be a lake table. */
async function findInList(
  list: string,
  scanTable: (location: string) => Promise<readonly FileRef[] | null>,
  findPlain: (glob: string) => Promise<FileRef[]>,
): Promise<FileRef[]> {
  const found: (readonly FileRef[])[] = [];
  for (const glob of splitPathList(list))
    found.push((await scanTable(glob)) ?? (await findPlain(glob)));
  return found.flat();
}

async function withoutNewTables(
  input: string,
  sources: readonly InputSource[],
  newTables: NewTables,
): Promise<InputSource[]> {
  const existing: InputSource[] = [];
  for (const source of sources) {
    const left = typeof source === 'string' ? await newTables.removeFrom(input, source) : source;
    if (left !== null) existing.push(left);
  }
  return existing;
}

/** Returns true if the program's filters have kept a run from reading some files. */
export function hasSkipped({ skipped = [], tables = [] }: ResolvedInputs): boolean {
  return skipped.length > 0 || tables.some(({ skippedFiles }) => skippedFiles > 0);
}

/**
 * Returns the files that a pass reads of an input. With `onlyChanged`, these are the files that
 * `--update` rewrites.
 */
export function inputFilesOf(
  { input, onlyChanged }: { readonly input: string; readonly onlyChanged?: boolean },
  { inputs, output }: ReadRequest,
): readonly FileRef[] {
  const files = inputs.files.get(input) ?? [];
  if (onlyChanged !== true) return files;
  assert(output?.changedFiles !== undefined, 'only an update searches its table');
  return files.filter(output.changedFiles.includes);
}

/** What decides the files that the passes of a run read. */
export interface ReadRequest {
  readonly inputs: Pick<ResolvedInputs, 'files'>;
  readonly output?:
    { readonly changedFiles?: { readonly includes: (file: FileRef) => boolean } } | undefined;
}

/** Returns the input files, and then the side files. */
export function allFilesOf({ files, sideFiles }: ResolvedInputs): FileRef[] {
  return [...[...files.values()].flat(), ...Object.values(sideFiles)];
}

/**
 * Resolves a side file, and checks that it is a regular file. `location` is a literal path, and not
 * a glob.
 */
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
