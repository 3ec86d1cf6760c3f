// Formats the results of the comparison as a Markdown table and an SVG bar chart.
import { median } from '../median.ts';
import { BASELINE } from './contenders.ts';

/** One contender on one workload. The arrays have one entry per round. */
export interface Result {
  readonly workload: string;
  readonly contender: string;
  readonly wallSeconds: number[];
  readonly cpuSeconds: number[];
  /** The reason why it has no time. */
  problem?: string;
}

const MEASURES = ['wallSeconds', 'cpuSeconds'] as const;

/** Returns the median of the ratios to the baseline in the same round, which cancels drift. */
function ratio(
  result: Result,
  measure: (typeof MEASURES)[number],
  results: readonly Result[],
): string {
  const baseline = results.find(
    (each) => each.workload === result.workload && each.contender === BASELINE,
  );
  if (baseline === undefined || baseline.problem !== undefined) return '';
  return median(result[measure].map((time, round) => time / baseline[measure][round]!)).toFixed(2);
}

export function formatTable(results: readonly Result[]): string {
  const rows = results.map((result) => {
    const { workload, contender, problem } = result;
    if (problem !== undefined) return [workload, contender, problem, '', '', ''];
    const times = MEASURES.map((measure) => median(result[measure]).toFixed(2));
    const ratios = MEASURES.map((measure) => ratio(result, measure, results));
    return [workload, contender, ...times, ...ratios];
  });
  const against = [`time against ${BASELINE}`, `CPU against ${BASELINE}`];
  const header = ['workload', 'program', 'seconds', 'CPU seconds', ...against];
  const lines = [header, ['---', '---', '--:', '--:', '--:', '--:'], ...rows];
  return lines.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const WIDTH = 720;
const ROW = 20;
const BAR_X = 210;
const BAR_MAX = 420;

/** Draws one panel per workload. A bar over five times the panel's median is cut off. */
export function formatChart(results: readonly Result[], caption: string): string {
  const shapes: string[] = [];
  let y = 0;
  for (const workload of new Set(results.map((result) => result.workload))) {
    const bars = results
      .filter((result) => result.workload === workload && result.problem === undefined)
      .map(({ contender, wallSeconds }) => ({ contender, seconds: median(wallSeconds) }))
      .sort((a, b) => a.seconds - b.seconds);
    const times = bars.map(({ seconds }) => seconds);
    const full = Math.max(...times.filter((seconds) => seconds <= 5 * median(times)));
    shapes.push(`<text x="12" y="${(y += 1.5 * ROW)}" font-weight="bold">${workload}</text>`);
    for (const { contender, seconds } of bars) {
      const width = Math.round(BAR_MAX * Math.min(1, seconds / full));
      const fill = contender.startsWith('Lisping') ? '#0969da' : '#afb8c1';
      y += ROW;
      shapes.push(
        `<text x="${BAR_X - 8}" y="${y}" text-anchor="end">${contender}</text>`,
        `<rect x="${BAR_X}" y="${y - 12}" width="${width}" height="15" fill="${fill}"/>`,
        `<text x="${BAR_X + width + 6}" y="${y}">${seconds > full ? '… ' : ''}${seconds.toFixed(2)} s</text>`,
      );
    }
  }
  shapes.push(`<text x="12" y="${(y += 1.5 * ROW)}" font-size="11">${caption}</text>`);
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${y + ROW}" font-family="sans-serif" font-size="13">
<rect width="100%" height="100%" fill="white"/>
${shapes.join('\n')}
</svg>
`;
}
