// Formats the output of `lisping doctor`: one line per check, with a hint below each problem.
import { describeSource, plural } from '@lisping/core';
import type { Check } from '@lisping/hadoop-bridge';
import { mark, row, wrap } from './terminal/layout.ts';
import type { Output } from './terminal/output.ts';

const NAME_WIDTH = 18;
const INDENT = ' '.repeat(NAME_WIDTH + 4);

export function formatDoctorCheck(check: Check, output: Output): string {
  const { style, width } = output;
  const symbol = mark(check.state === 'ok' ? 'passed' : check.state, output);
  // The detail may quote a server response that contains line breaks.
  const detail = wrap(check.message.replaceAll(/\s+/g, ' '), INDENT.length, width);
  const lines = [`  ${symbol} ${check.name.padEnd(NAME_WIDTH)}${detail}`];
  const addHint = (hint: string): void =>
    void lines.push(INDENT + style('dim', `→ ${wrap(hint, INDENT.length + 2, width)}`));
  if (check.state === 'warning') addHint(check.hint);
  if (check.state === 'failed') {
    const { where, hint } = check.error;
    if (where !== undefined) lines.push(`${INDENT}${describeSource(where)}`);
    addHint(hint);
  }
  return `${lines.join('\n')}\n`;
}

export function formatDoctorSummary(checks: readonly Check[], output: Output): string {
  const { style } = output;
  const count = (state: Check['state']): number =>
    checks.filter((check) => check.state === state).length;
  const failed = count('failed');
  const warnings = count('warning');
  const skipped = count('skipped');
  const items = [style('green', `${count('ok')} passed`)];
  if (failed > 0) items.unshift(style('red', `${failed} failed`));
  if (warnings > 0) items.push(style('yellow', plural(warnings, 'warning')));
  if (skipped > 0) items.push(style('dim', `${skipped} skipped`));
  return `\n${row('Checks', items, output)}\n`;
}
