/** The controls around the views of the HTML report: header, tabs, run picker, legend and theme. */
import { plural } from '@lisping/core/strings';
import { button, h, type Child } from '../page/dom.ts';
import type { Report } from '../format/report.ts';
import { outcomeOf, type Run } from './model.ts';
import type { Tab } from './view.ts';

const VERDICTS = {
  passed: 'PASSED',
  failed: 'FAILED',
  inconclusive: 'INCONCLUSIVE',
  'no-convergence': 'NO CONVERGENCE',
  succeeded: 'SUCCEEDED',
  interrupted: 'INTERRUPTED',
} as const;

export function header(report: Report, onHelp: () => void, onTheme: () => void): HTMLElement {
  const { verdict, job, warnings, command, runs } = report;
  const label = runs[0]?.role === 'real' ? 'command' : 'reproduce';
  const title = h(
    'div',
    { class: 'title' },
    h('span', { class: `verdict ${verdict}` }, VERDICTS[verdict]),
    warnings.length === 0
      ? ''
      : h('span', { class: 'verdict warning' }, plural(warnings.length, 'warning')),
    h('h1', {}, job),
    h('span', { class: 'facts' }),
  );
  const reproduce = h(
    'div',
    { class: 'reproduce' },
    ...(command === '' ? [] : [h('span', { class: 'faint' }, label), ...copyableCommand('')]),
  );
  return h(
    'header',
    {},
    h('div', { class: 'about' }, title, reproduce),
    h(
      'div',
      { class: 'buttons' },
      button('Theme', 'Switch between system, light and dark (t)', onTheme),
      button('?', 'Keyboard and help (?)', onHelp),
    ),
  );
}

/** A longer word of a command is a replay id, which is only meant to be copied. */
const READABLE_WORD_MAX = 120;

/**
 * Returns a command that wraps between its words. A browser would otherwise break lines after the
 * hyphens of a flag. The style sheet shows only the start of a replay id.
 */
export function wrappedCommand(command: string): HTMLElement {
  const words = command.split(/( )/).map((word) => {
    if (word === ' ') return word;
    return h('span', word.length > READABLE_WORD_MAX ? { class: 'abridged' } : {}, word);
  });
  return h('span', { class: 'wrapped' }, ...words);
}

/** How long a button says `Copied`. */
const COPIED_MILLISECONDS = 1500;

/** Returns a command and the button that copies it. */
export function copyableCommand(command: Child): HTMLElement[] {
  const code = h('code', { class: 'command' }, command);
  const copy = button('Copy', 'Copy the command', () => {
    // Some browsers deny clipboard access to file: URLs. Select the text instead.
    const copied = navigator.clipboard?.writeText(code.innerText) ?? Promise.reject(new Error());
    copied.then(
      () => {
        copy.textContent = 'Copied';
        setTimeout(() => copy.replaceChildren('Copy'), COPIED_MILLISECONDS);
      },
      () => getSelection()?.selectAllChildren(code),
    );
  });
  return [code, copy];
}

/** Updates the header for the selected run, or for the whole report if `run` is `null`. */
export function updateHeader(report: Report, run: Run | null): void {
  const facts = document.querySelector('header .facts');
  const factsText = (run?.facts ?? report.facts).join(' · ');
  const command = document.querySelector('header .command');
  const commandText = run?.command ?? report.command;
  // Rewriting identical text would clear the user's selection.
  if (facts?.textContent !== factsText) facts?.replaceChildren(factsText);
  if (command?.textContent !== commandText) command?.replaceChildren(wrappedCommand(commandText));
}

const NAMES: Readonly<Record<Tab, string>> = {
  problems: 'Failure',
  timeline: 'Timeline',
  scoreboard: 'Scoreboard',
  summary: 'Summary',
  counters: 'Counters',
  compare: 'Minimal vs. original',
  losses: 'Losses',
};

export function tabBar(
  report: Report,
  tabs: readonly Tab[],
  onTab: (tab: Tab) => void,
): HTMLElement {
  const buttons = tabs.map((tab, index) => {
    const name = tab === 'problems' ? problemsName(report) : NAMES[tab];
    const element = button(name, `${name} (${index + 1})`, () => onTab(tab));
    element.setAttribute('role', 'tab');
    element.dataset['tab'] = tab;
    return element;
  });
  return h('div', { class: 'tabs', role: 'tablist', 'aria-label': 'Views' }, ...buttons);
}

function problemsName({ verdict, failure }: Report): string {
  if (verdict === 'interrupted') return 'Interruption';
  return failure === null ? 'Warnings' : NAMES.problems;
}

export function runPicker(runs: readonly Run[], onRun: (run: number) => void): HTMLElement | null {
  if (runs.length < 2) return null;
  const select = h('select', { 'aria-label': runs[0]?.role === 'real' ? 'Pass' : 'Schedule' });
  runs.forEach(({ title }, index) => select.append(h('option', { value: String(index) }, title)));
  select.addEventListener('change', () => onRun(Number(select.value)));
  return select;
}

/** The CSS classes of a legend's color sample, and its label. */
type LegendItem = readonly [sample: string, text: string];

const WORK: readonly LegendItem[] = [
  ['map', 'map'],
  ['shuffle', 'shuffle'],
  ['reduce', 'reduce'],
  ['duplicate', 'duplicate'],
  ['superseded', 'superseded'],
  ['killed', 'killed'],
  ['lost', 'lost or failed'],
  ['output-lost', 'output lost'],
  ['down', 'down'],
  ['arrow assign', 'assign'],
  ['arrow report', 'report'],
  ['arrow other', 'other message'],
  ['arrow dropped', 'lost message'],
  ['band', 'fault'],
];

const SCOREBOARD: readonly LegendItem[] = [
  ...['joining', 'idle', 'mapping', 'shuffling', 'reducing', 'suspect', 'lost'].map(
    (state): LegendItem => [`state ${state}`, state],
  ),
  ['process', 'thin line: process up'],
  ['process stopped', 'process down'],
];

/**
 * Returns the legend for a pass of `lisping run`, with only the items of `WORK` that occur in that
 * pass.
 */
function realItems({ bars, shapes }: Run): LegendItem[] {
  const seen = new Set<string>(shapes.some(([event]) => event === 'stopped') ? ['down'] : []);
  for (let bar = 0; bar < bars.count; bar++) {
    const outcome = outcomeOf(bars, bar);
    seen.add(bars.isReduce[bar] === 1 ? 'reduce' : 'map');
    seen.add(outcome === 'failed' ? 'lost' : outcome);
  }
  return WORK.filter(([sample]) => seen.has(sample));
}

export function legend(mode: 'work' | 'scoreboard', run: Run): HTMLElement {
  const work = run.role === 'real' ? realItems(run) : WORK;
  const items = (mode === 'work' ? work : SCOREBOARD).map(([sample, text]) =>
    h('li', {}, h('i', { class: sample }), text),
  );
  const label = mode === 'work' ? 'Legend' : "Replica states on the primary's scoreboard";
  return h('ul', { class: 'legend', 'aria-label': label }, ...items);
}

const THEMES = ['system', 'light', 'dark'] as const;

/** Cycles through the themes. */
export function nextTheme(): void {
  const root = document.documentElement;
  const now = THEMES.findIndex((theme) => theme === (root.dataset['theme'] ?? 'system'));
  root.dataset['theme'] = THEMES[(now + 1) % THEMES.length] ?? 'system';
}

/** Whether the dark theme is active. A printout is always light. */
export function isDark(): boolean {
  if (matchMedia('print').matches) return false;
  const theme = document.documentElement.dataset['theme'] ?? 'system';
  return (
    theme === 'dark' || (theme === 'system' && matchMedia('(prefers-color-scheme: dark)').matches)
  );
}
