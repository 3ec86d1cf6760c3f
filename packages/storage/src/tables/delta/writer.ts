// Turns the files that a run adds and removes into the actions of a Delta Lake commit.
import { assert, type TableColumn, type Warning } from '@lisping/core';
import type { FileSystem } from '@lisping/storage/io';
import type {
  AppendNames,
  Change,
  DataFile,
  NewFile,
  PlannedChange,
  PreparedCommit,
  RowEffect,
  TableWriter,
  TypedPartitionField,
} from '../lake-table.ts';
import type { Action, AddAction } from './actions.ts';
import { appendNamesOf, takeAppendName } from './append-names.ts';
import { prepareCommit, removeAction } from './commit.ts';
import { findExpiredNameStops } from './expired-names.ts';
import { assertWritable, findChangeFeedStops } from './features.ts';
import { NO_VERSION, type Snapshot } from './log.ts';
import { parseSchema } from './schema.ts';
import { formatStatistics } from './statistics.ts';
import { identityOf } from './table.ts';

interface WriterOptions {
  readonly effect: RowEffect;
  /** True if the snapshot has a schema that the log does not have yet. */
  readonly setsSchema: boolean;
}

export class DeltaWriter implements TableWriter {
  readonly dataRoot: string;
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  readonly #files: FileSystem;
  readonly #snapshot: Snapshot;
  readonly #setsSchema: boolean;

  constructor(files: FileSystem, snapshot: Snapshot, options: WriterOptions) {
    assertWritable(snapshot, options.effect);
    const schema = parseSchema(snapshot);
    this.#setsSchema = options.setsSchema;
    this.#files = files;
    this.#snapshot = snapshot;
    this.dataRoot = snapshot.root;
    this.storedColumns = schema.columns.filter(
      (column) => !schema.partitionColumns.includes(column),
    );
    this.partitions = schema.partitionColumns.map(({ name, type }) => ({
      name,
      column: name,
      transform: 'identity',
      type,
    }));
  }

  appendNames(): AppendNames {
    return appendNamesOf(this.#snapshot);
  }

  findStops(change: PlannedChange): Warning[] {
    return change.appendName === undefined
      ? findChangeFeedStops(this.#snapshot, change)
      : findExpiredNameStops(this.#snapshot, change.appendName);
  }

  async prepare(change: Change): Promise<PreparedCommit> {
    return prepareCommit(this.#files, this.#snapshot, change, this.#actionsOf(change));
  }

  #actionsOf({ mode, appendName, inputDigest, added, removed }: Change): Action[] {
    const { version, protocol, metadata, files } = this.#snapshot;
    const actions: Action[] = [];
    if (version === NO_VERSION) actions.push({ protocol });
    if (this.#setsSchema) actions.push({ metaData: metadata });
    if (appendName !== undefined) actions.push(...takeAppendName(appendName, inputDigest ?? null));
    const identities = new Set(removed.map(({ identity }) => identity));
    const removedAdds = files.filter((add) => identities.has(identityOf(add)));
    const dataChange = mode !== 'compact';
    const spellings = mode === 'compact' ? findSpellings(removed, removedAdds) : null;
    return actions.concat(
      removedAdds.map((add) => removeAction(add, { dataChange })),
      added.map((file) => {
        const partitionValues =
          spellings?.get(JSON.stringify(file.partition)) ?? this.#spellPartition(file);
        return this.#addAction(file, { partitionValues, dataChange });
      }),
    );
  }

  #spellPartition({ partition }: NewFile): AddAction['partitionValues'] {
    return new Map(
      this.partitions.map(({ name, type }, at) => [
        name,
        formatPartitionValue(type, partition[at] ?? null),
      ]),
    );
  }

  #addAction(
    file: NewFile,
    { partitionValues, dataChange }: Pick<AddAction, 'partitionValues' | 'dataChange'>,
  ): Action {
    const { location, size } = file;
    assert(location.startsWith(`${this.dataRoot}/`), 'a new file lies below the table');
    // `encodeURIComponent` would write + as %2B, with which deltalake 1.7 cannot maintain the
    // table.
    const path = encodeURI(location.slice(this.dataRoot.length + 1));
    const stats = formatStatistics(file);
    return {
      add: {
        path,
        partitionValues,
        size,
        modificationTime: BigInt(Date.now()),
        dataChange,
        stats,
      },
    };
  }
}

/**
 * Returns how the log spells the partition of each file, by the JSON of its values. A compaction
 * keeps that spelling. Spark reads `2026-03-01 08:00:00` in the zone of its session, so our own
 * spelling, in UTC, could be another time.
 */
function findSpellings(
  files: readonly DataFile[],
  adds: readonly AddAction[],
): Map<string, AddAction['partitionValues'] | undefined> {
  const byIdentity = new Map(adds.map((add) => [identityOf(add), add.partitionValues]));
  return new Map(
    files.map(({ partition, identity }) => [JSON.stringify(partition), byIdentity.get(identity)]),
  );
}

function formatPartitionValue(type: string, text: string | null): string | null {
  return type === 'datetime' && text !== null ? text.replace('T', ' ') : text;
}
