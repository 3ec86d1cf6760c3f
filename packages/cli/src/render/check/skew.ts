// Formats the skew report of `lisping check`.
import type { CheckResult } from '@lisping/sim/check';
import { formatCount, plural } from '@lisping/core';
import { fit } from '../diagnostics/counterexample.ts';
import { escapeRecord } from '../terminal/escape.ts';
import { row, unwrappedRow } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';
import { stringWidth } from '../terminal/width.ts';

const KEY_WIDTH = 28;
const BAR_WIDTH = 16;
const HOT_KEY_ROWS = 100;
const HOT_KEY_SHARE = 0.1;

/**
 * Shows how unevenly a pass spreads its data over keys and reduce tasks. `isWhole` is false for a
 * sample. `hasRows` is true for a dataset program, which shuffles rows rather than pairs.
 */
export function skewLines(
  skew: CheckResult['skew'][number],
  isWhole: boolean,
  hasRows: boolean,
  output: Output,
): string[] {
  const { pairs, keys, combined, partitions } = skew;
  const unit = hasRows ? 'row' : 'pair';
  // A dataset has many passes, so only those with a hot key are shown.
  if (hasRows && skew.heaviest[0]!.pairs < Math.max(HOT_KEY_ROWS, pairs * HOT_KEY_SHARE)) return [];
  const source = isWhole
    ? 'in the whole input'
    : `in a sample of ${plural(skew.records, 'record')}`;
  const lines = [
    row('Skew', `${plural(pairs, unit)} with ${plural(keys, 'key')} ${source}`, output),
    ...heaviestLines(skew, output),
  ];
  if (partitions !== null) {
    const { count, largest, mean } = partitions;
    const ratio = `${(largest / mean).toFixed(1)}× the mean`;
    lines.push(
      row(
        'Partitions',
        `With ${plural(count, 'reduce')}, the largest gets ${plural(largest, unit)}, ${ratio}`,
        output,
      ),
    );
  }
  if (hasRows) return lines;
  const saving =
    combined === null
      ? 'None: every pair is shuffled'
      : `Saves ${percent(1 - combined / pairs)} of the shuffle: ${formatCount(combined)} of ${plural(pairs, 'pair')} left`;
  return [...lines, row('Combiner', saving, output)];
}

function heaviestLines({ heaviest, pairs }: CheckResult['skew'][number], output: Output): string[] {
  const most = heaviest[0]?.pairs ?? 0;
  if (most <= 1) return [row('Top keys', 'Every key occurs once', output)];
  const names = heaviest.map(({ key }) => fit(escapeRecord(key), KEY_WIDTH, 1).join(''));
  const nameWidth = Math.max(...names.map((name) => stringWidth(name)));
  return heaviest.map((key, index) => {
    const name = names[index] ?? '';
    const cells = [
      name + ' '.repeat(nameWidth - stringWidth(name)),
      formatCount(key.pairs).padStart(formatCount(most).length),
      percent(key.pairs / pairs).padStart(percent(most / pairs).length),
      output.style('cyan', '█'.repeat(Math.ceil((BAR_WIDTH * key.pairs) / most))),
    ];
    return unwrappedRow(index === 0 ? 'Top keys' : '', cells.join('  '), output);
  });
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)}%`;
}
