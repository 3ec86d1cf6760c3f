// Reads the manifests of an Iceberg snapshot: Avro files that list its data files and its delete
// files.
import { avro } from '@lisping/core/formats';
import { requestAll } from '@lisping/storage/io';
import * as v from 'valibot';
import { MetadataBudget } from '../metadata/budget.ts';
import { readRecords, type ReadableFiles } from '../metadata/files.ts';
import { Count, Long, validate, type Parsed } from '../metadata/json.ts';

/** What a file holds, or what the files of a manifest hold. */
export const CONTENT = { data: 0, positionDeletes: 1, equalityDeletes: 2 } as const;
/** What the snapshot that has written a manifest did to a file. */
export const STATUS = { existing: 0, added: 1, deleted: 2 } as const;

/**
 * A record of a manifest list, which describes one manifest. Other members are kept, to be copied
 * to the next list. The defaults are for format version 1, which has no sequence numbers or
 * deletes.
 */
const ListedManifest = v.looseObject({
  manifest_path: v.string(),
  partition_spec_id: Count,
  content: v.nullish(Count, CONTENT.data),
  sequence_number: v.nullish(Long, 0),
  min_sequence_number: v.nullish(Long, 0),
  added_snapshot_id: v.nullish(Long),
});
export type ListedManifest = Parsed<typeof ListedManifest>;

/**
 * A data file or a delete file. It also has the statistics, which are validated only when they are
 * used.
 */
const ContentFile = v.looseObject({
  content: v.nullish(v.picklist(Object.values(CONTENT)), CONTENT.data),
  file_path: v.string(),
  file_format: v.string(),
  /** One value for each field of the manifest's partition spec, under any names. */
  partition: v.nullish(
    v.custom<Readonly<Record<string, unknown>>>((value) => typeof value === 'object'),
    {},
  ),
  record_count: Count,
  file_size_in_bytes: Count,
  /** Present if a delete file is only for this data file. */
  referenced_data_file: v.nullish(v.string()),
  /** Where a deletion vector lies within its Puffin file. */
  content_offset: v.nullish(Count),
  content_size_in_bytes: v.nullish(Count),
});
export type ContentFile = Parsed<typeof ContentFile>;

/**
 * A file of a snapshot. Where the stored entry omits a number, the entry may inherit that of its
 * manifest.
 */
export interface ManifestEntry {
  readonly snapshot_id: bigint | null;
  /**
   * The position of the file's content in the order of commits. A delete never applies to a greater
   * number.
   */
  readonly sequence_number: bigint;
  readonly file_sequence_number: bigint | null;
  readonly data_file: ContentFile;
}

export interface Manifest {
  readonly location: string;
  readonly listed: ListedManifest;
  /** The files in the manifest, except those whose status is `deleted`. */
  readonly entries: readonly ManifestEntry[];
}

const Entry = v.object({
  status: v.picklist(Object.values(STATUS)),
  snapshot_id: v.nullish(Long),
  sequence_number: v.nullish(Long),
  file_sequence_number: v.nullish(Long),
  data_file: ContentFile,
});

/**
 * Reads and caches manifests. A manifest never changes, and consecutive snapshots share most of
 * theirs.
 */
export class ManifestReader {
  readonly #files: ReadableFiles;
  readonly #known = new Map<string, Manifest>();

  constructor(files: ReadableFiles) {
    this.#files = files;
  }

  /** Reads all manifests in a manifest list. `locate` gives the location of a URL. */
  async readAll(list: string, locate: (url: string) => string): Promise<Manifest[]> {
    const budget = new MetadataBudget();
    const records = await readRecords(this.#files, list, avro(), budget);
    return await requestAll(records, async (record) => {
      const listed = validate(ListedManifest, record, list);
      const location = locate(listed.manifest_path);
      const known = this.#known.get(location);
      // A cached manifest counts against the memory limit too. A list may name one manifest many
      // times, and each time adds all its entries to the table.
      if (known !== undefined) budget.charge(known.entries, location);
      const manifest = known ?? {
        location,
        listed,
        entries: await this.#readEntries(location, listed, budget),
      };
      this.#known.set(location, manifest);
      return manifest;
    });
  }

  async #readEntries(
    location: string,
    listed: ListedManifest,
    budget: MetadataBudget,
  ): Promise<ManifestEntry[]> {
    const records = await readRecords(this.#files, location, avro(), budget);
    return records
      .map((record) => validate(Entry, record, location))
      .filter(({ status }) => status !== STATUS.deleted)
      .map((entry) => ({
        snapshot_id: entry.snapshot_id ?? listed.added_snapshot_id ?? null,
        sequence_number: entry.sequence_number ?? listed.sequence_number,
        file_sequence_number:
          entry.file_sequence_number ??
          (entry.status === STATUS.added ? listed.sequence_number : null),
        data_file: entry.data_file,
      }));
  }
}

/**
 * Returns a column's value in one of a file's statistics, which are lists of field ids and values.
 */
export function statisticOf(statistic: unknown, id: number | undefined): unknown {
  if (!Array.isArray(statistic)) return undefined;
  const pairs: readonly Partial<Record<string, unknown> | null>[] = statistic;
  return pairs.find((pair) => pair?.['key'] === id)?.['value'];
}
