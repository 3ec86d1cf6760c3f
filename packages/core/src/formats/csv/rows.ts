// The interface of the parsers that divide CSV into records and fields.

/** The fields of a row. `isQuoted` is valid only until the next row is read. */
export interface CsvFields {
  readonly fields: string[];
  /** The fields with their escapes, if the dialect has escapes outside quotes. */
  readonly spellings?: readonly string[];
  /** Present if the record has invalid bytes: its text, with `INVALID_MARK` in their place. */
  readonly marked?: string | undefined;
  isQuoted(index: number): boolean;
}

/** A row's fields, and the number of bytes consumed up to its end. */
export interface CsvRow extends CsvFields {
  readonly end: number;
}

/** A synchronous CSV parser. Both methods call `onRow`, and throw on invalid CSV. */
export interface CsvRows {
  write(chunk: Uint8Array): void;
  end(): void;
}
