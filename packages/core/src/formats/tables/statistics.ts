// Reads what a table's metadata records about a Parquet file that Lisping has written.
import { compareUtf8, type RangeReader } from '@lisping/core';
import type { SchemaElement, Statistics } from 'hyparquet';
import { readFooter } from '../parquet/footer.ts';
import { holdsStrings } from '../parquet/group-bounds.ts';
import { ROW_DIGEST_KEY } from '../parquet/row-digest.ts';
import { BOUND_BYTES_MAX } from '../parquet/statistics.ts';
import { kindOf } from '../parquet/values.ts';

export interface FileStatistics {
  readonly rows: number;
  /** Present if the file was written with `TableTarget.digestsRows`. */
  readonly rowDigest?: bigint;
  /** By the name of each top-level column that holds integers, days, times or strings. */
  readonly columns: ReadonlyMap<string, ColumnStatistics>;
}

export interface ColumnStatistics {
  readonly nulls: number;
  /**
   * The least and the greatest value as they are stored, in days or microseconds. Strings are
   * cut short, and their maximum is then rounded up. Null if there are no such bounds.
   */
  readonly bounds: { readonly min: bigint | string; readonly max: bigint | string } | null;
}

export function* readStatistics(size: number): RangeReader<FileStatistics> {
  const { columns: nodes, groups, writer } = yield* readFooter(size);
  const columns = new Map<string, ColumnStatistics>();
  for (const [at, { element }] of nodes.entries()) {
    if (!holdsIntegers(element) && !holdsStrings(element)) continue;
    const statistics = groups.map(({ chunks }) => chunks[at]?.[0]?.meta.statistics ?? {});
    columns.set(element.name, combine(statistics));
  }
  const digest = writer.properties.get(ROW_DIGEST_KEY);
  const rows = groups.reduce((sum, group) => sum + group.rows, 0);
  return { rows, columns, ...(digest !== undefined && { rowDigest: BigInt(digest) }) };
}

function holdsIntegers(element: SchemaElement): boolean {
  const isInteger = element.type === 'INT32' || element.type === 'INT64';
  return isInteger && /^(INT|DATE|TIMESTAMP_MICROS)/.test(kindOf(element));
}

function combine(groups: readonly Statistics[]): ColumnStatistics {
  const all = groups.flatMap(({ min_value: min, max_value: max }) => [min, max]);
  const integers = all.filter((end) => typeof end === 'number' || typeof end === 'bigint');
  const strings = all.filter((end) => typeof end === 'string');
  // The footer keeps a long maximum whole if it cannot be rounded up.
  const areShort = strings.every((end) => Buffer.byteLength(end) <= BOUND_BYTES_MAX);
  const ends = [
    ...integers.map(BigInt).sort((a, b) => Number(a - b)),
    ...(areShort ? strings.sort(compareUtf8) : []),
  ];
  const [min] = ends;
  const max = ends.at(-1);
  return {
    nulls: groups.reduce((sum, { null_count: nulls = 0n }) => sum + Number(nulls), 0),
    bounds: min === undefined || max === undefined ? null : { min, max },
  };
}
