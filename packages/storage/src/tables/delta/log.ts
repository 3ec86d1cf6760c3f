// Replays the log of a Delta Lake table: its newest complete checkpoint, and the commits after
// that.
import { compareStrings, LispingError } from '@lisping/core';
import { requestAll, toLocation } from '@lisping/storage/io';
import { corruptError, missingFileError, missingVersionError } from '../errors.ts';
import { MetadataBudget } from '../metadata/budget.ts';
import { isAbsolute, resolveUrl, type ReadableFiles } from '../metadata/files.ts';
import {
  readActions,
  type Action,
  type AddAction,
  type DomainMetadata,
  type FileAction,
  type Metadata,
  type MetadataAction,
  type Protocol,
  type RemoveAction,
  type Transaction,
} from './actions.ts';

/** The version of a table that has no commit. */
export const NO_VERSION = -1;

const VERSION_DIGITS = 20;
const COMMIT = /^(\d{20})\.json$/;
/** Captures the version, and the number of parts if there are several. */
const CHECKPOINT = /^(\d{20})\.checkpoint(?:\.\d{10}\.(\d{10})|\.[\da-f-]{36})?\.(?:parquet|json)$/;

/** The state of a table after one commit. */
export interface Snapshot {
  readonly root: string;
  readonly version: number;
  readonly protocol: Protocol;
  readonly metadata: Metadata;
  readonly files: readonly AddAction[];
  /** The files that earlier commits have removed, as far as the log still records them. */
  readonly tombstones: readonly RemoveAction[];
  /** The latest of each application, by its id. */
  readonly transactions: ReadonlyMap<string, Transaction>;
  /** True if `recoverExpiredNames` has found that some transactions may have expired for good. */
  readonly mayLackTransactions?: boolean;
  readonly domains: readonly DomainMetadata[];
  /** The version of the checkpoint that was read, or `NO_VERSION`. */
  readonly checkpointVersion: number;
  /** The locations of the files to which the checkpoint refers for more actions. */
  readonly sidecars: readonly string[];
}

interface Checkpoint {
  readonly version: number;
  readonly names: string[];
}

/**
 * What the directory of a log holds. Other tools delete old commits once a checkpoint covers them.
 */
export interface LogListing {
  /** The versions that have a commit, ascending. */
  readonly commits: readonly number[];
  /** The checkpoints of which all parts exist, by ascending version. */
  readonly checkpoints: readonly Checkpoint[];
  /** `NO_VERSION` if the log is empty. */
  readonly newest: number;
}

/**
 * The files of a log that give one version of the table, such as checkpoint 10 and commits 11 and
 * 12 for version 12. `selectSegment` guarantees that:
 *
 * - the checkpoint is the newest one, up to `version`, of which all parts were listed;
 * - the commits start right after the checkpoint, or at version 0 if there is no checkpoint;
 * - the commits ascend without a gap, and end at `version`. There are none if the checkpoint is of
 *   that version.
 *
 * Commits are selected by their numbers, so a commit's file may be missing. Reading the segment
 * then fails.
 */
interface LogSegment {
  readonly root: string;
  readonly version: number;
  /** The version of the checkpoint, or `NO_VERSION` if there is none. */
  readonly checkpointVersion: number;
  /** The names of the checkpoint's files in the directory of the log. */
  readonly checkpointParts: readonly string[];
  /** The locations of the commits. */
  readonly commits: readonly string[];
}

export function logDirectoryOf(root: string): string {
  return `${root}/_delta_log`;
}

export function commitLocation(root: string, version: number): string {
  return `${logDirectoryOf(root)}/${padVersion(version)}.json`;
}

export function checkpointLocation(root: string, version: number): string {
  return `${logDirectoryOf(root)}/${padVersion(version)}.checkpoint.parquet`;
}

function padVersion(version: number): string {
  return String(version).padStart(VERSION_DIGITS, '0');
}

/** Returns the location for a path in the log. A relative path starts at `directory`. */
export function resolvePath(directory: string, path: string): string {
  let decoded: string;
  try {
    decoded = decodeURIComponent(path);
  } catch (error) {
    throw corruptError(directory, `the path ${path} is not a valid URI`, error);
  }
  return isAbsolute(path) ? resolveUrl(decoded, directory) : toLocation(`${directory}/${decoded}`);
}

/** Returns the text that tells a file's deletion vector from its others. */
export function vectorIdOf({ deletionVector: vector }: FileAction): string {
  return vector ? `${vector.storageType}${vector.pathOrInlineDv}@${vector.offset ?? ''}` : '';
}

/** Identifies a file with its deletion vector, however the log spells the path. */
export function fileKeyOf(root: string, action: FileAction): string {
  return `${resolvePath(root, action.path)}\0${vectorIdOf(action)}`;
}

export async function listLog(files: ReadableFiles, root: string): Promise<LogListing> {
  const entries = (await files.list(logDirectoryOf(root))) ?? [];
  const names = entries.map(({ name }) => name).sort(compareStrings);
  const commits = names.flatMap((name) => COMMIT.exec(name)?.[1] ?? []).map(Number);
  const checkpoints = completeCheckpointsOf(names);
  const newest = Math.max(commits.at(-1) ?? NO_VERSION, checkpoints.at(-1)?.version ?? NO_VERSION);
  return { commits, checkpoints, newest };
}

/**
 * Returns the current version of a table, or null if it has no commit.
 *
 * @throws `LISPING_E_TABLE_FORMAT`
 */
export async function readCurrent(files: ReadableFiles, root: string): Promise<Snapshot | null> {
  const log = await listLog(files, root);
  return log.newest === NO_VERSION
    ? null
    : await replaySegment(files, selectSegment(root, log, log.newest));
}

/** @throws `LISPING_E_INPUT_MISSING` if the log lacks that version, or `LISPING_E_TABLE_FORMAT`. */
export async function readVersion(
  files: ReadableFiles,
  root: string,
  wanted: string,
): Promise<Snapshot> {
  const log = await listLog(files, root);
  const version = parseVersion(root, wanted, log.newest);
  const hasStart = log.commits[0] === 0 || log.checkpoints.some((each) => each.version <= version);
  if (hasStart) return await replaySegment(files, selectSegment(root, log, version));
  throw missingVersionError(
    root,
    wanted,
    `The version has expired. ${describeVersions(log.newest)}`,
  );
}

/**
 * Selects the files that give a version of the table.
 *
 * @throws `LISPING_E_TABLE_FORMAT` as `commitsBetween` does.
 */
function selectSegment(root: string, log: LogListing, version: number): LogSegment {
  const checkpoint = log.checkpoints.findLast((each) => each.version <= version);
  const checkpointVersion = checkpoint?.version ?? NO_VERSION;
  const commits = commitsBetween(root, log, checkpointVersion, version);
  return { root, version, checkpointVersion, checkpointParts: checkpoint?.names ?? [], commits };
}

/** Reads the files of a segment, and applies first the checkpoint and then each commit in order. */
async function replaySegment(files: ReadableFiles, segment: LogSegment): Promise<Snapshot> {
  const { root, version, checkpointVersion, checkpointParts, commits } = segment;
  const { actions, sidecars } = await readCheckpoint(files, logDirectoryOf(root), checkpointParts);
  const replay = new Replay(root);
  replay.apply(actions);
  for (const commit of await requestAll(commits, (location) => readActions(files, location)))
    replay.apply(commit);
  return { ...replay.finish(version), root, version, checkpointVersion, sidecars };
}

/**
 * Returns the locations of the commits after the version `since`, up to `until`. A listing can miss
 * a commit that is made meanwhile, so they are found by their numbers. But a stray file with a huge
 * number must not cause that many requests.
 */
export function commitsBetween(
  root: string,
  log: LogListing,
  since: number,
  until: number,
): string[] {
  const count = until - since;
  if (count <= 2 * log.commits.length)
    return Array.from({ length: count }, (_, at) => commitLocation(root, since + 1 + at));
  const listed = new Set(log.commits);
  let missing = since + 1;
  while (listed.has(missing)) missing++;
  throw missingFileError(commitLocation(root, missing), 'missing');
}

export function parseVersion(root: string, wanted: string, newest: number): number {
  if (!/^\d+$/.test(wanted) || Number(wanted) > newest)
    throw missingVersionError(root, wanted, describeVersions(newest));
  return Number(wanted);
}

function describeVersions(newest: number): string {
  const range = newest === NO_VERSION ? 'The table has none yet' : `The newest is ${newest}`;
  return `After @, write the number of a version, or a time such as 2026-03-01T12:00:00Z. ${range}.`;
}

/** Returns the checkpoints of which all parts exist, by ascending version. `names` are sorted. */
function completeCheckpointsOf(names: readonly string[]): Checkpoint[] {
  const byId = new Map<string, Checkpoint & { readonly parts: number }>();
  for (const name of names) {
    const [, version, parts] = CHECKPOINT.exec(name) ?? [];
    if (version === undefined) continue;
    const id = parts === undefined ? name : `${version} in ${parts}`;
    const checkpoint = byId.getOrInsertComputed(id, () => ({
      version: Number(version),
      parts: Number(parts ?? 1),
      names: [],
    }));
    checkpoint.names.push(name);
  }
  return [...byId.values()].filter((each) => each.names.length === each.parts);
}

async function readCheckpoint(
  files: ReadableFiles,
  directory: string,
  names: readonly string[],
): Promise<{ actions: Action[]; sidecars: string[] }> {
  const budget = new MetadataBudget();
  const readAll = async (locations: readonly string[]): Promise<Action[]> =>
    (await requestAll(locations, (location) => readActions(files, location, budget))).flat();
  const actions = await readAll(names.map((name) => `${directory}/${name}`));
  const sidecars = actions.flatMap(({ sidecar }) =>
    sidecar ? resolvePath(`${directory}/_sidecars`, sidecar.path) : [],
  );
  return { actions: actions.concat(await readAll([...new Set(sidecars)])), sidecars };
}

class Replay {
  readonly #root: string;
  readonly #files = new Map<string, AddAction>();
  readonly #tombstones = new Map<string, RemoveAction>();
  readonly #transactions = new Map<string, Transaction>();
  readonly #domains = new Map<string, DomainMetadata>();
  #protocol: Protocol | undefined;
  #metadata: MetadataAction | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /**
   * Applies one commit or checkpoint. Its actions have no order, so a file that it both removes and
   * adds stays.
   */
  apply(actions: readonly Action[]): void {
    for (const { remove } of actions) if (remove) this.#remove(remove);
    for (const { add, txn, domainMetadata, metaData, protocol } of actions) {
      if (add) this.#add(add);
      if (txn) this.#transactions.set(txn.appId, txn);
      if (domainMetadata) this.#domains.set(domainMetadata.domain, domainMetadata);
      this.#metadata = metaData ?? this.#metadata;
      this.#protocol = protocol ?? this.#protocol;
    }
  }

  finish(version: number): Omit<Snapshot, 'root' | 'version' | 'checkpointVersion' | 'sidecars'> {
    const protocol = this.#protocol;
    const metadata = this.#metadata;
    if (protocol === undefined || metadata === undefined)
      throw corruptError(logDirectoryOf(this.#root), 'it has no protocol or no schema');
    const { schemaString } = metadata;
    if (!schemaString) {
      throw new LispingError(
        'LISPING_E_TABLE_FORMAT',
        `The table ${this.#root} has no schema at version ${version}`,
        {
          hint: "Use a later version, or wait until the table's writer has set the schema.",
        },
      );
    }
    return {
      protocol,
      metadata: { ...metadata, schemaString },
      files: [...this.#files.values()],
      tombstones: [...this.#tombstones.values()],
      transactions: this.#transactions,
      domains: [...this.#domains.values()].filter(({ removed }) => !removed),
    };
  }

  #add(add: AddAction): void {
    const key = fileKeyOf(this.#root, add);
    this.#tombstones.delete(key);
    this.#files.set(key, add);
  }

  #remove(remove: RemoveAction): void {
    const key = fileKeyOf(this.#root, remove);
    this.#files.delete(key);
    this.#tombstones.set(key, remove);
  }
}
