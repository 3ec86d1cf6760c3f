// Formats the results of the comparison as Markdown tables and an SVG bar chart.
import { median } from '../median.ts';
import { type Comparison, type Measurement, type Report, type Run } from './results.ts';
import type { Suite } from './workloads.ts';

/** A figure that each round measured once: its median, and the ends of its range. */
type Spread = Readonly<Record<'median' | 'lowest' | 'highest', number>>;

interface Timing {
  readonly seconds: Spread;
  /**
   * The time as a multiple of Lisping's, or NaN if Lisping has no time. `median` is the ratio of
   * the two medians. For the range, each round gives one ratio.
   */
  readonly ratio: Spread;
}

/** One row of a table, or one panel of the chart. A string says why a contender has no time. */
interface Row {
  readonly title: string;
  readonly timings: ReadonlyMap<string, Timing | string>;
}

function spreadOf(values: readonly number[]): Spread {
  return { median: median(values), lowest: Math.min(...values), highest: Math.max(...values) };
}

/** Compares a contender's times with Lisping's. Both lists are in the order of the rounds. */
function timingOf(seconds: readonly number[], lispingSeconds: readonly number[]): Timing {
  const ratios = seconds.map((time, round) => time / (lispingSeconds[round] ?? NaN));
  const ratioOfMedians = median(seconds) / median(lispingSeconds);
  return { seconds: spreadOf(seconds), ratio: { ...spreadOf(ratios), median: ratioOfMedians } };
}

function rowOf({ workload, bytes, results }: Comparison): Row {
  const lisping = results.find(
    (each) => each.contender === 'Lisping' && each.problem === undefined,
  );
  const lispingSeconds = lisping?.runs.map(({ wall }) => wall) ?? [NaN];
  const timings = new Map<string, Timing | string>([['Lisping', 'skipped']]);
  for (const { contender, runs, problem } of results) {
    const add = (name: string, secondsOf: (run: Run) => number): void => {
      timings.set(name, problem ?? timingOf(runs.map(secondsOf), lispingSeconds));
    };
    add(contender, ({ wall }) => wall);
    if (contender === 'Spark') add('Spark without start-up', ({ wall, startUp }) => wall - startUp);
    if (contender.startsWith('Spark')) add(`${contender}, running session`, ({ repeat }) => repeat);
  }
  return { title: `${workload}, ${Math.round(bytes / 1e6)} MB`, timings };
}

function contendersIn(rows: readonly Row[]): string[] {
  return [...new Set(rows.flatMap(({ timings }) => [...timings.keys()]))];
}

/**
 * Returns the geometric mean of several figures. Its range goes from the mean of their lowest
 * values to the mean of their highest. A narrower range would assume that the errors of the figures
 * cancel out. They may not, since a machine that is slow for an hour affects all of them alike.
 */
function geometricMean(spreads: readonly Spread[]): Spread {
  const meanOf = (field: keyof Spread): number =>
    Math.exp(spreads.reduce((sum, spread) => sum + Math.log(spread[field]), 0) / spreads.length);
  return { median: meanOf('median'), lowest: meanOf('lowest'), highest: meanOf('highest') };
}

/** Returns a row with each contender's geometric mean over `rows`. */
function meanRow(title: string, rows: readonly Row[]): Row {
  const meanOf = (name: string): Timing | string => {
    const timings = rows.map((row) => row.timings.get(name));
    if (!timings.every((timing) => typeof timing === 'object')) return 'incomplete';
    return {
      seconds: geometricMean(timings.map(({ seconds }) => seconds)),
      ratio: geometricMean(timings.map(({ ratio }) => ratio)),
    };
  };
  return { title, timings: new Map(contendersIn(rows).map((name) => [name, meanOf(name)])) };
}

function rowsBySuite(report: Report): [Suite, Row[]][] {
  return report.map(({ suite, comparisons }) => [suite, comparisons.map(rowOf)]);
}

/** Says when and how a suite was measured. */
function describeConditions({ suite, day, machine, rounds, scale }: Measurement): string {
  const size = scale === undefined ? '' : ` TPC-H at scale ${scale}.`;
  const runs = rounds === 1 ? 'One run each.' : `Medians of ${rounds} runs.`;
  return `${suite}: measured on ${day} with ${machine}.${size} ${runs}`;
}

/**
 * Tests whether a suite has so many workloads that its table has a row for each, rather than a
 * column.
 */
const isLarge = (suite: Suite): boolean => suite === 'Events' || suite.startsWith('TPC-H');

const hasDatasetPrograms = ({ suite }: Measurement): boolean => suite !== 'Hand-written jobs';

/** Formats a figure as `1.25× (1.10–1.31)`. The figure of a single round has no range. */
function formatSpread(spread: Spread, digits: number, unit: string): string {
  const figure = `${spread.median.toFixed(digits)}${unit}`;
  if (spread.lowest === spread.highest) return figure;
  return `${figure} (${spread.lowest.toFixed(digits)}–${spread.highest.toFixed(digits)})`;
}

/** Formats one contender's cell in the table of a suite. */
function formatCell({ timings }: Row, name: string): string {
  const timing = timings.get(name) ?? '';
  if (typeof timing === 'string') return timing;
  if (name === 'Lisping') return formatSpread(timing.seconds, 1, ' s');
  const cell = `${timing.seconds.median.toFixed(1)} s, ${formatSpread(timing.ratio, 2, '×')}`;
  const isLoss = timing.ratio.median < 1 && !name.startsWith('Lisping');
  return isLoss ? `**${cell}**` : cell;
}

/** Formats one contender's cell in the summary. A ratio whose range includes 1 shows no winner. */
function formatSummaryCell({ timings }: Row, name: string): string {
  const timing = timings.get(name) ?? 'skipped';
  if (typeof timing === 'string') return timing;
  if (name === 'Lisping') return `${timing.seconds.median.toFixed(1)} s`;
  const { ratio } = timing;
  const isLevel = ratio.lowest <= 1 && 1 <= ratio.highest;
  return `${isLevel ? 'level: ' : ''}${formatSpread(ratio, 2, '×')}`;
}

function markdownTable(header: readonly string[], body: readonly string[][]): string {
  const alignments = header.map((_, at) => (at === 0 ? '---' : '--:'));
  return [header, alignments, ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const SUMMARY_COLUMNS = ['Lisping', 'DuckDB', 'Spark, running session', 'Spark'];

/**
 * Returns the table of the README, which has the geometric means of each suite of dataset programs.
 */
function formatSummary(report: Report): string {
  const means = rowsBySuite(report.filter(hasDatasetPrograms)).map(([suite, rows]) =>
    meanRow(`${suite} (${rows.length})`, rows),
  );
  const cellsOf = (row: Row): string[] => [
    row.title,
    ...SUMMARY_COLUMNS.map((name) => formatSummaryCell(row, name)),
  ];
  return markdownTable(['work (programs)', ...SUMMARY_COLUMNS], means.map(cellsOf));
}

const LEGEND = `\
The tools run in turns, with their default settings, and a round has one run of each. A cell such as
"3.0 s, 0.50× (0.40–0.60)" gives the median wall time, and that time as a multiple of Lisping's.
Each round gives one such multiple, and the range goes from the lowest to the highest. In the table of a
suite, a cell is bold if Lisping's median is the slower one.

The range of a geometric mean goes from the mean of each program's lowest figure to the mean of each
program's highest. If the range of a ratio includes 1, the first table calls the two tools level.
`;

export function formatTable(report: Report): string {
  const tables = rowsBySuite(report).map(([suite, rows]) => {
    const names = contendersIn(rows);
    const table = (header: readonly string[], body: readonly string[][]): string =>
      `## ${suite}\n\n${markdownTable(header, body)}`;
    if (isLarge(suite)) {
      const all = [...rows, meanRow('geometric mean', rows)];
      return table(
        ['workload', ...names],
        all.map((row) => [row.title, ...names.map((name) => formatCell(row, name))]),
      );
    }
    // The other suites have more peers than workloads.
    const titles = rows.map(({ title }) => title);
    return table(
      ['program', ...titles],
      names.map((name) => [name, ...rows.map((row) => formatCell(row, name))]),
    );
  });
  return [
    '# Benchmark results\n',
    LEGEND,
    report.map((measurement) => `- ${describeConditions(measurement)}\n`).join(''),
    `## Geometric means\n\n${formatSummary(report)}`,
    ...tables,
  ].join('\n');
}

const COLUMNS = 2;
const LABELS_WIDTH = 260;
const PANEL_WIDTH = 320;
/** The longest bar leaves this much of its panel to its label. */
const LABEL_SPACE = 170;
const ROW = 20;
const COLORS = { lisping: '#0969da', faster: '#bc4c00', slower: '#8c959f' };

function text(x: number, y: number, content: string, attributes = ''): string {
  return `<text x="${x}" y="${y}" ${attributes}>${content}</text>`;
}

function bar(x: number, y: number, width: number, fill: string): string {
  return `<rect x="${x}" y="${y - 12}" width="${Math.max(1, Math.round(width))}" height="15" fill="${fill}"/>`;
}

/** Each panel has its own linear scale. */
function drawTime(x: number, y: number, panel: Row, name: string): string {
  const timing = panel.timings.get(name) ?? '';
  if (typeof timing === 'string') return text(x, y, timing, 'font-style="italic"');
  const timings = [...panel.timings.values()].filter((each) => typeof each === 'object');
  const longest = Math.max(...timings.map(({ seconds }) => seconds.median));
  const time = timing.seconds.median;
  const width = (time / longest) * (PANEL_WIDTH - LABEL_SPACE);
  const ratio = timing.ratio.median;
  const peerColor = ratio < 1 ? COLORS.faster : COLORS.slower;
  const multiple = name === 'Lisping' ? '' : ` (${ratio.toFixed(2)})`;
  const loss = `<tspan fill="${COLORS.faster}" font-weight="bold">${multiple}</tspan>`;
  const label = `${time.toFixed(1)} s${ratio < 1 ? loss : multiple}`;
  return (
    bar(x, y, width, name === 'Lisping' ? COLORS.lisping : peerColor) +
    text(x + Math.round(width) + 5, y, label)
  );
}

/** Draws the suites of dataset programs. Its own background keeps it legible on a dark page. */
export function formatChart(report: Report): string {
  const drawn = report.filter(hasDatasetPrograms);
  // The workloads with logic in code have different peers, so each has its own panel.
  const panels = rowsBySuite(drawn).flatMap(([suite, rows]) =>
    suite === 'Logic in code' ? rows : [meanRow(`${suite}, mean of ${rows.length}`, rows)],
  );
  const xOf = (column: number): number => LABELS_WIDTH + column * PANEL_WIDTH;
  const shapes: string[] = [];
  let y = 0;
  for (let first = 0; first < panels.length; first += COLUMNS) {
    const beside = panels.slice(first, first + COLUMNS);
    y += 1.5 * ROW;
    shapes.push(
      ...beside.map(({ title }, column) => text(xOf(column), y, title, 'font-weight="bold"')),
    );
    for (const name of contendersIn(beside)) {
      y += ROW;
      shapes.push(text(LABELS_WIDTH - 8, y, name, 'text-anchor="end"'));
      shapes.push(...beside.map((panel, column) => drawTime(xOf(column), y, panel, name)));
    }
  }
  y += 0.5 * ROW;
  const legend = "Wall time with default settings, and its multiple of Lisping's.";
  for (const note of [legend, ...drawn.map(describeConditions)]) {
    y += ROW;
    shapes.push(text(12, y, note, 'font-size="12"'));
  }
  const [width, height] = [xOf(COLUMNS), y + 14];
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="13">
<rect width="100%" height="100%" rx="6" fill="white"/>
${shapes.join('\n')}
</svg>
`;
}
