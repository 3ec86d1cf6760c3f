// Presents a snapshot of an Iceberg table as a `LakeTable`.
import { compareStrings, shorten, type ColumnRange, type TableColumn } from '@lisping/core';
import { countDeletedRows } from '@lisping/core/formats/tables';
import { toLocation } from '@lisping/storage/io';
import { corruptError, missingVersionError, unsupportedError } from '../errors.ts';
import { resolveUrl, type ReadableFiles } from '../metadata/files.ts';
import { warnOfOutsideFiles } from '../metadata/trust.ts';
import { hasRanges, integerText, isTime } from '../metadata/values.ts';
import { assertWithinLimits } from '../metadata/limits.ts';
import type { DataFile, PartitionValues, LakeTable } from '../lake-table.ts';
import { DeleteIndex, type PartitionedEntry } from './deletes.ts';
import {
  CONTENT,
  ManifestReader,
  statisticOf,
  type ContentFile,
  type Manifest,
} from './manifests.ts';
import { schemaOf, type Metadata, type Snapshot } from './metadata.ts';
import { NAME_MAPPING, parseNameMapping } from './name-mapping.ts';
import { levelsOf, partitionText, type Level } from './partitions.ts';
import { columnsOf } from './schema.ts';

export interface IcebergTable extends LakeTable, SnapshotManifests {
  readonly metadata: Metadata;
  readonly files: readonly IcebergFile[];
}

interface IcebergFile extends DataFile {
  /** The file's URL in its manifest. */
  readonly url: string;
}

interface ReadOptions {
  /**
   * The directory in which the table was found. The metadata of a copied table still has the
   * absolute paths of the original, so those are redirected to this directory.
   */
  readonly root?: string | undefined;
  readonly manifestReader?: ManifestReader;
}

/** The manifests of a snapshot, and the location of the file that lists them. */
interface SnapshotManifests {
  readonly list: string | null;
  readonly manifests: readonly Manifest[];
}

/**
 * Reads the snapshots in one state of a table's metadata. A `version` is the id of a snapshot, or
 * the name of a tag or a branch, and by default the current snapshot. The methods throw
 * `LISPING_E_INPUT_MISSING` or `LISPING_E_TABLE_FORMAT`.
 */
export class SnapshotReader {
  readonly metadata: Metadata;
  readonly #files: ReadableFiles;
  readonly #root: string;
  readonly #manifestReader: ManifestReader;
  readonly #locate: (url: string) => string;

  constructor(files: ReadableFiles, metadata: Metadata, options: ReadOptions = {}) {
    this.metadata = metadata;
    this.#files = files;
    this.#root = options.root ?? resolveUrl(metadata.location);
    this.#manifestReader = options.manifestReader ?? new ManifestReader(files);
    this.#locate = createLocator(metadata.location, this.#root);
  }

  async open(version?: string): Promise<IcebergTable> {
    return this.present(version, await this.readManifests(findSnapshot(this.metadata, version)));
  }

  async readManifests(snapshot: Snapshot | null): Promise<SnapshotManifests> {
    if (snapshot === null) return { list: null, manifests: [] };
    const url = snapshot['manifest-list'];
    if (!url) throw unsupportedError(this.#root, 'read', 'a snapshot without a manifest list');
    const list = this.#locate(url);
    return { list, manifests: await this.#manifestReader.readAll(list, this.#locate) };
  }

  /** Returns the locations of a manifest list, of its manifests, and of their files. */
  locationsOf({ list, manifests }: SnapshotManifests): string[] {
    return [
      ...(list === null ? [] : [list]),
      ...manifests.map(({ location }) => location),
      ...manifests.flatMap(({ entries }) =>
        entries.map((entry) => this.#locate(entry.data_file.file_path)),
      ),
    ];
  }

  /** Returns a table with the schema of `version`, and with the files in `content`. */
  present(version: string | undefined, content: SnapshotManifests): IcebergTable {
    const { metadata } = this;
    const { manifests } = content;
    const root = this.#root;
    const locate = this.#locate;
    const snapshot = findSnapshot(metadata, version);
    // A branch has the current schema. Any other version has the one that it was written with.
    const isPast = version !== undefined && metadata.refs.get(version)?.type !== 'branch';
    const schemaId = (isPast ? snapshot?.['schema-id'] : undefined) ?? metadata.currentSchemaId;
    const mapping = metadata.properties.get(NAME_MAPPING);
    const names = mapping === undefined ? null : parseNameMapping(mapping, metadata.source);
    const columns = columnsOf(schemaOf(metadata, schemaId), names);
    assertWithinLimits(columns, metadata.source);

    const entries = manifests.flatMap((manifest) => entriesOf(manifest, metadata, columns));
    const isData = ({ entry }: PartitionedEntry): boolean =>
      entry.data_file.content === CONTENT.data;
    const deletes = new DeleteIndex(this.#files, root, locate);
    for (const entry of entries) if (!isData(entry)) deletes.add(entry);
    const locations = this.locationsOf(content);
    return {
      kind: 'Iceberg',
      root,
      version: snapshot && String(snapshot['snapshot-id']),
      columns,
      files: entries.filter(isData).map((entry) => toDataFile(entry, { root, locate, deletes })),
      locations,
      warnings: warnOfOutsideFiles(root, locations),
      metadata,
      ...content,
    };
  }
}

/**
 * Returns a function that gives the location of a URL in the metadata of a table that was found at
 * `root`.
 */
function createLocator(tableUrl: string, root: string): (url: string) => string {
  // `file:///t`, `file:/t` and `/t` are one place, and so are `./t` and `t`.
  const plain = (url: string): string => url.replace(/^file:(\/\/(?=\/))?|^\.\//, '');
  const prefix = `${plain(tableUrl)}/`;
  return (url) =>
    plain(url).startsWith(prefix)
      ? toLocation(`${root}/${plain(url).slice(prefix.length)}`)
      : resolveUrl(url, root);
}

/**
 * Finds a snapshot by its id, tag or branch, by default the current one. Returns null if there is
 * no current one.
 */
export function findSnapshot(metadata: Metadata, version: string | undefined): Snapshot | null {
  const id =
    version === undefined
      ? metadata.currentSnapshotId
      : (metadata.refs.get(version)?.['snapshot-id'] ?? version);
  if (id === null) return null;
  const snapshot = metadata.snapshots.find((each) => String(each['snapshot-id']) === String(id));
  if (snapshot !== undefined) return snapshot;
  if (version !== undefined)
    throw missingVersionError(metadata.source, version, describeVersions(metadata));
  throw corruptError(metadata.source, `it lacks its current snapshot ${id}`);
}

function describeVersions({ refs, currentSnapshotId }: Metadata): string {
  const examples = [...(currentSnapshotId === null ? [] : [currentSnapshotId]), ...refs.keys()];
  const choices = examples.length === 0 ? '' : `, such as ${shorten(examples.join(', '), 200)}`;
  return `It may have expired. After @, write a time with its zone, the id of a snapshot that the table still has, a tag or a branch${choices}.`;
}

interface ListedEntry extends PartitionedEntry {
  readonly levels: readonly Level[];
  readonly values: PartitionValues;
  /** True if the file was written with the table's current partition spec. */
  readonly hasDefaultSpec: boolean;
}

function entriesOf(
  manifest: Manifest,
  metadata: Metadata,
  columns: readonly TableColumn[],
): ListedEntry[] {
  const specId = manifest.listed.partition_spec_id;
  const levels = levelsOf(metadata, specId, columns);
  const isUnpartitioned = levels.every(({ transform }) => transform === 'void');
  const hasDefaultSpec = specId === metadata.defaultSpecId;
  return manifest.entries.map((entry) => {
    const values = partitionOf(entry.data_file, levels, manifest.location);
    return {
      entry,
      levels,
      values,
      hasDefaultSpec,
      isUnpartitioned,
      partitionKey: JSON.stringify([specId, values]),
    };
  });
}

/** Returns the partition of a file in `manifest`, whose spec has these levels. */
export function partitionOf(
  file: ContentFile,
  levels: readonly Level[],
  manifest: string,
): PartitionValues {
  const values = Object.values(file.partition);
  if (values.length !== levels.length)
    throw corruptError(manifest, `the partition of ${file.file_path} does not fit its spec`);
  return levels.map((level, at) => partitionText(level, values[at]));
}

interface FileContext {
  readonly root: string;
  readonly locate: (url: string) => string;
  readonly deletes: DeleteIndex;
}

function toDataFile(listed: ListedEntry, { root, locate, deletes }: FileContext): IcebergFile {
  const { entry, levels, values, hasDefaultSpec } = listed;
  const file = entry.data_file;
  const url = file.file_path;
  const format = file.file_format.toUpperCase();
  if (format !== 'PARQUET') throw unsupportedError(root, 'read', `${format} files`);
  const applying = deletes.deletesOf(listed);
  const constants = levels.flatMap(({ transform, column }, at) =>
    transform === 'identity' && column !== undefined
      ? [[column.name, values[at] ?? null] as const]
      : [],
  );
  const deleteIds = applying.map((each) => `${each.file_path}@${each.content_offset ?? ''}`);
  return {
    url,
    location: locate(url),
    size: file.file_size_in_bytes,
    identity: [url, ...deleteIds.sort(compareStrings)].join('\0'),
    constants: Object.fromEntries(constants),
    partitionColumns: levels.flatMap(({ column }) => column?.name ?? []),
    partition: hasDefaultSpec ? values : null,
    hasEmptyPartitionValue: values.includes(''),
    isEmpty: () => file.record_count === 0,
    rangesOf: (columns) => rangesOf(file, columns),
    async countRows() {
      // Deletes that Lisping cannot read, such as equality deletes, only make the count unknown. A
      // commit counts the rows of the files that it removes, and must not fail for that.
      const deleted = await deletes.readPositions(applying, url).catch(() => null);
      return deleted === null ? null : file.record_count - countDeletedRows(deleted);
    },
    readDeletedRows: applying.length > 0 ? () => deletes.readPositions(applying, url) : undefined,
  };
}

function rangesOf(file: ContentFile, columns: readonly TableColumn[]): Map<string, ColumnRange> {
  const ranges = new Map<string, ColumnRange>();
  for (const { id, name, type, storedNames } of columns) {
    // A column that the table's name mapping omits may be read as null, whatever the file holds.
    // Its bounds would then not describe the values that the program sees.
    if (!hasRanges(type) || storedNames?.length === 0) continue;
    const min = boundText(type, statisticOf(file['lower_bounds'], id));
    const max = boundText(type, statisticOf(file['upper_bounds'], id));
    const mayBeNull = statisticOf(file['null_value_counts'], id) !== 0n;
    if (min !== undefined && max !== undefined)
      ranges.set(name, { min, max, mayBeNull, isString: type === 'string' });
  }
  return ranges;
}

/**
 * Decodes a column's minimum or maximum, which is UTF-8 or a little-endian integer. The length of
 * an integer decides how, since the column may have had a narrower type when the file was written.
 */
function boundText(type: string, bound: unknown): string | undefined {
  if (!(bound instanceof Uint8Array)) return undefined;
  if (type === 'string') return Buffer.from(bound).toString();
  const view = new DataView(bound.buffer, bound.byteOffset, bound.length);
  if (bound.length === 8) return integerText(type, view.getBigInt64(0, true));
  if (bound.length !== 4) return undefined;
  // Four bytes in a column of times are a day, from before the column was widened.
  return integerText(isTime(type) ? 'day' : type, BigInt(view.getInt32(0, true)));
}
