/** The tab that lists each lost attempt and each lost map output, grouped by its fault. */
import { formatSeconds, plural } from '@lisping/core/strings';
import { describeFaultCost, describeLosses } from '../format/fault-cost.ts';
import type { LostCounts, Report, ReportedLoss } from '../format/report.ts';
import { h, type Child } from '../page/dom.ts';
import { nodeName, outcomeOf, textOf, type Run } from './model.ts';
import { timeLink, type SummaryEvents } from './summary.ts';

const COLUMNS = ['Time', 'Lost', 'Replica', 'Work done', 'What happened', 'Ran again'];
/** The most losses that a table shows for one fault. A swarm can cause many thousands. */
const ROWS_MAX = 1000;

/** `eventsOf` returns the handlers for the links of the run with a given index. */
export function lossesView(
  report: Report,
  runs: readonly Run[],
  eventsOf: (run: number) => SummaryEvents,
): HTMLElement {
  const originals = runs.filter(({ role }) => role === 'original');
  const listed = describeCounts(countLost(originals));
  const counted = report.lost === undefined ? listed : describeCounts(report.lost);
  const scope =
    counted === listed ? 'which crashes of replicas have destroyed' : 'in all schedules and rounds';
  const note = ` The terminal counts as lost ${counted}, ${scope}.`;
  return h(
    'div',
    { class: 'losses' },
    h('p', { class: 'totals' }, h('b', {}, `${describeFaultCost(originals)}.`), note),
    ...runs.map((run, index) =>
      h(
        'section',
        {},
        runs.length === 1 ? '' : h('h2', { class: 'run' }, run.title),
        ...tablesOf(run, eventsOf(index)),
      ),
    ),
  );
}

function tablesOf(run: Run, events: SummaryEvents): HTMLElement[] {
  if (run.losses.length === 0) return [h('p', { class: 'faint' }, 'No work was lost.')];
  // The headline counts these faults too.
  const harmless = run.faults.filter((_, index) =>
    run.losses.every(({ fault }) => fault !== index),
  );
  const counted = run.losses.filter(({ isCounted }) => isCounted);
  const others = run.losses.filter(({ isCounted }) => !isCounted);
  const table = (
    name: string,
    losses: readonly ReportedLoss[],
    ...title: Child[]
  ): HTMLElement[] =>
    losses.length === 0 ? [] : [h('h2', {}, ...title), lossTable(name, run, losses, events)];
  const note = `${plural(others.length, 'loss', 'losses')} that the terminal does not count as lost`;
  return [
    ...table(
      'counted',
      counted,
      'Lost in crashes of replicas',
      h('small', {}, describeCounts(countLost([run]))),
    ),
    ...table('other', others, 'Other work that did not count', h('small', {}, note)),
    ...harmless.map(({ text, at }) =>
      h(
        'p',
        { class: 'faint harmless' },
        `${text}, at ${formatSeconds(at)}, to which no loss is traced.`,
      ),
    ),
  ];
}

function countLost(runs: readonly Run[]): LostCounts {
  const areReduces = runs.flatMap(({ losses, bars }) =>
    losses.filter(({ isCounted }) => isCounted).map(({ bar }) => bars.isReduce[bar] === 1),
  );
  const reduces = areReduces.filter(Boolean).length;
  return { maps: areReduces.length - reduces, reduces };
}

function describeCounts({ maps, reduces }: LostCounts): string {
  return `${plural(maps, 'map')} and ${plural(reduces, 'reduce')}`;
}

/** Returns a table with one group of rows for each fault, and a last one for no fault. */
function lossTable(
  name: string,
  run: Run,
  losses: readonly ReportedLoss[],
  events: SummaryEvents,
): HTMLElement {
  const groups = [...run.faults.keys(), null]
    .map((index) => losses.filter(({ fault }) => fault === index))
    .filter((group) => group.length > 0)
    .map((group) =>
      h(
        'tbody',
        {},
        faultRow(run, group),
        ...group.slice(0, ROWS_MAX).map((loss) => lossRow(run, loss, events)),
      ),
    );
  const heading = h('tr', {}, ...COLUMNS.map((label) => h('th', { scope: 'col' }, label)));
  return h('table', { class: name }, h('thead', {}, heading), ...groups);
}

/** Returns the heading of the losses that have the same fault. */
function faultRow(run: Run, losses: readonly ReportedLoss[]): HTMLElement {
  const fault = run.faults[losses[0]?.fault ?? -1];
  // A map that has just synced its output is lost twice, but has done its work once.
  const bars = new Set(losses.map(({ bar }) => bar));
  const work = [...bars].reduce((sum, bar) => sum + durationOf(run, bar), 0);
  const costs = [
    describeLosses(losses),
    `${formatSeconds(work, 1)} of work`,
    losses.length > ROWS_MAX ? `showing the first ${plural(ROWS_MAX, 'row')}` : '',
  ];
  return h(
    'tr',
    {},
    h(
      'th',
      { scope: 'rowgroup', colspan: String(COLUMNS.length) },
      fault === undefined
        ? 'No fault explains these'
        : `${fault.text}, at ${formatSeconds(fault.at)}`,
      h('small', {}, costs.filter((cost) => cost !== '').join(', ')),
    ),
  );
}

function lossRow(run: Run, loss: ReportedLoss, events: SummaryEvents): HTMLElement {
  const { what, at, bar, reason, rerun } = loss;
  const node = nodeName(run, run.bars.node[bar]);
  const attempt = textOf(run, run.bars.attempt[bar]);
  return h(
    'tr',
    { class: 'loss' },
    h('td', {}, timeLink(at, node, events)),
    h('td', {}, what === 'output' ? `output of ${attempt}` : attempt),
    h('td', {}, node),
    h('td', {}, formatSeconds(durationOf(run, bar), 1)),
    h('td', {}, reason),
    rerun === null ? h('td', { class: 'faint' }, 'no') : rerunCell(run, rerun, at, events),
  );
}

function rerunCell(run: Run, bar: number, lostAt: number, events: SummaryEvents): HTMLElement {
  const { bars } = run;
  const start = bars.start[bar] ?? 0;
  const node = nodeName(run, bars.node[bar]);
  const outcome = outcomeOf(bars, bar);
  const hasCounted = outcome === 'committed' || outcome === 'duplicate';
  return h(
    'td',
    {},
    `${textOf(run, bars.attempt[bar])} on ${node}${start < lostAt ? ', already running since' : ' at'} `,
    timeLink(start, node, events),
    hasCounted ? '' : ` (${outcome})`,
  );
}

function durationOf({ bars }: Run, bar: number): number {
  return (bars.end[bar] ?? 0) - (bars.start[bar] ?? 0);
}
