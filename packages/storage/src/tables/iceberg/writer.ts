// Commits to an Iceberg table of format version 2. A snapshot has a manifest list, which names
// manifests, which list data files. None of these files ever changes, so a commit writes new ones.
//
// Say the manifest M1 lists the files A and B, M2 lists C, and a run replaces B by D. The writer
// stores a manifest for D, a copy of M1 that marks B as deleted, and a list of these two and M2. It
// then asks the catalog to make that snapshot current, provided that the table has not changed.
import { randomBytes, randomUUID } from 'node:crypto';
import type { TableColumn } from '@lisping/core';
import { contentOf, requestAll, restrictLike, type FileSystem } from '@lisping/storage/io';
import type { CatalogTable, CommitRequest } from '../catalog/catalog.ts';
import { unsupportedError } from '../errors.ts';
import type {
  AppendNames,
  Change,
  NewFile,
  PreparedCommit,
  RowEffect,
  TableWriter,
  TypedPartitionField,
} from '../lake-table.ts';
import { resolveUrl } from '../metadata/files.ts';
import { appendNamesOf, takeAppendName } from './append-names.ts';
import { moveMainTo, requireUnchanged, sendCommit, SUMMARY } from './commit.ts';
import {
  describeNewFile,
  encodeManifest,
  encodeManifestList,
  listManifest,
  type NewEntry,
  type NewManifest,
  type NewSnapshot,
} from './manifest-writer.ts';
import { CONTENT, type ContentFile, type ListedManifest, type Manifest } from './manifests.ts';
import { schemaOf, type Metadata } from './metadata.ts';
import { NAME_MAPPING } from './name-mapping.ts';
import { isPeriod, levelsOf, storedTypeOf, storedValues, type Level } from './partitions.ts';
import { partitionOf, type IcebergTable } from './table.ts';

const FORMAT_VERSION = 2;
/** The schema id that stands for the schema which the same request has just added. */
const LAST_ADDED_SCHEMA = -1;

interface WriterOptions {
  readonly effect: RowEffect;
  /** The metadata in the catalog. It differs from the table's if the commit adds columns. */
  readonly committed: Metadata;
}

export class IcebergWriter implements TableWriter {
  readonly dataRoot: string;
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  readonly #files: FileSystem;
  readonly #catalog: CatalogTable;
  readonly #table: IcebergTable;
  readonly #committed: Metadata;

  constructor(
    files: FileSystem,
    catalog: CatalogTable,
    table: IcebergTable,
    { effect, committed }: WriterOptions,
  ) {
    const { root, columns, metadata, manifests } = table;
    this.#files = files;
    this.#catalog = catalog;
    this.#table = table;
    this.#committed = committed;
    if (metadata.formatVersion !== FORMAT_VERSION)
      throw this.#unsupported(`format version ${metadata.formatVersion}`);
    this.dataRoot = `${root}/data`;
    this.storedColumns = columns.map(withoutStoredNames);
    this.partitions = this.#levelsOf(metadata.defaultSpecId).map((level) =>
      this.#toPartitionField(level),
    );
    // Removing a file rewrites its manifest, with the partition values of all files in it. A
    // manifest may have an earlier partition spec, so check that Lisping can encode the values of
    // every spec in use. Rows move only within the current spec.
    const rewritten =
      effect === 'remove'
        ? manifests.filter(
            ({ listed, entries }) => listed.content === CONTENT.data && entries.length > 0,
          )
        : [];
    for (const specId of new Set(rewritten.map(({ listed }) => listed.partition_spec_id))) {
      const level = this.#levelsOf(specId).find((each) => storedTypeOf(each) === undefined);
      if (level !== undefined) throw this.#unsupported(describeLevel(level));
    }
  }

  appendNames(): AppendNames {
    return appendNamesOf(this.#committed);
  }

  async prepare(change: Change): Promise<PreparedCommit> {
    const { metadata, manifests, files } = this.#table;
    const snapshot = {
      id: randomBytes(8).readBigUInt64BE() >> 1n,
      sequenceNumber: metadata.lastSequenceNumber + 1n,
    };
    const identities = new Set(change.removed.map(({ identity }) => identity));
    const removed = new Set(
      files.filter(({ identity }) => identities.has(identity)).map(({ url }) => url),
    );
    const written: string[] = [];
    const older = manifests.map(({ listed }) => resolveUrl(listed.manifest_path, this.#table.root));
    const store = async (name: string, bytes: Uint8Array): Promise<string> => {
      const location = `${this.#table.root}/metadata/${name}`;
      written.push(location);
      await this.#files.create(location, contentOf(bytes));
      // A manifest has values of the rows, and so has the list of manifests.
      await restrictLike(this.#files, location, older);
      return `${metadata.location}/metadata/${name}`;
    };
    const storeManifest = async (manifest: NewManifest): Promise<ListedManifest> => {
      const bytes = encodeManifest(manifest, metadata);
      return listManifest(
        manifest,
        { url: await store(`${randomUUID()}-m0.avro`, bytes), length: bytes.length },
        snapshot,
      );
    };
    const added =
      change.added.length === 0
        ? []
        : [await storeManifest(this.#manifestOfAdded(change.added, snapshot))];
    const carried = await requestAll(
      manifests.filter(({ entries }) => entries.length > 0),
      async (manifest) => {
        const isChanged = manifest.entries.some(({ data_file: file }) =>
          removed.has(file.file_path),
        );
        return isChanged
          ? await storeManifest(this.#without(manifest, removed, snapshot))
          : manifest.listed;
      },
    );
    const list = await store(
      `snap-${snapshot.id}-${randomUUID()}.avro`,
      encodeManifestList([...added, ...carried], snapshot),
    );
    const request = this.#requestOf(change, {
      ...snapshot,
      list,
      summary: summarize(manifests, change, removed),
    });
    return { send: () => this.#send(request, snapshot, written) };
  }

  /**
   * Sends the commit. If another has come first, deletes the `written` manifests and their list,
   * and returns null.
   */
  async #send(
    request: CommitRequest,
    { id, sequenceNumber }: NewSnapshot,
    written: readonly string[],
  ): Promise<string | null> {
    const hasSnapshot = ({ snapshots }: Metadata): boolean =>
      snapshots.some((snapshot) => snapshot['snapshot-id'] === id);
    // A catalog checks the sequence number only of a snapshot that has a parent. So the first
    // snapshot of the main branch can still be committed as long as that branch is empty.
    const isSuperseded = ({ lastSequenceNumber, currentSnapshotId }: Metadata): boolean =>
      lastSequenceNumber >= sequenceNumber && currentSnapshotId !== null;
    if (await sendCommit(this.#catalog, request, hasSnapshot, isSuperseded)) return String(id);
    await requestAll(written, (location) => this.#files.delete(location).catch(() => undefined));
    return null;
  }

  #manifestOfAdded(files: readonly NewFile[], { id, sequenceNumber }: NewSnapshot): NewManifest {
    const { root, metadata } = this.#table;
    const levels = this.#levelsOf(metadata.defaultSpecId);
    const entries = files.map((file): NewEntry => ({
      status: 'added',
      snapshot_id: id,
      sequence_number: sequenceNumber,
      file_sequence_number: sequenceNumber,
      file: describeNewFile(file, metadata.location + file.location.slice(root.length)),
      partition: storedValues(levels, file.partition),
    }));
    return { specId: metadata.defaultSpecId, levels, entries };
  }

  /**
   * Returns a copy of a manifest that marks the `removed` files as deleted. Each file keeps its
   * statistics, and its sequence number, which decides the delete files that apply to it.
   */
  #without(
    { location, listed, entries }: Manifest,
    removed: ReadonlySet<string>,
    { id }: NewSnapshot,
  ): NewManifest {
    const specId = listed.partition_spec_id;
    const levels = this.#levelsOf(specId);
    const rewritten = entries.map(({ data_file: file, ...numbers }): NewEntry => ({
      ...numbers,
      ...(removed.has(file.file_path)
        ? { status: 'deleted', snapshot_id: id }
        : { status: 'existing' }),
      file,
      partition: storedValues(levels, partitionOf(file, levels, location)),
    }));
    return { specId, levels, entries: rewritten };
  }

  #requestOf(
    { runId, appendName, inputDigest, program, mode, removedRows }: Change,
    added: NewSnapshot & { readonly list: string; readonly summary: object },
  ): CommitRequest {
    const { metadata } = this.#table;
    const { currentSnapshotId, currentSchemaId, lastColumnId } = metadata;
    const snapshot = {
      'snapshot-id': added.id,
      'parent-snapshot-id': currentSnapshotId ?? undefined,
      'sequence-number': added.sequenceNumber,
      'timestamp-ms': Date.now(),
      'schema-id': currentSchemaId,
      'manifest-list': added.list,
      summary: {
        ...added.summary,
        [SUMMARY.runId]: runId,
        [SUMMARY.program]: program,
        [SUMMARY.mode]: mode,
        [SUMMARY.appendName]: appendName,
        [SUMMARY.inputDigest]: inputDigest,
        [SUMMARY.removedRows]: removedRows?.toString(),
      },
    };
    const requirements = requireUnchanged(this.#committed);
    const updates: object[] = [];
    if (currentSchemaId !== this.#committed.currentSchemaId) {
      // The commit adds columns, whose field ids are already written into the new data files. So it
      // must fail if another writer has assigned those ids meanwhile.
      requirements.push({
        type: 'assert-last-assigned-field-id',
        'last-assigned-field-id': this.#committed.lastColumnId,
      });
      updates.push(
        {
          action: 'add-schema',
          schema: schemaOf(metadata, currentSchemaId),
          'last-column-id': lastColumnId,
        },
        { action: 'set-current-schema', 'schema-id': LAST_ADDED_SCHEMA },
      );
      const mapping = metadata.properties.get(NAME_MAPPING);
      if (mapping !== undefined)
        updates.push({ action: 'set-properties', updates: { [NAME_MAPPING]: mapping } });
    }
    updates.push({ action: 'add-snapshot', snapshot }, moveMainTo(metadata, added.id));
    if (appendName !== undefined) updates.push(takeAppendName(appendName, added, inputDigest));
    return { requirements, updates };
  }

  #levelsOf(specId: number): Level[] {
    return levelsOf(this.#table.metadata, specId, this.#table.columns);
  }

  #toPartitionField(level: Level): TypedPartitionField {
    const { name, transform, column } = level;
    const isComputable = transform === 'identity' || isPeriod(transform);
    if (!isComputable || column === undefined || storedTypeOf(level) === undefined)
      throw this.#unsupported(describeLevel(level));
    return { name, transform, column: column.name, type: column.type };
  }

  #unsupported(feature: string): Error {
    return unsupportedError(this.#catalog.name, 'write', feature);
  }
}

/**
 * Drops the names that come from the table's name mapping, which is only for files without field
 * ids. New files have ids, so a concurrent change to the mapping must not count as a change to
 * their schema.
 */
function withoutStoredNames({ storedNames: _, children, ...column }: TableColumn): TableColumn {
  return { ...column, ...(children && { children: children.map(withoutStoredNames) }) };
}

function describeLevel({ transform, column }: Level): string {
  const source =
    column === undefined ? 'a nested or dropped field' : `the ${column.type} "${column.name}"`;
  return `partitions by ${transform} of ${source}`;
}

/**
 * Returns the summary of a snapshot. Spark plans joins by its totals, and PyIceberg derives the
 * next ones from them.
 */
function summarize(
  manifests: readonly Manifest[],
  change: Change,
  removed: ReadonlySet<string>,
): object {
  const { added } = change;
  const before = manifests.flatMap(({ entries }) => entries.map(({ data_file: file }) => file));
  const gone = before.filter(({ file_path: path }) => removed.has(path));
  const kept = before.filter(({ file_path: path }) => !removed.has(path));
  const keptWith = (content: number): ContentFile[] =>
    kept.filter((file) => file.content === content);
  const sum = (values: readonly number[]): number =>
    values.reduce((total, value) => total + value, 0);
  const rowsOf = (files: readonly ContentFile[]): number =>
    sum(files.map((file) => file.record_count));
  const addedRows = sum(added.map(({ rows }) => rows));
  const keptData = keptWith(CONTENT.data);
  const counts = {
    'added-data-files': added.length,
    'added-records': addedRows,
    'deleted-data-files': gone.length,
    'deleted-records': rowsOf(gone),
    'total-data-files': keptData.length + added.length,
    'total-delete-files': kept.length - keptData.length,
    'total-records': rowsOf(keptData) + addedRows,
    'total-files-size':
      sum(kept.map((file) => file.file_size_in_bytes)) + sum(added.map(({ size }) => size)),
    'total-position-deletes': rowsOf(keptWith(CONTENT.positionDeletes)),
    'total-equality-deletes': rowsOf(keptWith(CONTENT.equalityDeletes)),
  };
  const texts = Object.entries(counts).map(([name, count]) => [name, String(count)] as const);
  return {
    operation: nameOperation(change),
    'engine-name': 'lisping',
    ...Object.fromEntries(texts),
  };
}

/** `replace` tells the readers of changes that the files are new, but the rows are not. */
function nameOperation({ mode, removed }: Change): string {
  if (mode === 'compact') return 'replace';
  return removed.length > 0 ? 'overwrite' : 'append';
}
