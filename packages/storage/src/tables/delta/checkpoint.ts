// Writes the checkpoints of a Delta Lake table. A checkpoint is a Parquet file with the table's
// whole state at one version. With a checkpoint of version 10, a reader of version 12 reads that
// file and the commits 11 and 12.
//
// Other tools delete the commits that a checkpoint covers. So the checkpoint must also keep the
// state that only those tools use, such as the progress of a stream.
import { createWarning, errorMessage, type Warning } from '@lisping/core';
import { mapOf, nullable, parquet, type Schema } from '@lisping/core/formats';
import { contentOf, restrictLike, type FileSystem } from '@lisping/storage/io';
import type { Action } from './actions.ts';
import { withRowCounts } from './deleted-rows.ts';
import {
  checkpointLocation,
  commitLocation,
  logDirectoryOf,
  readVersion,
  type Snapshot,
} from './log.ts';
import { retentionMsOf } from './retention.ts';

const INTERVAL_DEFAULT = 10;

const TEXTS = nullable(mapOf('string', 'string?'));
const NAMES = nullable(['string?']);
const VECTOR: Schema = {
  storageType: 'string?',
  pathOrInlineDv: 'string?',
  offset: 'int32?',
  sizeInBytes: 'int32?',
  cardinality: 'int?',
};
const FILE: Schema = {
  path: 'string?',
  partitionValues: TEXTS,
  size: 'int?',
  dataChange: 'boolean?',
  deletionVector: nullable(VECTOR),
};

/**
 * The fields of each action, from "Checkpoint Schema" in PROTOCOL.md. A row has one action, and
 * null for the others.
 */
const ACTIONS: Readonly<Record<string, Schema>> = {
  txn: { appId: 'string?', version: 'bigint?', lastUpdated: 'bigint?' },
  add: { ...FILE, modificationTime: 'bigint?', stats: 'string?', tags: TEXTS },
  remove: { ...FILE, deletionTimestamp: 'int?', extendedFileMetadata: 'boolean?' },
  metaData: {
    id: 'string?',
    name: 'string?',
    description: 'string?',
    format: nullable({ provider: 'string?', options: TEXTS }),
    schemaString: 'string?',
    partitionColumns: NAMES,
    configuration: TEXTS,
    createdTime: 'bigint?',
  },
  protocol: {
    minReaderVersion: 'int32?',
    minWriterVersion: 'int32?',
    readerFeatures: NAMES,
    writerFeatures: NAMES,
  },
  domainMetadata: { domain: 'string?', configuration: 'string?', removed: 'boolean?' },
};

/** The structs whose fields an action may omit, by the name of the member that holds them. */
const STRUCTS: Readonly<Record<string, Schema>> = { ...ACTIONS, deletionVector: VECTOR };

/**
 * Checkpoints `version`, which has just been committed on top of `previous`, if enough commits have
 * accumulated.
 */
export async function writeCheckpointIfDue(
  files: FileSystem,
  previous: Snapshot,
  version: number,
): Promise<Warning[]> {
  const { root, metadata, checkpointVersion } = previous;
  const setting = Number(metadata.configuration.get('delta.checkpointInterval'));
  const interval = setting > 0 ? setting : INTERVAL_DEFAULT;
  if (version - Math.max(0, checkpointVersion) < interval) return [];
  const warn = (reason: string): Warning[] => [
    createWarning(
      'LISPING_W_NO_CHECKPOINT',
      `Version ${version} of ${root} is committed, but has no checkpoint: ${reason}`,
    ),
  ];
  // With this setting, checkpoints have statistics only as structs. Lisping does not read those,
  // and would lose them.
  if (metadata.configuration.get('delta.checkpoint.writeStatsAsJson')?.toLowerCase() === 'false')
    return warn('the table sets delta.checkpoint.writeStatsAsJson to false');
  try {
    await writeCheckpoint(
      files,
      await readVersion(files, root, String(version)),
      Math.max(0, checkpointVersion),
    );
    return [];
  } catch (error) {
    return warn(errorMessage(error));
  }
}

/** `previous` is the version of the last checkpoint, which need not exist. */
async function writeCheckpoint(
  files: FileSystem,
  snapshot: Snapshot,
  previous: number,
): Promise<void> {
  const { root, version } = snapshot;
  const actions = actionsOf({
    ...snapshot,
    files: await withRowCounts(files, root, snapshot.files),
  });
  // Never overwrite a checkpoint: another writer may have made one of this version, and a reader
  // may be using it.
  const location = checkpointLocation(root, version);
  if (!(await files.createExclusive(location, encode(actions)))) return;
  await restrictLike(files, location, [commitLocation(root, version)]);
  await restrictLike(files, location, [checkpointLocation(root, previous)]);
  const pointer = JSON.stringify({ version, size: actions.length });
  await files.create(`${logDirectoryOf(root)}/_last_checkpoint`, contentOf(pointer));
}

/**
 * Returns the rows of a checkpoint. It records a removed file only until the table's retention has
 * passed.
 */
function actionsOf(snapshot: Snapshot): Action[] {
  const { protocol, metadata, transactions, domains, files, tombstones } = snapshot;
  const cutoff = Date.now() - retentionMsOf(snapshot);
  const unexpired = tombstones.filter(({ deletionTimestamp }) => deletionTimestamp >= cutoff);
  return [
    { protocol },
    { metaData: metadata },
    ...Array.from(transactions.values(), (txn) => ({ txn })),
    ...domains.map((domainMetadata) => ({ domainMetadata })),
    ...files.map((add) => ({ add: { ...add, dataChange: false } })),
    ...unexpired.map((remove) => ({ remove: { ...remove, dataChange: false } })),
  ];
}

function encode(actions: readonly Action[]): Buffer {
  const schema: Schema = Object.fromEntries(
    Object.entries(ACTIONS).map(([name, fields]) => [name, nullable(fields)]),
  );
  const file = parquet({ schema }).openOutput();
  const pieces = actions.map((action) => file.format(toStored(action, schema), undefined));
  return Buffer.concat([...pieces, file.footer?.()].filter((piece) => piece instanceof Uint8Array));
}

/**
 * Gives a value the form that Parquet takes: a Map becomes pairs, and each of `fields` that it
 * omits becomes null.
 */
function toStored(value: unknown, fields: Schema | undefined): unknown {
  if (value instanceof Map) return [...value];
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value ?? null;
  const names = Object.keys(fields ?? value);
  return Object.fromEntries(
    names.map((name) => [name, toStored(Reflect.get(value, name), STRUCTS[name])]),
  );
}
