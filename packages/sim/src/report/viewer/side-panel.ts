/**
 * The side panel, which shows the selected record (trace event), and the state of the selected node
 * after that event.
 */
import { formatCount, formatSeconds, plural } from '@lisping/core/strings';
import type { LabeledText } from '../format/report.ts';
import { h, term } from '../page/dom.ts';
import { faultsAt } from './draw/frame.ts';
import { barOf, nodeName, outcomeOf, shapeOf, textOf, type Run } from './model.ts';
import type { NodeState } from './node-state.ts';
import { describeRecord } from './describe.ts';

export interface PanelEvents {
  /** Selects a record and its node. */
  onRecord(record: number): void;
}

export function recordPanel(run: Run, record: number, events: PanelEvents): HTMLElement {
  const [event] = shapeOf(run, record);
  const at = run.at[record] ?? 0;
  const content: Node[] = [
    h(
      'p',
      { class: 'moment' },
      h('strong', {}, formatSeconds(at, 6)),
      h(
        'span',
        { class: 'faint' },
        `trace entry ${formatCount(record + 1)} of ${formatCount(run.count)}`,
      ),
    ),
    h(
      'p',
      { class: 'description' },
      // A fault belongs to no node, and its description names its target.
      event === 'fault' ? '' : h('b', {}, nodeName(run, run.node[record])),
      ` ${describeRecord(run, record)}`,
    ),
  ];
  const other = run.link[record] ?? -1;
  if (other >= 0) {
    const [word, took] =
      event === 'sent'
        ? ['arrives', (run.at[other] ?? 0) - at]
        : ['was sent', at - (run.at[other] ?? 0)];
    const link = h(
      'a',
      { href: '#' },
      `${word} ${formatSeconds(took, 6)} ${event === 'sent' ? 'later' : 'earlier'}`,
    );
    link.addEventListener('click', (click) => {
      click.preventDefault();
      events.onRecord(other);
    });
    content.push(h('p', {}, link));
  }
  const faults = faultsAt(run, at);
  if (faults.length > 0) {
    const names = faults.slice(0, LIST_MAX).map((fault) => h('li', {}, fault.text));
    content.push(h('h3', {}, 'Active faults'), h('ul', { class: 'faults' }, ...names));
  }
  return h('section', { class: 'record', 'aria-live': 'polite' }, ...content);
}

const LIST_MAX = 8;

export function nodePanel(run: Run, node: number, record: number, state: NodeState): HTMLElement {
  const name = nodeName(run, node);
  const at = run.at[record] ?? 0;
  const rows: HTMLElement[] = [...term('process', processText(state))];
  if (node >= run.firstWorker) rows.push(...replicaRows(state, at));
  else if (name === 'primary' || name === 'successor') rows.push(...primaryRows(state));
  else if (name === 'store') rows.push(...storeRows(state));
  else if (name === 'client') {
    rows.push(...term('job status', state.jobStatus === '' ? 'none yet' : state.jobStatus));
    if (state.result !== '') rows.push(...term('result', state.result));
  }
  return h(
    'section',
    { class: 'node', 'aria-label': `State of ${name}` },
    h('h3', {}, name, h('span', { class: 'faint' }, ` at ${formatSeconds(at)}`)),
    h('dl', {}, ...rows),
  );
}

/**
 * Describes the selected attempt and node for a report of `lisping run`, which has no simulated
 * node state.
 */
export function realPanels(run: Run, node: number, record: number): HTMLElement[] {
  const { bars, details } = run;
  const panel = (title: string, rows: readonly LabeledText[]): HTMLElement =>
    h(
      'section',
      { class: 'node' },
      h('h3', {}, title),
      h('dl', {}, ...rows.flatMap((row) => term(...row))),
    );
  const duration = (bar: number): number => (bars.end[bar] ?? 0) - (bars.start[bar] ?? 0);
  const panels: HTMLElement[] = [];
  const bar = barOf(run, record);
  if (bar >= 0) {
    panels.push(
      panel(textOf(run, bars.attempt[bar]), [
        ['outcome', outcomeOf(bars, bar)],
        ['time', `${formatSeconds(duration(bar))}, from ${formatSeconds(bars.start[bar] ?? 0)}`],
        ...(details?.bars[bar] ?? []),
      ]),
    );
  }
  const own = [...bars.node.keys()].filter((each) => bars.node[each] === node);
  if (own.length === 0) return panels;
  const busy = own.reduce((sum, each) => sum + duration(each), 0);
  const work = `${plural(own.length, 'attempt')}, ${formatSeconds(busy)} in total`;
  return [...panels, panel(nodeName(run, node), [...(details?.nodes[node] ?? []), ['ran', work]])];
}

function processText({ up, paused, incarnation }: NodeState): string {
  if (incarnation === 0) return 'not started';
  return `${up ? (paused ? 'paused' : 'up') : 'down'} (incarnation ${incarnation})`;
}

function replicaRows(state: NodeState, at: number): HTMLElement[] {
  const running = [...state.running.values()].map(({ attempt, doing, since }) =>
    h('div', {}, h('code', {}, attempt), ` ${doing}, ${formatSeconds(at - since)} so far`),
  );
  return [
    ...term('running', ...(running.length === 0 ? ['none'] : running)),
    ...term('on disk', ...namesOf(state.held, 'map output')),
    ...term('status', ...(state.up ? [registrationText(state, at)] : ['–'])),
  ];
}

function registrationText({ member, epoch, leaseUntil }: NodeState, at: number): string {
  const parts = [member ? 'registered' : 'registering'];
  if (epoch > 0) parts.push(`epoch ${epoch}`);
  if (leaseUntil !== null) {
    const left = leaseUntil - at;
    parts.push(
      left >= 0
        ? `lease expires in ${formatSeconds(left)}`
        : `lease expired ${formatSeconds(-left)} ago`,
    );
  }
  return parts.join(', ');
}

function primaryRows(state: NodeState): HTMLElement[] {
  const counts = new Map<string, number>();
  for (const what of state.scoreboard.values()) {
    counts.set(what, (counts.get(what) ?? 0) + 1);
  }
  const replicas = [...counts].map(([what, count]) =>
    h('div', {}, h('i', { class: `state ${what}` }), ` ${count} ${what}`),
  );
  const rows = [
    ...term('epoch', state.epoch === 0 ? 'none yet' : String(state.epoch)),
    ...term('replicas', ...(replicas.length === 0 ? ['none registered'] : replicas)),
    ...term(
      'journaled',
      `${plural(state.journaled, 'entry', 'entries')} in this incarnation: ${plural(state.committedMaps.size, 'map')} and ${plural(state.committedParts.size, 'part')} committed`,
    ),
  ];
  if (state.outcome !== '') rows.push(...term('job', state.outcome));
  return rows;
}

function storeRows(state: NodeState): HTMLElement[] {
  return [
    ...term('parts', ...namesOf(state.parts, 'published part')),
    ...term('temporary', ...namesOf(state.uploads, 'upload')),
    ...term('_SUCCESS', state.success ? 'present' : 'absent'),
  ];
}

const NAMES_MAX = 12;

function namesOf(names: ReadonlySet<string>, what: string): (string | Node)[] {
  if (names.size === 0) return ['none'];
  const shown = [...names].slice(-NAMES_MAX).map((name) => h('code', {}, name));
  const rest = names.size - shown.length;
  const list = shown.flatMap((name) => [name, ' ']);
  return [
    h('div', {}, plural(names.size, what)),
    h('div', {}, ...list, rest > 0 ? `and ${rest} more` : ''),
  ];
}
