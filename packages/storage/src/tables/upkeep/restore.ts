// Makes an old version of a table current again. It copies no rows, so the version's files must
// still exist.
//
// A restore keeps the current schema, and refuses a version whose columns that schema would hide.
// Bringing back the old schema would hide the newer columns instead, and break their writers.
import { assert, errorMessage, LispingError, type TableColumn, type Warning } from '@lisping/core';
import { requestAll, type TableCommit } from '@lisping/storage/io';
import { countChangesBetween } from '../changes.ts';
import { CommitRefusedError, restoreMismatchError } from '../errors.ts';
import { formatDuration } from '../metadata/durations.ts';
import { findFile } from '../metadata/files.ts';
import { resolveVersion } from '../read/open.ts';
import { assertCanCommit } from '../store.ts';
import type { PreparedCommit, Retention } from '../lake-table.ts';
import { loadCurrent, type KeptTable } from './open.ts';

const DECIMAL = /^decimal\((\d+),(\d+)\)$/;

/** What a restore may do. */
export interface RestoreRules {
  /**
   * Allows a version that was neither created nor current within the table's retention. A vacuum
   * that runs at the same time may delete its files. [default: false]
   */
  readonly force?: boolean | undefined;
}

/** The result of `restoreTable()`. */
export interface RestoreResult {
  /** In Delta Lake, `version` is a new one. In Iceberg, it is the restored snapshot. */
  readonly commit: TableCommit;
  /** The version that was current before. Restoring it undoes this restore. */
  readonly previousVersion: string | null;
  readonly warnings: readonly Warning[];
}

/**
 * Makes `wanted`, a version or a time, current again, after checking that its files exist and fit
 * the schema.
 */
export async function restore(
  table: KeptTable,
  wanted: string,
  { force = false }: RestoreRules = {},
): Promise<RestoreResult> {
  const { name, files } = table;
  const current = await loadCurrent(table);
  const named = await resolveVersion(current.history, wanted);
  const target = await current.history.open(named);
  assert(target.version !== null, 'a named version has a commit');
  if (target.files.length > 0) {
    // A branch of Iceberg shows the current columns. Its snapshot has those with which the files
    // were written.
    const { columns } =
      named === target.version ? target : await current.history.open(target.version);
    const misfit = describeLost(columns, current.columns) ?? findMisfit(columns, current.columns);
    if (misfit !== undefined) throw restoreMismatchError(name, target.version, misfit);
  }
  await assertFilesExist(table, target.version, target.locations);
  await assertCanCommit(files, current);

  const counts = await countChangesBetween(current, target);
  const prepared = await current.prepareRestore(target.version);
  if (!force) await assertRecent(name, current.retention(), target.version);
  const version = await send(prepared, name);
  return {
    commit: { version, ...counts, isDuplicate: false },
    previousVersion: current.version,
    warnings: (await prepared.finish?.()) ?? [],
  };
}

/** Throws if one of `locations`, the files of the version, is missing or empty. */
async function assertFilesExist(
  { name, files }: KeptTable,
  version: string,
  locations: readonly string[],
): Promise<void> {
  const createError = (file: string, state: string): LispingError => {
    const message = `Version ${version} of ${name} can no longer be restored: its file ${file} is ${state}`;
    return new LispingError('LISPING_E_INPUT_MISSING', message, {
      hint: "A vacuum deletes the files of old versions for good. Choose another version from `lisping table history TABLE`, or copy this version's files back from a backup.",
    });
  };
  await requestAll(locations, (location) => findFile(files, location, createError));
}

/**
 * Throws if the version is so old that a running vacuum may already have decided to delete its
 * files.
 */
async function assertRecent(name: string, retention: Retention, version: string): Promise<void> {
  if (await retention.isRecent(version, Date.now() - retention.defaultMs)) return;
  const message = `Version ${version} of ${name} was neither created nor current within the retention of ${formatDuration(retention.defaultMs)}`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Make sure that no vacuum of the table is running, and pass `--force`. A running vacuum could delete the restored files.',
  });
}

/**
 * Sends the commit once. A run that writes rows retries if another writer commits first. A restore
 * fails instead, since a retry would undo a commit that the user has not seen.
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
 * Names the `old` columns and fields whose values the `current` columns would hide, if there are
 * any.
 */
function describeLost(
  old: readonly TableColumn[],
  current: readonly TableColumn[],
): string | undefined {
  const paths = findLost(old, current).map((path) => `"${path}"`);
  if (paths.length === 0) return undefined;
  return `the table has dropped or replaced the ${paths.length === 1 ? 'column' : 'columns'} ${paths.join(', ')}`;
}

function findLost(old: readonly TableColumn[], current: readonly TableColumn[]): string[] {
  return old.flatMap((column) => {
    const now = findCounterpart(column, current);
    if (now === undefined) return column.name;
    if (now.type !== column.type) return []; // `findMisfit` judges another type
    return findLost(column.children ?? [], now.children ?? []).map(
      (path) => `${column.name}.${path}`,
    );
  });
}

/**
 * Finds a column in another version. An id survives a rename, and a column that is added again gets
 * a new one.
 */
function findCounterpart(
  { id, name }: TableColumn,
  others: readonly TableColumn[],
): TableColumn | undefined {
  return others.find((each) => (id === undefined ? each.name === name : each.id === id));
}

/**
 * Says why files with the `old` columns do not fit the `current` ones, if they do not. `prefix` is
 * their parent's path.
 */
function findMisfit(
  old: readonly TableColumn[],
  current: readonly TableColumn[],
  prefix = '',
): string | undefined {
  for (const column of current) {
    const { id, name, type, isNullable, initialValue, children = [] } = column;
    const path = prefix + name;
    const before = findCounterpart(column, old);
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
 * Returns true if Iceberg allows a column to change from the type `stored` to `type` without
 * rewriting its files. Every Iceberg reader converts such values, so the old files still fit.
 */
function isWidening(stored: string, type: string): boolean {
  if (stored === 'int32') return type === 'bigint';
  if (stored === 'float32') return type === 'number';
  const [, storedPrecision, storedScale] = DECIMAL.exec(stored) ?? [];
  const [, precision, scale] = DECIMAL.exec(type) ?? [];
  return Number(precision) > Number(storedPrecision) && scale === storedScale;
}
