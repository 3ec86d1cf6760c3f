/**
 * The plot of the job's time in each schedule. A schedule is a dot, with a stem to the time without
 * faults. The dots are sorted by time, so that a thousand of them merge into one readable curve. A
 * schedule without output has no time, and is a cross above the right end of the plot. The
 * schedules of a swarm share no time without faults, so their stems start at zero.
 *
 * Positions are percentages and sizes are pixels, so the plot fits any width without a repaint.
 */
import { formatCount, formatSeconds, plural } from '@lisping/core/strings';
import type { ScheduleTimes } from '../format/report.ts';
import { h, svg } from '../page/dom.ts';

/** The most intervals that the time axis has. */
const INTERVALS_MAX = 5;
/** With at most this many schedules, a phone has room for each time next to its dot. */
const LABELED_MAX = 6;
/** The most width that a schedule gets, in pixels, so that a few dots stay close together. */
const COLUMN_PIXELS_MAX = 200;
/** The vertical position of the crosses, which is above the time axis. */
const NO_OUTPUT_Y = '-9%';
const OWN_SETTINGS =
  'The swarm draws other settings for each schedule, such as slow transfers. So these times differ by more than the faults cost.';
const BELOW_THE_LINE =
  'The line is a mean. A schedule can lie below it, because each has its own seed, which decides how long the tasks take.';

/** A schedule, and its place in the plot. */
interface Point {
  readonly schedule: number;
  readonly time: number | null;
  readonly x: string;
  readonly y: string;
}

export function jobTimesSection(data: ScheduleTimes): HTMLElement {
  const { times } = data;
  const faultFree = data.faultFree ?? 0;
  const slowest = times.reduce<number>((most, time) => Math.max(most, time ?? 0), faultFree);
  const step = roundStep(slowest / INTERVALS_MAX);
  const intervals = Math.ceil(slowest / step);
  const yOf = (time: number): string => `${100 - (100 * time) / (intervals * step)}%`;

  const points = times
    .map((time, schedule) => ({ time, schedule }))
    .sort((a, b) => (a.time ?? Number.MAX_VALUE) - (b.time ?? Number.MAX_VALUE))
    .map(({ time, schedule }, rank): Point => ({
      schedule,
      time,
      x: `${(100 * (rank + 0.5)) / times.length}%`,
      y: time === null ? NO_OUTPUT_Y : yOf(time),
    }));
  const drawn = points.find(({ schedule }) => schedule === data.drawn);
  const ticks = Array.from({ length: intervals + 1 }, (_, index) => index * step);
  const label = `The job times of ${plural(times.length, 'schedule')}. The longest is ${formatSeconds(slowest, 1)}.`;

  const plot = svg(
    'svg',
    { class: 'plot', role: 'img', 'aria-label': label },
    ...ticks.flatMap((time) => [
      horizontalLine('grid', yOf(time)),
      axisLabel(`${(time / 1e6).toLocaleString('en-US')} s`, yOf(time)),
    ]),
    times.includes(null) ? axisLabel('no output', NO_OUTPUT_Y) : '',
  );
  plot.style.maxWidth = `${times.length * COLUMN_PIXELS_MAX}px`;
  for (const point of points) plot.append(scheduleMark(point, data, yOf(faultFree)));
  plot.append(
    data.faultFree === null ? '' : horizontalLine('fault-free', yOf(faultFree)),
    drawn === undefined ? '' : svg('circle', { class: 'drawn', cx: drawn.x, cy: drawn.y, r: 8 }),
  );
  const note = `simulated, in ${plural(times.length, 'schedule')}, fastest first`;
  return h(
    'section',
    { class: 'job-times' },
    h('h2', {}, 'Job time', h('small', {}, note)),
    h('div', { class: 'frame' }, plot),
    legend(data),
    data.faultFree === null ? h('p', { class: 'faint' }, OWN_SETTINGS) : '',
    times.some((time) => time !== null && time < faultFree)
      ? h('p', { class: 'faint' }, BELOW_THE_LINE)
      : '',
  );
}

/** Returns the least number that is at least `least`, and is 1, 2 or 5 times a power of ten. */
function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(least));
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}

function horizontalLine(name: string, y: string): SVGElement {
  return svg('line', { class: name, x1: 0, x2: '100%', y1: y, y2: y });
}

function axisLabel(text: string, y: string): SVGElement {
  return svg('text', { x: -8, y }, text);
}

/** Returns the dot and the stem of a schedule, or its cross. Marks shrink as they get crowded. */
function scheduleMark(point: Point, data: ScheduleTimes, faultFreeY: string): SVGElement {
  const { schedule, time, x, y } = point;
  const radius = Math.max(1.5, Math.min(4.5, 20 / Math.sqrt(data.times.length)));
  const title = `Schedule ${formatCount(schedule + 1)}: ${describeTime(time, null)}`;
  const arm = Math.min(radius, 3.5);
  const cross = `M${-arm} ${-arm}L${arm} ${arm}M${-arm} ${arm}L${arm} ${-arm}`;
  return svg(
    'g',
    { class: 'schedule' },
    svg('title', {}, title),
    time === null ? '' : svg('line', { class: 'stem', x1: x, x2: x, y1: faultFreeY, y2: y }),
    // A path cannot be placed by percentages, but a nested `svg` can.
    svg('svg', { x, y }, time === null ? svg('path', { d: cross }) : svg('circle', { r: radius })),
    time !== null && data.times.length <= LABELED_MAX
      ? svg('text', { x, y, dy: time < (data.faultFree ?? 0) ? 17 : -17 }, formatSeconds(time, 1))
      : '',
  );
}

/** Returns text such as `37.0 s (1.48× its 25.0 s without faults)`. */
function describeTime(time: number | null, faultFree: number | null): string {
  if (time === null) return 'no output';
  if (faultFree === null) return formatSeconds(time, 1);
  return `${formatSeconds(time, 1)} (${(time / faultFree).toFixed(2)}× its ${formatSeconds(faultFree, 1)} without faults)`;
}

function legend(data: ScheduleTimes): HTMLElement {
  const { times, faultFree, drawn, drawnFaultFree, canceled, failed } = data;
  const item = (name: string, text: string): HTMLElement =>
    h('li', {}, h('i', { class: name }), text);
  const drawnTime = describeTime(times[drawn] ?? null, drawnFaultFree);
  const endings = Object.entries({ canceled, 'failed as expected': failed })
    .filter(([, count]) => count > 0)
    .map(([ending, count]) => `${formatCount(count)} ${ending}`);
  return h(
    'ul',
    { class: 'legend' },
    item('dot', 'one schedule'),
    faultFree === null
      ? ''
      : item('fault-free', `mean without faults: ${formatSeconds(faultFree, 1)}`),
    item('drawn', `schedule ${formatCount(drawn + 1)}, in the Timeline: ${drawnTime}`),
    endings.length === 0 ? '' : item('cross', `no output: ${endings.join(', ')}`),
  );
}
