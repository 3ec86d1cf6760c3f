// Reads and writes the rows of small tables, as a run and its tasks do.
import { parquet } from '@lisping/formats';
import { firstRecords } from '@lisping/formats/first-records';
import { contentOf, runRangeReader, type FileSystem, type OutputLayout } from '@lisping/io';
import { expect } from 'vitest';
import type { TableCommitter, TableOutput, TableSource } from '../../src/index.ts';
import type { LakeTable } from '../../src/lake-table.ts';
import { scanTable } from '../../src/read/scan.ts';

export interface Row {
  readonly day: string;
  readonly id: number;
}

const FORMAT = parquet({ schema: { id: 'int', day: 'string' } });
const LAYOUT: OutputLayout = {
  directory: '',
  partitionBy: [{ name: 'day', type: 'string' }],
  schema: { format: 'parquet', columns: [['id', 'int']] },
};

export async function readRows(files: FileSystem, table: LakeTable): Promise<Row[]> {
  const rows: Row[] = [];
  for (const file of await scanTable(files, table))
    rows.push(
      ...(await runRangeReader(
        files,
        file,
        firstRecords(FORMAT, file, { min: Infinity, max: Infinity }, () => {}),
      )),
    );
  return rows;
}

/** Stages one file for each row, and returns the committer. */
export async function stageRows(
  output: TableOutput,
  rows: readonly Row[],
  sources: readonly TableSource[] = [],
  kept?: LakeTable['files'],
): Promise<TableCommitter> {
  const plan = await output.plan([LAYOUT], sources);
  if (kept !== undefined) plan.keep(kept);
  const committer = plan.createCommitter();
  await committer.setupJob();
  for (const [at, row] of rows.entries()) {
    const part = FORMAT.into?.(plan.target).openOutput() ?? expect.unreachable();
    part.format(row, undefined);
    await committer.commitTask([
      { name: `day=${row.day}/part-${at}.parquet`, content: contentOf(part.footer?.() ?? '') },
    ]);
  }
  return committer;
}
