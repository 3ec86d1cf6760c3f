// Finds the files of an input, without the `column=value` directories that the program's filters
// reject. For example, with `filter((row) => row.year === 2026)`, the directory `sales/year=2025`
// is skipped without being listed.
import { posix } from 'node:path';
import {
  isUrl,
  type InputDirectory,
  type PartitionVerdict,
  type SkipObstacle,
} from '@lisping/core';
import {
  prefixesOf,
  requestAll,
  resolveLinks,
  toAbsolute,
  type FileRef,
  type InputFinder,
  type PartitionSkipper,
} from '@lisping/storage/io';
import type { FileFilter } from '@lisping/storage/tables';
import type { Program } from '../program.ts';
import { isEmptyPartition } from './complete-directories.ts';

/** The partition directories that were skipped while listing one input. */
export interface SkippedPartitions {
  /** The name of the input. */
  readonly input: string;
  readonly locations: readonly string[];
  /**
   * The parameters that the program and its filters have read. They count as used even if no task
   * reads them.
   */
  readonly parametersRead: readonly string[];
  /** True if the input has an empty partition that the filters accept. */
  readonly acceptsEmptyPartition: boolean;
}

/** The filters of one input. They run in the thread that has evaluated the job file. */
export interface InputFilter extends Pick<Program, 'filterPartitions'> {
  readonly input: string;
  /**
   * The columns for which the filters can be tested against a file's minimum and maximum values.
   */
  readonly comparedColumns: readonly string[];
  /** As in `PartitionFilter`. */
  readonly usesComputedConstants?: boolean;
}

/**
 * Asks the filters of an input which directories to skip, and records the parameters read and why a
 * directory was kept.
 */
export class InputJudge {
  readonly comparedColumns: readonly string[];
  /** The parameters that the program and its filters have read. */
  parametersRead: readonly string[] = [];
  /**
   * Why a directory was kept. A filter that could not decide is reported in preference to one that
   * has accepted it.
   */
  obstacle: SkipObstacle | undefined;
  /**
   * The paths of the directories that the filters accept, as opposed to not being able to decide.
   */
  readonly accepted: Set<string> = new Set();
  /** The directories that the filters reject. */
  readonly rejected: InputDirectory[] = [];
  /** The paths of the directories that the filters reject, and that the plan reads anyway. */
  readonly unwanted: string[] = [];
  /** All partitions that the filters were asked about. */
  readonly judged: InputDirectory[] = [];
  /** As in `FileFilter`. */
  ignoringPlan: FileFilter | undefined;
  /** True if a file was skipped by its ranges and a computed constant. */
  needsTask = false;
  readonly #filter: InputFilter;

  constructor(filter: InputFilter) {
    this.#filter = filter;
    this.comparedColumns = filter.comparedColumns;
  }

  /** Returns, for each directory, whether the filters reject all its rows. */
  async rejects(directories: readonly InputDirectory[]): Promise<boolean[]> {
    const verdicts = await this.#ask(directories);
    const { comparedColumns, usesComputedConstants = false } = this.#filter;
    for (const [at, directory] of directories.entries()) {
      const verdict = verdicts[at];
      if (verdict === 'skip' && directory.ranges) this.needsTask = usesComputedConstants;
      if (verdict !== 'skip' && verdict?.isRejected === true) {
        const rejects: FileFilter['rejects'] = async (items) =>
          (await this.#ask(items)).map((each) => each === 'skip' || each.isRejected === true);
        this.unwanted.push(directory.path);
        this.ignoringPlan ??= { comparedColumns, rejects };
      }
      // A file of a lake table has ranges, and its partition has been judged before.
      if (directory.ranges === undefined) this.judged.push(directory);
      if (verdict === 'skip') this.rejected.push(directory);
      else if (verdict?.cause === 'accepts') this.accepted.add(directory.path);
    }
    // Directories are listed from the top down. A filter on `day` cannot decide at `year=2026`, but
    // can at the level below. So the reason from a later call replaces the earlier one.
    const obstacles = verdicts.filter((verdict) => verdict !== 'skip');
    this.obstacle =
      obstacles.find(({ cause }) => cause !== 'accepts') ?? obstacles[0] ?? this.obstacle;
    return verdicts.map((verdict) => verdict === 'skip');
  }

  async #ask(directories: readonly InputDirectory[]): Promise<readonly PartitionVerdict[]> {
    const { filterPartitions, input } = this.#filter;
    const { verdicts, parametersRead } = await filterPartitions({ input, directories });
    this.parametersRead = parametersRead;
    return verdicts;
  }
}

interface Search {
  /** Lists the files under all paths of the input. */
  readonly find: (skipper?: PartitionSkipper) => Promise<FileRef[]>;
  /** Removes the duplicates of a file that symbolic links reach by several paths. */
  readonly withoutCopies: (files: readonly FileRef[]) => FileRef[];
  readonly finder: InputFinder;
}

/**
 * Lists the files of an input, and the partition directories that the program's filters have
 * skipped.
 */
export async function findUnskipped(
  filter: InputFilter,
  { find, withoutCopies, finder }: Search,
): Promise<{
  unskipped: FileRef[];
  partitions: SkippedPartitions;
  obstacle?: SkipObstacle | undefined;
  /** The directories that have arrived, whether they are read or not. */
  arrived: InputDirectory[];
  unwanted: readonly string[];
}> {
  const locations = new Set<string>();
  const kept = new Map<string, InputDirectory>();
  const judge = new InputJudge(filter);
  const found = await find({
    rejects: (directories) => judge.rejects(directories),
    onSkipped: (location) => void locations.add(location),
    onKept: (directory, location) => void kept.set(location, directory),
  });
  const filled = listDirectories(found);
  const empty = await selectEmptyPartitions(kept, filled, finder);
  const { parametersRead, obstacle, unwanted } = judge;
  const partitions = {
    input: filter.input,
    locations: [...locations],
    parametersRead,
    acceptsEmptyPartition: empty.some(({ path }) => judge.accepted.has(path)),
  };
  const arrived = [...filled, ...empty, ...judge.rejected];
  if (locations.size === 0 || !found.some(isBehindLink))
    return { unskipped: withoutCopies(found), partitions, obstacle, arrived, unwanted };
  // If `day=latest` is a link to `day=5`, its files belong to `day=5`, even if `day=5` is skipped.
  // So remove the duplicates from an unfiltered listing first, and then apply the filter.
  const wanted = new Set(found.map(({ location }) => location));
  const unskipped = withoutCopies(await find()).filter(({ location }) => wanted.has(location));
  return { unskipped, partitions, arrived, unwanted };
}

/** Lists the directories of the files that belong to no table. */
function listDirectories(files: readonly FileRef[]): InputDirectory[] {
  const plain = files.filter(({ base }) => base?.table === undefined);
  const directories = plain.map(({ path, base }) => ({ path: `${posix.dirname(path)}/`, base }));
  return [...new Map(directories.map((directory) => [directory.path, directory])).values()];
}

/** Returns those of the `kept` directories, by location, that have no files and need none. */
async function selectEmptyPartitions(
  kept: ReadonlyMap<string, InputDirectory>,
  filled: readonly InputDirectory[],
  finder: InputFinder,
): Promise<InputDirectory[]> {
  const withFiles = new Set(filled.flatMap(({ path }) => prefixesOf(path)));
  const others = [...kept].filter(([, { path }]) => !withFiles.has(path.slice(0, -1)));
  const areEmpty = await requestAll(others, ([location]) => isEmptyPartition(location, finder));
  return others.filter((_, at) => areEmpty[at]).map(([, directory]) => directory);
}

function isBehindLink({ location, base }: FileRef): boolean {
  return (
    base?.table === undefined && !isUrl(location) && resolveLinks(location) !== toAbsolute(location)
  );
}

/** The partitions of one input. */
export interface InputPartitions {
  /** The number of directories that are read and have a `column=value` in their path. */
  readonly read: number;
  /** The number of skipped directories. Each counts once, however many partitions are below it. */
  readonly skipped: number;
  /** The locations of the first few skipped directories, as examples. */
  readonly firstSkipped: readonly string[];
}

const NAMED_MAX = 3;

export function countPartitions(
  input: string,
  files: readonly FileRef[],
  skipped: readonly SkippedPartitions[] = [],
): InputPartitions {
  const locations = skipped.find((each) => each.input === input)?.locations ?? [];
  const directories = new Set(
    files.filter(({ base }) => base?.table === undefined).map(({ path }) => posix.dirname(path)),
  );
  return {
    read: [...directories].filter((directory) => directory.includes('=')).length,
    skipped: locations.length,
    firstSkipped: locations.slice(0, NAMED_MAX),
  };
}
