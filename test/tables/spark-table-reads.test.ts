// Lisping reads the same rows as Spark from the tables in `storage/testdata/tables`, or names the
// feature that it lacks.
import type { Dataset } from 'lisping';
import { expect, test } from 'vitest';
import {
  locateSparkTable,
  readSparkRows,
} from '../../packages/storage/test/tables/support/spark-tables.ts';
import {
  converted,
  days,
  ids,
  imported,
  readIds,
  readRows,
  renamed,
  times,
  toJson,
  widened,
} from './support/spark-reads.ts';

function testRows<R extends { id: number }>(rows: Dataset<R>, ...names: string[]): void {
  test.each(names)('%s has the rows that Spark reads', async (name) => {
    expect(toJson(await readRows(rows, locateSparkTable(name)))).toEqual(readSparkRows(name));
  });
}

testRows(days, 'delta/vectors', 'delta/inline', 'delta/multipart', 'delta/sidecars');
testRows(days, 'iceberg/deletes', 'iceberg/shared_deletes', 'iceberg/vectors', 'iceberg/v1');
testRows(days, 'delta/compacted', 'iceberg/compacted');
testRows(ids, 'delta/bitset');
testRows(renamed, 'delta/by_name', 'delta/by_id', 'iceberg/renames');
testRows(imported, 'iceberg/name_mapping');
testRows(widened, 'delta/widening', 'iceberg/widening');
testRows(converted, 'delta/conversions');
testRows(times, 'delta/times', 'iceberg/times');

test.each([
  ['iceberg/equality', 'equality deletes'],
  ['iceberg/orc', 'ORC files'],
  ['iceberg/avro', 'AVRO files'],
])('%s is refused', async (name, feature) => {
  await expect(readIds(locateSparkTable(name))).rejects.toThrow(`it has ${feature}`);
});
