// Reads and writes the rows of small tables, as a run and its tasks do.
import type { TableTarget } from '@lisping/core';
import { parquet } from '@lisping/core/formats';
import { firstRecords } from '@lisping/core/formats/first-records';
import {
  contentOf,
  runRangeReader,
  type Content,
  type FileRef,
  type FileSystem,
  type OutputLayout,
} from '@lisping/storage/io';
import { expect } from 'vitest';
import {
  compact,
  type CompactResult,
  type TableCommitter,
  type TableOutput,
  type TableSource,
} from '../../../src/tables/index.ts';
import type { LakeTable } from '../../../src/tables/lake-table.ts';
import { scanTable } from '../../../src/tables/read/scan.ts';
import type { KeptTable } from '../../../src/tables/upkeep/open.ts';

export interface Row {
  readonly day: string;
  readonly id: number;
}

const FORMAT = parquet({ schema: { id: 'int', day: 'string' } });
export const LAYOUT: OutputLayout = {
  directory: '',
  partitionBy: [{ name: 'day', type: 'string' }],
  schema: { format: 'parquet', columns: [['id', 'int']] },
};

export async function readRows(files: FileSystem, table: LakeTable): Promise<Row[]> {
  return await readFiles(files, await scanTable(files, table));
}

async function readFiles(files: FileSystem, scanned: readonly FileRef[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const file of scanned)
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
  await stageFiles(
    committer,
    plan.target,
    rows.map((row) => [row]),
  );
  return committer;
}

export function compactRows(table: KeptTable): Promise<CompactResult> {
  return compact(table, {
    backOff: async () => {},
    async copyRows({ groups, committer, target }) {
      const rows = await Promise.all(groups.map((group) => readFiles(table.files, group)));
      await stageFiles(committer, target, rows);
      await committer.commitJob();
      return committer.commit ?? expect.unreachable();
    },
  });
}

export function encodeRows(rows: readonly Row[], target: TableTarget): Content {
  const part = FORMAT.into?.(target).openOutput() ?? expect.unreachable();
  for (const row of rows) part.format(row, undefined);
  return contentOf(part.footer?.() ?? '');
}

async function stageFiles(
  committer: TableCommitter,
  target: TableTarget,
  rowsByFile: readonly Row[][],
): Promise<void> {
  await committer.setupJob();
  for (const [at, rows] of rowsByFile.entries()) {
    if (rows[0] === undefined) continue;
    await committer.commitTask([
      { name: `day=${rows[0].day}/part-${at}.parquet`, content: encodeRows(rows, target) },
    ]);
  }
}
