// Formats the results of the `lisping table` subcommands.
import { formatCount, plural, shellQuote } from '@lisping/core';
import type {
  CompactResult,
  CompactRules,
  RestoreResult,
  TableVersion,
  VacuumResult,
  VacuumRules,
} from '@lisping/storage/tables';
import { successBadge, warningLines } from './diagnostics/warnings.ts';
import { describeCommit } from './table-row.ts';
import { escapeLine } from './terminal/escape.ts';
import { commandRow, row, table, unwrappedRow } from './terminal/layout.ts';
import { formatBytes } from './terminal/numbers.ts';
import type { Output } from './terminal/output.ts';

export function formatHistory(versions: readonly TableVersion[], output: Output): string {
  if (versions.length === 0) return 'The table lists no commit.\n';
  const count = (n: number | null): string => (n === null ? '?' : formatCount(n));
  const rows = versions.map((each) => [
    each.version,
    each.time,
    each.mode ?? '-',
    `+${count(each.addedFiles)} -${count(each.removedFiles)}`,
    `+${count(each.addedRows)} -${count(each.removedRows)}`,
    escapeLine(each.program ?? '-'),
  ]);
  return `${table(['VERSION', 'TIME', 'MODE', 'FILES', 'ROWS', 'PROGRAM'], rows, output).trimEnd()}\n`;
}

export function formatCompaction(
  { files, bytes, partitions, skippedFiles, commit, warnings }: CompactResult,
  { dryRun = false }: CompactRules,
  output: Output,
): string {
  const lines = dryRun ? files.map(escapeLine) : [];
  if (commit.removedFiles > 0) lines.push(row('Commit', describeCommit(commit), output));
  if (skippedFiles > 0)
    lines.push(
      row(
        'Left',
        `${plural(skippedFiles, 'small file')} outside the table, behind a link, or with an earlier partitioning or an empty partition value`,
        output,
      ),
    );
  if (warnings.length > 0) lines.push('', ...warningLines(warnings, output));
  if (lines.length > 0) lines.push('');
  const verb = dryRun ? 'Would merge' : 'Merged';
  const where = partitions > 1 ? `, in ${plural(partitions, 'partition')}` : '';
  const verdict =
    files.length === 0
      ? 'Nothing to merge'
      : `${verb} ${plural(files.length, 'file')}, ${formatBytes(bytes)}${where}`;
  lines.push(`${successBadge('DONE', warnings, output)} ${verdict}`, '');
  return lines.join('\n');
}

export function formatRestore(
  name: string,
  version: string,
  { commit, previousVersion, warnings }: RestoreResult,
  output: Output,
): string {
  const lines = [row('Commit', describeCommit(commit), output)];
  if (previousVersion !== null)
    lines.push(
      commandRow('To undo', `lisping table restore ${shellQuote(name)} ${previousVersion}`, output),
    );
  if (warnings.length > 0) lines.push('', ...warningLines(warnings, output));
  lines.push(
    '',
    `${successBadge('DONE', warnings, output)} Restored ${escapeLine(`${name}@${version}`)}`,
    '',
  );
  return lines.join('\n');
}

export function formatVacuum(
  result: VacuumResult,
  { dryRun = false }: VacuumRules,
  output: Output,
): string {
  const { retain, retainedVersions, files, deletedBytes } = result;
  const lines = dryRun && files.length > 0 ? [...files.map(escapeLine), ''] : [];
  lines.push(row('Retention', retain, output));
  for (const reason of new Set(retainedVersions.map((each) => each.reason))) {
    const versions = retainedVersions
      .filter((each) => each.reason === reason)
      .map(({ version }) => version);
    const which =
      versions.length === 1
        ? `version ${versions[0]}`
        : `${plural(versions.length, 'version')}, back to ${versions.at(-1)}`;
    lines.push(row('Kept', `${which}: ${reason}`, output));
  }
  const verb = dryRun ? 'Would delete' : 'Deleted';
  const total = `${verb} ${plural(files.length, 'file')}, ${formatBytes(deletedBytes)}`;
  const left =
    result.leftFiles.length > 0 ? ` | ${plural(result.leftFiles.length, 'expired file')} left` : '';
  return [
    ...lines,
    ...formatLeftovers(result, output),
    '',
    `${successBadge('DONE', [], output)} ${total}${left}`,
    '',
  ].join('\n');
}

/**
 * Returns the lines about the files that a vacuum has kept although no retained version needs them.
 */
function formatLeftovers(
  { youngOrphans, otherTable, outsideFile, leftFiles }: VacuumResult,
  output: Output,
): string[] {
  const kept: string[] = [];
  if (youngOrphans > 0)
    kept.push(`${plural(youngOrphans, 'recent file')} in no version: a load may still be running`);
  if (outsideFile !== undefined)
    kept.push(
      `all files in no version: the table may be a copy, since it needs the outside file ${outsideFile}`,
    );
  if (otherTable !== undefined)
    kept.push(
      `all files: ${otherTable} may belong to another table, or to another catalog entry of this one. If nothing uses that metadata, move it out of the table's directory, and vacuum again.`,
    );
  return [
    ...kept.map((text) => row('Kept', escapeLine(text), output)),
    ...leftFiles.map(({ location, reason }) =>
      unwrappedRow('Left', `${escapeLine(location)}: ${reason}`, output),
    ),
  ];
}
