// Restores an old version of a Delta Lake table, with a new commit. If the old version has the
// files A and B, and the current one has B and C, the commit adds A and removes C. It also resets
// the names that `--append NAME` has recorded, so that an append which the restore undoes can run
// again.
import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { FileSystem } from '@lisping/storage/io';
import { restoreMismatchError } from '../errors.ts';
import type { AppendNames, PreparedCommit } from '../lake-table.ts';
import type { Action, AddAction } from './actions.ts';
import { appendNamesOf, freeAppendName, takeAppendName } from './append-names.ts';
import { prepareCommit, removeAction } from './commit.ts';
import { withRowCounts } from './deleted-rows.ts';
import { recoverExpiredNames } from './expired-names.ts';
import { assertWritable } from './features.ts';
import { fileKeyOf, readVersion, type Snapshot } from './log.ts';
import { parseSchema } from './schema.ts';

export async function prepareRestore(
  files: FileSystem,
  current: Snapshot,
  version: string,
): Promise<PreparedCommit> {
  const target = await readVersion(files, current.root, version);
  const added = filesOnlyIn(target, current);
  const removed = filesOnlyIn(current, target);
  assertWritable(current, removed.length > 0 ? 'remove' : 'add');
  if (added.length > 0 && !isDeepStrictEqual(layoutOf(target), layoutOf(current)))
    throw restoreMismatchError(
      current.root,
      version,
      'the partition columns or the column mapping have changed',
    );
  const readNames = async (snapshot: Snapshot): Promise<AppendNames> =>
    appendNamesOf(await recoverExpiredNames(files, snapshot));
  const restored = await withRowCounts(files, current.root, added);
  return prepareCommit(
    files,
    current,
    { runId: randomUUID(), program: undefined, mode: 'restore' },
    [
      ...restoreAppendNames(await readNames(current), await readNames(target)),
      ...removed.map((add) => removeAction(add, { dataChange: true })),
      ...restored.map((add) => ({ add: { ...add, dataChange: true } })),
    ],
  );
}

/** Returns the settings that decide where a reader looks for a column of a file. */
function layoutOf(snapshot: Snapshot): unknown {
  return [snapshot.metadata.partitionColumns, parseSchema(snapshot).mapping];
}

function filesOnlyIn({ root, files }: Snapshot, other: Snapshot): AddAction[] {
  const keys = new Set(other.files.map((add) => fileKeyOf(root, add)));
  return files.filter((add) => !keys.has(fileKeyOf(root, add)));
}

function restoreAppendNames(current: AppendNames, target: AppendNames): Action[] {
  const freed = [...current.keys()].filter((name) => !target.has(name));
  const taken = [...target].filter(([name, digest]) => current.get(name) !== digest);
  return [
    ...freed.map(freeAppendName),
    ...taken.flatMap(([name, digest]) => takeAppendName(name, digest)),
  ];
}
