// The limits of Parquet and ORC files. The size of a file does not bound its cost: 10 KB of zstd
// can hold a string of 300 MB, and five bytes can stand for a billion nulls. So a reader checks
// each declared size here before it allocates anything.
//
// Writers aim at pages of 1 MiB, but their defaults allow far more. DuckDB ends a page at about
// 100 MiB, which can be 100 million items of lists. Arrow looks at a page's size only after 1,024
// values, so a page of photos can have a gigabyte. Such data hardly compresses, which is why some
// limits grow with the bytes that the file really has.
import { formatCount } from '@lisping/core';
import { limitError, MIB } from '../limit-error.ts';

const GIB = 1024 * MIB;

interface Limit {
  readonly max: number;
  /** What it counts. */
  readonly unit: string;
  readonly hint: string;
}

const FOOTER_HINT = 'Write it again as several files, or with larger row groups or fewer columns.';
const GROUP_HINT = 'Write it again with fewer rows in each row group or stripe.';
const PAGE_HINT =
  'Leave the column out of the schema. Or write the file again with fewer rows in each row group or stripe, and divide very long values.';

type LimitName =
  | 'footerBytes'
  | 'parquetFooterValues'
  | 'orcFooterValues'
  | 'depth'
  | 'groupRows'
  | 'chunkBytes'
  | 'valueBytes'
  | 'rowItems'
  | 'pageEntries'
  | 'pageValues';

export const LIMITS: Readonly<Record<LimitName, Limit>> = {
  /** A footer, or a stripe's footer, before and after decompression. */
  footerBytes: { max: 128 * MIB, unit: 'bytes', hint: FOOTER_HINT },
  /** The numbers, strings and structs in Parquet's footer. A chunk of a column has about 35. */
  parquetFooterValues: { max: 20_000_000, unit: 'values', hint: FOOTER_HINT },
  /** The values in one message of ORC. A stripe's footer has about four for each column. */
  orcFooterValues: { max: 1_000_000, unit: 'values', hint: FOOTER_HINT },
  /** It bounds all recursion, and lets a level of Parquet fit in a byte. */
  depth: { max: 255, unit: 'levels of nesting', hint: 'Write it again with a flatter schema.' },
  /** Rows are numbered with 32 bits. */
  groupRows: { max: 2_000_000_000, unit: 'rows', hint: GROUP_HINT },
  /** A chunk or a stream is fetched with one read, and Node's take less than 2 GiB. */
  chunkBytes: { max: 2000 * MIB, unit: 'bytes', hint: GROUP_HINT },
  /** A string or a binary value. */
  valueBytes: {
    max: 256 * MIB,
    unit: 'bytes',
    hint: 'Leave the column out of the schema, or write the file again with shorter values.',
  },
  /** The items of one row in one column. All of them become JavaScript values at once. */
  rowItems: {
    max: 20_000_000,
    unit: 'items',
    hint: 'Leave the column out of the schema, or write the file again with shorter lists.',
  },
  /** The entries of a page of Parquet, which may be nulls or indexes in a dictionary. */
  pageEntries: { max: 128 * 2 ** 20, unit: 'entries', hint: PAGE_HINT },
  /** The values that a page or a dictionary holds itself. `readRuns` takes no larger index. */
  pageValues: { max: 2 ** 25, unit: 'values', hint: PAGE_HINT },
};

/** Data that compresses no better than this may exceed `PAGE_BYTES.usual` and `GROUP_BYTES`. */
const PLAUSIBLE_RATIO = 16;
/** A page or a dictionary, once it is decompressed. */
const PAGE_BYTES = { usual: 256 * MIB, max: GIB } as const;
/** The pages and dictionaries of all columns that are in memory together. */
const GROUP_BYTES = 2 * GIB;

/**
 * @param subject - What has that amount, such as `a page of column "text"`.
 * @throws `LISPING_E_LIMIT` if `amount` exceeds the limit.
 */
export function assertWithin({ max, unit, hint }: Limit, amount: number, subject: string): void {
  // A size that a corrupt file lacks is NaN, and fails later.
  if (!(amount > max)) return;
  const limit = unit === 'bytes' ? `${formatCount(max / MIB)} MiB` : `${formatCount(max)} ${unit}`;
  throw limitError(`${subject} exceeds the limit of ${limit}`, hint);
}

/** Checks the `bytes` to which a page or a dictionary expands from at most `storedBytes`. */
export function assertPageFits(bytes: number, storedBytes: number, subject: string): void {
  const plausible = Math.min(PLAUSIBLE_RATIO * storedBytes, PAGE_BYTES.max);
  const max = Math.max(PAGE_BYTES.usual, plausible);
  assertWithin({ max, unit: 'bytes', hint: PAGE_HINT }, bytes, subject);
}

/** Where a column counts its memory. A dictionary stays until the end of the group. */
export interface ColumnMemory {
  readonly dictionary: MemoryCount;
  readonly page: MemoryCount;
}

export type MemoryCount = Pick<GroupMemory, 'add'>;

/** Counts the decoded bytes that the columns of one row group hold at the same time. */
export class GroupMemory {
  readonly #limit: Limit;
  #bytes = 0;

  constructor(storedBytes: number) {
    const hint = `Read fewer columns. ${GROUP_HINT}`;
    this.#limit = { max: GROUP_BYTES + PLAUSIBLE_RATIO * storedBytes, unit: 'bytes', hint };
  }

  /** @throws `LISPING_E_LIMIT` if the group would then hold too much. */
  add(bytes: number): void {
    this.#bytes += bytes;
    assertWithin(this.#limit, this.#bytes, 'the decoded data of a row group or stripe');
  }
}

/** A share of a group's memory that is freed as a whole, such as a column's current page. */
export class Reservation {
  readonly #memory: GroupMemory;
  #bytes = 0;

  constructor(memory: GroupMemory) {
    this.#memory = memory;
  }

  add(bytes: number): void {
    this.#bytes += bytes;
    this.#memory.add(bytes);
  }

  release(): void {
    this.add(-this.#bytes);
  }
}
