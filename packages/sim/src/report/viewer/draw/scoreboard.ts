/**
 * Draws the scoreboard over time. The scoreboard is the primary's record of the state of each
 * replica (worker), such as `idle` or `lost`. A band shows that state for each primary, and a thin
 * line below it shows whether the process was actually up. For example, a replica behind a network
 * partition may be `lost` while its line continues.
 */
import { extent, shownLanes, SMALL, type Scene } from './frame.ts';
import { GUTTER, type Lane } from '../lanes.ts';

const PROCESS_LINE_HEIGHT = 4;

export function drawScoreboard(scene: Scene): void {
  const { context } = scene;
  context.font = SMALL;
  context.textBaseline = 'middle';
  for (const lane of shownLanes(scene)) {
    if (lane.isReplica) drawLane(scene, lane);
    else drawProcessLine(scene, lane, lane.height - 8);
  }
}

function drawLane(scene: Scene, lane: Lane): void {
  const { context, spans, palette, span, top } = scene;
  const room = lane.height - PROCESS_LINE_HEIGHT - 3;
  const each = room / Math.max(1, spans.scoreboards.length);
  spans.scoreboards.forEach(({ of }, row) => {
    const y = lane.top - top + 1 + row * each;
    for (const interval of of[lane.node] ?? []) {
      const [x, width] = extent(span, interval);
      if (width <= 0) continue;
      context.fillStyle = palette.states[interval.state] ?? palette.faint;
      context.fillRect(x, y, Math.max(0.75, width), each - 1);
      if (interval.state === 'suspect' || interval.state === 'lost')
        stripe(scene, x, y, width, each - 1);
      if (width > 46 && each >= 10) {
        context.fillStyle = isDark(interval.state) ? '#ffffff' : palette.text;
        context.fillText(interval.state, x + 4, y + each / 2);
      }
    }
  });
  drawProcessLine(scene, lane, PROCESS_LINE_HEIGHT);
}

/** Returns true if a state's color is so dark that its label must be white. */
function isDark(state: string): boolean {
  return state === 'mapping' || state === 'reducing' || state === 'lost';
}

function drawProcessLine(scene: Scene, lane: Lane, height: number): void {
  const { context, spans, palette, span, top } = scene;
  const y = lane.top - top + lane.height - height - 2;
  context.fillStyle = palette.faint;
  context.globalAlpha = 0.55;
  context.fillRect(GUTTER, y, span.width - GUTTER, height);
  context.globalAlpha = 1;
  for (const interval of spans.down[lane.node] ?? []) {
    const [x, width] = extent(span, interval);
    context.fillStyle = palette.background;
    if (width > 0) context.fillRect(x, y, width, height);
    context.strokeStyle = palette.fault;
    context.lineWidth = 1;
    if (width > 1 && interval.from > 0) context.strokeRect(x + 0.5, y + 0.5, width - 1, height - 1);
  }
  for (const interval of spans.paused[lane.node] ?? []) {
    const [x, width] = extent(span, interval);
    context.fillStyle = palette.states['suspect'] ?? palette.fault;
    if (width > 0) context.fillRect(x, y, width, height);
  }
}

/** Adds stripes, so that the state is recognizable without color. */
function stripe(
  { context, palette }: Scene,
  x: number,
  y: number,
  width: number,
  height: number,
): void {
  context.strokeStyle = palette.background;
  context.lineWidth = 1;
  context.globalAlpha = 0.5;
  context.beginPath();
  for (let at = x + 3; at < x + width; at += 6) {
    context.moveTo(at, y);
    context.lineTo(at, y + height);
  }
  context.stroke();
  context.globalAlpha = 1;
}
