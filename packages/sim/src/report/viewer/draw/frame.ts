/**
 * Draws the parts that the timeline and the scoreboard share: the time axis, the horizontal lane of
 * each node, the injected faults and the vertical markers.
 */
import { formatSeconds } from '@lisping/core/strings';
import type { ReportedFault } from '../../format/report.ts';
import { placeLabels, type Label } from '../fault-labels.ts';
import { AXIS, GUTTER, ticks, xOf, type Lane, type Layout, type Span } from '../lanes.ts';
import { nodeName, type Run } from '../model.ts';
import { isWithin, statusAt, type Interval, type NodeStatus, type Spans } from '../spans.ts';
import type { Palette } from '../palette.ts';

/** The input of every draw function. `top` is the vertical scroll offset in pixels. */
export interface Scene {
  readonly context: CanvasRenderingContext2D;
  readonly run: Run;
  /** The intervals in which each node is down or paused, and the states on each scoreboard. */
  readonly spans: Spans;
  readonly layout: Layout;
  /** The visible time range, and the width of the canvas. */
  readonly span: Span;
  readonly height: number;
  readonly top: number;
  readonly palette: Palette;
  /** The indexes of the selected trace event and node. */
  readonly record: number;
  readonly node: number;
  /** The indexes of the events that match the search, or null without a search. */
  readonly matches: Uint32Array | null;
}

const FONT = '11px ui-sans-serif, system-ui, "Segoe UI", Roboto, sans-serif';
export const SMALL: string = '10px ui-sans-serif, system-ui, "Segoe UI", Roboto, sans-serif';

/** Returns the lanes inside the viewport. */
export function shownLanes({ layout, top, height }: Scene): Lane[] {
  return layout.lanes.filter(
    (lane) => lane.top + lane.height >= top + AXIS && lane.top <= top + height,
  );
}

export function drawBackground(scene: Scene): void {
  const { context, span, height, palette, layout, top, node } = scene;
  context.fillStyle = palette.background;
  context.fillRect(0, 0, span.width, height);
  for (const lane of shownLanes(scene)) {
    const y = lane.top - top;
    if (lane.node === node) {
      context.fillStyle = palette.line;
      context.fillRect(0, y, span.width, lane.height);
    } else if (lane.isShaded) {
      context.fillStyle = palette.band;
      context.fillRect(0, y, span.width, lane.height);
    }
  }
  context.strokeStyle = palette.line;
  context.lineWidth = 1;
  context.beginPath();
  for (const { at } of ticks(span, (span.width - GUTTER) / 110)) {
    const x = Math.round(xOf(span, at)) + 0.5;
    context.moveTo(x, AXIS);
    context.lineTo(x, Math.min(height, layout.height - top));
  }
  context.stroke();
}

/** Shades the intervals in which a node is down, paused or otherwise faulty. */
export function drawOutages(scene: Scene): void {
  const { context, spans, palette, run, span } = scene;
  for (const lane of shownLanes(scene)) {
    const y = lane.top - scene.top;
    for (const interval of spans.down[lane.node] ?? []) {
      const [x, width] = extent(span, interval);
      if (width <= 0) continue;
      hatch(
        context,
        x,
        y + 1,
        width,
        lane.height - 2,
        palette.faint,
        interval.from === 0 ? 0.16 : 0.4,
      );
    }
    for (const interval of spans.paused[lane.node] ?? []) {
      const [x, width] = extent(span, interval);
      context.fillStyle = palette.faultBackground;
      context.fillRect(x, y + 1, width, lane.height - 2);
    }
    for (const fault of run.faults) {
      if (fault.node !== lane.node || fault.kind === 'crash' || fault.kind === 'pause') continue;
      const [x, width] = extent(span, { from: fault.at, to: fault.until ?? fault.at });
      context.fillStyle = palette.faultBackground;
      if (width > 0) context.fillRect(x, y + 1, width, lane.height - 2);
      mark(context, xOf(span, fault.at), y + lane.height / 2, palette.fault);
    }
  }
}

/** Converts a time interval to pixels, clipped to the plot area. */
export function extent(span: Span, { from, to }: Interval): [x: number, width: number] {
  const x = Math.max(GUTTER, xOf(span, from));
  return [x, Math.min(span.width, xOf(span, to)) - x];
}

/** Fills a rectangle with diagonal lines. */
function hatch(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  width: number,
  height: number,
  color: string,
  alpha: number,
): void {
  context.save();
  context.globalAlpha = alpha;
  context.beginPath();
  context.rect(x, y, width, height);
  context.clip();
  context.strokeStyle = color;
  context.lineWidth = 1;
  context.beginPath();
  for (let at = x - ((x % 6) + height); at < x + width; at += 6) {
    context.moveTo(at, y + height);
    context.lineTo(at + height, y);
  }
  context.stroke();
  context.restore();
}

/** Draws the diamond that marks an injected fault. */
function mark(context: CanvasRenderingContext2D, x: number, y: number, color: string): void {
  if (x < GUTTER) return;
  context.fillStyle = color;
  context.beginPath();
  context.moveTo(x, y - 5);
  context.lineTo(x + 5, y);
  context.lineTo(x, y + 5);
  context.lineTo(x - 5, y);
  context.fill();
}

/** Draws the fault rows above the lanes, and the affected links. */
export function drawFaults(scene: Scene): void {
  const { context, layout, span, palette, top } = scene;
  context.font = SMALL;
  context.textBaseline = 'middle';
  const measure = (text: string): number => context.measureText(text).width;
  for (const { faults, top: rowTop, height } of layout.faultRows) {
    const y = rowTop - top;
    if (y + height < AXIS || y > scene.height) continue;
    const labels: Label[] = [];
    // The bands form one path, so that they do not darken where they overlap.
    const bands = new Path2D();
    for (const fault of faults) {
      const [x, width] = extent(span, { from: fault.at, to: fault.until ?? fault.at });
      if (xOf(span, fault.until ?? fault.at) < GUTTER || x > span.width) continue;
      bands.rect(x, y, Math.max(3, width), height);
      labels.push({ x, text: `${symbolOf(fault)}${fault.text}` });
    }
    context.fillStyle = palette.faultBackground;
    context.fill(bands);
    context.fillStyle = palette.fault;
    for (const { x } of labels) context.fillRect(x, y, 2, height);
    context.fillStyle = palette.text;
    for (const { x, text } of placeLabels(labels, { left: GUTTER, right: span.width }, measure)) {
      context.fillText(text, x, y + height / 2 + 0.5);
    }
  }
  for (const fault of scene.run.faults) if (fault.link !== null) drawLink(scene, fault);
}

/** Draws a link fault as dashed lines along the lanes of both ends. */
function drawLink(scene: Scene, { link, at, until }: ReportedFault): void {
  const { context, layout, span, palette, top } = scene;
  const lanes = (link ?? []).flat().map((node) => layout.laneOf[node]?.middle ?? null);
  const ys = lanes.filter((y) => y !== null).map((y) => y - top);
  const [x, width] = extent(span, { from: at, to: until ?? at });
  if (width <= 0) return;
  context.save();
  context.strokeStyle = palette.fault;
  context.globalAlpha = 0.75;
  context.setLineDash([5, 3]);
  context.lineWidth = 1.5;
  context.beginPath();
  for (const y of ys) {
    context.moveTo(x, y);
    context.lineTo(x + width, y);
  }
  if (ys.length === 2) {
    for (const end of [x, x + width]) {
      context.moveTo(end, ys[0] ?? 0);
      context.lineTo(end, ys[1] ?? 0);
    }
  }
  context.stroke();
  context.restore();
}

function symbolOf({ kind, link }: ReportedFault): string {
  if (kind === 'cut') return ''; // Its description names the link clearly enough.
  return link === null ? '◆ ' : '⇄ ';
}

/**
 * Draws the node names and the time axis. Call it last, to cover content that scrolled under them.
 */
export function drawAxes(scene: Scene): void {
  const { context, span, palette, height, top, run, spans, node } = scene;
  const now = run.at[scene.record] ?? 0;
  context.fillStyle = palette.background;
  context.fillRect(0, 0, GUTTER - 1, height);
  context.textBaseline = 'middle';
  for (const lane of shownLanes(scene)) {
    const y = lane.middle - top;
    if (lane.node === node) {
      context.fillStyle = palette.line;
      context.fillRect(0, lane.top - top, GUTTER - 1, lane.height);
    }
    statusDot(context, 12, y, statusAt(spans, lane.node, now), palette);
    context.font = lane.node === node ? `600 ${FONT}` : FONT;
    context.fillStyle = palette.text;
    context.fillText(nodeName(run, lane.node), 22, y + 0.5);
  }
  context.fillStyle = palette.background;
  context.fillRect(0, 0, span.width, AXIS - 4);
  context.font = FONT;
  context.fillStyle = palette.faint;
  context.textAlign = 'center';
  for (const { at, digits } of ticks(span, (span.width - GUTTER) / 110)) {
    const x = xOf(span, at);
    if (x > GUTTER + 16 && x < span.width - 20) context.fillText(formatSeconds(at, digits), x, 11);
  }
  context.textAlign = 'left';
  context.strokeStyle = palette.line;
  context.beginPath();
  context.moveTo(0, AXIS - 3.5);
  context.lineTo(span.width, AXIS - 3.5);
  context.moveTo(GUTTER - 0.5, 0);
  context.lineTo(GUTTER - 0.5, height);
  context.stroke();
}

/** Draws a filled dot for up, a hollow dot for down or not started, and two bars for paused. */
function statusDot(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  status: NodeStatus,
  palette: Palette,
): void {
  context.fillStyle = status === 'up' ? palette.map : palette.fault;
  context.strokeStyle = status === 'not-started' ? palette.faint : palette.fault;
  context.lineWidth = 1.5;
  context.beginPath();
  if (status === 'paused') {
    context.rect(x - 3.5, y - 4, 2.5, 8);
    context.rect(x + 1, y - 4, 2.5, 8);
    context.fill();
  } else {
    context.arc(x, y, 3.5, 0, 7);
    if (status === 'up') context.fill();
    else context.stroke();
  }
}

/** Draws vertical markers for the end of the faults, violations and the selection. */
export function drawMarkers(scene: Scene): void {
  const { run, spans, palette, record } = scene;
  if (spans.healedAt !== null) {
    const lasting = faultsAt(run, spans.healedAt).filter(({ until }) => until !== null).length;
    const label = lasting === 0 ? 'healed' : `no new faults, ${lasting} still active`;
    flag(scene, spans.healedAt, palette.faint, label, [2, 3]);
  }
  for (const { at, text, title = text, isViolation } of run.timeline) {
    if (isViolation) flag(scene, at, palette.fault, `✗ ${title}`, []);
  }
  flag(scene, run.at[record] ?? 0, palette.accent, '', []);
}

/** Draws a vertical line at the time `at`, with its label at the bottom. */
function flag(
  { context, span, height, palette }: Scene,
  at: number,
  color: string,
  label: string,
  dash: number[],
): void {
  const x = Math.round(xOf(span, at)) + 0.5;
  if (x < GUTTER || x > span.width) return;
  context.save();
  context.strokeStyle = color;
  context.lineWidth = label === '' ? 1.5 : 1;
  context.setLineDash(dash);
  context.beginPath();
  context.moveTo(x, AXIS - 3);
  context.lineTo(x, height);
  context.stroke();
  if (label !== '') {
    context.font = SMALL;
    context.textBaseline = 'bottom';
    const width = context.measureText(label).width + 8;
    const left = x + width > span.width ? x - width : x;
    context.fillStyle = palette.background;
    context.fillRect(left, height - 16, width, 16);
    context.fillStyle = color;
    context.fillText(label, left + 4, height - 3);
  }
  context.restore();
}

/** Returns the faults that are active at a time. */
export function faultsAt(run: Run, at: number): readonly ReportedFault[] {
  return run.faults.filter((fault) =>
    isWithin([{ from: fault.at, to: fault.until ?? fault.at + 1 }], at),
  );
}
