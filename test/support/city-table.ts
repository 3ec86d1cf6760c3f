// A small table that is partitioned by city, for the tests of paths and disks.
import { byBytes } from './cli.ts';
import { fromRows, parquet, read, run, type Output } from 'lisping';

export const FORMAT = parquet({ schema: { id: 'int', city: 'string' } });
export const TABLE = read('t', FORMAT);
export const BY_CITY = { partitionBy: ['city'] } as const;
/** Writes the row with the id 9 into a directory that is itself a partition. */
export const ONE_PARTITION = fromRows([{ id: 9 }]).write(parquet({ schema: { id: 'int' } }));

/** Writes one row for each city, with ids from 0. */
export function writeCities(...cities: string[]): Output {
  return fromRows(cities.map((city, id) => ({ id, city }))).write(FORMAT, BY_CITY);
}

/** Returns the rows as sorted texts, such as `0 Oslo`. */
export async function readCities(input: string): Promise<string[]> {
  const rows: string[] = [];
  for await (const { id, city } of await run(TABLE, { input })) rows.push(`${id} ${city}`);
  return byBytes(rows);
}
