// Pipelines: jobs that run in sequence, each reading the output of the previous one.
import { unescapeBytes, unescapeText } from '../codec/escape.ts';
import { codecName } from '../codec/wire.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { rejectSurplusArguments } from '../errors/surplus-arguments.ts';
import { asJob, isJob, type AnyJob } from './any-job.ts';
import { isOutputFormat } from './output-format.ts';

const PIPELINE: unique symbol = Symbol.for('lisping.pipeline') as never; // cast to unique

/** A sequence of jobs created by `pipeline()`. */
export interface Pipeline {
  readonly [PIPELINE]: true;
  readonly jobs: readonly AnyJob[];
}

/**
 * Chains jobs so that each reads the output parts of the previous one. Only the last job's output
 * is kept. Later jobs usually parse their input with `keyValue()`. With that format, `lines()` or
 * `bytes()`, tabs, line breaks and backslashes in a key or value arrive unchanged.
 *
 * @throws `LISPING_E_JOB_SHAPE` if the list is empty or contains a non-job, or if any job but the
 * first has a `source` or an `encoding` other than UTF-8.
 * @example
 * export default pipeline([countWords, sortByCount]);
 */
export function pipeline(jobs: readonly AnyJob[], ...none: []): Pipeline {
  const usage = 'Pass the jobs in one array, as in `pipeline([first, second])`.';
  rejectSurplusArguments('pipeline', none, usage);
  if (!Array.isArray(jobs) || jobs.length === 0 || !jobs.every(isJob)) {
    throw new LispingError(
      'LISPING_E_JOB_SHAPE',
      'pipeline() expects an array of one or more jobs',
      { hint: 'Create each job with job(), then export `pipeline([first, second])`.' },
    );
  }
  const later = jobs.slice(1).find((job) => job.source !== null);
  if (later !== undefined) {
    throw new LispingError(
      'LISPING_E_JOB_SHAPE',
      `Job "${later.name}" has a source but is not the first job of its pipeline`,
      { hint: 'Remove its `source`. Later jobs read the output of the previous job.' },
    );
  }
  for (const { name, input } of jobs.slice(1)) {
    if (input?.encoding === undefined) continue;
    throw new LispingError(
      'LISPING_E_JOB_SHAPE',
      `Job "${name}" reads ${input.encoding} but is not the first job of its pipeline`,
      { hint: 'Remove its `encoding`. The output of the previous job is UTF-8.' },
    );
  }
  return Object.freeze({ [PIPELINE]: true, jobs: connect(jobs) } as const);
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

/** Makes each job escape its output reversibly, if the next job can undo that. */
function connect(jobs: readonly AnyJob[]): AnyJob[] {
  const passes = [...jobs];
  for (let pass = 1; pass < passes.length; pass++) {
    const [writer, reader] = [passes[pass - 1]!, passes[pass]!];
    const unescape = UNESCAPE.get(reader.input?.name ?? 'lines');
    const { output } = writer;
    const isEscaped = output === null || (!isOutputFormat(output) && codecName(output) === 'text');
    if (unescape === undefined || !isEscaped) continue;
    const { map } = reader;
    passes[pass - 1] = asJob({ ...writer, escapesBackslash: true });
    passes[pass] = asJob({
      ...reader,
      map: (record, emit, context) => map(unescape(record), emit, context),
    });
  }
  return passes;
}

/** Returns whether `value` was created by `pipeline()`, even by another copy of Lisping. */
export function isPipeline(value: unknown): value is Pipeline {
  return typeof value === 'object' && value !== null && PIPELINE in value;
}
