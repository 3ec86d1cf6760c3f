/**
 * The root component of the HTML report. It owns the `View` state and repaints the page when that
 * changes.
 *
 * A report has one run for each pass of the program, and one more if the simulator has minimized a
 * failure. A run is simulated (`lisping sim`) or real (`lisping run`). A record is one event of a
 * run, identified by its index.
 */
import { formatSeconds, plural } from '@lisping/core/strings';
import { updateHeader, header, isDark, nextTheme, runPicker, tabBar } from './controls.ts';
import { compareView } from './compare.ts';
import { countersView } from './counters.ts';
import { Diagram } from './diagram.ts';
import { button, h } from '../page/dom.ts';
import type { Report } from '../format/report.ts';
import { laneOrder } from './lanes.ts';
import { bindShortcuts, helpDialog, type Shortcut } from './shortcuts.ts';
import { listedRecords, type Listed } from './listed.ts';
import { lossesView } from './losses.ts';
import { lowerBound, ownerOf, recordAt, type Run } from './model.ts';
import { NodeStates } from './node-state.ts';
import { Overview } from './overview.ts';
import { PassGraph } from './pass-graph.ts';
import { nodePanel, realPanels, recordPanel } from './side-panel.ts';
import { failureBanner, problemsView } from './problems.ts';
import { RecordList } from './record-list.ts';
import { findTime, search } from './search.ts';
import { summaryView, type SummaryEvents } from './summary.ts';
import { readPalette } from './palette.ts';
import {
  firstRun,
  firstView,
  hashOf,
  spanWithin,
  tabsOf,
  viewOfHash,
  type Tab,
  type View,
} from './view.ts';
import { TextPages } from './text-pages.ts';
import { toolBar, updateToolBar } from './tool-bar.ts';

/** How much of the run is shown on each side of a time that a link points to. */
const LINK_MARGIN_MICROSECONDS = 1_500_000;

/** The tabs that describe the whole report, and not the selected run. */
const TABS_OF_ALL_RUNS: readonly Tab[] = ['problems', 'counters', 'losses'];

/** The components and event lists of one run. */
interface RunComponents {
  readonly run: Run;
  readonly diagram: Diagram;
  readonly overview: Overview;
  readonly states: NodeStates;
  /** The event list without and with internal events, such as heartbeats. */
  readonly shortList: Listed;
  readonly fullList: Listed;
}

export class App {
  readonly #report: Report;
  readonly #runs: readonly Run[];
  #view: View;
  /** Null until the first paint. */
  #shown: RunComponents | null = null;
  /** The records that match the search, or null if no text is searched for. */
  #matches: Uint32Array | null = null;
  #searched = '';
  #isPaintScheduled = false;
  /** True from a click on a time until the next paint, which moves the focus to the events. */
  #hasFollowedLink = false;
  /** The view of the current entry in the browser's history. */
  #recorded: View;
  readonly #pages = new TextPages();

  readonly #tabs: HTMLElement;
  readonly #banner = h('div', { class: 'banner' });
  readonly #settings = h('span', { class: 'settings' });
  readonly #graph: PassGraph;
  readonly #main = h('main', {});
  readonly #side = h('aside', { 'aria-label': 'Selected event' });
  readonly #details = h('div', { class: 'details' });
  readonly #list: RecordList;
  readonly #filters = h('span', { class: 'filters' });
  readonly #internal = h('input', { type: 'checkbox', name: 'internal' });
  readonly #internalCount = h('span', {});
  readonly #input = h('input', {
    type: 'search',
    placeholder: 'Search: node, task, event, time',
    'aria-label': 'Search events',
  });
  readonly #found = h('output', {});
  readonly #help: HTMLDialogElement;

  constructor(report: Report, runs: readonly Run[]) {
    this.#report = report;
    this.#runs = runs;
    const index = firstRun(runs, report.verdict);
    const first = runs[index];
    if (first === undefined) throw new Error('a report has at least one run');
    const tabs = tabsOf(report);
    const view = { ...firstView(first), run: index, tab: tabs[0] ?? 'timeline' };
    this.#view = viewOfHash(location.hash, view, runs, tabs);
    this.#recorded = this.#view;
    this.#list = new RecordList((record) => this.#select(record));
    this.#graph = new PassGraph(report.graph, runs, (run) =>
      this.#change({ run, tab: this.#view.tab === 'problems' ? 'timeline' : this.#view.tab }),
    );
    this.#internal.addEventListener('change', () =>
      this.#change({ showsInternal: this.#internal.checked }),
    );
    const keys = this.#keys();
    this.#help = helpDialog(keys);
    this.#tabs = tabBar(report, tabs, (tab) => this.#change({ tab }));
    this.#input.addEventListener('input', () => {
      // Only the tabs with a diagram list the matches.
      const tab = hasDiagram(this.#view.tab) ? this.#view.tab : 'timeline';
      this.#change({ query: this.#input.value, tab });
      const record = findTime(this.#run, this.#input.value);
      if (record !== null) this.#select(record);
    });
    bindShortcuts(keys, () => hasDiagram(this.#view.tab));
    addEventListener('hashchange', () => {
      if (location.hash !== hashOf(this.#view, this.#run)) {
        this.#change(viewOfHash(location.hash, this.#view, this.#runs, tabs));
        this.#recorded = this.#view;
      }
    });
    for (const media of ['(prefers-color-scheme: dark)', 'print']) {
      matchMedia(media).addEventListener('change', () => this.#paint());
    }
  }

  /** Mounts the page. */
  start(): void {
    const picker = runPicker(this.#runs, (run) => this.#change({ run }));
    const toggle = this.#isReal ? '' : h('label', {}, this.#internal, this.#internalCount);
    const listBar = h('div', { class: 'listbar' }, this.#filters, toggle);
    this.#side.append(this.#details, listBar, this.#list.element);
    document.body.append(
      header(
        this.#report,
        () => this.#help.showModal(),
        () => this.#cycleTheme(),
      ),
      h(
        'nav',
        {},
        this.#tabs,
        ...(picker === null ? [] : [picker]),
        h('label', { class: 'search' }, this.#input, this.#found),
      ),
      this.#report.headline === undefined
        ? this.#banner
        : h('p', { class: 'headline' }, this.#report.headline, this.#settings),
      this.#graph.element,
      this.#main,
      this.#side,
      this.#help,
    );
    this.#paint();
  }

  /**
   * True for a report of `lisping run`. It has no messages, faults or checks, so the controls for
   * them are left out.
   */
  get #isReal(): boolean {
    return this.#runs[0]?.role === 'real';
  }

  get #run(): Run {
    const run = this.#runs[this.#view.run] ?? this.#runs[0];
    if (run === undefined) throw new Error('a report has at least one run');
    return run;
  }

  get #listed(): Listed | undefined {
    return this.#view.showsInternal ? this.#shown?.fullList : this.#shown?.shortList;
  }

  /**
   * Updates the view, and schedules one repaint for the next frame. Switching to another run resets
   * the selection and the zoom, unless `change` has a time range.
   */
  #change(change: Partial<View>): void {
    const before = this.#run;
    this.#view = { ...this.#view, ...change };
    if (this.#run !== before && change.from === undefined) {
      const { run, tab, query, showsInternal } = this.#view;
      this.#view = { ...firstView(this.#run), run, tab, query, showsInternal };
    }
    if (this.#isPaintScheduled) return;
    this.#isPaintScheduled = true;
    requestAnimationFrame(() => {
      this.#isPaintScheduled = false;
      this.#paint();
    });
  }

  /** Selects a record and its node (or `node`), and scrolls it into view. */
  #select(record: number, node?: number): void {
    const run = this.#run;
    const view = this.#view;
    const at = run.at[record] ?? 0;
    const length = view.to - view.from;
    const isShown = at >= view.from + length * 0.02 && at <= view.to - length * 0.02;
    const span = isShown ? {} : spanWithin(run, at - length / 2, at + length / 2);
    const own = ownerOf(run, record);
    this.#change({ record, node: node ?? (own > 0 ? own : view.node), ...span });
  }

  #paint(): void {
    const view = this.#view;
    const run = this.#run;
    if (this.#shown?.run !== run) this.#shown = this.#build(run);
    this.#searchFor(view.query);
    document.documentElement.dataset['tab'] = view.tab;
    for (const tab of this.#tabs.children) {
      const isShown = tab instanceof HTMLElement && tab.dataset['tab'] === view.tab;
      tab.setAttribute('aria-selected', String(isShown));
    }
    for (const select of document.querySelectorAll('nav select')) {
      if (select instanceof HTMLSelectElement) select.value = String(view.run);
    }
    updateHeader(this.#report, TABS_OF_ALL_RUNS.includes(view.tab) ? null : run);
    this.#paintMain(this.#shown);
    this.#graph.show(view.tab === 'problems' ? null : run.pass);
    this.#paintSidePanel(this.#shown);
    this.#paintPrintout();
    this.#updateHistory();
    if (this.#hasFollowedLink) this.#list.element.focus({ preventScroll: true });
    this.#hasFollowedLink = false;
  }

  /** Only another tab and a new search each get an entry, to which Back returns. */
  #updateHistory(): void {
    const view = this.#view;
    const hash = hashOf(view, this.#run);
    const startsSearch = this.#recorded.query === '' && view.query !== '';
    if (view.tab !== this.#recorded.tab || startsSearch) history.pushState(null, '', hash);
    else if (location.hash !== hash) history.replaceState(null, '', hash);
    this.#recorded = view;
  }

  /** Creates the components for the selected run. */
  #build(run: Run): RunComponents {
    this.#searched = '';
    this.#matches = null;
    const onSpan = (from: number, to: number): void => this.#change(spanWithin(run, from, to));
    const label = `${run.title}: ${plural(run.count, 'trace entry', 'trace entries')} on ${plural(run.nodes.length - 1, 'node')} over ${formatSeconds(run.end, 1, ' seconds')}. Use the arrow keys to step through events.`;
    const diagram = new Diagram(run, label, {
      onSelect: (record, node) => this.#select(record, node === 0 ? undefined : node),
      onSpan,
    });
    const overview = new Overview(run, onSpan);
    this.#banner.replaceChildren(
      ...failureBanner(this.#report, run, () => this.#change({ tab: 'problems' })),
    );
    const { settings = [] } = run;
    this.#settings.textContent =
      settings.length === 0 ? '' : `Settings of this schedule: ${settings.join(', ')}.`;
    this.#pages.leave();
    this.#main.replaceChildren();
    return {
      run,
      diagram,
      overview,
      states: new NodeStates(run, run.lease ?? 0),
      shortList: listedRecords(run, false),
      fullList: listedRecords(run, true),
    };
  }

  #paintMain(shown: RunComponents): void {
    const view = this.#view;
    const main = this.#main;
    const { diagram, overview } = shown;
    const matches = this.#matches;
    const isDiagram = hasDiagram(view.tab);
    const isOfAllRuns = TABS_OF_ALL_RUNS.includes(view.tab);
    const key = isDiagram || isOfAllRuns ? view.tab : `${view.tab} ${view.run} ${isDark()}`;
    if (main.dataset['shown'] !== key || main.childElementCount === 0) {
      main.dataset['shown'] = key;
      this.#pages.leave();
      if (isDiagram) main.replaceChildren(...this.#mainContent(shown));
      else this.#pages.show(main, key, () => this.#mainContent(shown)[0]!);
    }
    if (!isDiagram) return;
    updateToolBar(main, view);
    const palette = readPalette();
    const { from, to, record, node, layers, isTall } = view;
    const mode = view.tab === 'timeline' ? 'work' : 'scoreboard';
    diagram.show({ mode, from, to, record, node, layers, isTall, matches, palette });
    diagram.reveal(node);
    overview.show({ from, to, record, matches, palette });
  }

  #mainContent({ run, diagram, overview }: RunComponents): HTMLElement[] {
    const report = this.#report;
    const { tab } = this.#view;
    const eventsOf = (index: number): SummaryEvents => ({
      onTime: (at, name) => this.#showTime(index, at, name),
    });
    switch (tab) {
      case 'problems':
        return [problemsView(report, eventsOf(firstRun(this.#runs, report.verdict)))];
      case 'losses':
        return [lossesView(report, this.#runs, eventsOf)];
      case 'counters':
        return [countersView(this.#runs, report.operators)];
      case 'summary':
        return [summaryView(report, run, eventsOf(this.#view.run))];
      case 'compare':
        return [compareView(this.#runs, readPalette())];
      case 'timeline':
      case 'scoreboard': {
        const tools = toolBar(tab, run, {
          onLayer: (name, isShown) =>
            this.#change({ layers: { ...this.#view.layers, [name]: isShown } }),
          onTall: (isTall) => this.#change({ isTall }),
          onZoom: (factor) => this.#zoom(factor),
          onFit: () => this.#showWholeRun(),
        });
        return [overview.element, diagram.element, tools];
      }
    }
  }

  /**
   * Opens the timeline of a run around a time. It selects the node's last record of that instant,
   * so that the side panel shows what a crash, for example, has left behind.
   */
  #showTime(index: number, at: number, nodeName: string): void {
    this.#hasFollowedLink = true;
    this.#change({ run: index });
    const run = this.#run;
    const node = run.nodes.indexOf(nodeName);
    const record = run.ofNode[node]?.findLast((own) => run.at[own] === at) ?? recordAt(run, at);
    const span = spanWithin(run, at - LINK_MARGIN_MICROSECONDS, at + LINK_MARGIN_MICROSECONDS);
    this.#change({ tab: 'timeline', query: '', ...span });
    this.#select(record, node > 0 ? node : undefined);
  }

  #paintSidePanel(shown: RunComponents): void {
    this.#side.hidden = !hasDiagram(this.#view.tab);
    if (this.#side.hidden) return;
    this.#paintDetails(shown);
    this.#paintEventList(shown);
  }

  #paintDetails({ run, states }: RunComponents): void {
    const { record, node } = this.#view;
    this.#details.replaceChildren(
      recordPanel(run, record, { onRecord: (other) => this.#select(other) }),
      ...(this.#isReal
        ? realPanels(run, node, record)
        : [nodePanel(run, node, record, states.after(node, record))]),
    );
  }

  #paintEventList({ run, shortList, fullList }: RunComponents): void {
    const view = this.#view;
    const { record, node } = view;
    const list = view.list === 'matches' && this.#matches === null ? 'all' : view.list;
    const pick = (name: View['list'], label: string): HTMLElement => {
      const element = button(label, '', () => this.#change({ list: name }));
      element.setAttribute('aria-pressed', String(list === name));
      return element;
    };
    const found =
      this.#matches === null
        ? []
        : [pick('matches', plural(this.#matches.length, 'match', 'matches'))];
    const focused = [...this.#filters.children].findIndex((each) => each.matches(':focus'));
    this.#filters.replaceChildren(
      pick('all', 'All nodes'),
      pick('node', `${run.nodes[node] ?? ''} only`),
      ...found,
    );
    this.#filters.querySelectorAll('button')[focused]?.focus();
    // A search finds internal events too.
    const recordsOf = ({ all, ofNode }: Listed): Uint32Array =>
      ({ all, node: ofNode[node], matches: this.#matches })[list] ?? all;
    const internalRecords = recordsOf(fullList).length - recordsOf(shortList).length;
    const count = plural(internalRecords, 'internal entry', 'internal entries');
    this.#internal.checked = view.showsInternal;
    this.#internalCount.textContent = `show ${count}`;
    this.#internal.parentElement?.toggleAttribute('hidden', list === 'matches');
    this.#list.show(run, recordsOf(view.showsInternal ? fullList : shortList), record);
  }

  #searchFor(query: string): void {
    if (query === this.#searched) return;
    this.#searched = query;
    if (this.#input.value !== query) this.#input.value = query;
    const matches = search(this.#run, query);
    this.#matches = matches;
    this.#found.textContent = matches === null ? '' : `${matches.length} found`;
    this.#view = { ...this.#view, list: matches === null ? 'all' : 'matches' };
  }

  /** A printout has no tabs, so the problems, the summary and the losses follow the diagram. */
  #paintPrintout(): void {
    document.querySelector('.print-only')?.remove();
    if (!hasDiagram(this.#view.tab) || !matchMedia('print').matches) return;
    const events = { onTime: () => {} };
    const views = [problemsView(this.#report, events)];
    if (!this.#isReal) {
      views.push(summaryView(this.#report, this.#run, events));
      views.push(lossesView(this.#report, this.#runs, () => events));
    }
    document.body.append(h('div', { class: 'print-only' }, ...views));
  }

  #showWholeRun(): void {
    this.#change(spanWithin(this.#run, 0, this.#run.end * 1.02));
  }

  /** Multiplies the visible time range by `factor`, around the selection if it is visible. */
  #zoom(factor: number): void {
    const run = this.#run;
    const view = this.#view;
    const at = run.at[view.record] ?? 0;
    const middle = at >= view.from && at <= view.to ? at : (view.from + view.to) / 2;
    this.#change(
      spanWithin(run, middle - (middle - view.from) * factor, middle + (view.to - middle) * factor),
    );
  }

  #step(by: 1 | -1, { shiftKey }: KeyboardEvent): void {
    for (let left = shiftKey ? 10 : 1; left > 0; left--) this.#stepIn(this.#listed?.all, by);
  }

  /** Selects the next or previous record of `list`, relative to the selection. */
  #stepIn(list: Uint32Array | null | undefined, by: 1 | -1, node?: number): void {
    if (list === null || list === undefined || list.length === 0) return;
    const { record } = this.#view;
    const after = lowerBound(
      list.length,
      (index) => list[index] ?? 0,
      by > 0 ? record + 1 : record,
    );
    const index = by > 0 ? after : after - 1;
    const next = list[index];
    if (next !== undefined) this.#select(next, node);
  }

  #stepFault(by: 1 | -1): void {
    const run = this.#run;
    const isFault = run.shapes.map(([event]) => event === 'fault');
    const records = run.shape.reduce<number[]>((found, shape, record) => {
      if (isFault[shape] === true) found.push(record);
      return found;
    }, []);
    this.#stepIn(Uint32Array.from(records), by);
  }

  #stepNode(by: 1 | -1): void {
    const nodes = laneOrder(this.#run);
    const { node } = this.#view;
    this.#change({ node: nodes[nodes.indexOf(node) + by] ?? node });
  }

  #cycleTheme(): void {
    nextTheme();
    this.#paint();
  }

  #selectFailure(): void {
    const { record, node } = firstView(this.#run);
    this.#change({ tab: 'timeline' });
    this.#select(record, node);
  }

  #keys(): Shortcut[] {
    const key = (keys: string, shown: string, about: string, run: Shortcut['run']): Shortcut => ({
      keys: keys.split(' ').map((name) => (name === 'Space' ? ' ' : name)),
      shown,
      about,
      run,
    });
    const node = (): Uint32Array | undefined => this.#listed?.ofNode[this.#view.node];
    const faultKeys = [
      key('f', 'f', 'next fault', () => this.#stepFault(1)),
      key('F', 'F', 'previous fault', () => this.#stepFault(-1)),
    ];
    return [
      key('ArrowRight', '→', 'next event (Shift: ten)', (event) => this.#step(1, event)),
      key('ArrowLeft', '←', 'previous event (Shift: ten)', (event) => this.#step(-1, event)),
      key('j', 'j', 'next event on this node', () => this.#stepIn(node(), 1, this.#view.node)),
      key('k', 'k', 'previous event on this node', () => this.#stepIn(node(), -1, this.#view.node)),
      key('ArrowDown', '↓', 'next node', () => this.#stepNode(1)),
      key('ArrowUp', '↑', 'previous node', () => this.#stepNode(-1)),
      key(
        'Enter',
        'Enter',
        this.#isReal ? 'leave the search at the next match' : 'follow the message',
        () => this.#follow(),
      ),
      key('/', '/', 'search', () => this.#input.select()),
      key('n', 'n', 'next match', () => this.#stepIn(this.#matches, 1)),
      key('N p', 'N p', 'previous match', () => this.#stepIn(this.#matches, -1)),
      ...(this.#isReal ? [] : faultKeys),
      key('b', 'b', 'go to the failure', () => this.#selectFailure()),
      key('Home', 'Home', 'first event', () => this.#select(0)),
      key('End', 'End', 'last event', () => this.#select(this.#run.count - 1)),
      key('+ =', '+', 'zoom in', () => this.#zoom(0.5)),
      key('-', '−', 'zoom out', () => this.#zoom(2)),
      key('0', '0', 'whole run', () => this.#showWholeRun()),
      key('1 2 3 4 5 6 7', '1–7', 'switch tabs', ({ key: name }) => this.#toTab(Number(name) - 1)),
      key('t', 't', 'theme', () => this.#cycleTheme()),
      key('?', '?', 'this help', () => this.#help.showModal()),
      key('Escape', 'Esc', 'leave the search', () => this.#input.blur()),
    ];
  }

  /**
   * Handles Enter. In the search box it goes to the next match, and elsewhere to the other end of
   * the selected message.
   */
  #follow(): void {
    if (document.activeElement === this.#input) {
      this.#input.blur();
      return this.#stepIn(this.#matches, 1);
    }
    const other = this.#run.link[this.#view.record] ?? -1;
    if (other >= 0) this.#select(other);
  }

  #toTab(index: number): void {
    const tab = this.#tabs.children[index];
    if (tab instanceof HTMLElement) tab.click();
  }
}

function hasDiagram(tab: Tab): boolean {
  return tab === 'timeline' || tab === 'scoreboard';
}
