/**
 * The space-time diagram of a run: a canvas with one horizontal lane per node and a zoomable time
 * axis. This file handles sizing and pointer input, and `draw/` does the drawing.
 *
 * The canvas is only as large as the viewport. An empty spacer gives the scroll bar the height of
 * all lanes, and each scroll redraws the canvas. A record is one trace event, and a bar is one task
 * attempt. Times are in microseconds.
 */
import { formatSeconds } from '@lisping/core/strings';
import type { ReportedLoss } from '../format/report.ts';
import { h } from '../page/dom.ts';
import { drawScoreboard } from './draw/scoreboard.ts';
import { drawAxes, drawBackground, drawFaults, drawMarkers, type Scene } from './draw/frame.ts';
import { drawWork, type Layers } from './draw/work.ts';
import { AXIS, GUTTER, layOut, timeAt, xOf, type Layout, type Span } from './lanes.ts';
import { lowerBound, nodeName, outcomeOf, textOf, type Run } from './model.ts';
import { spansOf, type Spans } from './spans.ts';
import type { Palette } from './palette.ts';
import { describeRecord } from './describe.ts';

/** What the diagram displays. */
export interface DiagramState {
  /**
   * `work` shows attempts and messages. `scoreboard` shows the state that the primary records for
   * each replica.
   */
  readonly mode: 'work' | 'scoreboard';
  /** The visible time range. */
  readonly from: number;
  readonly to: number;
  /** The indexes of the selected record and node. */
  readonly record: number;
  readonly node: number;
  readonly layers: Layers;
  readonly isTall: boolean;
  /** The records that match the search, or null without a search. */
  readonly matches: Uint32Array | null;
  readonly palette: Palette;
}

export interface DiagramEvents {
  /** Called on a click. `node` is 0 for a fault that belongs to no single node. */
  onSelect(record: number, node: number): void;
  /** Called when the user pans or zooms. The diagram changes only once its owner calls `show`. */
  onSpan(from: number, to: number): void;
}

/** The size that `fit` assumes, since the diagram is not yet on the page. */
const FIT_WIDTH = 600;
const FIT_HEIGHT = 400;
/** Pixels reserved below the lanes for marker labels. */
const MARKER_LABEL_HEIGHT = 20;

export class Diagram {
  readonly element: HTMLElement;
  readonly #run: Run;
  readonly #spans: Spans;
  readonly #events: DiagramEvents;
  readonly #canvas = h('canvas', { role: 'img' });
  readonly #spacer = h('div', { class: 'spacer' });
  readonly #tip = h('div', { class: 'tip', hidden: '' });
  readonly #scroller: HTMLElement;
  #state: DiagramState | null = null;
  #layout: Layout | null = null;
  #width = 0;
  #height = 0;

  constructor(run: Run, label: string, events: DiagramEvents) {
    this.#run = run;
    this.#spans = spansOf(run);
    this.#events = events;
    this.#canvas.setAttribute('aria-label', label);
    this.#scroller = h('div', { class: 'scroller', tabindex: '-1' }, this.#canvas, this.#spacer);
    this.element = h('div', { class: 'diagram' }, this.#scroller, this.#tip);
    this.#scroller.addEventListener('scroll', () => this.#paint());
    new ResizeObserver(() => this.#resize()).observe(this.#scroller);
    this.#listen();
  }

  /** Redraws synchronously. */
  show(state: DiagramState): void {
    const relayout = this.#state?.isTall !== state.isTall;
    this.#state = state;
    if (relayout) this.#resize();
    else this.#paint();
  }

  /** Sizes the diagram to its lanes, for a page whose layout does not give the diagram a height. */
  fit(): void {
    const { height } = layOut(this.#run, FIT_WIDTH, FIT_HEIGHT, false);
    this.element.style.height = `${height + MARKER_LABEL_HEIGHT}px`;
  }

  /** Scrolls the node's lane into view. */
  reveal(node: number): void {
    const lane = this.#layout?.laneOf[node];
    if (lane === undefined) return;
    const { scrollTop } = this.#scroller;
    if (lane.top < scrollTop + AXIS) this.#scroller.scrollTop = lane.top - AXIS;
    else if (lane.top + lane.height > scrollTop + this.#height) {
      this.#scroller.scrollTop = lane.top + lane.height - this.#height;
    }
  }

  #resize(): void {
    const { clientWidth, clientHeight } = this.#scroller;
    if (clientWidth === 0 || this.#state === null) return;
    this.#width = clientWidth;
    this.#height = clientHeight;
    this.#layout = layOut(this.#run, clientWidth, clientHeight, this.#state.isTall);
    const ratio = Math.min(window.devicePixelRatio, 3);
    this.#canvas.width = Math.round(clientWidth * ratio);
    this.#canvas.height = Math.round(clientHeight * ratio);
    this.#canvas.style.width = `${clientWidth}px`;
    this.#canvas.style.height = `${clientHeight}px`;
    this.#spacer.style.height = `${Math.max(0, this.#layout.height - clientHeight)}px`;
    this.#paint();
  }

  #paint(): void {
    const context = this.#canvas.getContext('2d');
    const state = this.#state;
    const layout = this.#layout;
    if (context === null || state === null || layout === null) return;
    const ratio = this.#canvas.width / this.#width;
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    const { palette, record, node, matches } = state;
    const scene: Scene = {
      context,
      run: this.#run,
      spans: this.#spans,
      layout,
      span: this.#span(state),
      height: this.#height,
      top: this.#scroller.scrollTop,
      palette,
      record,
      node,
      matches,
    };
    drawBackground(scene);
    if (state.mode === 'work') drawWork(scene, state.layers);
    else drawScoreboard(scene);
    drawFaults(scene);
    drawMarkers(scene);
    drawAxes(scene);
  }

  #span({ from, to }: DiagramState): Span {
    return { from, to, width: this.#width };
  }

  #listen(): void {
    const canvas = this.#canvas;
    let dragged: { readonly x: number; readonly state: DiagramState } | null = null;
    let moved = false;
    canvas.addEventListener('pointerdown', (event) => {
      if (event.button !== 0 || this.#state === null) return;
      dragged = { x: event.offsetX, state: this.#state };
      moved = false;
      canvas.setPointerCapture(event.pointerId);
    });
    canvas.addEventListener('pointermove', (event) => {
      if (dragged === null) return this.#showTip(event.offsetX, event.offsetY);
      const by = event.offsetX - dragged.x;
      if (Math.abs(by) < 4 && !moved) return;
      moved = true;
      this.#tip.hidden = true;
      const { from, to } = dragged.state;
      const shift = (by / (this.#width - GUTTER)) * (to - from);
      this.#events.onSpan(from - shift, to - shift);
    });
    canvas.addEventListener('pointerup', (event) => {
      if (dragged !== null && !moved) this.#click(event.offsetX, event.offsetY);
      dragged = null;
    });
    canvas.addEventListener('pointercancel', () => void (dragged = null));
    canvas.addEventListener('pointerleave', () => void (this.#tip.hidden = true));
    canvas.addEventListener('wheel', (event) => this.#wheel(event), { passive: false });
  }

  /** Ctrl+wheel zooms around the pointer, a horizontal wheel pans, and a vertical wheel scrolls. */
  #wheel(event: WheelEvent): void {
    const state = this.#state;
    if (state === null) return;
    const { from, to } = state;
    if (event.ctrlKey || event.metaKey) {
      event.preventDefault();
      const at = timeAt(this.#span(state), Math.max(GUTTER, event.offsetX));
      const factor = Math.exp(Math.max(-50, Math.min(50, event.deltaY)) / 150);
      this.#events.onSpan(at - (at - from) * factor, at + (to - at) * factor);
    } else if (event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
      event.preventDefault();
      const by = event.shiftKey && event.deltaX === 0 ? event.deltaY : event.deltaX;
      const shift = (by / (this.#width - GUTTER)) * (to - from);
      this.#events.onSpan(from + shift, to + shift);
    }
  }

  #click(x: number, y: number): void {
    const fault = this.#faultAt(x, y);
    if (fault !== null) {
      const record = lowerBound(this.#run.count, (index) => this.#run.at[index] ?? 0, fault.at);
      return this.#events.onSelect(record, fault.node ?? 0);
    }
    const node = this.#nodeAt(y);
    if (node === 0) return;
    const record = x < GUTTER ? null : (this.#attemptEndAt(x, y, node) ?? this.#recordAt(x, node));
    this.#events.onSelect(record ?? this.#state?.record ?? 0, node);
  }

  /**
   * Returns the record that ends the attempt under the pointer, or null. In a simulated run, it is
   * always null.
   */
  #attemptEndAt(x: number, y: number, node: number): number | null {
    const run = this.#run;
    const state = this.#state;
    const lane = this.#layout?.laneOf[node];
    if (run.role !== 'real' || state === null || lane === undefined) return null;
    const { bars } = run;
    const at = timeAt(this.#span(state), x);
    const slot = Math.floor(((y + this.#scroller.scrollTop - lane.top) / lane.height) * run.slots);
    const bar = bars.start.findIndex(
      (start, each) =>
        bars.node[each] === node &&
        bars.slot[each] === slot &&
        start <= at &&
        at <= (bars.end[each] ?? 0),
    );
    return bar < 0 ? null : run.subject.lastIndexOf(bars.attempt[bar] ?? 0);
  }

  /** Returns the node whose lane is at `y`, or 0 if there is no lane. */
  #nodeAt(y: number): number {
    const at = y + this.#scroller.scrollTop;
    const lane = this.#layout?.lanes.find(({ top, height }) => top <= at && at < top + height);
    return lane?.node ?? 0;
  }

  /** Returns the node's record nearest to `x`. */
  #recordAt(x: number, node: number): number | null {
    const list = this.#run.ofNode[node];
    const state = this.#state;
    if (list === undefined || list.length === 0 || state === null) return null;
    const at = timeAt(this.#span(state), x);
    const time = (index: number): number => this.#run.at[list[index] ?? 0] ?? 0;
    const after = Math.min(list.length - 1, lowerBound(list.length, time, at));
    const isBefore = after > 0 && at - time(after - 1) < time(after) - at;
    return list[isBefore ? after - 1 : after] ?? null;
  }

  /**
   * Returns the fault under the pointer. A fault counts as at least 120 pixels wide, so that its
   * label can be clicked.
   */
  #faultAt(x: number, y: number): Run['faults'][number] | null {
    const state = this.#state;
    const layout = this.#layout;
    if (state === null || layout === null || x < GUTTER) return null;
    const at = y + this.#scroller.scrollTop;
    const span = this.#span(state);
    const row = layout.faultRows.find(({ top, height }) => top <= at && at < top + height);
    // Where faults overlap, a label belongs to the one that has started last.
    const fault = row?.faults.findLast(
      ({ at: from, until }) =>
        xOf(span, from) - 3 <= x && x <= Math.max(xOf(span, until ?? from), xOf(span, from) + 120),
    );
    return fault ?? null;
  }

  #showTip(x: number, y: number): void {
    const lines = this.#tipAt(x, y);
    this.#tip.hidden = lines.length === 0;
    if (lines.length === 0) return;
    this.#tip.replaceChildren(...lines.map((line) => h('div', {}, line)));
    const left = Math.min(x + 14, this.#width - this.#tip.offsetWidth - 6);
    this.#tip.style.left = `${Math.max(4, left)}px`;
    const below = y + 18 + this.#tip.offsetHeight < this.#height;
    this.#tip.style.top = `${below ? y + 18 : y - this.#tip.offsetHeight - 8}px`;
  }

  #tipAt(x: number, y: number): string[] {
    const run = this.#run;
    const state = this.#state;
    if (state === null) return [];
    const fault = this.#faultAt(x, y);
    if (fault !== null) {
      const end = fault.until === null ? '' : ` – ${formatSeconds(fault.until)}`;
      return [fault.text, `${formatSeconds(fault.at)}${end}`];
    }
    const node = this.#nodeAt(y);
    if (node === 0 || x < GUTTER) return [];
    const at = timeAt(this.#span(state), x);
    const lines: string[] = [`${nodeName(run, node)} · ${formatSeconds(at)}`];
    if (state.mode === 'scoreboard') lines.push(...this.#scoreboardAt(node, at));
    else lines.push(...this.#barsAt(node, at));
    const record = this.#recordAt(x, node);
    const isNear = record !== null && Math.abs(xOf(this.#span(state), run.at[record] ?? 0) - x) < 5;
    if (isNear)
      lines.push(`${formatSeconds(run.at[record] ?? 0, 6)}  ${describeRecord(run, record)}`);
    return lines;
  }

  #barsAt(node: number, at: number): string[] {
    const { bars } = this.#run;
    const lines: string[] = [];
    for (let bar = 0; bar < bars.count; bar++) {
      const start = bars.start[bar] ?? 0;
      const end = bars.end[bar] ?? 0;
      if (bars.node[bar] !== node || at < start || at > end) continue;
      const name = textOf(this.#run, bars.attempt[bar]);
      lines.push(`${name}: ${outcomeOf(bars, bar)}, took ${formatSeconds(end - start)}`);
      lines.push(
        ...this.#run.losses
          .filter((loss) => loss.bar === bar)
          .map((loss) => this.#describeLoss(loss)),
      );
    }
    return lines;
  }

  #describeLoss({ what, at, reason, rerun }: ReportedLoss): string {
    const run = this.#run;
    const lost =
      what === 'output' ? `Output lost at ${formatSeconds(at)}. ${reason}.` : `${reason}.`;
    if (rerun === null) return lost;
    const { attempt, node } = run.bars;
    return `${lost} Ran again as ${textOf(run, attempt[rerun])} on ${nodeName(run, node[rerun])}.`;
  }

  #scoreboardAt(node: number, at: number): string[] {
    return this.#spans.scoreboards.flatMap(({ primary, of }) => {
      const interval = of[node]?.find(({ from, to }) => from <= at && at < to);
      const name = nodeName(this.#run, primary);
      return interval === undefined ? [] : [`${name}'s scoreboard: ${interval.state}`];
    });
  }
}
