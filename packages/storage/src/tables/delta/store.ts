// Finds or creates the Delta Lake table in an output directory.
import { randomUUID } from 'node:crypto';
import { LispingError, type TableColumn } from '@lisping/core';
import { isDesktopFile, type FileSystem } from '@lisping/storage/io';
import { isRunDirectory } from '../run-directory.ts';
import type { TableDefinition, TableStore, WritableTable } from '../lake-table.ts';
import type { Protocol } from './actions.ts';
import { recoverExpiredNames } from './expired-names.ts';
import { DeltaHistory } from './history.ts';
import { NO_VERSION, readCurrent, type Snapshot } from './log.ts';
import { prepareRestore } from './restore.ts';
import { deltaRetention } from './retention.ts';
import { extendSchema, formatSchema } from './schema.ts';
import { deltaTable } from './table.ts';
import { DeltaWriter } from './writer.ts';

/**
 * The oldest protocol that has `NOT NULL`, so that as many readers as possible can read a new
 * table.
 */
const BASIC_PROTOCOL: Protocol = { minReaderVersion: 1, minWriterVersion: 2 };
const PROTOCOL_WITH_DATETIME: Protocol = {
  minReaderVersion: 3,
  minWriterVersion: 7,
  readerFeatures: ['timestampNtz'],
  writerFeatures: ['timestampNtz', 'invariants'],
};

export function deltaStore(files: FileSystem, root: string): TableStore {
  const open = (snapshot: Snapshot, { setsSchema }: { setsSchema: boolean }): WritableTable => ({
    ...deltaTable(files, snapshot),
    history: new DeltaHistory(files, root),
    writer: (effect) => new DeltaWriter(files, snapshot, { effect, setsSchema }),
    withColumnsOf(written) {
      const schemaString = extendSchema(snapshot, written);
      if (schemaString === null) return null;
      if (written.some(hasDatetime)) assertAllowsDatetime(snapshot);
      return open(
        { ...snapshot, metadata: { ...snapshot.metadata, schemaString } },
        { setsSchema: true },
      );
    },
    prepareRestore: (version) => prepareRestore(files, snapshot, version),
    retention: () => deltaRetention(files, snapshot),
  });
  return {
    async load(options) {
      const snapshot = await readCurrent(files, root);
      if (snapshot === null) {
        await assertVacant(files, root);
        return null;
      }
      const loaded = options?.allAppendNames
        ? await recoverExpiredNames(files, snapshot)
        : snapshot;
      return open(loaded, { setsSchema: false });
    },
    // This writes nothing, since the first commit creates the table.
    create: async (definition) => open(emptySnapshot(root, definition), { setsSchema: true }),
  };
}

/**
 * Throws unless a directory without a commit holds only what unfinished runs or a desktop have
 * left.
 */
async function assertVacant(files: FileSystem, root: string): Promise<void> {
  const isLeftover = (name: string): boolean =>
    name === '_delta_log' || name.startsWith('.lisping-') || isRunDirectory(name);
  const status = await files.status(root);
  if (status === null) return;
  if (status.kind === 'directory') {
    const entries = (await files.list(root)) ?? [];
    if (entries.every(({ name }) => isLeftover(name) || isDesktopFile(name))) return;
  }
  throw new LispingError(
    'LISPING_E_OUTPUT_EXISTS',
    `${root} already exists, and is not a Delta Lake table`,
    {
      hint: 'Choose another directory. To convert this one, read it, and write the rows to a new directory with `--delta`.',
    },
  );
}

function emptySnapshot(root: string, { columns, partitionBy }: TableDefinition): Snapshot {
  return {
    root,
    version: NO_VERSION,
    protocol: columns.some(hasDatetime) ? PROTOCOL_WITH_DATETIME : BASIC_PROTOCOL,
    metadata: {
      id: randomUUID(),
      format: { provider: 'parquet', options: new Map() },
      createdTime: BigInt(Date.now()),
      schemaString: formatSchema(columns),
      partitionColumns: partitionBy,
      configuration: new Map(),
    },
    files: [],
    tombstones: [],
    transactions: new Map(),
    domains: [],
    checkpointVersion: NO_VERSION,
    sidecars: [],
  };
}

function hasDatetime({ type, children = [] }: TableColumn): boolean {
  return type === 'datetime' || children.some(hasDatetime);
}

/**
 * Throws unless the table's protocol already allows a `datetime` column. Lisping never upgrades a
 * protocol, since that can lock out the table's other readers.
 */
function assertAllowsDatetime({ root, protocol }: Snapshot): void {
  if (protocol.writerFeatures?.includes('timestampNtz')) return;
  const message = `Cannot add a datetime to the table ${root}: its protocol lacks the feature timestampNtz`;
  throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: "Declare the column as 'timestamp?', or enable that feature with the table's own tools.",
  });
}
