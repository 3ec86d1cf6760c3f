// Finds the files that the recent versions of a Delta Lake table need, so that a vacuum does not
// delete them.
//
// Say the retention is 7 days, and the versions 4, 5 and 6 are 20, 2 and 1 days old. Version 4 was
// current until two days ago, so all three are retained. Each of their files is either current, or
// was removed by commit 5 or 6.
//
// We find the removed files by reading those commits. A checkpoint also lists removed files, as
// "tombstones", but only for the table's own retention, and the user may ask for a longer one.
import { requestAll } from '@lisping/storage/io';
import * as v from 'valibot';
import { corruptError } from '../errors.ts';
import { parseInterval, RETENTION_DEFAULT_MS } from '../metadata/durations.ts';
import { readBytes, type ReadableFiles } from '../metadata/files.ts';
import { Count, parseJsonAs } from '../metadata/json.ts';
import type { Expiry, Retention } from '../lake-table.ts';
import type { FileAction } from './actions.ts';
import { assertKnownProtocol } from './features.ts';
import { filesIfReadable, readBase, readCommits, type Commit } from './history.ts';
import {
  commitLocation,
  listLog,
  logDirectoryOf,
  NO_VERSION,
  resolvePath,
  type LogListing,
  type Snapshot,
} from './log.ts';
import { locationsOf } from './table.ts';

const RETENTION_PROPERTY = 'delta.deletedFileRetentionDuration';

export function deltaRetention(files: ReadableFiles, current: Snapshot): Retention {
  return {
    defaultMs: retentionMsOf(current),
    planExpiry: ({ cutoff }) => planExpiry(files, current, cutoff),
    assertMayDelete: () => assertKnownProtocol(current),
    async isRecent(version, cutoff) {
      if (Number(version) >= current.version) return true;
      // A version was current until the next commit.
      const { commits } = await listLog(files, current.root);
      const ownAndNext = commits.filter(
        (each) => each === Number(version) || each === Number(version) + 1,
      );
      const times = await readLatestTimes(
        files,
        current.root,
        await readCommits(files, current.root, ownAndNext),
      );
      return times.some((time) => time >= cutoff);
    },
    // A directory can have only one log.
    findForeignMetadata: async () => null,
  };
}

/** @throws `LISPING_E_TABLE_FORMAT` if the table's setting is invalid. */
export function retentionMsOf({ root, metadata }: Snapshot): number {
  const text = metadata.configuration.get(RETENTION_PROPERTY) ?? null;
  const milliseconds = text === null ? RETENTION_DEFAULT_MS : parseInterval(text);
  if (milliseconds !== undefined) return milliseconds;
  throw corruptError(
    logDirectoryOf(root),
    `${RETENTION_PROPERTY} is "${text}", and not a length of time such as "interval 7 days"`,
  );
}

async function planExpiry(
  files: ReadableFiles,
  current: Snapshot,
  cutoff: number,
): Promise<Expiry> {
  const { root } = current;
  const log = await listWholeLog(files, root);
  const commits = await readCommits(files, root, log.commits);
  // Each writer stamps its commit with its own clock, so times may go backward. To be safe, all
  // commits after the first recent one count as recent.
  const loaded = commits.filter(({ version }) => version <= current.version);
  const firstRecent = (await readLatestTimes(files, root, loaded)).findIndex(
    (time) => time >= cutoff,
  );
  const old = firstRecent < 0 ? loaded : loaded.slice(0, firstRecent);
  const recent = commits.slice(old.length);
  const oldestRetained = old.at(-1)?.version ?? NO_VERSION;
  const known = new Set([...log.commits, ...log.checkpoints.map(({ version }) => version)]);
  const versions = [...known].filter((version) => version >= oldestRetained).sort((a, b) => b - a);

  // Other tools delete old commits. The files that such a commit has removed are known only from a
  // checkpoint's tombstones, and from the last version before the gap.
  const tombstones = (await readBase(files, root, log))?.tombstones ?? [];
  const neededFiles: (readonly FileAction[])[] = [
    current.files,
    tombstones.filter(({ deletionTimestamp }) => deletionTimestamp >= cutoff),
  ];
  const committed = new Set(log.commits);
  for (const version of versions)
    if (version < current.version && !committed.has(version + 1))
      neededFiles.push(await filesIfReadable(files, root, version));

  const locate = (actions: readonly FileAction[]): string[] =>
    actions.flatMap((action) => locationsOf(root, action));
  const needed = new Set([...locate(neededFiles.flat()), ...locationsIn(root, recent)]);
  return {
    retained: versions.map((version, at) => ({
      version: String(version),
      reason: at === 0 ? 'current' : 'within the retention',
    })),
    needed,
    listed: new Set([...needed, ...locate(tombstones), ...locationsIn(root, old)]),
    // Delta Lake has no step that expires versions: the old commits stay in the log.
    commit: async () => needed,
  };
}

/**
 * Returns for each commit the later of the time that it states and that of its file. A writer with
 * a wrong clock would otherwise make a file that it has just removed seem long expired.
 */
function readLatestTimes(
  files: ReadableFiles,
  root: string,
  commits: readonly Commit[],
): Promise<number[]> {
  return requestAll(commits, async ({ version, time }) => {
    const status = await files.status(commitLocation(root, version));
    return Math.max(time, status?.modifiedMs ?? time);
  });
}

/**
 * Returns the locations of all files that some commits add or remove, with their change data files.
 */
function locationsIn(root: string, commits: readonly Commit[]): string[] {
  return commits
    .flatMap(({ actions }) => actions)
    .flatMap(({ add, remove, cdc }) => {
      if (cdc) return resolvePath(root, cdc.path);
      const file = add ?? remove;
      return file ? locationsOf(root, file) : [];
    });
}

/**
 * Lists the log, and throws if it ends before the version that `_last_checkpoint` names, as an
 * incomplete copy may. The files of the missing commits would seem to belong to no version, and the
 * vacuum could delete them.
 */
async function listWholeLog(files: ReadableFiles, root: string): Promise<LogListing> {
  const pointer = `${logDirectoryOf(root)}/_last_checkpoint`;
  if ((await files.status(pointer)) === null) return await listLog(files, root);
  const { version } = parseJsonAs(
    v.object({ version: Count }),
    String(await readBytes(files, pointer)),
    pointer,
  );
  const log = await listLog(files, root);
  if (version <= log.newest) return log;
  throw corruptError(pointer, `it names version ${version}, but the log ends at ${log.newest}`);
}
