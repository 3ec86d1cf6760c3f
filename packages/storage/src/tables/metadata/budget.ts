// Limits the memory for the metadata of a table. Metadata is compressed, and can name one file many
// times, so a few kilobytes can inflate to gigabytes. The limits are shares of the heap, so a user
// with a huge table can raise them.
import { constants } from 'node:buffer';
import { getHeapStatistics } from 'node:v8';
import { formatCount, LispingError } from '@lisping/core';

const MIB = 1024 * 1024;
const HEAP_BYTES = getHeapStatistics().heap_size_limit;
/** Estimates of what V8 needs for a value, apart from its content. */
const SCALAR_BYTES = 16;
const OBJECT_BYTES = 64;

/** The limit of an inflated JSON file. Its parsed values take many times the memory of its text. */
export const JSON_BYTES_MAX: number = Math.min(
  Math.floor(HEAP_BYTES / 32),
  constants.MAX_STRING_LENGTH,
);

/**
 * Adds up the memory for the values decoded from a set of files, such as a snapshot's manifests, up
 * to a limit.
 */
export class MetadataBudget {
  readonly #bytesMax: number;
  #bytes = 0;

  constructor(bytesMax: number = HEAP_BYTES / 2) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Counts a value that was decoded from `file`.
   *
   * @throws `LISPING_E_TABLE_FORMAT` above the limit.
   */
  charge(value: unknown, file: string): void {
    this.#bytes += estimateBytes(value);
    if (this.#bytes > this.#bytesMax) throw tooLargeError(file, this.#bytesMax);
  }
}

export function tooLargeError(file: string, bytesMax: number): LispingError {
  const message = `The table's metadata inflates to more than ${formatCount(Math.floor(bytesMax / MIB))} MiB, at ${file}`;
  const heapMib = 2 * Math.ceil(HEAP_BYTES / MIB);
  return new LispingError('LISPING_E_TABLE_FORMAT', message, {
    hint: `Compact the table and expire its old versions. If you trust the table, NODE_OPTIONS=--max-old-space-size=${heapMib} doubles the limit.`,
  });
}

function estimateBytes(value: unknown): number {
  if (typeof value === 'string') return SCALAR_BYTES + value.length;
  if (typeof value !== 'object' || value === null) return SCALAR_BYTES;
  if (value instanceof Uint8Array) return OBJECT_BYTES + value.length;
  return Object.values(value).reduce(
    (sum: number, part) => sum + estimateBytes(part),
    OBJECT_BYTES,
  );
}
