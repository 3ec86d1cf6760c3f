// Formats the output of `lisping sim --exhaustive`.
import { formatCount, plural } from '@lisping/core';
import { exhaustiveVariants } from '@lisping/sim';
import type { ExhaustiveResult, VariantCounts } from '@lisping/testing';
import { badge, header, mark, row, wrap } from '../terminal/layout.ts';
import { formatDuration } from '../terminal/numbers.ts';
import type { Output } from '../terminal/output.ts';

export function formatExhaustiveHeader(maxFaults: number, output: Output): string {
  const faults = maxFaults === 0 ? 'no faults' : `up to ${plural(maxFaults, 'fault')}`;
  const items = ['1 primary', '2 replicas', '2 maps', '1 reduce', faults];
  return header('lisping sim --exhaustive', items, output);
}

/** Sums the counts over all variants. */
export function exhaustiveTotals({ variants }: ExhaustiveResult): Omit<VariantCounts, 'variant'> {
  const sum = (key: keyof Omit<VariantCounts, 'variant'>): number =>
    variants.reduce((total, counts) => total + counts[key], 0);
  return {
    schedules: sum('schedules'),
    states: sum('states'),
    pruned: sum('pruned'),
    events: sum('events'),
  };
}

export function formatExhaustiveSummary(
  result: ExhaustiveResult,
  maxFaults: number,
  wallMilliseconds: number,
  output: Output,
): string {
  const { variants, failing } = result;
  const totals = exhaustiveTotals(result);
  const titles = new Map(exhaustiveVariants().map(({ name, title }) => [name, title]));
  const nameWidth = Math.max(...variants.map(({ variant }) => variant.length));
  const countWidth = formatCount(totals.schedules).length;
  const lines = variants.map(({ variant, schedules }) => {
    const symbol = mark(variant === failing?.variant ? 'failed' : 'passed', output);
    const columns = `${variant.padEnd(nameWidth)}  ${formatCount(schedules).padStart(countWidth)}`;
    const title = wrap(titles.get(variant) ?? '', columns.length + 6, output.width);
    return `  ${symbol} ${columns}  ${output.style('dim', title)}`;
  });

  lines.push('', row('Schedules', formatCount(totals.schedules), output));
  if (maxFaults === 2) {
    const states = `${formatCount(totals.states)} distinct`;
    const pruned = `${plural(totals.pruned, 'schedule')} pruned at a visited state`;
    lines.push(row('States', [states, pruned], output));
  }
  lines.push(row('Duration', formatDuration(wallMilliseconds), output), '');
  if (failing === null) {
    const verdict = `No violation in ${plural(totals.schedules, 'schedule')}`;
    lines.push(`${badge('green', 'PASSED', output)} ${verdict}`);
  } else {
    const verdict = `Check ${failing.checker} failed in variant ${failing.variant}`;
    lines.push(`  ${mark('failed', output)} ${verdict}`, '');
  }
  return `${lines.join('\n')}\n`;
}
