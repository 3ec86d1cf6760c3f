// Replays the log of a Delta Lake table: its newest complete checkpoint, and the commits after that.
import { compareStrings, LispingError } from '@lisping/core';
import { requestAll } from '@lisping/io';
import { corruptError, missingFileError, missingVersionError } from '../errors.ts';
import { MetadataBudget } from '../metadata/budget.ts';
import { isAbsolute, toLocation, type ReadableFiles } from '../metadata/files.ts';
import {
  readActions,
  type Action,
  type AddAction,
  type FileAction,
  type Metadata,
  type MetadataAction,
  type Protocol,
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
  /** The applications that have recorded a transaction. */
  readonly applications: ReadonlySet<string>;
  /** The number of commits that were read, since no checkpoint covers them. */
  readonly commitsRead: number;
  /** The locations of the files to which the checkpoint refers for more actions. */
  readonly sidecars: readonly string[];
}

interface Checkpoint {
  readonly version: number;
  readonly names: string[];
}

export function logDirectoryOf(root: string): string {
  return `${root}/_delta_log`;
}

export function commitLocation(root: string, version: number): string {
  return `${logDirectoryOf(root)}/${String(version).padStart(VERSION_DIGITS, '0')}.json`;
}

/** Returns the location for a path in the log. A relative path starts at `directory`. */
export function resolvePath(directory: string, path: string): string {
  let decoded: string;
  try {
    decoded = decodeURIComponent(path);
  } catch (error) {
    throw corruptError(directory, `the path ${path} is not a valid URI`, error);
  }
  return isAbsolute(path) ? toLocation(decoded, directory) : `${directory}/${decoded}`;
}

/** Returns the text that tells a file's deletion vector from its others. */
export function vectorIdOf({ deletionVector: vector }: FileAction): string {
  return vector ? `${vector.storageType}${vector.pathOrInlineDv}@${vector.offset ?? ''}` : '';
}

/**
 * Returns a version of a table, by default the newest. Returns null if the table has no commit.
 *
 * @throws `LISPING_E_INPUT_MISSING` if the log lacks that version, or `LISPING_E_TABLE_FORMAT`.
 */
export async function readSnapshot(
  files: ReadableFiles,
  root: string,
  wanted?: string,
): Promise<Snapshot | null> {
  const directory = logDirectoryOf(root);
  const names = ((await files.list(directory)) ?? []).map(({ name }) => name).sort(compareStrings);
  const checkpoints = completeCheckpointsOf(names);
  const lastCommit = Number(
    COMMIT.exec(names.findLast((name) => COMMIT.test(name)) ?? '')?.[1] ?? NO_VERSION,
  );
  const newest = Math.max(lastCommit, checkpoints.at(-1)?.version ?? NO_VERSION);
  if (wanted === undefined && newest === NO_VERSION) return null;
  const version = wanted === undefined ? newest : parseVersion(root, wanted, newest);
  const checkpoint = checkpoints.findLast((each) => each.version <= version);
  const first = (checkpoint?.version ?? NO_VERSION) + 1;
  const count = version + 1 - first;
  if (wanted !== undefined && first === 0 && (await files.status(commitLocation(root, 0))) === null)
    throw missingVersionError(root, wanted, `The version has expired. ${describeVersions(newest)}`);
  // A listing can miss a commit that is made meanwhile, so commits are read by their numbers.
  if (count > 2 * names.length)
    throw missingFileError(firstUnlisted(root, first, names), 'missing');
  const commits = Array.from({ length: count }, (_, at) => commitLocation(root, first + at));
  const replay = new Replay(root);
  const start = await readCheckpoint(files, directory, checkpoint?.names ?? []);
  replay.apply(start.actions);
  for (const actions of await requestAll(commits, (location) => readActions(files, location)))
    replay.apply(actions);
  return { ...replay.finish(version), root, version, commitsRead: count, sidecars: start.sidecars };
}

function parseVersion(root: string, wanted: string, newest: number): number {
  if (!/^\d+$/.test(wanted) || Number(wanted) > newest)
    throw missingVersionError(root, wanted, describeVersions(newest));
  return Number(wanted);
}

function describeVersions(newest: number): string {
  const range = newest === NO_VERSION ? 'The table has none yet' : `The newest is ${newest}`;
  return `After @, write the number of a version. ${range}.`;
}

function firstUnlisted(root: string, first: number, names: readonly string[]): string {
  const listed = new Set(names.map((name) => `${logDirectoryOf(root)}/${name}`));
  let version = first;
  while (listed.has(commitLocation(root, version))) version++;
  return commitLocation(root, version);
}

/** Returns the checkpoints of which all parts exist, by ascending version. `names` are sorted. */
function completeCheckpointsOf(names: readonly string[]): Checkpoint[] {
  const byId = new Map<string, Checkpoint & { readonly parts: number }>();
  for (const name of names) {
    const [, version, parts] = CHECKPOINT.exec(name) ?? [];
    if (version === undefined) continue;
    const id = parts === undefined ? name : `${version} in ${parts}`;
    const checkpoint = byId.get(id) ?? {
      version: Number(version),
      parts: Number(parts ?? 1),
      names: [],
    };
    checkpoint.names.push(name);
    byId.set(id, checkpoint);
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
  readonly #applications = new Set<string>();
  #protocol: Protocol | undefined;
  #metadata: MetadataAction | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** Applies one commit or checkpoint. Its actions have no order, so a file that it both removes and adds stays. */
  apply(actions: readonly Action[]): void {
    for (const { remove } of actions) if (remove) this.#files.delete(this.#keyOf(remove));
    for (const { add, txn, metaData, protocol } of actions) {
      if (add) this.#files.set(this.#keyOf(add), add);
      if (txn) this.#applications.add(txn.appId);
      this.#metadata = metaData ?? this.#metadata;
      this.#protocol = protocol ?? this.#protocol;
    }
  }

  finish(version: number): Pick<Snapshot, 'protocol' | 'metadata' | 'files' | 'applications'> {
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
      applications: this.#applications,
    };
  }

  #keyOf(action: FileAction): string {
    return `${resolvePath(this.#root, action.path)}\0${vectorIdOf(action)}`;
  }
}
