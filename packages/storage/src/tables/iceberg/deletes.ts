// Finds the deleted rows of each data file in an Iceberg snapshot ("Scan Planning" in the
// specification).
//
// Iceberg can delete rows without rewriting their data file, by adding a delete file. Position
// deletes name a data file and row numbers. Equality deletes name column values, and Lisping
// detects but cannot read them. Each commit has a sequence number, and a delete never applies to
// later data: position deletes with the number 5 may apply to the data files of their partition
// with numbers up to 5, but not to one with the number 6.
import { parquet } from '@lisping/core/formats';
import {
  DeletedRowsEncoder,
  encodeDeletedRows,
  mergeDeletedRows,
} from '@lisping/core/formats/tables';
import { corruptError, unsupportedError } from '../errors.ts';
import { MetadataBudget } from '../metadata/budget.ts';
import { decodeDeletionVector, unframe } from '../metadata/deletion-vector.ts';
import { forEachRecord, readBytes, type ReadableFiles } from '../metadata/files.ts';
import { CONTENT, statisticOf, type ContentFile, type ManifestEntry } from './manifests.ts';

/** The reserved field id of the column `file_path` in a file of position deletes. */
const FILE_PATH_ID = 2_147_483_546;

export interface PartitionedEntry {
  readonly entry: ManifestEntry;
  /** Equal for two files if they have the same partition spec and the same values. */
  readonly partitionKey: string;
  readonly isUnpartitioned: boolean;
}

/** The deleted positions as the text of `DeletedRowsEncoder`, by the path of their data file. */
type Positions = ReadonlyMap<string, string>;

/**
 * The delete files of a snapshot, indexed by their scope: one data file, one partition, or the
 * whole table.
 */
export class DeleteIndex {
  readonly #files: ReadableFiles;
  readonly #table: string;
  readonly #locate: (url: string) => string;
  readonly #byDataFile = new Map<string, ManifestEntry[]>();
  readonly #byPartition = new Map<string, ManifestEntry[]>();
  readonly #global: ManifestEntry[] = [];
  /** The content of the delete files read so far. One of them may apply to many data files. */
  readonly #positions = new Map<ContentFile, Promise<Positions>>();
  readonly #budget = new MetadataBudget();

  constructor(files: ReadableFiles, table: string, locate: (url: string) => string) {
    this.#files = files;
    this.#table = table;
    this.#locate = locate;
  }

  add({ entry, partitionKey, isUnpartitioned }: PartitionedEntry): void {
    const file = entry.data_file;
    const dataFile = onlyDataFileOf(file);
    if (file.content === CONTENT.equalityDeletes && isUnpartitioned) this.#global.push(entry);
    else if (dataFile === undefined) this.#byPartition.getOrInsert(partitionKey, []).push(entry);
    else this.#byDataFile.getOrInsert(dataFile, []).push(entry);
  }

  /** Returns the delete files that may delete rows of a data file. */
  deletesOf({ entry, partitionKey }: PartitionedEntry): ContentFile[] {
    const candidates = [
      ...(this.#byDataFile.get(entry.data_file.file_path) ?? []),
      ...(this.#byPartition.get(partitionKey) ?? []),
      ...this.#global,
    ];
    // A delete applies to the data of earlier commits. A position delete also applies to that of
    // its own commit.
    const applies = ({
      sequence_number: sequence,
      data_file: { content },
    }: ManifestEntry): boolean =>
      sequence > entry.sequence_number ||
      (sequence === entry.sequence_number && content === CONTENT.positionDeletes);
    return candidates.filter(applies).map(({ data_file: file }) => file);
  }

  /**
   * Returns the deleted positions of a data file, run-length encoded. `deletes` is what `deletesOf`
   * gave for it.
   */
  async readPositions(deletes: readonly ContentFile[], dataFile: string): Promise<string> {
    let all = '';
    for (const file of deletes) {
      const positions = this.#positions.getOrInsertComputed(file, () => this.#read(file));
      all = mergeDeletedRows(all, (await positions).get(dataFile) ?? '');
    }
    return all;
  }

  async #read(file: ContentFile): Promise<Positions> {
    if (file.content === CONTENT.equalityDeletes) {
      const hint =
        "Compact the table, for example with Spark's rewrite_data_files, which applies them to the files.";
      throw unsupportedError(this.#table, 'read', 'equality deletes', hint);
    }
    const location = this.#locate(file.file_path);
    const format = file.file_format.toUpperCase();
    if (format === 'PUFFIN') return await this.#readVector(file, location);
    if (format !== 'PARQUET')
      throw unsupportedError(this.#table, 'read', `deletes in ${format} files`);
    const positions = new Map<string, PositionSet>();
    const rows = parquet({ schema: { file_path: 'string', pos: 'int' } });
    await forEachRecord(this.#files, location, rows, ({ file_path: path, pos }) => {
      if (pos < 0) throw corruptError(location, 'it has a negative position');
      let set = positions.get(path);
      if (set === undefined) {
        set = new PositionSet();
        positions.set(path, set);
        this.#budget.charge([path, set], location);
      }
      this.#budget.charge(pos, location);
      set.add(pos);
    });
    return new Map([...positions].map(([path, set]) => [path, set.finish()]));
  }

  async #readVector(file: ContentFile, location: string): Promise<Positions> {
    const {
      referenced_data_file: dataFile,
      content_offset: start,
      content_size_in_bytes: length,
    } = file;
    if (typeof dataFile !== 'string' || typeof start !== 'number' || typeof length !== 'number')
      throw corruptError(
        location,
        'its manifest does not say where a deletion vector is, or which file it is for',
      );
    const vector = unframe(await readBytes(this.#files, location, { start, length }), location);
    const deletedRows = decodeDeletionVector(vector, file.record_count, location);
    this.#budget.charge(deletedRows, location);
    return new Map([[dataFile, deletedRows]]);
  }
}

/**
 * Collects the deleted positions of one data file. The specification requires ascending order, so
 * they can be encoded as they arrive. Any that are out of order are set aside, and merged in at the
 * end.
 */
class PositionSet {
  readonly #ascending = new DeletedRowsEncoder();
  readonly #outOfOrder: number[] = [];
  #largest = 0;

  add(position: number): void {
    if (position < this.#largest) this.#outOfOrder.push(position);
    else this.#ascending.add(position, position + 1);
    this.#largest = Math.max(this.#largest, position);
  }

  finish(): string {
    return mergeDeletedRows(this.#ascending.finish(), encodeDeletedRows(this.#outOfOrder));
  }
}

/**
 * Returns the path of the only data file to which a delete file applies, if the manifest shows that
 * there is just one: it names the file, or gives equal bounds for the column `file_path`.
 */
function onlyDataFileOf(file: ContentFile): string | undefined {
  if (file.content !== CONTENT.positionDeletes) return undefined;
  if (typeof file.referenced_data_file === 'string') return file.referenced_data_file;
  const lower = statisticOf(file['lower_bounds'], FILE_PATH_ID);
  const upper = statisticOf(file['upper_bounds'], FILE_PATH_ID);
  const isOne =
    lower instanceof Uint8Array &&
    upper instanceof Uint8Array &&
    Buffer.compare(lower, upper) === 0;
  return isOne ? Buffer.from(lower).toString() : undefined;
}
