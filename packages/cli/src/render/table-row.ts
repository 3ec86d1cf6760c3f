// Formats the line about a Delta Lake or Iceberg table that a program reads.
import { formatCount, plural } from '@lisping/core';
import type { TableSummary } from '@lisping/driver';
import { escapeControls } from './terminal/escape.ts';
import { row } from './terminal/layout.ts';
import type { Output } from './terminal/output.ts';

export function tableRow(
  { location, kind, version, files, skippedFiles }: TableSummary,
  output: Output,
): string {
  const name = escapeControls(version === null ? location : `${location}@${version}`);
  return row(
    'Table',
    [name, kind, `${plural(files, 'file')} read`, `${formatCount(skippedFiles)} skipped`],
    output,
  );
}
