// The actions in the log of a Delta Lake table, as PROTOCOL.md in delta-io/delta defines them. A
// commit is JSON Lines, and a checkpoint is Parquet with the same fields.
import { parquet } from '@lisping/core/formats';
import * as v from 'valibot';
import { MetadataBudget } from '../metadata/budget.ts';
import { readBytes, readRecords, type ReadableFiles } from '../metadata/files.ts';
import { Count, Long, mapOf, parseJsonAs, validate, type Parsed } from '../metadata/json.ts';

const Texts = v.nullish(mapOf(v.nullable(v.string())), {});
const Names = v.pipe(v.array(v.string()), v.readonly());

/**
 * Says where a deletion vector is stored: a bitmap of the rows of one data file that count as
 * deleted.
 */
const VectorDescriptor = v.object({
  /**
   * `i` is inline, `u` is a file with a UUID in the table's directory, and `p` is a file at an
   * absolute path.
   */
  storageType: v.picklist(['i', 'u', 'p']),
  pathOrInlineDv: v.string(),
  offset: v.nullish(Count),
  sizeInBytes: Count,
  /** The number of deleted rows. */
  cardinality: Count,
});
export type VectorDescriptor = Parsed<typeof VectorDescriptor>;

/** A path and a deletion vector together identify the rows that an action adds or removes. */
const FileAction = v.object({
  /** A URL, or a path below the table, with percent encoding. */
  path: v.pipe(v.string(), v.nonEmpty()),
  /** False if the commit only moves rows between files, as a compaction does. */
  dataChange: v.nullish(v.boolean(), true),
  /**
   * The file's partition values, by each column's physical name, which differs from its name under
   * column mapping.
   */
  partitionValues: Texts,
  deletionVector: v.nullish(VectorDescriptor),
});
export type FileAction = Parsed<typeof FileAction>;

const AddAction = v.object({
  ...FileAction.entries,
  size: Count,
  /** The statistics, as JSON. */
  stats: v.nullish(v.string()),
  modificationTime: v.nullish(Long, 0),
  tags: v.nullish(Texts),
});
export type AddAction = Parsed<typeof AddAction>;

/**
 * Removes a file from the table, but not from storage. Later checkpoints keep the action as a
 * "tombstone", which tells a vacuum when the file was last current.
 */
const RemoveAction = v.object({
  ...FileAction.entries,
  deletionTimestamp: v.nullish(Count, 0),
  extendedFileMetadata: v.nullish(v.boolean()),
  size: v.nullish(Count),
});
export type RemoveAction = Parsed<typeof RemoveAction>;

/**
 * A marker with which a writer avoids committing twice, such as a stream's last batch or an
 * `--append NAME`.
 */
const Transaction = v.object({
  appId: v.string(),
  version: v.nullish(Long, 0),
  lastUpdated: v.nullish(Long),
});
export type Transaction = Parsed<typeof Transaction>;

/** Settings of another tool, which every writer must preserve. */
const DomainMetadata = v.object({
  domain: v.string(),
  configuration: v.nullish(v.string(), ''),
  removed: v.boolean(),
});
export type DomainMetadata = Parsed<typeof DomainMetadata>;

const Protocol = v.object({
  minReaderVersion: Count,
  minWriterVersion: Count,
  readerFeatures: v.nullish(Names),
  writerFeatures: v.nullish(Names),
});
export type Protocol = Parsed<typeof Protocol>;

/**
 * Metadata as the log has it. The schema may be absent, since Delta Live Tables sets it in a later
 * commit.
 */
const MetadataAction = v.object({
  id: v.string(),
  name: v.nullish(v.string()),
  description: v.nullish(v.string()),
  createdTime: v.nullish(Long),
  format: v.object({ provider: v.string(), options: Texts }),
  schemaString: v.nullish(v.string()),
  partitionColumns: v.nullish(Names, []),
  configuration: Texts,
});
export type MetadataAction = Parsed<typeof MetadataAction>;

export interface Metadata extends MetadataAction {
  readonly schemaString: string;
}

/** One line of a commit, or one row of a checkpoint. */
const Action = v.object({
  add: v.nullish(AddAction),
  remove: v.nullish(RemoveAction),
  /** Names a file of the change data feed. */
  cdc: v.nullish(v.object({ path: v.string() })),
  domainMetadata: v.nullish(DomainMetadata),
  metaData: v.nullish(MetadataAction),
  protocol: v.nullish(Protocol),
  txn: v.nullish(Transaction),
  /** Names a file with more actions of a checkpoint. */
  sidecar: v.nullish(v.object({ path: v.string() })),
  /**
   * A description of the commit, such as its time and its writer. The protocol allows any JSON
   * here.
   */
  commitInfo: v.optional(v.unknown()),
});
export type Action = Parsed<typeof Action>;

const CHECKPOINT_COLUMNS = [
  'add',
  'remove',
  'metaData',
  'protocol',
  'txn',
  'domainMetadata',
  'sidecar',
];

/**
 * Reads a commit, or a file of a checkpoint.
 *
 * @throws `LISPING_E_TABLE_FORMAT` or `LISPING_E_INPUT_MISSING`.
 */
export async function readActions(
  files: ReadableFiles,
  location: string,
  budget: MetadataBudget = new MetadataBudget(),
): Promise<Action[]> {
  if (location.endsWith('.json')) {
    const lines = (await readBytes(files, location)).toString().split('\n');
    return lines
      .filter((line) => line.trim() !== '')
      .map((line) => parseJsonAs(Action, line, location));
  }
  const format = parquet({ columns: CHECKPOINT_COLUMNS, optional: CHECKPOINT_COLUMNS });
  return (await readRecords(files, location, format, budget)).map((row) =>
    validate(Action, row, location),
  );
}
