// Formats the warnings of a job for the summaries of `run`, `sim` and `submit`.
import { describePass, formatCount, plural, type Warning } from '@lisping/core';
import { badge, row } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';

/** Returns a block per warning, with blank lines between them. */
export function warningLines(warnings: readonly Warning[], output: Output): string[] {
  return warnings.flatMap(({ code, message, hint, count, pass }, index) => [
    ...(index === 0 ? [] : ['']),
    row('Warning', /[.?]$/.test(message) ? message : `${message}.`, output),
    ...(pass === undefined ? [] : [row('Pass', describePass(pass), output)]),
    row('Count', [formatCount(count), code], output),
    row('Hint', hint, output),
  ]);
}

/** Formats the verdict of a success. It is green only if there are no warnings. */
export function successBadge(text: string, warnings: readonly Warning[], output: Output): string {
  if (warnings.length === 0) return badge('green', text, output);
  const count = output.style('yellow', `${plural(warnings.length, 'warning')}.`);
  return `${badge('yellow', text, output)} ${count}`;
}
