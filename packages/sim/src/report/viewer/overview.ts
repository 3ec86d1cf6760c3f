/** A minimap of the whole run: running attempts, faults, and the range that the diagram shows. */
import { h } from '../page/dom.ts';
import { GUTTER } from './lanes.ts';
import type { Run } from './model.ts';
import type { Palette } from './palette.ts';

const HEIGHT = 46;
/** The number of equal time intervals in which running attempts are counted. */
const BINS = 600;

/**
 * What the minimap highlights: the diagram's time range, the selected event, and the events that
 * match the search.
 */
interface Strip {
  readonly from: number;
  readonly to: number;
  readonly record: number;
  readonly matches: Uint32Array | null;
  readonly palette: Palette;
}

export class Overview {
  readonly element: HTMLCanvasElement = h('canvas', { class: 'overview', 'aria-hidden': 'true' });
  readonly #run: Run;
  readonly #counts: readonly [Float64Array, Float64Array, Float64Array];
  #shown: Strip | null = null;

  constructor(run: Run, onSpan: (from: number, to: number) => void) {
    this.#run = run;
    this.#counts = countsOf(run);
    new ResizeObserver(() => this.#paint()).observe(this.element);
    const move = (event: PointerEvent): void => {
      const shown = this.#shown;
      if (event.buttons !== 1 || shown === null) return;
      const width = this.element.clientWidth - GUTTER;
      const at = ((event.offsetX - GUTTER) / width) * run.end;
      const half = (shown.to - shown.from) / 2;
      onSpan(at - half, at + half);
    };
    this.element.addEventListener('pointerdown', (event) => {
      this.element.setPointerCapture(event.pointerId);
      move(event);
    });
    this.element.addEventListener('pointermove', move);
  }

  show(strip: Strip): void {
    this.#shown = strip;
    this.#paint();
  }

  #paint(): void {
    const { element } = this;
    const run = this.#run;
    const shown = this.#shown;
    const context = element.getContext('2d');
    if (context === null || shown === null || element.clientWidth === 0) return;
    const { palette } = shown;
    const ratio = Math.min(window.devicePixelRatio, 3);
    const width = element.clientWidth;
    element.width = Math.round(width * ratio);
    element.height = Math.round(HEIGHT * ratio);
    context.setTransform(ratio, 0, 0, ratio, 0, 0);
    context.fillStyle = palette.background;
    context.fillRect(0, 0, width, HEIGHT);
    const x = (at: number): number => GUTTER + (at / Math.max(1, run.end)) * (width - GUTTER);
    this.#areas(context, width, palette);
    context.fillStyle = palette.fault;
    for (const { at, until } of run.faults) {
      context.fillRect(x(at), HEIGHT - 5, Math.max(2, x(until ?? at) - x(at)), 4);
    }
    if (shown.matches !== null) this.#marks(context, shown.matches, x, palette.match);
    context.fillStyle = palette.fault;
    for (const { at, isViolation } of run.timeline)
      if (isViolation) context.fillRect(x(at) - 1, 0, 2, HEIGHT);
    context.fillStyle = palette.accent;
    context.fillRect(x(run.at[shown.record] ?? 0) - 0.75, 0, 1.5, HEIGHT);
    const left = x(shown.from);
    const right = x(shown.to);
    context.fillStyle = palette.background;
    context.globalAlpha = 0.6;
    context.fillRect(GUTTER, 0, left - GUTTER, HEIGHT);
    context.fillRect(right, 0, width - right, HEIGHT);
    context.globalAlpha = 1;
    context.strokeStyle = palette.faint;
    context.strokeRect(left + 0.5, 0.5, Math.max(2, right - left - 1), HEIGHT - 1);
    context.fillStyle = palette.faint;
    context.font = '10px ui-sans-serif, system-ui, sans-serif';
    context.fillText('running', 12, 18);
    context.fillStyle = palette.fault;
    if (run.faults.length > 0) context.fillText('faults', 12, HEIGHT - 3);
  }

  /** Draws the numbers of running maps, shuffles and reduces as a stacked area chart. */
  #areas(context: CanvasRenderingContext2D, width: number, palette: Palette): void {
    const [maps, shuffles, reduces] = this.#counts;
    const total = (bin: number): number =>
      (maps[bin] ?? 0) + (shuffles[bin] ?? 0) + (reduces[bin] ?? 0);
    let most = 1;
    for (let bin = 0; bin < BINS; bin++) most = Math.max(most, total(bin));
    const step = (width - GUTTER) / BINS;
    const room = HEIGHT - 9;
    for (let bin = 0; bin < BINS; bin++) {
      let y = room;
      for (const [counts, color] of [
        [maps, palette.map],
        [shuffles, palette.shuffle],
        [reduces, palette.reduce],
      ] as const) {
        const height = ((counts[bin] ?? 0) / most) * (room - 3);
        if (height === 0) continue;
        context.fillStyle = color;
        context.fillRect(GUTTER + bin * step, y - height, step + 0.5, height);
        y -= height;
      }
    }
  }

  #marks(
    context: CanvasRenderingContext2D,
    matches: Uint32Array,
    x: (at: number) => number,
    color: string,
  ): void {
    context.fillStyle = color;
    let last = -1;
    for (const record of matches) {
      const at = Math.round(x(this.#run.at[record] ?? 0));
      if (at !== last) context.fillRect(at, HEIGHT - 9, 1, 4);
      last = at;
    }
  }
}

/**
 * Counts the running maps, shuffles and reduces in each time bin. An attempt that runs in the bins
 * 2 to 4 adds 1 at bin 2 and subtracts 1 at bin 5. The running sum of these changes is the count.
 */
function countsOf({ bars, end }: Run): readonly [Float64Array, Float64Array, Float64Array] {
  const changes = [0, 1, 2].map(() => new Float64Array(BINS + 1));
  const bin = (at: number): number => Math.min(BINS, Math.floor((at / Math.max(1, end)) * BINS));
  const add = (kind: number, from: number, to: number): void => {
    const list = changes[kind];
    if (list === undefined || to <= from) return;
    const first = bin(from);
    const last = Math.max(bin(to), bin(from) + 1);
    list[first] = (list[first] ?? 0) + 1;
    if (last <= BINS) list[last] = (list[last] ?? 0) - 1;
  };
  for (let bar = 0; bar < bars.count; bar++) {
    const start = bars.start[bar] ?? 0;
    const middle = bars.shuffled[bar] ?? 0;
    if (bars.isReduce[bar] === 1) add(1, start, middle);
    add(bars.isReduce[bar] === 1 ? 2 : 0, middle, bars.end[bar] ?? 0);
  }
  const sums = (list: Float64Array): Float64Array => {
    let sum = 0;
    return list.map((change) => (sum += change));
  };
  const [maps = new Float64Array(), shuffles = maps, reduces = maps] = changes;
  return [sums(maps), sums(shuffles), sums(reduces)];
}
