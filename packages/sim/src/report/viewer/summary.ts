/** The summary tab: the job times of the schedules, the checks, settings, key events and faults. */
import { formatSeconds, plural } from '@lisping/core/strings';
import { h, type Child } from '../page/dom.ts';
import type { Report, ReportedCheck, ReportedLine } from '../format/report.ts';
import type { Run } from './model.ts';
import { jobTimesSection } from './job-times.ts';

export interface SummaryEvents {
  /**
   * Called when the user clicks a time, in microseconds. `node` is the name of the node concerned,
   * or ''.
   */
  onTime(at: number, node: string): void;
}

export function summaryView(report: Report, run: Run, events: SummaryEvents): HTMLElement {
  return h(
    'div',
    { class: 'summary' },
    report.scheduleTimes === undefined ? '' : jobTimesSection(report.scheduleTimes),
    h('div', { class: 'column' }, checksSection(report), settingsSection(run), traceSection(run)),
    h(
      'div',
      { class: 'column' },
      keyEventsSection(run.timeline, events),
      faultsSection(run, events),
    ),
  );
}

const MARKS = { failed: '✗', passed: '✓', skipped: '–' } as const;

function checksSection({ checks, failure }: Report): HTMLElement {
  const groups = (['failed', 'passed', 'skipped'] as const).map((status) => ({
    status,
    members: checks.filter((check) => check.status === status),
  }));
  const counts = groups
    .filter(({ members }) => members.length > 0)
    .map(({ status, members }) => `${members.length} ${status}`);
  const isUnexplained = failure !== null && checks.every(({ status }) => status !== 'failed');
  const note = 'These checks do not cover the failure above.';
  return h(
    'section',
    {},
    h('h2', {}, 'Checks', h('small', {}, counts.join(', '))),
    isUnexplained ? h('p', {}, note) : '',
    h('ul', { class: 'checks' }, ...groups.flatMap(({ members }) => members.map(checkItem))),
  );
}

function checkItem({ status, title, detail }: ReportedCheck): HTMLElement {
  return h(
    'li',
    { class: status },
    h('span', { class: 'mark', 'aria-label': status }, MARKS[status]),
    h('div', {}, title, detail === '' ? '' : h('span', { class: 'faint' }, `: ${detail}`)),
  );
}

function settingsSection({ settings = [] }: Run): Child {
  if (settings.length === 0) return '';
  return h(
    'section',
    { class: 'settings' },
    h('h2', {}, 'Settings', h('small', {}, 'that differ from the defaults')),
    h('ul', {}, ...settings.map((setting) => h('li', {}, setting))),
  );
}

function traceSection({ count }: Run): HTMLElement {
  const text = `The Timeline has ${plural(count, 'entry', 'entries')}. The terminal counts the simulator's events instead, and one event can make several entries: a message arrives, a task begins, and a reply is sent.`;
  return h('section', {}, h('h2', {}, 'Trace'), h('p', { class: 'faint' }, text));
}

export function keyEventsSection(
  timeline: readonly ReportedLine[],
  events: SummaryEvents,
): HTMLElement {
  const rows = timeline.map(({ at, node, text, isViolation }) =>
    h(
      'tr',
      isViolation ? { class: 'violation' } : {},
      h('td', {}, timeLink(at, node, events)),
      h('th', { scope: 'row' }, node),
      h('td', {}, text),
    ),
  );
  const body =
    rows.length === 0
      ? h('p', { class: 'faint' }, 'No notable events.')
      : h('table', { class: 'events' }, h('tbody', {}, ...rows));
  return h('section', {}, h('h2', {}, 'Key events'), body);
}

export function faultsSection(run: Run, events: SummaryEvents): HTMLElement {
  if (run.faults.length === 0) {
    return h(
      'section',
      {},
      h('h2', {}, 'Faults'),
      h('p', { class: 'faint' }, 'No faults were injected.'),
    );
  }
  const rows = run.faults.map((fault) =>
    h(
      'tr',
      {},
      h('td', {}, timeLink(fault.at, fault.node === null ? '' : fault.target, events)),
      h('td', {}, fault.until === null ? '' : `until ${formatSeconds(fault.until)}`),
      h('td', {}, fault.text),
    ),
  );
  const count = h('small', {}, String(run.faults.length));
  return h(
    'section',
    {},
    h('h2', {}, 'Faults', count),
    h('table', { class: 'events' }, h('tbody', {}, ...rows)),
  );
}

export function timeLink(at: number, node: string, events: SummaryEvents): HTMLElement {
  const link = h('a', { href: '#' }, formatSeconds(at));
  link.addEventListener('click', (event) => {
    event.preventDefault();
    events.onTime(at, node);
  });
  return link;
}
