/**
 * The counters tab: the rows of each operator, and the partition sizes and the counters of each
 * pass.
 */
import { formatCount, plural } from '@lisping/core/strings';
import type { PartitionSize, ReportedOperators } from '../format/report.ts';
import { h } from '../page/dom.ts';
import type { Run } from './model.ts';

/** With more partitions than this, the chart shows only the largest. */
const BARS_MAX = 32;
const BUILT_IN_PREFIX = 'lisping.';

export function countersView(
  runs: readonly Run[],
  operators: readonly ReportedOperators[] = [],
): HTMLElement {
  const passes = runs.filter(({ role }) => role !== 'minimal');
  const articles = passes.map(({ title, counters, partitions }) =>
    h(
      'article',
      {},
      passes.length > 1 ? h('h2', { class: 'pass' }, title) : '',
      countersSection(counters),
      partitions.length === 0 ? '' : partitionsSection(partitions),
    ),
  );
  return h(
    'div',
    { class: 'counters' },
    operators.length === 0 ? '' : operatorsArticle(operators),
    ...articles,
  );
}

function operatorsArticle(passes: readonly ReportedOperators[]): HTMLElement {
  const groups = passes.map(({ title, time, rows }) =>
    h(
      'tbody',
      {},
      h('tr', {}, h('th', { scope: 'rowgroup' }, title), h('td', {}, time)),
      ...rows.map(([label, text]) =>
        h('tr', {}, h('th', { scope: 'row' }, label), h('td', {}, text)),
      ),
    ),
  );
  const title = h('h2', {}, 'Rows', h('small', {}, 'into and out of each operator'));
  return h(
    'article',
    {},
    h('section', { class: 'rows' }, title, h('table', { class: 'totals' }, ...groups)),
  );
}

/** Lists the job's own counters before the built-in ones. */
function countersSection(counters: Run['counters']): HTMLElement {
  const isBuiltIn = (name: string): boolean => name.startsWith(BUILT_IN_PREFIX);
  const rows = Object.entries(counters)
    .sort(([a], [b]) => Number(isBuiltIn(a)) - Number(isBuiltIn(b)))
    .map(([name, value]) =>
      h(
        'tr',
        isBuiltIn(name) ? { class: 'faint' } : {},
        h('th', { scope: 'row', title: name }, isBuiltIn(name) ? labelOfBuiltIn(name) : name),
        h('td', {}, formatCount(value)),
      ),
    );
  return h(
    'section',
    {},
    h('h2', {}, 'Counters', h('small', {}, 'summed over committed tasks')),
    rows.length === 0
      ? h('p', { class: 'faint' }, 'No task committed.')
      : h('table', { class: 'totals' }, h('tbody', {}, ...rows)),
  );
}

function partitionsSection(partitions: readonly PartitionSize[]): HTMLElement {
  const total = partitions.reduce((sum, { bytes }) => sum + bytes, 0);
  const numbered = partitions.map((size, number) => ({ ...size, number }));
  const bySize = numbered.toSorted((a, b) => b.bytes - a.bytes);
  const largest = bySize[0]?.bytes ?? 0;
  const shown = partitions.length > BARS_MAX ? bySize.slice(0, BARS_MAX) : numbered;
  const rows = shown.map(({ number, bytes, records }) => {
    const bar = h('div', { class: 'bar' });
    bar.style.width = `${(100 * bytes) / Math.max(1, largest)}%`;
    return h(
      'tr',
      {},
      h('th', { scope: 'row' }, `reduce-${number}`),
      h('td', { class: 'chart' }, bar),
      h('td', {}, plural(bytes, 'byte')),
      h('td', {}, records === null ? '' : plural(records, 'record')),
    );
  });
  const notes = [`${plural(total, 'byte')} shuffled`];
  if (partitions.length > 1 && total > 0) {
    notes.push(`the largest is ${((largest * partitions.length) / total).toFixed(1)}× the mean`);
  }
  const omitted = partitions.length - shown.length;
  return h(
    'section',
    {},
    h('h2', {}, 'Partition sizes', h('small', {}, notes.join('; '))),
    h('table', { class: 'partitions' }, h('tbody', {}, ...rows)),
    omitted === 0 ? '' : h('p', { class: 'faint' }, `… ${formatCount(omitted)} more, none larger`),
  );
}

/** Returns `map input records` for `lisping.map_input_records`. */
function labelOfBuiltIn(name: string): string {
  return name.slice(BUILT_IN_PREFIX.length).replaceAll('_', ' ');
}
