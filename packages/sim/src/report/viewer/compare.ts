/**
 * The tab that shows a failed simulation next to its minimized version: a simpler schedule of
 * faults that still fails.
 */
import { plural } from '@lisping/core/strings';
import { Diagram, type DiagramState } from './diagram.ts';
import { h } from '../page/dom.ts';
import type { Run } from './model.ts';
import { faultsSection, keyEventsSection } from './summary.ts';
import type { Palette } from './palette.ts';
import { firstView, spanWithin } from './view.ts';

export function compareView(runs: readonly Run[], palette: Palette): HTMLElement {
  const minimal = runs.findLast(({ role }) => role === 'minimal');
  const original = runs.findLast(({ role }) => role === 'original');
  const halves = [minimal, original].filter((run) => run !== undefined);
  return h('div', { class: 'compare' }, ...halves.map((run) => half(run, palette)));
}

function half(run: Run, palette: Palette): HTMLElement {
  const { from, to, record, node, layers } = firstView(run);
  let state: DiagramState = {
    mode: 'work',
    from,
    to,
    record,
    node,
    layers,
    isTall: false,
    matches: null,
    palette,
  };
  const change = (changed: Partial<DiagramState>): void => {
    state = { ...state, ...changed };
    diagram.show(state);
  };
  const facts = [
    plural(run.faults.length, 'fault'),
    plural(run.nodes.length - 1, 'node'),
    plural(run.count, 'trace entry', 'trace entries'),
  ];
  const diagram = new Diagram(run, `${run.title}: ${facts.join(', ')}`, {
    onSelect: (selected, at) => change({ record: selected, node: at === 0 ? state.node : at }),
    onSpan: (left, right) => change(spanWithin(run, left, right)),
  });
  diagram.fit();
  diagram.show(state);
  const events = {
    onTime: (at: number): void => change(spanWithin(run, at - 1_500_000, at + 1_500_000)),
  };
  return h(
    'section',
    { class: 'half' },
    h('h2', {}, run.title, h('small', {}, facts.join(', '))),
    ...(run.command === null ? [] : [h('code', { class: 'command' }, run.command)]),
    diagram.element,
    keyEventsSection(run.timeline, events),
    faultsSection(run, events),
  );
}
