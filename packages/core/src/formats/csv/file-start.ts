// Keeps the first bytes of a CSV file, which every one of its splits can know.
import { HEADER_BYTES_MAX, type Decoder } from '@lisping/core';
import { createCsvRows, csvProblem } from './parser.ts';
import type { Preamble } from './preamble.ts';
import type { CsvFields } from './rows.ts';

/** Up to `HEADER_BYTES_MAX` bytes from the start of a file. */
export class FileStart {
  readonly #chunks: Uint8Array[];
  #length: number;

  /** @param known - The first bytes, which the caller must not modify. */
  constructor(known: Uint8Array = new Uint8Array(0)) {
    this.#chunks = [known];
    this.#length = known.length;
  }

  /** Takes the next bytes of the file. */
  add(chunk: Uint8Array): void {
    if (this.#length >= HEADER_BYTES_MAX) return;
    this.#chunks.push(Buffer.from(chunk));
    this.#length += chunk.length;
  }

  /** Returns the records between the preamble and an offset, or null if they are unknown. */
  readRecordsBefore(
    offset: number,
    { options, end }: Preamble,
    decode: Decoder,
  ): CsvFields[] | null {
    if (offset > HEADER_BYTES_MAX) return null;
    const rows: CsvFields[] = [];
    const parser = createCsvRows({ ...options, bom: end === 0 }, ({ fields }) => {
      rows.push({ fields, isQuoted: () => false });
    });
    try {
      parser.write(Buffer.from(decode(Buffer.concat(this.#chunks), end, offset)));
      parser.end();
    } catch (error) {
      if (csvProblem(error) === undefined) throw error;
      return null;
    }
    return rows;
  }
}
