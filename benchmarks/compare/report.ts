// Formats the results of the comparison as a Markdown table and an SVG bar chart.
import { median } from '../median.ts';

/** The times of one run, in seconds. `startUp` is the part of `wall` before Spark has a session. */
type Run = Readonly<Record<'wall' | 'cpu' | 'startUp', number>>;

export interface Result {
  readonly contender: string;
  readonly runs: Run[];
  /** The reason why it has no time. */
  problem?: string;
}

export interface Comparison {
  readonly workload: string;
  readonly bytes: number;
  readonly results: readonly Result[];
}

export interface Report {
  readonly caption: string;
  readonly comparisons: readonly Comparison[];
}

/** Returns the median, or NaN if there is no valid result. */
function seconds(result: Result | undefined, measure: keyof Run = 'wall'): number {
  if (result === undefined || result.problem !== undefined) return Number.NaN;
  return median(result.runs.map((run) => run[measure]));
}

function resultOf({ results }: Comparison, name: string): Result | undefined {
  return results.find(({ contender }) => contender === name);
}

const megabytesOf = ({ bytes }: Comparison): string => `${Math.round(bytes / 1e6)} MB`;

export function formatTable({ caption, comparisons }: Report): string {
  const figure = (value: number): string => (value > 0 ? value.toFixed(2) : '');
  const rows = comparisons.flatMap((comparison) =>
    comparison.results.map((result) => [
      comparison.workload,
      megabytesOf(comparison),
      result.contender,
      result.problem ?? figure(seconds(result)),
      figure(seconds(result, 'startUp')),
      figure(seconds(result, 'cpu')),
      figure(seconds(result) / seconds(resultOf(comparison, 'Lisping'))),
    ]),
  );
  const times = ['seconds', "Spark's start-up", 'CPU seconds', 'time against Lisping'];
  const header = ['workload', 'input', 'program', ...times];
  const lines = [header, ['---', '--:', '---', ...times.map(() => '--:')], ...rows];
  return `${caption}\n\n${lines.map((cells) => `| ${cells.join(' | ')} |\n`).join('')}`;
}

const COLUMNS = 3;
const LABELS_WIDTH = 136;
const PANEL_WIDTH = 224;
const ROW = 20;
const COLORS = { lisping: '#0969da', faster: '#bc4c00', slower: '#8c959f' };

function text(x: number, y: number, content: string, attributes = ''): string {
  return `<text x="${x}" y="${y}" ${attributes}>${content}</text>`;
}

function bar(x: number, y: number, width: number, fill: string): string {
  return `<rect x="${x}" y="${y - 12}" width="${Math.max(1, Math.round(width))}" height="15" fill="${fill}"/>`;
}

/** Draws the bar of a result. Each panel has its own linear scale, the largest at which all labels fit. */
function drawResult(x: number, y: number, result: Result, comparison: Comparison): string {
  if (result.problem !== undefined) return text(x, y, result.problem, 'font-style="italic"');
  const ours = seconds(resultOf(comparison, 'Lisping'));
  const times = comparison.results.map((each) => seconds(each)).filter(Boolean);
  const scale = Math.min(...times.map((each) => (PANEL_WIDTH - (each < ours ? 150 : 60)) / each));
  const time = seconds(result);
  const speedup = ours / time;
  const peer = speedup > 1 ? 'faster' : 'slower';
  const kind = result.contender.startsWith('Lisping') ? 'lisping' : peer;
  const startUp = seconds(result, 'startUp');
  const loss = `<tspan fill="${COLORS.faster}" font-weight="bold">, ${speedup.toFixed(1)}× as fast</tspan>`;
  return [
    bar(x, y, time * scale, COLORS[kind]),
    startUp > 0 ? bar(x, y, startUp * scale, '#ffffffa0') : '',
    text(
      x + Math.round(time * scale) + 5,
      y,
      `${time.toFixed(1)} s${kind === 'faster' ? loss : ''}`,
    ),
  ].join('');
}

/** Draws a grid with one panel per workload. Its own background keeps it legible on a dark page. */
export function formatChart({ caption, comparisons }: Report): string {
  const shapes = [
    bar(12, 26, 15, COLORS.lisping) + text(32, 26, 'Lisping'),
    bar(102, 26, 15, COLORS.faster) + text(122, 26, 'faster than Lisping'),
    bar(262, 26, 15, COLORS.slower) + text(282, 26, 'slower than Lisping'),
    bar(427, 26, 15, `${COLORS.slower}5f`) + text(447, 26, "Spark's start-up"),
  ];
  let y = 30;
  for (let first = 0; first < comparisons.length; first += COLUMNS) {
    const panels = comparisons.slice(first, first + COLUMNS);
    const xOf = (column: number): number => LABELS_WIDTH + column * PANEL_WIDTH;
    y += 1.7 * ROW;
    for (const [column, panel] of panels.entries()) {
      const title = `<tspan font-weight="bold">${panel.workload}</tspan> · ${megabytesOf(panel)}`;
      shapes.push(text(xOf(column), y, title));
    }
    const names = panels.flatMap(({ results }) => results.map(({ contender }) => contender));
    for (const name of new Set(names)) {
      shapes.push(text(LABELS_WIDTH - 8, (y += ROW), name, 'text-anchor="end"'));
      for (const [column, panel] of panels.entries()) {
        const result = resultOf(panel, name);
        if (result !== undefined) shapes.push(drawResult(xOf(column), y, result, panel));
      }
    }
  }
  shapes.push(text(12, (y += 1.7 * ROW), caption, 'font-size="12"'));
  const [width, height] = [LABELS_WIDTH + COLUMNS * PANEL_WIDTH, y + 14];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="13">
<rect width="100%" height="100%" rx="6" fill="white"/>
${shapes.join('\n')}
</svg>
`;
}
