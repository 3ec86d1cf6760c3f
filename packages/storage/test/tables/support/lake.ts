// One Delta Lake or Iceberg table in memory.
import {
  contentOf,
  listFiles,
  MemoryFileSystem,
  readAll,
  type FileSystem,
} from '@lisping/storage/io';
import type { CatalogTable } from '../../../src/tables/catalog/catalog.ts';
import { deltaStore } from '../../../src/tables/delta/store.ts';
import { parseMetadata } from '../../../src/tables/iceberg/metadata.ts';
import { icebergStore } from '../../../src/tables/iceberg/store.ts';
import { SnapshotReader } from '../../../src/tables/iceberg/table.ts';
import type { LakeKind, LakeTable, TableStore } from '../../../src/tables/lake-table.ts';
import { openTable } from '../../../src/tables/read/open.ts';
import { MemoryCatalog } from './memory-catalog.ts';

export const ROOT = '/lake/rows';
export const FORMATS = ['Delta Lake', 'Iceberg'] as const;

/** The storage and the catalog that all writers share. */
export class Lake {
  readonly files = new MemoryFileSystem();
  readonly catalog: MemoryCatalog;
  readonly #format: LakeKind;

  constructor(format: LakeKind, catalog = new MemoryCatalog(ROOT)) {
    this.catalog = catalog;
    this.#format = format;
  }

  async copy(): Promise<Lake> {
    const metadata = this.#format === 'Iceberg' ? structuredClone(this.catalog.metadata) : null;
    const copy = new Lake(this.#format, new MemoryCatalog(ROOT, metadata));
    for (const { ref } of await listFiles(this.files, ROOT))
      await copy.files.create(ref.location, contentOf(await readAll(this.files, ref)));
    return copy;
  }

  storeOn(files: FileSystem, catalog: CatalogTable): TableStore {
    return this.#format === 'Iceberg' ? icebergStore(files, catalog) : deltaStore(files, ROOT);
  }

  /** Returns every version, from the first to the last. */
  async history(): Promise<LakeTable[]> {
    if (this.#format === 'Iceberg') {
      const json = await this.catalog.load();
      const at = (version: string): Promise<LakeTable> =>
        new SnapshotReader(this.files, parseMetadata(json, 'catalog')).open(version);
      return await Promise.all(
        this.catalog.snapshots.map((snapshot) => at(snapshot['snapshot-id'])),
      );
    }
    const commits = (await this.files.list(`${ROOT}/_delta_log`)) ?? [];
    return await Promise.all(
      commits.map((_, at) =>
        openTable(this.files, { kind: 'delta', location: ROOT, version: String(at) }),
      ),
    );
  }
}
