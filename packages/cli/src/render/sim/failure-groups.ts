// Formats the count of failed schedules that `--keep-going` adds to the summary.
import { formatCount, plural } from '@lisping/core';
import { replayCommand, type SimReply } from '@lisping/sim/engine';
import { commandRow, row } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';
import type { Invocation } from './invocation.ts';

/** Lists each check that has failed, with a replay. Long ids must already be replaced by paths. */
export function failureGroupLines(
  { failures = [], schedules, passes, title }: SimReply,
  invocation: Invocation,
  output: Output,
): string[] {
  if (failures.length === 0) return [];
  const failed = failures.reduce((sum, { count }) => sum + count, 0);
  let total = `${formatCount(failed)} of ${plural(schedules, 'schedule')}`;
  const pass = passes.at(-1);
  if (title.passes.length > 1 && pass !== undefined)
    total += `, in pass ${pass.index + 1}. No schedule has run past that pass.`;
  return [
    row('Failed', total, output),
    ...failures.flatMap(({ check, count, first, replay }) => [
      row('Check', [check, plural(count, 'schedule'), `first in schedule ${first}`], output),
      commandRow('', replayCommand(replay, invocation), output),
    ]),
  ];
}
