/** The summary tab: the error, the checks, the key events and the faults. */
import { h } from '../page/dom.ts';
import type { Report, ReportedProblem } from '../format/report.ts';
import type { Run } from './model.ts';
import { timeText } from './text.ts';

export interface SummaryEvents {
  onTime(at: number, node: string): void;
}

export function summaryView(report: Report, run: Run, events: SummaryEvents): HTMLElement {
  return h(
    'div',
    { class: 'summary' },
    h('div', { class: 'column' }, ...errorPart(report.failure), checksPart(run, events)),
    h('div', { class: 'column' }, keyEventsPart(run, events), faultsPart(run, events)),
  );
}

function errorPart(error: ReportedProblem | null): HTMLElement[] {
  if (error === null) return [];
  const { code, message, hint } = error;
  return [
    h('section', { class: 'error' }, h('h2', {}, code), h('pre', {}, message), h('p', {}, hint)),
  ];
}

function checksPart(run: Run, events: SummaryEvents): HTMLElement {
  const rows = run.checks.map(({ ok, skipped = false, title, detail, at }) => {
    const [mark, meaning] = skipped ? ['–', 'skipped'] : ok ? ['✓', 'passed'] : ['✗', 'failed'];
    return h(
      'li',
      { class: ok ? 'ok' : 'broken' },
      h('span', { class: 'mark', 'aria-label': meaning }, mark),
      h(
        'div',
        {},
        title,
        detail === undefined ? '' : h('span', { class: 'faint' }, `: ${detail}`),
        ...(at === undefined || ok
          ? []
          : [h('div', {}, timeLink(at, '', events, 'Go to the violation'))]),
      ),
    );
  });
  const broken = run.checks.filter(({ ok }) => !ok).length;
  const all = `${run.checks.length} checks, ${broken} failed`;
  return h(
    'section',
    {},
    h('h2', {}, 'Checks', h('small', {}, all)),
    h('ul', { class: 'checks' }, ...rows),
  );
}

export function keyEventsPart(run: Run, events: SummaryEvents): HTMLElement {
  const rows = run.timeline.map(({ at, node, text, isViolation }) =>
    h(
      'tr',
      isViolation ? { class: 'broken' } : {},
      h('td', {}, timeLink(at, node, events)),
      h('th', { scope: 'row' }, node),
      h('td', {}, text, isViolation ? h('b', {}, ' ← violation') : ''),
    ),
  );
  const body =
    rows.length === 0
      ? h('p', { class: 'faint' }, 'No notable events.')
      : h('table', { class: 'events' }, h('tbody', {}, ...rows));
  return h('section', {}, h('h2', {}, 'Key events'), body);
}

export function faultsPart(run: Run, events: SummaryEvents): HTMLElement {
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
      h('td', {}, fault.until === null ? '' : `until ${timeText(fault.until)}`),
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

function timeLink(at: number, node: string, events: SummaryEvents, label?: string): HTMLElement {
  const link = h('a', { href: '#' }, label ?? timeText(at));
  link.addEventListener('click', (event) => {
    event.preventDefault();
    events.onTime(at, node);
  });
  return link;
}
