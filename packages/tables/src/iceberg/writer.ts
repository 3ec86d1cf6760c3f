// Commits to an Iceberg table of format version 2. It writes the manifests of a snapshot, and asks the catalog to make
// that snapshot current, provided that the table has not changed.
import { randomBytes, randomUUID } from 'node:crypto';
import type { TableColumn } from '@lisping/core';
import { contentOf, requestAll, type FileSystem } from '@lisping/io';
import type { CatalogTable, CommitRequest } from '../catalog/catalog.ts';
import { CommitRefusedError, unsupportedError } from '../errors.ts';
import type {
  Change,
  NewFile,
  PreparedCommit,
  TableWriter,
  TypedPartitionField,
} from '../table.ts';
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
import { parseMetadata } from './metadata.ts';
import { isPeriod, levelsOf, storedTypeOf, storedValues, type Level } from './partitions.ts';
import { partitionOf, type IcebergTable } from './table.ts';

const FORMAT_VERSION = 2;
const BRANCH = 'main';

export class IcebergWriter implements TableWriter {
  readonly dataRoot: string;
  readonly storedColumns: readonly TableColumn[];
  readonly partitions: readonly TypedPartitionField[];
  readonly #files: FileSystem;
  readonly #catalog: CatalogTable;
  readonly #table: IcebergTable;

  constructor(
    files: FileSystem,
    catalog: CatalogTable,
    table: IcebergTable,
    { removesFiles }: { readonly removesFiles: boolean },
  ) {
    const { root, columns, metadata, manifests } = table;
    this.#files = files;
    this.#catalog = catalog;
    this.#table = table;
    if (metadata.formatVersion !== FORMAT_VERSION)
      throw this.#unsupported(`format version ${metadata.formatVersion}`);
    this.dataRoot = `${root}/data`;
    this.storedColumns = columns.map(withoutStoredNames);
    this.partitions = this.#levelsOf(metadata.defaultSpecId).map((level) =>
      this.#toPartitionField(level),
    );
    // Removing a file rewrites its manifest, with the partitions of all other files in it.
    const rewritten = removesFiles
      ? manifests.filter(
          ({ listed, entries }) => listed.content === CONTENT.data && entries.length > 0,
        )
      : [];
    for (const specId of new Set(rewritten.map(({ listed }) => listed.partition_spec_id))) {
      const level = this.#levelsOf(specId).find((each) => storedTypeOf(each) === undefined);
      if (level !== undefined) throw this.#unsupported(describeLevel(level));
    }
  }

  hasAppend(name: string): boolean {
    return this.#table.metadata.properties.has(propertyOf(name));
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
    const store = async (name: string, bytes: Uint8Array): Promise<string> => {
      written.push(`${this.#table.root}/metadata/${name}`);
      await this.#files.create(`${this.#table.root}/metadata/${name}`, contentOf(bytes));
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
      summary: summarize(manifests, change.added, removed),
    });
    return { send: () => this.#send(request, snapshot.id, written) };
  }

  async #send(
    request: CommitRequest,
    snapshotId: bigint,
    written: readonly string[],
  ): Promise<string | null> {
    // Even a conflict may be the answer to a proxy that has repeated a request which succeeded.
    const isCommitted = async (): Promise<boolean> => {
      const json = await this.#catalog.load();
      const snapshots = json === null ? [] : parseMetadata(json, this.#catalog.name).snapshots;
      return snapshots.some((snapshot) => snapshot['snapshot-id'] === snapshotId);
    };
    try {
      if ((await this.#catalog.commit(request)) === 'committed') return String(snapshotId);
    } catch (error) {
      if (error instanceof CommitRefusedError || !(await isCommitted())) throw error;
      return String(snapshotId);
    }
    if (await isCommitted()) return String(snapshotId);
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

  /** Rewrites a manifest. Each file keeps its statistics, and its sequence number, which decides the deletes that apply. */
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
    { appendName }: Change,
    added: NewSnapshot & { readonly list: string; readonly summary: object },
  ): CommitRequest {
    const { uuid, currentSnapshotId, currentSchemaId, defaultSpecId, refs } = this.#table.metadata;
    const snapshot = {
      'snapshot-id': added.id,
      'parent-snapshot-id': currentSnapshotId ?? undefined,
      'sequence-number': added.sequenceNumber,
      'timestamp-ms': Date.now(),
      'schema-id': currentSchemaId,
      'manifest-list': added.list,
      summary: added.summary,
    };
    const retention = Object.entries(refs.get(BRANCH) ?? {}).filter(([, value]) => value !== null);
    const branch = {
      ...Object.fromEntries(retention),
      'ref-name': BRANCH,
      type: 'branch',
      'snapshot-id': added.id,
    };
    // The name of an append is a property of the table, since a snapshot's summary expires with the snapshot.
    const properties =
      appendName === undefined
        ? []
        : [{ action: 'set-properties', updates: { [propertyOf(appendName)]: String(added.id) } }];
    return {
      requirements: [
        { type: 'assert-table-uuid', uuid },
        { type: 'assert-ref-snapshot-id', ref: BRANCH, 'snapshot-id': currentSnapshotId },
        { type: 'assert-current-schema-id', 'current-schema-id': currentSchemaId },
        { type: 'assert-default-spec-id', 'default-spec-id': defaultSpecId },
      ],
      updates: [
        { action: 'add-snapshot', snapshot },
        { action: 'set-snapshot-ref', ...branch },
        ...properties,
      ],
    };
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

function propertyOf(appendName: string): string {
  return `lisping.append.${appendName}`;
}

/** A new file has field ids, so a change to the name mapping does not concern it. */
function withoutStoredNames({ storedNames: _, children, ...column }: TableColumn): TableColumn {
  return { ...column, ...(children && { children: children.map(withoutStoredNames) }) };
}

function describeLevel({ transform, column }: Level): string {
  const source =
    column === undefined ? 'a nested or dropped field' : `the ${column.type} "${column.name}"`;
  return `partitions by ${transform} of ${source}`;
}

/** Returns the summary of a snapshot. Spark plans joins by its totals, and PyIceberg derives the next ones from them. */
function summarize(
  manifests: readonly Manifest[],
  added: readonly NewFile[],
  removed: ReadonlySet<string>,
): object {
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
    operation: gone.length > 0 ? 'overwrite' : 'append',
    'engine-name': 'lisping',
    ...Object.fromEntries(texts),
  };
}
