// The actions in the log of a Delta Lake table, as PROTOCOL.md in delta-io/delta defines them. A
// commit is JSON Lines, and a checkpoint is Parquet with the same fields.
import { parquet } from '@lisping/core/formats';
import * as v from 'valibot';
import { MetadataBudget } from '../metadata/budget.ts';
import { readBytes, readRecords, type ReadableFiles } from '../metadata/files.ts';
import { Count, Long, mapOf, parseJsonAs, validate, type Schema } from '../metadata/json.ts';

type Optional<T> = T | null | undefined;
type TextMap = ReadonlyMap<string, string | null>;

/**
 * Says where a deletion vector is stored: a bitmap of the rows of one data file that count as
 * deleted.
 */
export interface VectorDescriptor {
  /**
   * `i` is inline, `u` is a file with a UUID in the table's directory, and `p` is a file at an
   * absolute path.
   */
  readonly storageType: 'i' | 'u' | 'p';
  readonly pathOrInlineDv: string;
  readonly offset?: Optional<number>;
  readonly sizeInBytes: number;
  /** The number of deleted rows. */
  readonly cardinality: number;
}

/** A path and a deletion vector together identify the rows that an action adds or removes. */
export interface FileAction {
  /** A URL, or a path below the table, with percent encoding. */
  readonly path: string;
  readonly deletionVector?: Optional<VectorDescriptor>;
  /** False if the commit only moves rows between files, as a compaction does. */
  readonly dataChange: boolean;
}

/**
 * Removes a file from the table, but not from storage. Later checkpoints keep the action as a
 * "tombstone", which tells a vacuum when the file was last current.
 */
export interface RemoveAction extends FileAction {
  readonly deletionTimestamp: number;
  readonly extendedFileMetadata?: Optional<boolean>;
  readonly size?: Optional<number>;
  readonly partitionValues: TextMap;
}

/**
 * A marker with which a writer avoids committing twice, such as a stream's last batch or an
 * `--append NAME`.
 */
export interface Transaction {
  readonly appId: string;
  readonly version: bigint;
  readonly lastUpdated?: Optional<bigint>;
}

/** Settings of another tool, which every writer must preserve. */
export interface DomainMetadata {
  readonly domain: string;
  readonly configuration: string;
  readonly removed: boolean;
}

export interface AddAction extends FileAction {
  readonly size: number;
  /**
   * The file's partition values, by each column's physical name, which differs from its name under
   * column mapping.
   */
  readonly partitionValues: TextMap;
  /** The statistics, as JSON. */
  readonly stats?: Optional<string>;
  readonly modificationTime: bigint;
  readonly tags?: Optional<TextMap>;
}

export interface Protocol {
  readonly minReaderVersion: number;
  readonly minWriterVersion: number;
  readonly readerFeatures?: Optional<readonly string[]>;
  readonly writerFeatures?: Optional<readonly string[]>;
}

export interface Metadata {
  readonly id: string;
  readonly name?: Optional<string>;
  readonly description?: Optional<string>;
  readonly createdTime?: Optional<bigint>;
  readonly format: { readonly provider: string; readonly options: TextMap };
  readonly schemaString: string;
  readonly partitionColumns: readonly string[];
  readonly configuration: TextMap;
}

/**
 * Metadata as the log has it. The schema may be absent, since Delta Live Tables sets it in a later
 * commit.
 */
export interface MetadataAction extends Omit<Metadata, 'schemaString'> {
  readonly schemaString?: Optional<string>;
}

/** One line of a commit, or one row of a checkpoint. */
export interface Action {
  readonly add?: Optional<AddAction>;
  readonly remove?: Optional<RemoveAction>;
  /** Names a file of the change data feed. */
  readonly cdc?: Optional<{ readonly path: string }>;
  readonly domainMetadata?: Optional<DomainMetadata>;
  readonly metaData?: Optional<MetadataAction>;
  readonly protocol?: Optional<Protocol>;
  readonly txn?: Optional<Transaction>;
  /** Names a file with more actions of a checkpoint. */
  readonly sidecar?: Optional<{ readonly path: string }>;
  /**
   * A description of the commit, such as its time and its writer. The protocol allows any JSON
   * here.
   */
  readonly commitInfo?: unknown;
}

const Texts = v.nullish(mapOf(v.nullable(v.string())), {});
const Names = v.array(v.string());
const FILE_ACTION = {
  path: v.pipe(v.string(), v.nonEmpty()),
  dataChange: v.nullish(v.boolean(), true),
  partitionValues: Texts,
  deletionVector: v.nullish(
    v.object({
      storageType: v.picklist(['i', 'u', 'p']),
      pathOrInlineDv: v.string(),
      offset: v.nullish(Count),
      sizeInBytes: Count,
      cardinality: Count,
    }),
  ),
};

const ActionSchema: Schema<Action> = v.object({
  add: v.nullish(
    v.object({
      ...FILE_ACTION,
      size: Count,
      stats: v.nullish(v.string()),
      modificationTime: v.nullish(Long, 0),
      tags: v.nullish(Texts),
    }),
  ),
  remove: v.nullish(
    v.object({
      ...FILE_ACTION,
      deletionTimestamp: v.nullish(Count, 0),
      extendedFileMetadata: v.nullish(v.boolean()),
      size: v.nullish(Count),
    }),
  ),
  cdc: v.nullish(v.object({ path: v.string() })),
  domainMetadata: v.nullish(
    v.object({
      domain: v.string(),
      configuration: v.nullish(v.string(), ''),
      removed: v.boolean(),
    }),
  ),
  metaData: v.nullish(
    v.object({
      id: v.string(),
      name: v.nullish(v.string()),
      description: v.nullish(v.string()),
      createdTime: v.nullish(Long),
      format: v.object({ provider: v.string(), options: Texts }),
      schemaString: v.nullish(v.string()),
      partitionColumns: v.nullish(Names, []),
      configuration: Texts,
    }),
  ),
  protocol: v.nullish(
    v.object({
      minReaderVersion: Count,
      minWriterVersion: Count,
      readerFeatures: v.nullish(Names),
      writerFeatures: v.nullish(Names),
    }),
  ),
  txn: v.nullish(
    v.object({ appId: v.string(), version: v.nullish(Long, 0), lastUpdated: v.nullish(Long) }),
  ),
  sidecar: v.nullish(v.object({ path: v.string() })),
  commitInfo: v.optional(v.unknown()),
});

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
      .map((line) => parseJsonAs(ActionSchema, line, location));
  }
  const format = parquet({ columns: CHECKPOINT_COLUMNS, optional: CHECKPOINT_COLUMNS });
  return (await readRecords(files, location, format, budget)).map((row) =>
    validate(ActionSchema, row, location),
  );
}
