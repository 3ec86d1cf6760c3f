// The schema and the first rows of a Hive table, for `lisping head`. It looks only at the
// partitions that it needs.
import { errorCode, isLispingError, plural, type LispingError, type Warning } from '@lisping/core';
import { hive, type Schema } from '@lisping/core/formats';
import { findConsistently, type FileRef, type MetastoreReader } from '@lisping/storage/io';
import type { ReadableFiles } from '../metadata/files.ts';
import {
  declareReadable,
  noteOmitted,
  readFirstRows,
  type Row,
  type TablePreview,
} from '../read/preview.ts';
import { showDecimals } from '../read/show-decimals.ts';
import {
  fetchDirectories,
  listDirectories,
  listPartitionNames,
  selectDirectories,
  type HiveDirectory,
} from './scan.ts';
import type { HiveTable } from './table.ts';

const ZONE_NOTE =
  "Hive has stored these times in UTC, and they are shown so. Add the zone of Hive's servers to the call, as in `timeZone: 'America/New_York'`.";

export async function previewHiveTable(
  files: ReadableFiles,
  metastore: MetastoreReader,
  table: HiveTable,
  count: number,
): Promise<TablePreview> {
  const schema = declareReadable(table);
  const isPartitioned = table.partitionColumns.length > 0;
  const sample = new Sample(files, table, schema, count);
  const names = isPartitioned ? await listPartitionNames(metastore, table) : [];
  if (!isPartitioned) await sample.read((await selectDirectories(metastore, table)).directories);
  for (const name of names) {
    if (sample.isFull) break;
    await sample.readPartition(fetchDirectories(metastore, table, [name]));
  }
  const keys = table.partitionColumns.map(({ name }) => name).join(', ');
  const layout = isPartitioned
    ? `with ${plural(names.length, 'partition')}, by ${keys}`
    : 'without partitions';
  return {
    format: 'hive',
    options: { schema },
    columns: Object.keys(schema),
    rows: sample.finish().map((row) => showDecimals(row, table.columns)),
    notes: [`Hive table ${layout}.`, ...sample.notes, ...noteOmitted(table, schema)],
    warnings: [...sample.warnings.values()],
  };
}

/** Collects the first rows of a table, directory by directory. */
class Sample {
  readonly notes = new Set<string>();
  /** One for each code. */
  readonly warnings = new Map<string, Warning>();
  readonly #files: ReadableFiles;
  readonly #table: HiveTable;
  readonly #schema: Schema;
  readonly #count: number;
  #rows: Row[] = [];
  #refusal: LispingError | undefined;

  constructor(files: ReadableFiles, table: HiveTable, schema: Schema, count: number) {
    this.#files = files;
    this.#table = table;
    this.#schema = schema;
    this.#count = count;
  }

  get isFull(): boolean {
    return this.#rows.length >= this.#count;
  }

  /**
   * Passes over a partition in a format that is refused, since a program can skip it with a filter.
   */
  async readPartition(fetching: Promise<HiveDirectory[]>): Promise<void> {
    const directories = await fetching.catch((error: unknown) => {
      if (!isLispingError(error) || error.code !== 'LISPING_E_TABLE_FORMAT') throw error;
      this.#refusal ??= error;
      this.notes.add(`${this.#refusal.message}. A program must filter out such partitions.`);
      return [];
    });
    await this.read(directories);
  }

  async read(directories: readonly HiveDirectory[]): Promise<void> {
    const { files, warnings } = await findConsistently(this.#files, {}, (finder) =>
      listDirectories(finder, this.#table, { directories }),
    );
    for (const warning of warnings) this.warnings.set(warning.code, warning);
    for (const file of files) {
      if (this.isFull) break;
      this.#rows = this.#rows.concat(await this.#readFile(file));
    }
  }

  /** @throws `LISPING_E_TABLE_FORMAT` if the table has rows only in partitions that are refused. */
  finish(): Row[] {
    if (this.#rows.length === 0 && this.#refusal !== undefined) throw this.#refusal;
    return this.#rows;
  }

  async #readFile(file: FileRef): Promise<Row[]> {
    const schema = this.#schema;
    const wanted = this.#count - this.#rows.length;
    try {
      return await readFirstRows(this.#files, file, hive({ schema }), wanted);
    } catch (error) {
      // The schema is the table's own, so the only option that can be missing is the zone.
      if (errorCode(error) !== 'LISPING_E_FORMAT') throw error;
      this.notes.add(ZONE_NOTE);
      return await readFirstRows(this.#files, file, hive({ schema, timeZone: 'UTC' }), wanted);
    }
  }
}
