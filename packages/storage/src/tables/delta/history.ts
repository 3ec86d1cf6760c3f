// Reads the past versions of a Delta Lake table from the commits in its log.
import { LispingError } from '@lisping/core';
import { nullOnErrorCode, requestAll } from '@lisping/storage/io';
import * as v from 'valibot';
import { sumIfKnown } from '../changes.ts';
import { notAppendedError } from '../errors.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import { Time } from '../metadata/json.ts';
import {
  COMMIT_MODES,
  type LakeTable,
  type TableHistory,
  type TableVersion,
} from '../lake-table.ts';
import { readActions, type Action, type AddAction, type FileAction } from './actions.ts';
import {
  commitLocation,
  commitsBetween,
  fileKeyOf,
  listLog,
  parseVersion,
  readCurrent,
  readVersion,
  type LogListing,
  type Snapshot,
} from './log.ts';
import { parseRowCount } from './statistics.ts';
import { deltaTable } from './table.ts';

/** A search reads this many commits at once, from the newest. */
const SEARCHED_COMMITS = 16;

export interface Commit extends Pick<TableVersion, 'program' | 'mode'> {
  readonly version: number;
  /**
   * In milliseconds since 1970. Writers have their own clocks, so a later commit may have an
   * earlier time.
   */
  readonly time: number;
  readonly runId: string | null;
  /** True for a restore by any tool. */
  readonly isRestore: boolean;
  readonly actions: readonly Action[];
}

/** A `commitInfo` may hold anything, so a member that does not fit counts as absent. */
const orNull = <T>(schema: v.GenericSchema<unknown, T>) => v.fallback(v.nullable(schema), null);
const CommitInfo = orNull(
  v.object({
    inCommitTimestamp: orNull(Time),
    timestamp: orNull(Time),
    txnId: orNull(v.string()),
    operation: orNull(v.string()),
    operationParameters: orNull(
      v.object({
        lispingMode: orNull(v.picklist(COMMIT_MODES)),
        lispingProgram: orNull(v.string()),
      }),
    ),
  }),
);

export function readCommits(
  files: ReadableFiles,
  root: string,
  versions: readonly number[],
): Promise<Commit[]> {
  return requestAll(versions, async (version) => {
    const location = commitLocation(root, version);
    const actions = await readActions(files, location);
    const info = v.parse(CommitInfo, actions.find(({ commitInfo }) => commitInfo)?.commitInfo);
    const stated = info?.inCommitTimestamp ?? info?.timestamp;
    const time = stated ?? (await files.status(location))?.modifiedMs ?? Date.now();
    const { lispingMode: mode = null, lispingProgram: program = null } =
      info?.operationParameters ?? {};
    const isRestore = info?.operation === 'RESTORE';
    return { version, time, program, mode, runId: info?.txnId ?? null, isRestore, actions };
  });
}

/**
 * Reads the earliest version from which the log is complete, if old commits have been deleted. If
 * the commits 0 to 14 are gone, and 10, 20 and 30 have checkpoints, that is version 20. Returns
 * null if no commit is missing, or if no checkpoint covers the missing ones.
 */
export async function readBase(
  files: ReadableFiles,
  root: string,
  log: LogListing,
): Promise<Snapshot | null> {
  const commits = new Set(log.commits);
  let lastLost = log.newest;
  while (commits.has(lastLost)) lastLost--;
  const checkpoint = log.checkpoints.find(({ version }) => version >= lastLost);
  if (lastLost < 0 || checkpoint === undefined) return null;
  return await readVersion(files, root, String(checkpoint.version));
}

/** Returns the files of a version, or none if the log has lost a commit that the version needs. */
export async function filesIfReadable(
  files: ReadableFiles,
  root: string,
  version: number,
): Promise<readonly FileAction[]> {
  const reading = readVersion(files, root, String(version));
  return (await nullOnErrorCode(reading, 'LISPING_E_INPUT_MISSING'))?.files ?? [];
}

export class DeltaHistory implements TableHistory {
  readonly name: string;
  readonly #files: ReadableFiles;
  readonly #root: string;

  constructor(files: ReadableFiles, root: string) {
    this.name = root;
    this.#files = files;
    this.#root = root;
  }

  async open(version?: string): Promise<LakeTable> {
    return deltaTable(this.#files, await this.#read(version));
  }

  async openAppended(since: string, until?: string): Promise<LakeTable> {
    const root = this.#root;
    const last = await this.#read(until);
    const log = await listLog(this.#files, root);
    const first = parseVersion(root, since, log.newest);
    if (first > last.version)
      throw notAppendedError(root, since, `it comes after version ${last.version}`);
    const locations = commitsBetween(root, log, first, last.version);
    const commits = await requestAll(locations, (location) => readActions(this.#files, location));
    const added = new Map<string, AddAction>();
    for (const [at, actions] of commits.entries()) {
      // Actions without `dataChange` come from a compaction, and are ignored. A compacted file may
      // mix rows from before `since` with later ones, so we read the files that the appends
      // originally added.
      if (actions.some(({ remove }) => remove?.dataChange))
        throw notAppendedError(root, since, `version ${first + 1 + at} removes or changes rows`);
      for (const { add } of actions) if (add?.dataChange) added.set(fileKeyOf(root, add), add);
    }
    // A commit may add a file that the table already had, for example to update its statistics. Its
    // rows are not new.
    for (const old of await filesIfReadable(this.#files, root, first))
      added.delete(fileKeyOf(root, old));
    return { ...deltaTable(this.#files, { ...last, files: [...added.values()] }), since };
  }

  async versionAt(time: number): Promise<string | null> {
    const { commits, newest } = await listLog(this.#files, this.#root);
    const version = await this.#findNewest(commits, (commit) => commit.time <= time);
    if (version === null) return null;
    // Without the next commit, it is unknown until when this version was current.
    return version === newest || commits.includes(version + 1) ? String(version) : null;
  }

  async versionOfRuns(runIds: readonly string[]): Promise<string | null> {
    const { commits } = await listLog(this.#files, this.#root);
    const isOfRuns = ({ runId }: Commit): boolean => runId !== null && runIds.includes(runId);
    return (await this.#findNewest(commits, isOfRuns))?.toString() ?? null;
  }

  /**
   * A restore need not name the version that it restores, so that version is found by its files.
   * Say 5 restores 2. Going back over 5, 4 and 3, each file that one of them adds is removed by
   * another, and so those three cancel out.
   */
  async isUndone(version: string): Promise<boolean> {
    const { commits, newest } = await listLog(this.#files, this.#root);
    const later = await readCommits(
      this.#files,
      this.#root,
      commits.filter((each) => each > Number(version)),
    );
    const uncanceled = new Set<string>();
    for (const { isRestore, actions } of later.reverse()) {
      // A commit may add a file that the table already had, for example to update its statistics.
      const changesFiles = actions.some(({ add, remove }) => remove ?? add?.dataChange);
      if (!changesFiles || (!isRestore && uncanceled.size === 0)) continue;
      for (const file of actions.flatMap(({ add, remove }) => add ?? remove ?? [])) {
        const key = fileKeyOf(this.#root, file);
        if (!uncanceled.delete(key)) uncanceled.add(key);
      }
    }
    return uncanceled.size > 0 || newest < Number(version);
  }

  async #findNewest(
    commits: readonly number[],
    test: (commit: Commit) => boolean,
  ): Promise<number | null> {
    for (let end = commits.length; end > 0; end -= SEARCHED_COMMITS) {
      const versions = commits.slice(Math.max(0, end - SEARCHED_COMMITS), end);
      const found = (await readCommits(this.#files, this.#root, versions)).findLast(test);
      if (found !== undefined) return found.version;
    }
    return null;
  }

  async list(): Promise<TableVersion[]> {
    const log = await listLog(this.#files, this.#root);
    const commits = await readCommits(this.#files, this.#root, log.commits);
    const base = await readBase(this.#files, this.#root, log);
    // A `remove` has no statistics, so its rows are looked up in the `add` of the same path.
    const adds = commits.flatMap(({ actions }) => actions.flatMap(({ add }) => add ?? []));
    const storedRows = new Map(
      [...(base?.files ?? []), ...adds].map(({ path, stats }) => [
        path,
        parseRowCount(stats ?? '{}'),
      ]),
    );
    const liveRowsOf = ({ path, deletionVector }: FileAction): number | null => {
      const stored = storedRows.get(path) ?? null;
      return stored === null ? null : stored - (deletionVector?.cardinality ?? 0);
    };
    return commits.reverse().map(({ version, time, program, mode, actions }) => {
      const added = actions.flatMap(({ add }) => add ?? []);
      const removed = actions.flatMap(({ remove }) => remove ?? []);
      return {
        version: String(version),
        time: new Date(time).toISOString(),
        program,
        mode,
        addedFiles: added.length,
        removedFiles: removed.length,
        addedRows: sumIfKnown(added.map(liveRowsOf)),
        removedRows: sumIfKnown(removed.map(liveRowsOf)),
      };
    });
  }

  async #read(version: string | undefined): Promise<Snapshot> {
    if (version !== undefined) return await readVersion(this.#files, this.#root, version);
    const snapshot = await readCurrent(this.#files, this.#root);
    if (snapshot !== null) return snapshot;
    throw new LispingError(
      'LISPING_E_INPUT_MISSING',
      `The Delta Lake table ${this.#root} has no commit`,
      {
        hint: 'Its directory _delta_log has no file with a version. Check the path, or wait for its first writer.',
      },
    );
  }
}
