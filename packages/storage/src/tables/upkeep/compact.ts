// Merges the small files of a lake table. This file plans a compaction and its commit. The caller
// copies the rows, with an ordinary run of `read(format).write(format)` in which each task reads
// one group of small files.
//
// The commit is marked as no change of data, and readers of a range of versions skip it, so the
// mark must be true. A compaction is therefore a command of its own: a flag of `lisping run` would
// have to trust the user's program to change no row.
//
// With an ordinary run, deleted rows, renamed columns and the limit on memory need no second
// implementation. But every value is decoded and encoded, which is slower than a native tool, and a
// table that Lisping cannot load cannot be compacted either.
import { randomUUID } from 'node:crypto';
import { LispingError, type TableColumn, type TableTarget, type Warning } from '@lisping/core';
import type { Schema } from '@lisping/core/formats';
import { toDeclaration } from '@lisping/core/formats/tables';
import { requestAll, type FileRef, type TableCommit } from '@lisping/storage/io';
import type { DataFile, WritableTable } from '../lake-table.ts';
import { createCopyTest } from '../metadata/trust.ts';
import { declareReadable } from '../read/preview.ts';
import { createFileScanner } from '../read/scan.ts';
import { assertCanCommit } from '../store.ts';
import { noCommit, targetOf } from '../write/commit-loop.ts';
import type { CommitOptions } from '../write/commit-options.ts';
import { TableCommitter } from '../write/committer.ts';
import { isWritable } from '../write/fit.ts';
import { Replacement } from '../write/replacement.ts';
import { loadCurrent, type KeptTable } from './open.ts';
import { groupByPartition, isSmall, sumSizes } from './small-files.ts';

const TARGET_BYTES_DEFAULT = 128 * 1024 * 1024;

/** What a compaction merges. */
export interface CompactRules {
  /**
   * How many bytes of small files are merged into one. A file below half of this is small.
   * [default: 128 MiB]
   */
  readonly targetBytes?: number | undefined;
  /** Lists the files to merge, and changes nothing. */
  readonly dryRun?: boolean | undefined;
}

/** What a compaction has merged, or with `dryRun` would merge. */
export interface CompactResult {
  /** The locations of the small files. They stay in storage until a vacuum. */
  readonly files: readonly string[];
  /** The size of these files, in bytes. */
  readonly bytes: number;
  /** The number of partitions that have these files. A table without partitions counts as one. */
  readonly partitions: number;
  /**
   * The number of small files that were left, because they lie outside the table's directory or
   * behind a link, or have an earlier partitioning or an empty partition value.
   */
  readonly skippedFiles: number;
  /** If nothing was committed, it has the current version, and all its counts are 0. */
  readonly commit: TableCommit;
  readonly warnings: readonly Warning[];
}

/** The input and the output of the run that copies the rows. */
export interface Compaction {
  /** The location of the table's directory. */
  readonly root: string;
  /** All columns of the table, with types that hold each value exactly. */
  readonly schema: Schema;
  readonly target: TableTarget;
  /** The files of each task. They belong to one partition, so the task writes one file. */
  readonly groups: readonly (readonly FileRef[])[];
  readonly committer: TableCommitter;
}

interface CompactOptions extends CompactRules, Pick<CommitOptions, 'signal' | 'backOff'> {
  /** Copies the rows, and commits the new files with the compaction's committer. */
  readonly copyRows: (compaction: Compaction) => Promise<TableCommit>;
}

/**
 * Merges the small files of a table.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if Lisping cannot read or write all of the table, or the errors
 * of `copyRows`.
 */
export async function compact(kept: KeptTable, options: CompactOptions): Promise<CompactResult> {
  const table = await loadCurrent(kept);
  const result = await mergeSmallFiles(kept, table, table.files, options);
  return { ...result, warnings: [...table.warnings, ...result.warnings] };
}

/** Merges the small files among `candidates`. The result has only the warnings of its commits. */
async function mergeSmallFiles(
  kept: KeptTable,
  table: WritableTable,
  candidates: readonly DataFile[],
  options: CompactOptions,
): Promise<CompactResult> {
  const { targetBytes = TARGET_BYTES_DEFAULT, dryRun = false } = options;
  const small = candidates.filter((file) => isSmall(file, targetBytes));
  const mayCopy = createCopyTest(table.root);
  const mergeable = small.filter(
    (file) => file.partition !== null && !file.hasEmptyPartitionValue && mayCopy(file.location),
  );
  // Files without rows would be merged into none, and their empty day would be lost.
  const partitions = groupByPartition(mergeable, targetBytes).filter((groups) =>
    groups.flat().some((file) => file.partition?.length === 0 || !file.isEmpty()),
  );
  const groups = partitions.flat();
  const planned: CompactResult = {
    files: groups.flat().map(({ location }) => location),
    bytes: sumSizes(groups.flat()),
    partitions: partitions.length,
    skippedFiles: small.length - mergeable.length,
    commit: noCommit(table),
    warnings: [],
  };
  if (groups.length === 0) return planned;
  const compaction = await planCompaction(kept, table, groups, options);
  if (dryRun) return planned;

  await assertCanCommit(kept.files, table);
  const commit = await options.copyRows(compaction);
  const { location: directory, warnings } = compaction.committer;
  const merged = { ...planned, commit, warnings };
  if (groups.length === partitions.length) return merged;

  // A partition has got several files. They may be small again, for example if most of the old
  // bytes were footers or deleted rows. Merging those now leaves nothing for a second call.
  const current = await loadCurrent(kept);
  const written = current.files.filter(({ location }) => location.startsWith(`${directory}/`));
  const again = await mergeSmallFiles(kept, current, written, options);
  if (again.files.length === 0) return merged;
  const addedFiles = commit.addedFiles - again.commit.removedFiles + again.commit.addedFiles;
  return {
    ...merged,
    warnings: [...merged.warnings, ...again.warnings],
    commit: { ...commit, version: again.commit.version, addedFiles },
  };
}

/** Checks that the rows can be copied, and changes nothing. */
async function planCompaction(
  { name, files, store }: KeptTable,
  table: WritableTable,
  groups: readonly (readonly DataFile[])[],
  { signal, backOff }: CompactOptions,
): Promise<Compaction> {
  const writer = table.writer('move');
  assertAllWritable(name, table.columns, '');
  const smallFiles = groups.flat();
  const scanned = await requestAll(smallFiles, createFileScanner(files, table));
  const locations = new Set(smallFiles.map(({ location }) => location));
  const mode = { kind: 'compact', locations } as const;
  return {
    root: table.root,
    schema: declareReadable(table),
    target: targetOf(writer),
    // Each group takes its files from the front of the list.
    groups: groups.map((group) => scanned.splice(0, group.length)),
    committer: new TableCommitter({
      files,
      store,
      name,
      options: { mode, signal, backOff },
      runId: randomUUID(),
      table,
      columns: table.columns,
      bases: [table],
      layouts: [],
      replacement: new Replacement(name, mode, writer.partitions),
      isRewrite: false,
      dependsOnAllFiles: false,
    }),
  };
}

/**
 * Checks every column and nested field, since the new files would lose the values of one that they
 * lack.
 */
function assertAllWritable(table: string, columns: readonly TableColumn[], prefix: string): void {
  for (const column of columns) {
    const path = prefix + column.name;
    if (!isWritable(column) || column.children?.length === 0)
      throw unwritableError(table, `the type ${column.type} of its column "${path}"`);
    assertAllWritable(table, column.children ?? [], `${path}.`);
    if (prefix === '' && toDeclaration(column) === null)
      throw unwritableError(table, `its column "${path}", which is nested too deeply`);
  }
}

function unwritableError(table: string, subject: string): LispingError {
  const message = `Cannot compact the table ${table}: Lisping cannot write ${subject}`;
  return new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: "Use the table's own tools, such as Spark's OPTIMIZE or rewrite_data_files.",
  });
}
