// Reads what a table's metadata records about a Parquet file that Lisping has written.
import type { RangeReader } from '@lisping/core';
import type { SchemaElement, Statistics } from 'hyparquet';
import { hyparquet } from '../libraries.ts';
import { readFooterBytes } from '../parquet/footer.ts';
import { ROW_DIGEST_KEY } from '../parquet/row-digest.ts';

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

/** The library's own parsers would round microseconds. */
const UNPARSED = { dateFromDays: BigInt, timestampFromMicroseconds: BigInt };

export function* readStatistics(size: number): RangeReader<FileStatistics> {
  const footer = yield* readFooterBytes(size);
  const metadata = hyparquet().parquetMetadata(footer, { geoparquet: false, parsers: UNPARSED });
  const statisticsByColumn = new Map<string | undefined, Statistics[]>();
  for (const chunk of metadata.row_groups.flatMap((group) => group.columns)) {
    const { path_in_schema: [name] = [], statistics = {} } = chunk.meta_data ?? {};
    const ofColumn = statisticsByColumn.get(name) ?? [];
    ofColumn.push(statistics);
    statisticsByColumn.set(name, ofColumn);
  }
  const columns = new Map<string, ColumnStatistics>();
  for (const { element } of hyparquet().parquetSchema(metadata).children) {
    if (!holdsIntegers(element)) continue;
    columns.set(element.name, combine(statisticsByColumn.get(element.name) ?? []));
  }
  const digest = metadata.key_value_metadata?.find(({ key }) => key === ROW_DIGEST_KEY)?.value;
  const rows = Number(metadata.num_rows);
  return { rows, columns, ...(digest !== undefined && { rowDigest: BigInt(digest) }) };
}

function holdsIntegers({ type, converted_type: converted }: SchemaElement): boolean {
  return (type === 'INT32' || type === 'INT64') && converted !== 'DECIMAL';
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
