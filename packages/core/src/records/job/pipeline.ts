// Pipelines: jobs that run in sequence, each reading the output of the previous one.
import { unescapeBytes, unescapeText } from '../codec/escape.ts';
import { codecName } from '../codec/wire.ts';
import { rejectSurplusArguments } from '../errors/surplus-arguments.ts';
import { graph, type Pipeline } from '../plan/graph.ts';
import { RowCodec } from '../rows/row-codec.ts';
import { showEncodedRow } from '../rows/show-row.ts';
import { asJob, isJob, type AnyJob, type Result } from './any-job.ts';
import type { Job } from './job.ts';
import { isOutputFormat, type OutputFormat } from './output-format.ts';
import { definitionError } from './validate.ts';

/** Rejects a job without `input` whose records are not the pairs `Out`. */
type Following<J, Out> =
  J extends Job<infer R, unknown, unknown, unknown, infer Input>
    ? [Input] extends [undefined]
      ? Assumed<Out> extends R
        ? J
        : { readonly 'This job must take the [key, value] pairs of the previous job': Out }
      : J
    : J;

/** The types of an `emit` without an annotation are unknown. They fit any pair. */
type Assumed<Out> = Out extends [infer K, infer V]
  ? [unknown extends K ? never : K, unknown extends V ? never : V]
  : never;

type OutOf<J> = J extends Job<unknown, unknown, unknown, infer Out> ? Out : unknown;

/** Checks each job against the one before it. */
type Chain<Jobs extends readonly unknown[]> = {
  readonly [I in keyof Jobs]: I extends `${infer N extends number}`
    ? N extends 0
      ? Jobs[I]
      : Following<Jobs[I], OutOf<[unknown, ...Jobs][N]>>
    : Jobs[I];
};

/**
 * Chains jobs so that each reads the output of the previous one. Only the last job's output is
 * kept.
 *
 * A later job without `input` receives each `[key, value]` that the previous job emitted, and may
 * omit `map`. Strings, numbers, bigints, Decimals, booleans, Dates, null, arrays and plain objects
 * keep their types. Annotate the `emit` of `reduce`, and TypeScript checks that the next job takes
 * these pairs.
 *
 * A later job with `input` parses the previous job's parts as text. With `keyValue()`, `lines()` or
 * `bytes()`, tabs, line breaks and backslashes in a key or value arrive unchanged.
 *
 * @throws `LISPING_E_JOB_SHAPE` if the list is empty or contains a non-job, if any job but the
 * first has a `source` or an `encoding` other than UTF-8, or if its `input` does not fit the
 * `output` before it.
 * @example
 * const count = job({
 *   map(line, emit) { for (const word of line.split(' ')) emit(word, 1); },
 *   combine: sum,
 *   reduce(word, counts, emit: Emit<number, string>) { emit(sum(counts), word); },
 * });
 * const group = job({ reduce(n: number, words: Iterable<string>, emit) { emit(n, [...words]); } });
 * export default pipeline([count, group]);
 */
export function pipeline<const Jobs extends readonly AnyJob[]>(
  jobs: Jobs & NoInfer<Chain<Jobs>>,
  ...none: []
): Pipeline;
export function pipeline(jobs: readonly AnyJob[], ...none: []): Pipeline {
  const usage = 'Pass the jobs in one array, as in `pipeline([first, second])`.';
  rejectSurplusArguments('pipeline', none, usage);
  if (!Array.isArray(jobs) || jobs.length === 0 || !jobs.every(isJob)) {
    throw definitionError(
      'pipeline() expects an array of one or more jobs',
      'Create each job with job(), then export `pipeline([first, second])`.',
    );
  }
  const passes = [...jobs];
  if (passes[0]!.missingMap) throw passes[0]!.missingMap;
  for (let pass = 1; pass < passes.length; pass++) {
    const writer = passes[pass - 1]!;
    const reader = passes[pass]!;
    assertCanFollow(writer, reader);
    const connected = reader.input === null ? asPairs(writer, reader) : asText(writer, reader);
    passes.splice(pass - 1, 2, ...connected);
  }
  return graph(
    passes.map((job, pass) => ({
      job,
      inputs: [{ origin: pass === 0 ? { input: '' } : { pass: pass - 1 } }],
      destination:
        pass === passes.length - 1 ? { kind: 'output', directory: '' } : { kind: 'intermediate' },
    })),
  );
}

/** Throws `LISPING_E_JOB_SHAPE` if the second job cannot read what the first one writes. */
function assertCanFollow(
  { name: previous, output }: AnyJob,
  { name, source, input }: AnyJob,
): void {
  if (source !== null) {
    throw definitionError(
      `Job "${name}" has a source but is not the first job of its pipeline`,
      'Remove its `source`. Later jobs read the output of the previous job.',
    );
  }
  if (input?.encoding !== undefined) {
    throw definitionError(
      `Job "${name}" reads ${input.encoding} but is not the first job of its pipeline`,
      'Remove its `encoding`. The output of the previous job is UTF-8.',
    );
  }
  const asPairsHint = `Remove \`output\` from "${previous}", and give "${name}" no \`input\`, so that it receives the [key, value] pairs.`;
  if (isOutputFormat(output) && output.archived !== undefined) {
    const message = `Job "${previous}" writes a binary format but is not the last job of its pipeline`;
    throw definitionError(message, asPairsHint);
  }
  if (input?.name === 'json' && !isOutputFormat(output)) {
    throw definitionError(
      `Job "${name}" reads json(), which would make separate records of the keys and values of job "${previous}"`,
      asPairsHint,
    );
  }
  if (!isOutputFormat(output) || output.builtIn === undefined) {
    if (output === null || input !== null) return;
    const message = `Job "${name}" has no input format, but job "${previous}" has an \`output\``;
    throw definitionError(message, `${asPairsHint} Or give it an \`input\` that reads that text.`);
  }
  const { builtIn, delimiter } = output;
  const hasHeader = output.openOutput().header !== '';
  const written = output.fileSchema?.format === 'csv' ? output.fileSchema : null;
  const quoting = written === null ? [] : describeQuoting(written);
  const options = [
    ...(hasHeader ? ['header: true'] : []),
    ...((delimiter ?? ',') === ',' ? [] : [`delimiter: ${JSON.stringify(delimiter)}`]),
    ...quoting,
  ];
  const fitting = `${builtIn}(${options.length === 0 ? '' : `{ ${options.join(', ')} }`})`;
  const refuse = (problem: string): never => {
    const message = `Job "${name}" ${problem}, but job "${previous}" writes ${fitting}`;
    throw definitionError(message, `${asPairsHint} Or read the text with \`input: ${fitting}\`.`);
  };
  if (input === null) refuse('has no input format');
  else if (input.name === 'keyValue') refuse('reads keyValue()');
  else if (input.name !== builtIn || input.csv === undefined) return;
  else if (input.csv.hasHeader !== hasHeader) refuse(`expects ${hasHeader ? 'no' : 'a'} header`);
  else if (input.csv.delimiter !== delimiter)
    refuse(`expects the delimiter ${JSON.stringify(input.csv.delimiter)}`);
  else if (quoting.length > 0 && describeQuoting(input.csv).join() !== quoting.join())
    refuse('expects another `quote` or `escape`');
}

/** Returns the options `quote` and `escape` of csv() as code, unless they have their defaults. */
function describeQuoting({ quote, escape }: Record<'quote' | 'escape', string | false>): string[] {
  return [
    ...(quote === '"' ? [] : [`quote: ${JSON.stringify(quote)}`]),
    ...(escape === quote ? [] : [`escape: ${JSON.stringify(escape)}`]),
  ];
}

/** Writes each pair as a row. A pair without a value is an array of one element. */
const PAIRS: OutputFormat = {
  openOutput() {
    const codec = new RowCodec();
    return {
      header: '',
      format: (key, value) => `${codec.toText(value === undefined ? [key] : [key, value])}\n`,
    };
  },
};

/**
 * Connects two jobs through encoded `[key, value]` rows, and returns the adapted writer and reader.
 */
function asPairs(writer: AnyJob, reader: AnyJob): AnyJob[] {
  // Each record is a pair that `PAIRS` has written.
  const identity: AnyJob['map'] = (pair, emit) => emit((pair as Result)[0], (pair as Result)[1]);
  const map = reader.missingMap ? identity : reader.map;
  return [
    asJob({ ...writer, output: PAIRS, showLine: (line) => showEncodedRow(line, new RowCodec()) }),
    asJob({ ...reader, readsRows: true, missingMap: undefined, map }),
  ];
}

type Unescape = (record: unknown) => unknown;

/** Restores a record of each input format that reads the lines of a part as they are. */
const UNESCAPE: ReadonlyMap<string, Unescape> = new Map<string, Unescape>([
  ['lines', (line) => (typeof line === 'string' ? unescapeText(line) : line)],
  ['keyValue', (pair) => (Array.isArray(pair) ? pair.map(unescapeText) : pair)],
  [
    'bytes',
    (line) =>
      line instanceof Uint8Array && line.includes(0x5c)
        ? unescapeBytes(line, 0, line.length)
        : line,
  ],
]);

/** Makes the writer escape its output reversibly, if the reader can undo that. */
function asText(writer: AnyJob, reader: AnyJob): AnyJob[] {
  const unescape = UNESCAPE.get(reader.input?.name ?? '');
  const { output } = writer;
  const isEscaped = output === null || (!isOutputFormat(output) && codecName(output) === 'text');
  if (unescape === undefined || !isEscaped) return [writer, reader];
  const { map } = reader;
  return [
    asJob({ ...writer, escapesBackslash: true }),
    asJob({ ...reader, map: (record, emit, context) => map(unescape(record), emit, context) }),
  ];
}
