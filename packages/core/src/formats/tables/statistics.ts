// Reads what a table's metadata records about a Parquet file that Lisping has written.
import type { RangeReader } from '@lisping/core';
import type { SchemaElement, Statistics } from 'hyparquet';
import { readFooter } from '../parquet/footer.ts';
import { ROW_DIGEST_KEY } from '../parquet/row-digest.ts';
import { kindOf } from '../parquet/values.ts';

export interface FileStatistics {
  readonly rows: number;
  /** Present if the file was written with `TableTarget.digestsRows`. */
  readonly rowDigest?: bigint;
  /** By the name of each top-level column that holds integers, days or times. */
  readonly columns: ReadonlyMap<string, ColumnStatistics>;
}

export interface ColumnStatistics {
  readonly nulls: number;
  /**
   * The least and the greatest value as they are stored, in days or microseconds. Null if all
   * values are null.
   */
  readonly bounds: { readonly min: bigint; readonly max: bigint } | null;
}

export function* readStatistics(size: number): RangeReader<FileStatistics> {
  const { columns: nodes, groups, writer } = yield* readFooter(size);
  const columns = new Map<string, ColumnStatistics>();
  for (const [at, { element }] of nodes.entries()) {
    if (!holdsIntegers(element)) continue;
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
  const ends = groups
    .flatMap(({ min_value: min, max_value: max }) => [min, max])
    .filter((end) => typeof end === 'number' || typeof end === 'bigint')
    .map(BigInt)
    .sort((a, b) => Number(a - b));
  const [min] = ends;
  const max = ends.at(-1);
  return {
    nulls: groups.reduce((sum, { null_count: nulls = 0n }) => sum + Number(nulls), 0),
    bounds: min === undefined || max === undefined ? null : { min, max },
  };
}
