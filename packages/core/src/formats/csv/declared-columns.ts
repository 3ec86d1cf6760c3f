// Checks a CSV record against all columns of the schema, also those that the job does not read. A
// row of units or totals often fits the columns that the job reads, and no others.
import type { MalformedRecord } from '../malformed.ts';
import { namesOf, positionOf } from '../schema/name-index.ts';
import { findCandidates } from '../schema/names.ts';
import { partitionsOf } from '../schema/partitions.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { CsvFields } from './rows.ts';
import { createFieldReaders, describeMisfit, readField, type FieldReader } from './typed-record.ts';

/** The columns of the schema that one file has. Without a schema, there are none. */
export class DeclaredColumns {
  /** Their names, as the file spells them. */
  readonly names: readonly string[];
  /** True if one of them allows no null. */
  readonly hasRequired: boolean;
  /** True if the file's first column is one of them, and is not text. */
  readonly startsTyped: boolean;
  readonly #readers: readonly FieldReader[];
  readonly #options: CheckedCsvOptions;
  readonly #input: string;

  /** @param names - The file's columns. */
  constructor(options: CheckedCsvOptions, input: string, names: readonly string[]) {
    const columns = options.table?.all ?? [];
    const declared = namesOf(columns);
    const inPath = partitionsOf(input);
    const sources = columns.flatMap((column) => {
      const [name, other] = findCandidates(names, column.name, declared);
      if (name === undefined || other !== undefined || inPath.has(column.name)) return [];
      return [{ column, index: positionOf(names, name), constant: null }];
    });
    this.names = sources.map(({ index }) => names[index]!);
    this.hasRequired = sources.some(({ column }) => !column.isNullable);
    this.#readers = createFieldReaders(options, sources);
    this.startsTyped = sources.some(({ column, index }) => index === 0 && !column.type.isText);
    this.#options = options;
    this.#input = input;
  }

  /** Returns the positions of the fields that have a value of a type other than text. */
  findTypedFits(row: CsvFields): number[] {
    return this.#readers
      .filter(
        (reader) => reader.column.type.isText !== true && (readField(reader, row) ?? null) !== null,
      )
      .map(({ index }) => index);
  }

  /** Describes the first field that does not fit its column, or returns null if all do. */
  findMisfit(row: CsvFields, offset: number): MalformedRecord | null {
    // Invalid bytes matter only in the columns that the job reads.
    const misfit = this.#readers.find(
      (reader) =>
        readField(reader, row) === undefined && !row.fields[reader.index]?.includes('\uFFFD'),
    );
    if (misfit === undefined) return null;
    return describeMisfit(misfit, row, this.#options, { input: this.#input, offset });
  }
}
