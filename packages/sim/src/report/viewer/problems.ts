/** The first tab, which explains the failure and the warnings, and the banner that links to it. */
import { formatCount } from '@lisping/core/strings';
import type {
  LabeledText,
  Report,
  ReportedInput,
  ReportedOutputs,
  ReportedProblem,
  ReportedSchedule,
} from '../format/report.ts';
import { button, h, term, withInlineCode, type Child } from '../page/dom.ts';
import { copyableCommand, wrappedCommand } from './controls.ts';
import type { Run } from './model.ts';
import { keyEventsSection, type SummaryEvents } from './summary.ts';
import { failureRecord } from './view.ts';

const FAULTS_MAX = 5;
/**
 * The longest command that is wrapped for reading. A longer one holds a replay id, and is only
 * meant to be copied.
 */
const READABLE_COMMAND_MAX = 200;

export function problemsView({ failure, warnings }: Report, events: SummaryEvents): HTMLElement {
  return h(
    'div',
    { class: 'problems' },
    failure === null ? '' : problemArticle(failure, 'failure', events),
    ...warnings.map((warning) => problemArticle(warning, 'warning', events)),
  );
}

/** Repeats the failure above the other tabs, where the job may appear to succeed. */
export function failureBanner({ failure }: Report, run: Run, onExplain: () => void): Child[] {
  if (failure === null) return [];
  return [
    h('b', {}, failure.message),
    failureRecord(run) === null
      ? h('span', {}, 'No event in this timeline marks the failure.')
      : '',
    button('Explain', 'Show the failure (1)', onExplain),
  ];
}

/**
 * Renders a failure or a warning. Its evidence is on the left and its fix on the right, so that
 * both start in view.
 */
function problemArticle(
  problem: ReportedProblem,
  kind: 'failure' | 'warning',
  events: SummaryEvents,
): HTMLElement {
  const { code, message, hint, commands } = problem;
  const { facts = [], input, outputs, divergence = [], schedule } = problem;
  const evidence = [
    facts.length === 0 ? '' : factList(facts),
    input === undefined ? '' : inputSection(input),
    outputs === undefined ? '' : outputsSection(outputs),
    divergence.length === 0 ? '' : section('Divergence', '', h('pre', {}, divergence.join('\n'))),
    ...(schedule === undefined
      ? []
      : [scheduleSection(schedule), keyEventsSection(schedule.timeline, events)]),
  ];
  const steps = [
    hint === '' ? '' : section('Fix', '', h('p', { class: 'fix' }, ...withInlineCode(hint))),
    commands === undefined ? '' : commandsSection(commands),
  ];
  return h(
    'article',
    { class: `problem ${kind}` },
    h('div', { class: 'reason' }, h('h2', {}, message), h('code', {}, code)),
    h('div', { class: 'evidence' }, ...evidence),
    h('div', {}, ...steps),
  );
}

function section(title: string, note: string, ...content: readonly Child[]): HTMLElement {
  return h('section', {}, h('h2', {}, title, h('small', {}, note)), ...content);
}

function factList(facts: readonly LabeledText[]): HTMLElement {
  return h('dl', {}, ...facts.flatMap(([label, text]) => term(label, text)));
}

function omission(text: string): HTMLElement {
  return h('p', { class: 'faint' }, `… ${text}`);
}

function inputSection({ amount, records, omitted }: ReportedInput): HTMLElement {
  const rows = records.map(({ position, text }) =>
    h('tr', {}, h('th', { scope: 'row' }, h('div', {}, position)), h('td', {}, h('div', {}, text))),
  );
  return section(
    'Input',
    amount,
    h('table', { class: 'lines input' }, h('tbody', {}, ...rows)),
    omitted === 0 ? '' : omission(`${formatCount(omitted)} more`),
  );
}

function outputsSection({ labels, rows, omitted }: ReportedOutputs): HTMLElement {
  const heading = h('tr', {}, ...labels.map((label) => h('th', { scope: 'col' }, label)));
  const body = rows.map(({ cells, differs }) => {
    const contents = differs ? markDifference(cells) : cells.map((text) => [text]);
    const columns = contents.map((content) => h('td', {}, ...content));
    return h('tr', differs ? { class: 'differs' } : {}, ...columns);
  });
  return section(
    'Output',
    '',
    h('table', { class: 'lines outputs' }, h('thead', {}, heading), h('tbody', {}, ...body)),
    omitted === '' ? '' : omission(omitted),
  );
}

/** Marks the words between the common prefix and the common suffix of two lines. */
function markDifference(lines: readonly string[]): Child[][] {
  const [a = [], b = []] = lines.map((line) => line.match(/\\[tnr]|[\p{L}\p{N}.]+|./gsu) ?? []);
  const shorter = Math.min(a.length, b.length);
  let prefix = 0;
  let suffix = 0;
  while (prefix < shorter && a[prefix] === b[prefix]) prefix++;
  while (prefix + suffix < shorter && a.at(-1 - suffix) === b.at(-1 - suffix)) suffix++;
  return [a, b].map((words) => {
    const end = words.length - suffix;
    const marked = h('mark', {}, words.slice(prefix, end).join(''));
    return [words.slice(0, prefix).join(''), marked, words.slice(end).join('')];
  });
}

function commandsSection(commands: readonly LabeledText[]): HTMLElement {
  const rows = commands.flatMap(([label, command]) => {
    if (command.length > READABLE_COMMAND_MAX) return term(label, ...copyableCommand(command));
    return term(label, ...copyableCommand(wrappedCommand(command)));
  });
  return section('Reproduce', '', h('dl', { class: 'commands' }, ...rows));
}

function scheduleSection({ facts, faults }: ReportedSchedule): HTMLElement {
  const items = faults.slice(0, FAULTS_MAX).map((fault) => h('li', {}, fault));
  return section(
    'Faults',
    faults.length === 0 ? 'none' : '',
    h('ul', { class: 'faults' }, ...items),
    items.length === faults.length
      ? ''
      : omission(`${formatCount(faults.length - items.length)} more`),
    factList(facts),
  );
}
