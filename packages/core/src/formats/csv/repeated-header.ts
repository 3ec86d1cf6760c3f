// Recognizes the headers within a file that was joined from several. Each of those files may have
// started with a byte order mark.
import type { FoundHeader } from './header.ts';
import { textOfRow } from './parser.ts';
import type { CsvFields } from './rows.ts';
import type { ScannedRecord } from './scanner.ts';

const BOM = '\uFEFF';

/** Returns true if the fields of a row are the names of the columns, whatever their quotes. */
export function hasNames(fields: readonly string[], names: readonly string[]): boolean {
  const last = names.length - 1;
  if (last !== 0 && fields[last] !== names[last]) return false; // decides most rows
  return names.every((name, at) => fields[at] === name || fields[at] === BOM + name);
}

/** Recognizes a header whose names are in another order, below which the columns are swapped. */
export class ReorderedHeader {
  /** The position of each name, in lower case. */
  readonly #positions: ReadonlyMap<string, number>;
  /** The number of bytes that each name has in UTF-8, or in an encoding of single bytes. */
  readonly #lengths: ReadonlySet<number>;

  constructor(names: readonly string[]) {
    this.#positions = new Map(names.map((name, at) => [name.toLowerCase(), at]));
    this.#lengths = new Set(names.flatMap((name) => [name.length, Buffer.byteLength(name)]));
  }

  /** Rules out most records by the lengths of their fields. The first may start with a BOM. */
  mayMatch(row: ScannedRecord): boolean {
    for (let at = row.width - 1; at > 0; at--) {
      const length = row.end(at) - row.start(at) - (row.isQuoted(at) ? 2 : 0);
      if (!this.#lengths.has(length)) return false;
    }
    return this.#positions.has(row.field(row.width - 1).toLowerCase());
  }

  matches(fields: readonly string[]): boolean {
    const positions = this.#positions;
    if (fields.length !== positions.size || !this.#lengths.has(fields.at(-1)!.length)) return false;
    const find = (field: string): number =>
      positions.get(field.replace(BOM, '').toLowerCase()) ?? -1;
    if (fields.some((field) => find(field) < 0)) return false;
    const found = fields.map(find);
    return new Set(found).size === fields.length && found.some((position, at) => position !== at);
  }
}

/** Returns true if a record is spelled as the header is. */
export function repeatsHeader(text: string, header: FoundHeader | null): boolean {
  const row = findRepeatable(header);
  if (header === null || row === null) return false;
  const own = textOfRow(row, header.options);
  return text === own || text === BOM + own;
}

/** Returns true if a row is the header with its first bare field quoted, as the writer does it. */
export function isQuotedAsRow(row: CsvFields, header: FoundHeader | null): boolean {
  const names = findRepeatable(header);
  if (names === null) return false;
  const first = names.fields.findIndex((_, at) => !names.isQuoted(at));
  const isQuoted = (at: number): boolean => at === first || names.isQuoted(at);
  return first >= 0 && row.fields.every((_, at) => row.isQuoted(at) === isQuoted(at));
}

/** Returns the fields of a header with several columns. A single name may also be a value. */
function findRepeatable(header: FoundHeader | null): CsvFields | null {
  const row = header?.row;
  return typeof row === 'object' && row.fields.length > 1 ? row : null;
}
