// Makes an old version of a table current again. It copies no rows, so the version's files must still exist.
import { assert, errorMessage, LispingError, type TableColumn, type Warning } from '@lisping/core';
import { requestAll, type TableCommit } from '@lisping/io';
import { countChangesBetween } from '../changes.ts';
import { CommitRefusedError, restoreMismatchError } from '../errors.ts';
import { findFile } from '../metadata/files.ts';
import { resolveVersion } from '../read/open.ts';
import { assertCanCommit } from '../store.ts';
import type { PreparedCommit } from '../lake-table.ts';
import { loadCurrent, type KeptTable } from './open.ts';

const DECIMAL = /^decimal\((\d+),(\d+)\)$/;

/** The result of `restoreTable()`. */
export interface RestoreResult {
  /** In Delta Lake, `version` is a new one. In Iceberg, it is the restored snapshot. */
  readonly commit: TableCommit;
  /** The version that was current before. Restoring it undoes this restore. */
  readonly previousVersion: string | null;
  readonly warnings: readonly Warning[];
}

/** Makes `wanted`, a version or a time, current again, after checking that its files exist and fit the schema. */
export async function restore(table: KeptTable, wanted: string): Promise<RestoreResult> {
  const { name, files } = table;
  const current = await loadCurrent(table);
  const target = await current.history.open(await resolveVersion(current.history, wanted));
  assert(target.version !== null, 'a named version has a commit');
  const misfit = target.files.length > 0 ? findMisfit(target.columns, current.columns) : undefined;
  if (misfit !== undefined) throw restoreMismatchError(name, target.version, misfit);
  await requestAll(target.locations, (location) => findFile(files, location));
  await assertCanCommit(files, current);

  const counts = await countChangesBetween(current, target);
  const prepared = await current.prepareRestore(target.version);
  const version = await send(prepared, name);
  return {
    commit: { version, ...counts, isDuplicate: false },
    previousVersion: current.version,
    warnings: (await prepared.finish?.()) ?? [],
  };
}

/**
 * Sends the commit once. A run that writes rows retries if another writer commits first. A restore fails instead, since
 * a retry would undo a commit that the user has not seen.
 */
async function send(prepared: PreparedCommit, name: string): Promise<string> {
  const hint =
    'Look at `lisping table history TABLE`. Repeating the restore also undoes the commits that have arrived meanwhile.';
  const version = await prepared.send().catch((cause: unknown) => {
    if (cause instanceof CommitRefusedError) throw cause;
    const message = `The outcome of the restore of ${name} is unknown: ${errorMessage(cause)}`;
    throw new LispingError('LISPING_E_OUTPUT_WRITE', message, { hint, cause });
  });
  if (version !== null) return version;
  throw new LispingError(
    'LISPING_E_OUTPUT_TAKEN',
    `Another commit has changed the table ${name}, so nothing was restored`,
    { hint },
  );
}

/**
 * Says why files with the `old` columns do not fit the `current` ones, if they do not. `prefix` is their parent's path.
 */
function findMisfit(
  old: readonly TableColumn[],
  current: readonly TableColumn[],
  prefix = '',
): string | undefined {
  for (const { id, name, type, isNullable, initialValue, children = [] } of current) {
    const path = prefix + name;
    const before = old.find((each) => (id === undefined ? each.name === name : each.id === id));
    const mayBeNull = before?.isNullable ?? initialValue === undefined;
    if (mayBeNull && !isNullable) return `the column "${path}" now allows no null`;
    if (before === undefined) continue;
    if (before.type !== type && !(id !== undefined && isWidening(before.type, type)))
      return `the column "${path}" had the type ${before.type}, and now has ${type}`;
    const inner = findMisfit(before.children ?? [], children, `${path}.`);
    if (inner !== undefined) return inner;
  }
  return undefined;
}

/**
 * Returns true if Iceberg allows a column to change from the type `stored` to `type` without rewriting its files. Every
 * Iceberg reader converts such values, so the old files still fit.
 */
function isWidening(stored: string, type: string): boolean {
  if (stored === 'int32') return type === 'bigint';
  if (stored === 'float32') return type === 'number';
  const [, storedPrecision, storedScale] = DECIMAL.exec(stored) ?? [];
  const [, precision, scale] = DECIMAL.exec(type) ?? [];
  return Number(precision) > Number(storedPrecision) && scale === storedScale;
}
