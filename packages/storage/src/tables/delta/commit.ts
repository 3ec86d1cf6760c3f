// Commits to a Delta Lake table, by creating the next file of its log. If two writers have both
// read version 4, both try to create `_delta_log/00000000000000000005.json`. The create is
// exclusive, so only one of them succeeds.
import { restrictLike, type FileSystem } from '@lisping/storage/io';
import * as v from 'valibot';
import { stringifyExactJson } from '../metadata/json.ts';
import type { Change, CommitMode, PreparedCommit } from '../lake-table.ts';
import { readActions, type Action, type AddAction } from './actions.ts';
import { writeCheckpointIfDue } from './checkpoint.ts';
import { commitLocation, type Snapshot } from './log.ts';

/** The name that Spark's DESCRIBE HISTORY has for each mode. */
const OPERATIONS = {
  append: 'WRITE',
  overwrite: 'WRITE',
  update: 'WRITE',
  restore: 'RESTORE',
  compact: 'OPTIMIZE',
} as const satisfies Record<CommitMode, string>;

/** The number of recent commits whose permissions limit those of a new one. */
const SAMPLED_COMMITS = 32;

/** Prepares the commit that follows `snapshot`. */
export function prepareCommit(
  files: FileSystem,
  snapshot: Snapshot,
  { runId, program, mode }: Pick<Change, 'runId' | 'program' | 'mode'>,
  actions: readonly Action[],
): PreparedCommit {
  const operation = OPERATIONS[mode];
  const saveMode = actions.some(({ remove }) => remove) ? 'Overwrite' : 'Append';
  const commitInfo = {
    timestamp: Date.now(),
    operation,
    operationParameters: {
      mode: operation === 'OPTIMIZE' ? undefined : saveMode,
      lispingMode: mode,
      lispingProgram: program,
    },
    engineInfo: 'lisping',
    txnId: runId,
  };
  const lines = [{ commitInfo }, ...actions].map((action) => `${stringifyExactJson(action)}\n`);
  const version = snapshot.version + 1;
  const location = commitLocation(snapshot.root, version);
  return {
    async send() {
      try {
        if (await files.createExclusive(location, Buffer.from(lines.join(''))))
          return String(version);
      } catch (error) {
        if ((await files.status(location)) === null) throw error;
      }
      // The file exists, but it may be our own: a request can succeed although its response is
      // lost. The run id in the file tells which writer has created it.
      const OwnInfo = v.object({ txnId: v.literal(runId) });
      const found = await readActions(files, location);
      return found.some((action) => v.is(OwnInfo, action.commitInfo)) ? String(version) : null;
    },
    async finish() {
      // The log has values of the rows. The oldest commits may have been cleaned up.
      const count = Math.min(version, SAMPLED_COMMITS);
      const older = Array.from({ length: count }, (_, at) => version - count + at);
      const locations = older.map((each) => commitLocation(snapshot.root, each));
      // The commit has taken effect, so a lost request must not fail the run.
      await restrictLike(files, location, locations).catch(() => undefined);
      return await writeCheckpointIfDue(files, snapshot, version);
    },
  };
}

/**
 * Returns the action that removes a file. The log identifies a file by its path and its deletion
 * vector together, so the action must repeat the vector, or it would remove nothing.
 */
export function removeAction(
  { path, size, partitionValues, deletionVector }: AddAction,
  { dataChange }: { readonly dataChange: boolean },
): Action {
  const vector = deletionVector
    ? { ...deletionVector, offset: deletionVector.offset ?? undefined }
    : undefined;
  const file = { path, size, partitionValues, deletionVector: vector };
  return {
    remove: {
      ...file,
      deletionTimestamp: Date.now(),
      dataChange,
      extendedFileMetadata: true,
    },
  };
}
