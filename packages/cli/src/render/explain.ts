// Formats the passes of a program as a graph, for `lisping explain`.
import {
  describePass,
  formatCount,
  plural,
  type PassLoop,
  type SkipObstacle,
  type SourceRef,
  type Warning,
} from '@lisping/core';
import type { InputPartitions, TableSummary } from '@lisping/runtime/driver';
import { warningLines } from './diagnostics/warnings.ts';
import { tableRow } from './table-row.ts';
import { escapeControls } from './terminal/escape.ts';
import { header, row, wrapItems } from './terminal/layout.ts';
import { formatBytes } from './terminal/numbers.ts';
import type { Output } from './terminal/output.ts';

interface Operator {
  readonly text: string;
  readonly where?: SourceRef | undefined;
  /** The pass whose output it holds in memory. */
  readonly side?: number | undefined;
  /** For a `read`: the operator because of which no column is skipped. */
  readonly needsAllColumns?: Pick<Operator, 'text' | 'where'> | undefined;
}

/** Passes are referred to by their index, which starts at 0. */
export interface ExplainedPass {
  readonly index: number;
  readonly name: string;
  /**
   * Each input, with the operators of its map tasks. It comes from the program's `input` of that
   * name, or from an earlier `pass`. In a loop, later rounds read the previous round's output of
   * the pass `carried` instead.
   */
  readonly inputs: readonly {
    readonly input?: string | undefined;
    readonly pass?: number | undefined;
    readonly carried?: number;
    readonly operators: readonly Operator[];
  }[];
  /** The passes whose output every task can read whole. */
  readonly sideInputs: readonly number[];
  /**
   * The operators of the reduce tasks. The first names the shuffle's key. Empty without a shuffle.
   */
  readonly reduce: readonly Operator[];
  /**
   * The shuffle is a join that becomes a broadcast if one of its datasets turns out to be small.
   */
  readonly mayBroadcast: boolean;
  /** The shuffle is a join with enough reduce tasks to sample its keys, and spread the hot ones. */
  readonly maySpread: boolean;
  /** The shuffle is a sort that samples its keys first if the output has several parts. */
  readonly maySample: boolean;
  /** Null for an intermediate pass. `parts` is null if it depends on the input. */
  readonly output: {
    readonly directory: string;
    readonly format: string | null;
    readonly parts: number | null;
  } | null;
}

/** Why no partition of an input is skipped. `where` is the filter. */
export interface ExplainedObstacle {
  readonly cause: SkipObstacle['cause'] | 'not-optimized' | 'job';
  readonly column?: string | undefined;
  readonly where?: SourceRef | undefined;
}

/** The object that `--json` prints. */
export interface Explanation {
  readonly job: string;
  /** Empty without `--input`. */
  readonly inputs: readonly {
    readonly name: string;
    readonly files: number;
    readonly bytes: number;
    readonly partitions: InputPartitions;
    /** Present if the input reads Delta Lake or Iceberg tables. */
    readonly tables?: readonly TableSummary[];
    /** Present if the input has partitions, and none is skipped. */
    readonly obstacle?: ExplainedObstacle;
  }[];
  readonly passes: readonly ExplainedPass[];
  readonly loops: readonly (Omit<PassLoop, 'site'> & {
    readonly last: number;
    readonly where: SourceRef | undefined;
  })[];
  readonly warnings: readonly Warning[];
}

export function formatExplanation(
  { job, inputs, passes, loops, warnings }: Explanation,
  output: Output,
): string {
  const place = (where: SourceRef | undefined): string =>
    where === undefined ? '' : output.style('dim', `  ${escapeControls(where.file)}:${where.line}`);
  const readers = listReaders(passes);
  const lines = passes.flatMap((pass) => {
    const {
      index,
      inputs: [first],
      reduce,
    } = pass;
    const around = loops.filter((loop) => loop.first <= index && index <= loop.last).reverse();
    const headings = around.flatMap(({ first: start, changes, rounds, where }, depth) => {
      const until =
        changes === null
          ? plural(rounds, 'time')
          : `until pass ${changes + 1} has no rows, at most ${plural(rounds, 'time')}`;
      return start === index ? [`${'┃ '.repeat(depth)}┏ Repeat ${until}${place(where)}`] : [];
    });
    const margin = '┃ '.repeat(around.length);
    const title =
      output.style('bold', `Pass ${describePass(pass)}`) +
      place((reduce[0] ?? first!.operators.at(-1))?.where);
    const body = edgesOf(pass, [...(readers.get(index) ?? [])], loops).map(([edge, items]) =>
      `  ${edge} ${wrapItems(items.map(escapeControls), ' → ', 6, output.width - margin.length)}`.replaceAll(
        '\n      ',
        '\n  │   → ',
      ),
    );
    const ends = loops.some(({ last }) => last === index)
      ? [`${'┃ '.repeat(around.filter(({ last }) => last > index).length)}┗`, '']
      : [margin];
    return [
      ...headings,
      ...[title, ...body]
        .join('\n')
        .split('\n')
        .map((line) => margin + line),
      ...ends,
    ];
  });
  const wholeReads = passes
    .flatMap((pass) => pass.inputs)
    .flatMap(({ input, operators: [read] }) => {
      const cause = read?.needsAllColumns;
      if (cause === undefined) return [];
      const text = escapeControls(`${input}: all, since ${cause.text} needs whole rows`);
      return row('Columns', text, output) + place(cause.where);
    });
  lines.push(...new Set(wholeReads));
  for (const { name, files, bytes, partitions, tables = [], obstacle } of inputs)
    lines.push(
      row(
        'Input',
        [...(name === '' ? [] : [name]), plural(files, 'file'), formatBytes(bytes)],
        output,
      ),
      ...tables.map((table) => tableRow(table, output)),
      ...partitionRows(partitions, output),
      ...(obstacle
        ? [row('Skipped', describeObstacle(obstacle), output) + place(obstacle.where)]
        : []),
    );
  if (warnings.length > 0) lines.push('', ...warningLines(warnings, output));
  const count = passes.length === 1 ? '1 pass' : `${passes.length} passes`;
  return `${header('lisping explain', [job, count], output)}${lines
    .map((line) => line.trimEnd())
    .join('\n')
    .trimEnd()}\n`;
}

const OBSTACLES: Readonly<Record<Exclude<ExplainedObstacle['cause'], 'column'>, string>> = {
  job: 'a job() has no filters',
  'not-optimized': 'the optimizer is off',
  'no-filter': 'not every use of the input begins with a filter',
  map: 'a map before the filter may use its context, change something, or compute every column',
  expectation: 'an expectation before the filter tests all rows',
  accepts: 'the filter accepts every partition',
  throws: 'the filter throws',
  row: 'the filter needs the whole row',
  context: 'the filter uses its context',
  clock: 'the filter reads the clock',
  random: 'the filter draws a random number',
  'non-rows': 'without a schema, the filter may accept a record that is no row',
};

function describeObstacle({ cause, column = '' }: ExplainedObstacle): string {
  const reason =
    cause === 'column'
      ? `the filter cannot decide without ${escapeControls(column)}`
      : OBSTACLES[cause];
  return `none, since ${reason}`;
}

function partitionRows({ read, skipped, firstSkipped }: InputPartitions, output: Output): string[] {
  if (read + skipped === 0) return [];
  const counts = row(
    '',
    [`${plural(read, 'partition')} read`, `${formatCount(skipped)} skipped`],
    output,
  );
  if (skipped === 0) return [counts];
  const more =
    skipped > firstSkipped.length ? [`${formatCount(skipped - firstSkipped.length)} more`] : [];
  return [counts, row('Skipped', [...firstSkipped, ...more], output)];
}

/** Returns the indexes of the passes that read the output of each pass, by its index. */
function listReaders(passes: readonly ExplainedPass[]): Map<number | undefined, Set<number>> {
  const readers = new Map<number | undefined, Set<number>>();
  for (const { index, sideInputs, inputs } of passes) {
    for (const read of [...sideInputs, ...inputs.flatMap(({ pass, carried }) => [pass, carried])])
      readers.set(read, (readers.get(read) ?? new Set<number>()).add(index));
  }
  return readers;
}

/** Returns the lines of a pass: one per input, one for the shuffle, and one for its readers. */
function edgesOf(
  { index, inputs, reduce, mayBroadcast, maySample, maySpread, output }: ExplainedPass,
  readers: readonly number[],
  loops: Explanation['loops'],
): [edge: string, items: string[]][] {
  const describe = ({ text, side }: Operator): string =>
    side === undefined ? text : `${text} with pass ${side + 1}`;
  const edges = inputs
    .map(({ input, pass, carried, operators }): [string, string[]] => {
      const later = carried === undefined ? '' : `, then pass ${carried + 1} of the previous round`;
      const source =
        pass === undefined ? (input === '' ? ['input'] : []) : [`pass ${pass + 1}${later}`];
      return ['├─ ', [...source, ...operators.map(describe)]];
    })
    .filter(([, items]) => items.length > 0);
  const exchange = [
    maySpread ? 'shuffle that spreads any hot keys' : 'shuffle',
    ...(maySample ? ['after a sample if there are several parts'] : []),
    ...(mayBroadcast ? ['or broadcast if a side is small'] : []),
  ].join(', ');
  if (reduce.length > 0) edges.push(['╞═ ', [exchange, ...reduce.map(describe)]]);
  const testsLoop = loops.some(({ changes }) => changes === index);
  const unreadTarget = testsLoop ? 'the test of the loop' : 'the check of the expectations';
  const target =
    output === null
      ? [
          readers.length === 0
            ? unreadTarget
            : `${readers.length > 1 ? 'passes' : 'pass'} ${readers.map((other) => other + 1).join(', ')}`,
        ]
      : [
          `output${output.directory && `/${output.directory}`}`,
          output.format,
          output.parts && plural(output.parts, 'part'),
        ];
  return [...edges, ['└─▶', [target.filter(Boolean).join(', ')]]];
}
