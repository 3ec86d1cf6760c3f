// Formats the result of `lisping repair`.
import { formatCount } from '@lisping/core';
import { describeRecovery, type RepairResult } from '@lisping/storage/io';
import { escapeControls } from './terminal/escape.ts';
import { formatDuration } from './terminal/numbers.ts';

const WORKSPACES_LISTED = 20;

export function formatRepair(result: RepairResult): string {
  const lines = [
    describeRecovery(result.recovery, result.table),
    ...result.deletedWorkspaces.map((location) => `Deleted the workspace ${location}`),
    ...workspaceLines(result.workspaces),
  ];
  return lines.map((line) => `${escapeControls(line)}\n`).join('');
}

function workspaceLines(workspaces: RepairResult['workspaces']): string[] {
  if (workspaces.length === 0) return [];
  const listed = workspaces
    .slice(0, WORKSPACES_LISTED)
    .flatMap(({ location, ageSeconds, command }) => {
      const age = ageSeconds === null ? 'unknown age' : `${formatAge(ageSeconds)} old`;
      return [`  ${location} (${age})`, `    ${command}`];
    });
  const unlisted = workspaces.length - WORKSPACES_LISTED;
  return [
    '',
    'These workspaces belong to unfinished runs. Deleting one makes its run fail if it is still alive, and prevents resuming it.',
    ...listed,
    ...(unlisted > 0 ? [`  ${formatCount(unlisted)} more; see --json`] : []),
  ];
}

function formatAge(seconds: number): string {
  return seconds < 60 ? `${seconds}s` : formatDuration(seconds * 1000);
}
