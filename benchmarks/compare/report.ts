// Formats the results of the comparison as Markdown tables and an SVG bar chart.
import { median } from '../median.ts';
import { type Comparison, type Measurement, type Report, type Run } from './results.ts';
import type { Suite } from './workloads.ts';

/**
 * One row of a table, or one panel of the chart. A time is in seconds, or is the reason why there
 * is none.
 */
interface Row {
  readonly title: string;
  readonly times: ReadonlyMap<string, number | string>;
}

function rowOf({ workload, bytes, results }: Comparison): Row {
  const times = new Map<string, number | string>([['Lisping', 'skipped']]);
  for (const { contender, runs, problem } of results) {
    const add = (name: string, secondsOf: (run: Run) => number): void =>
      void times.set(name, problem ?? median(runs.map(secondsOf)));
    add(contender, ({ wall }) => wall);
    if (contender === 'Spark') add('Spark without start-up', ({ wall, startUp }) => wall - startUp);
    if (contender.startsWith('Spark')) add(`${contender}, running session`, ({ repeat }) => repeat);
  }
  return { title: `${workload}, ${Math.round(bytes / 1e6)} MB`, times };
}

function contendersIn(rows: readonly Row[]): string[] {
  return [...new Set(rows.flatMap(({ times }) => [...times.keys()]))];
}

function geometricMean(title: string, rows: readonly Row[]): Row {
  const meanOf = (name: string): number | string => {
    const times = rows.map((row) => row.times.get(name));
    if (!times.every((time) => typeof time === 'number')) return 'incomplete';
    return Math.exp(times.reduce((sum, time) => sum + Math.log(time), 0) / times.length);
  };
  return { title, times: new Map(contendersIn(rows).map((name) => [name, meanOf(name)])) };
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

/** Returns a time as a multiple of Lisping's, or NaN. */
function ratioOf({ times }: Row, name: string): number {
  return Number(times.get(name)) / Number(times.get('Lisping'));
}

function markdownTable(header: readonly string[], body: readonly string[][]): string {
  const alignments = header.map((_, at) => (at === 0 ? '---' : '--:'));
  return [header, alignments, ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const SUMMARY_PEERS = ['DuckDB', 'Spark, running session', 'Spark'];

/**
 * Returns the table of the README, which has the geometric means of each suite of dataset programs.
 */
function formatSummary(report: Report): string {
  const means = rowsBySuite(report.filter(hasDatasetPrograms)).map(([suite, rows]) =>
    geometricMean(`${suite} (${rows.length})`, rows),
  );
  const cellsOf = (row: Row): string[] => [
    row.title,
    `${Number(row.times.get('Lisping')).toFixed(1)} s`,
    ...SUMMARY_PEERS.map((name) => ratioOf(row, name).toFixed(2)),
  ];
  return markdownTable(['work (programs)', 'Lisping', ...SUMMARY_PEERS], means.map(cellsOf));
}

export function formatTable(report: Report): string {
  const cell = (row: Row, name: string): string => {
    const time = row.times.get(name) ?? '';
    if (typeof time === 'string') return time;
    if (name === 'Lisping') return time.toFixed(1);
    const text = `${time.toFixed(1)} (${ratioOf(row, name).toFixed(2)})`;
    const isLoss = ratioOf(row, name) < 1 && !name.startsWith('Lisping');
    return isLoss ? `**${text}**` : text;
  };
  const tables = rowsBySuite(report).map(([suite, rows]) => {
    const names = contendersIn(rows);
    const table = (header: readonly string[], body: readonly string[][]): string =>
      `## ${suite}\n\n${markdownTable(header, body)}`;
    if (isLarge(suite)) {
      const all = [...rows, geometricMean('geometric mean', rows)];
      return table(
        ['workload', ...names],
        all.map((row) => [row.title, ...names.map((name) => cell(row, name))]),
      );
    }
    // The other suites have more peers than workloads.
    const titles = rows.map(({ title }) => title);
    return table(
      ['program', ...titles],
      names.map((name) => [name, ...rows.map((row) => cell(row, name))]),
    );
  });
  const legend =
    "Each figure is seconds of wall time with default settings, and then a multiple of Lisping's. It is bold where Lisping loses.";
  return [
    '# Benchmark results\n',
    `${legend}\n`,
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
  const time = panel.times.get(name) ?? '';
  if (typeof time === 'string') return text(x, y, time, 'font-style="italic"');
  const longest = Math.max(...[...panel.times.values()].filter((each) => typeof each === 'number'));
  const width = (time / longest) * (PANEL_WIDTH - LABEL_SPACE);
  const ratio = ratioOf(panel, name);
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
    suite === 'Logic in code' ? rows : [geometricMean(`${suite}, mean of ${rows.length}`, rows)],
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
