// Formats the line about a table that a program reads.
import { formatCount, plural } from '@lisping/core';
import type { TableSummary } from '@lisping/runtime/driver';
import type { TableCommit } from '@lisping/storage/io';
import { escapeControls } from './terminal/escape.ts';
import { row } from './terminal/layout.ts';
import type { Output } from './terminal/output.ts';

export function tableRow(
  { location, kind, version, since, files, skippedFiles }: TableSummary,
  output: Output,
): string {
  const range = since === undefined ? '' : `${since}..`;
  const name = escapeControls(version === null ? location : `${location}@${range}${version}`);
  // A Hive table skips whole partitions, which another row counts.
  const skipped = kind === 'Hive' ? [] : [`${formatCount(skippedFiles)} skipped`];
  return row('Table', [name, kind, `${plural(files, 'file')} read`, ...skipped], output);
}

/** Returns the items of the row about a commit. */
export function describeCommit({
  version,
  addedFiles,
  removedFiles,
  addedRows,
  removedRows,
  isDuplicate,
}: TableCommit): string[] {
  if (isDuplicate) return ['none, since the table already has this change'];
  const added = `${plural(addedFiles, 'file')} added`;
  const removed = `${formatCount(removedFiles)} removed`;
  if (removedFiles === 0) return [`version ${version}`, added, removed];
  // With both numbers of rows, a user sees at once if a commit has deleted more than was meant.
  return [
    `version ${version}`,
    `${added} (${describeRows(addedRows)})`,
    `${removed} (${describeRows(removedRows)})`,
  ];
}

function describeRows(count: number | null): string {
  return count === null ? 'rows unknown' : plural(count, 'row');
}
