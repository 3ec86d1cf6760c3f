// Decides which files of a lake table a run's commit removes. Say the table has the partitions
// `day=1` and `day=2`, and the run writes rows of `day=2`:
//
//   --append NAME                     removes nothing
//   --overwrite-partitions written    removes the files of day=2, since that partition gets rows
//   --overwrite-partitions day=2      removes the files of day=2, even if the run writes no row
//   --overwrite-partitions day=1..2   removes the files of both days
//   --overwrite-partitions all        removes all files
//
// The rules for these flags are in `@lisping/storage/io`, since plain directories follow them too.
import { assert, type TableColumn } from '@lisping/core';
import { DEFAULT_PARTITION } from '@lisping/core/formats/partitions';
import {
  assertMayChange,
  countChanges,
  existsError,
  keepsPartitions,
  NamedPartitions,
  partitionForm,
  withoutLastNulls,
  type PartitionChanges,
  type PartitionFile,
  type Partitioning,
  type PartitionLevel,
  type WriteMode,
} from '@lisping/storage/io';
import { canonicalText } from '../metadata/values.ts';
import type {
  DataFile,
  NewFile,
  LakeTable,
  PartitionValues,
  TypedPartitionField,
} from '../lake-table.ts';

/** The text of a partition value under each of Iceberg's time transforms. */
const PERIODS = {
  year: { pattern: /^\d{4}$/, example: '2026' },
  month: { pattern: /^\d{4}-\d\d$/, example: '2026-03' },
  day: { pattern: /^\d{4}-\d\d-\d\d$/, example: '2026-03-02' },
  hour: { pattern: /^\d{4}-\d\d-\d\d-\d\d$/, example: '2026-03-02-08' },
} as const;

/**
 * What a commit does to the old files: what the flags of a run say, or to replace these by files
 * with the same rows.
 */
export type ReplacementMode =
  WriteMode | { readonly kind: 'compact'; readonly locations: ReadonlySet<string> };

/** An old or a new file. */
type InPartition = Pick<DataFile, 'partition'>;

/** The old files that a commit removes. */
type Removal =
  | { readonly kind: 'nothing' }
  /** The small files of a compaction, or the files that an update changes. */
  | { readonly kind: 'single-files'; readonly includes: (file: DataFile) => boolean }
  | { readonly kind: 'named-partitions'; readonly named: NamedPartitions }
  | { readonly kind: 'written-partitions' }
  | { readonly kind: 'everything' };

export class Replacement {
  readonly partitioning: Partitioning;
  /**
   * The partitions that `--overwrite-partitions COLUMN=VALUE` names, or null if the flag names
   * none.
   */
  readonly named: NamedPartitions | null;
  readonly #name: string;
  readonly #mode: ReplacementMode;
  #removal: Removal;

  /**
   * `name` is the output as the user has named it, and `member` its name in `outputs()`. `existing`
   * are the files of the table, and `columns` its columns.
   *
   * @throws `LISPING_E_USAGE` if a named partition is invalid.
   */
  constructor(
    name: string,
    mode: ReplacementMode,
    fields: readonly TypedPartitionField[],
    member = '',
    existing: readonly InPartition[] = [],
    columns: readonly TableColumn[] = [],
  ) {
    this.#name = name;
    this.#mode = mode;
    const required = new Set(
      columns.filter((each) => !each.isNullable).map(({ name: each }) => each),
    );
    const levels = fields.map((field) => ({
      ...toLevel(field),
      isRequired: required.has(field.column),
    }));
    this.partitioning = { directory: member, levels };
    this.named =
      mode.kind === 'replace-named'
        ? new NamedPartitions(mode.partitions, [this.partitioning], () => partitionsOf(existing))
        : null;
    this.#removal = this.#chooseRemoval(mode);
  }

  get hasPartitions(): boolean {
    return this.partitioning.levels.length > 0;
  }

  #chooseRemoval(mode: ReplacementMode): Removal {
    switch (mode.kind) {
      case 'create':
      case 'append':
        return { kind: 'nothing' };
      case 'compact':
        return { kind: 'single-files', includes: ({ location }) => mode.locations.has(location) };
      case 'replace-named':
        // The named partitions may be those of another table in `outputs()`. A table without
        // partitions is then replaced whole, as a plain directory would be.
        if (!this.hasPartitions) return { kind: 'everything' };
        assert(this.named !== null, 'the named partitions are parsed');
        return { kind: 'named-partitions', named: this.named };
      case 'replace-written':
        return { kind: this.hasPartitions ? 'written-partitions' : 'everything' };
      case 'replace-unpartitioned':
      case 'replace-all':
      case 'update':
        return { kind: 'everything' };
    }
  }

  /**
   * @throws `LISPING_E_OUTPUT_EXISTS` if the flags do not allow a commit to this version of the
   * table.
   */
  assertAllowed({ kind, version, files }: LakeTable): void {
    const mode = this.#mode;
    if (version === null || mode.kind === 'compact') return;
    const subject = `The ${kind} table ${this.#name}`;
    const advice =
      'If the program reads the table and changes its rows, as with merge(), updateWhere() or deleteWhere(), pass `--update`. If it gives only new rows, pass `--append NAME` with a name for this change.';
    assertMayChange(mode, { subject, partitionForm: partitionForm(this.partitioning), advice });
    const hasEarlierPartitioning = files.some(({ partition }) => partition === null);
    if (!keepsPartitions(mode) || !hasEarlierPartitioning) return;
    const remedy = this.hasPartitions
      ? 'To replace partitions, first read the whole table, and write it back with `--overwrite-partitions all`.'
      : 'The table now has no partitions, so it can only be replaced whole: `--overwrite-partitions all` deletes every old row.';
    throw existsError(
      `${subject} has files from an earlier partitioning, which may hold rows of any partition`,
      `${advice} ${remedy}`,
    );
  }

  /** Spares the files that an update does not change. */
  keep(files: readonly DataFile[]): void {
    assert(this.#mode.kind === 'update', 'only an update chooses files to keep');
    const kept = new Set(files.map(({ identity }) => identity));
    this.#removal = { kind: 'single-files', includes: ({ identity }) => !kept.has(identity) };
  }

  /**
   * Returns the files of a version that the flags allow the commit to remove, before the run's rows
   * are known.
   */
  removableFiles({ files }: LakeTable): readonly DataFile[] {
    const removal = this.#removal;
    switch (removal.kind) {
      case 'nothing':
        return [];
      case 'single-files':
        return files.filter(removal.includes);
      case 'named-partitions':
        return files.filter(({ partition }) => removal.named.includes(partition ?? []));
      case 'written-partitions':
      case 'everything':
        return files;
    }
  }

  /** Returns the files of a version that a commit of `added` removes. */
  removedFiles(table: LakeTable, added: readonly InPartition[]): readonly DataFile[] {
    const files = this.removableFiles(table);
    if (this.#mode.kind === 'update' && this.hasPartitions)
      return removeWithEmptyDays(table, files, added);
    if (this.#removal.kind !== 'written-partitions') return files;
    const written = new Set(added.map(partitionKeyOf));
    return files.filter((file) => written.has(partitionKeyOf(file)));
  }

  describePartition(file: InPartition): Omit<PartitionFile, 'size'> {
    const names = this.partitioning.levels.map(
      ({ name }, at) => `${name}=${file.partition?.[at] ?? DEFAULT_PARTITION}`,
    );
    return { key: partitionKeyOf(file), directory: names.join('/') };
  }

  /**
   * Describes a commit to a version of the table. Returns null unless it replaces whole partitions.
   */
  summarize(
    { files }: LakeTable,
    added: readonly NewFile[],
    removed: readonly DataFile[],
  ): PartitionChanges | null {
    const changesSingleFiles =
      this.#mode.kind === 'append' || this.#removal.kind === 'single-files';
    if (changesSingleFiles || !this.hasPartitions) return null;
    const describe = (file: DataFile | NewFile): PartitionFile => ({
      ...this.describePartition(file),
      size: file.size,
    });
    const keptPartitions =
      new Set(files.map(partitionKeyOf)).size - new Set(removed.map(partitionKeyOf)).size;
    return countChanges(removed.map(describe), added.map(describe), keptPartitions);
  }
}

/**
 * Returns the files that an update removes, given those that it may. The file of an empty day stays
 * until the update adds or removes rows of that day.
 */
function removeWithEmptyDays(
  table: LakeTable,
  removable: readonly DataFile[],
  added: readonly InPartition[],
): DataFile[] {
  const withRows = new Set(removable.filter((file) => file.partition === null || !file.isEmpty()));
  const changed = partitionsOf([...added, ...withRows]);
  const isChanged = (day: PartitionValues): boolean =>
    changed.some((values) => day.every((value, at) => value === values[at]));
  return table.files.filter(
    (file) =>
      withRows.has(file) ||
      (file.partition !== null && file.isEmpty() && isChanged(withoutLastNulls(file.partition))),
  );
}

function toLevel({ name, transform, type }: TypedPartitionField): PartitionLevel {
  if (transform === 'identity')
    return { name, type, normalize: (text) => canonicalText(type, text) };
  const { pattern, example } = PERIODS[transform];
  return {
    name,
    type: transform,
    example,
    normalize: (text) => (pattern.test(text) ? text : undefined),
  };
}

/** Returns the partitions of these files, each once. */
export function partitionsOf(files: readonly InPartition[]): PartitionValues[] {
  const byKey = new Map(files.map((file) => [partitionKeyOf(file), file.partition]));
  return [...byKey.values()].filter((values) => values !== null);
}

function partitionKeyOf({ partition }: InPartition): string {
  return JSON.stringify(partition);
}
