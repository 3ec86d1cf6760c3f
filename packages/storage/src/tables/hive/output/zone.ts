// Checks the `timeZone` of a load against the files that stay in a Hive table, since the metastore
// records no zone.
import { compareStrings } from '@lisping/core';
import { compareZone } from '@lisping/core/formats/fit';
import {
  holdsData,
  listFiles,
  runRangeReader,
  unlessReplaced,
  type OutputLayout,
} from '@lisping/storage/io';
import { mismatchError } from './fit.ts';
import type { OpenTable } from './open.ts';

/**
 * Compares the output with one file, from the last of the `kept` directories that has data.
 *
 * @throws `LISPING_E_TABLE_MISMATCH` if that file names another zone.
 */
export async function assertSameZone(
  { files, table }: OpenTable,
  { schema }: OutputLayout,
  kept: readonly string[],
): Promise<void> {
  if (schema?.format !== 'parquet' || schema.timeZone === undefined) return;
  for (const directory of kept.toReversed()) {
    const stored = (await listFiles(files, table.root, [directory])).filter(holdsData);
    const sample = stored.sort((a, b) => compareStrings(a.path, b.path)).at(-1)?.ref;
    if (sample === undefined) continue;
    const misfit = await unlessReplaced(runRangeReader(files, sample, compareZone(schema, sample)));
    if (misfit === null) continue;
    if (misfit === undefined) return;
    throw mismatchError(
      table,
      `keeps the file ${sample.location}, which ${misfit.problem}`,
      misfit.remedy,
    );
  }
}
