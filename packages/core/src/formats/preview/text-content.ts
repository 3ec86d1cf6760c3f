// Chooses the format of a text input, tests the guessed call with the real reader, and says how far
// the test went.
import { formatCount, isLispingError, plural, shorten, type FormatContext } from '@lisping/core';
import { lines } from '../lines/lines.ts';
import { withNote, type Checked, type Content } from './content.ts';
import { guessCsvCall } from './csv-call.ts';
import { guessLayout } from './csv-layout.ts';
import { parseExcerpt, visitExcerpt, type Rejected } from './excerpt.ts';
import { guessJsonCall } from './json-call.ts';
import { looksLikeJson } from './json-records.ts';
import { looksLikeProse } from './prose.ts';
import { limitLines, noteEncoding, type Candidate, type Sample } from './sample.ts';

/**
 * The values to suggest for `maxRejected`. If even more records are rejected, the format is taken
 * for wrong.
 */
const LIMITS = [0.01, 0.05, 0.1, 0.25, 0.5];
const EXAMPLE_LENGTH = 60;
const DIRTY_CSV_HINT =
  'If it is CSV, `skipLines` skips a title, `comment` skips comments, and tryRead() sets bad rows aside.';
const PROSE =
  'It looks like prose or a log. If it is a table, use csv(), with `header: true` if the first line names the columns.';

type Warn = FormatContext['warn'];
type Verdict = { readonly content: Content } | { readonly problem: string };

/**
 * Returns a call for JSON or CSV, or else for lines. It has more than `count` rows, if the first
 * excerpt does.
 */
export function guessTextContent(sample: Sample, count: number, warn: Warn): Content {
  const verdict = tryFormats(sample, count, warn);
  const content = 'content' in verdict ? verdict.content : showLines(sample, verdict.problem, warn);
  return { ...content, notes: [...content.notes, ...noteEncoding(sample)] };
}

function tryFormats(sample: Sample, count: number, warn: Warn): Verdict {
  if (sample.firstLines.every((line) => line.trim() === '')) return { problem: 'It has no rows.' };
  if (looksLikeJson(sample.firstLines))
    return tryCall(() => guessJsonCall(sample), sample, count + 1, warn);
  const { layout, sample: limited } = guessLayout(limitLines(sample));
  if (looksLikeProse(sample.firstLines, layout)) return { problem: PROSE };
  const verdict = tryCall(() => guessCsvCall(layout, limited, count + 1), limited, count + 1, warn);
  return 'content' in verdict ? verdict : { problem: `${verdict.problem} ${DIRTY_CSV_HINT}` };
}

function tryCall(guess: () => Candidate, sample: Sample, rowCount: number, warn: Warn): Verdict {
  // Hold the warnings back, since they do not apply if the file turns out to have another format.
  const warnings: Parameters<Warn>[] = [];
  try {
    const verdict = checkCall(guess(), sample, rowCount, (...warning) => warnings.push(warning));
    if ('content' in verdict) for (const warning of warnings) warn(...warning);
    return verdict;
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_RECORD') throw error;
    return { problem: `${error.message}.` };
  }
}

function checkCall(
  { createReader, show, advice = [], ...guessed }: Candidate,
  sample: Sample,
  rowCount: number,
  warn: Warn,
): Verdict {
  const { excerpts, isComplete, fileCount } = sample;
  const shown: unknown[] = [];
  let accepted = 0;
  const rejected = excerpts.flatMap((excerpt, at) =>
    visitExcerpt(
      createReader(excerpt),
      excerpt,
      (record) => {
        accepted++;
        if (at === 0 && shown.length < rowCount) shown.push(record);
      },
      warn,
    ),
  );
  const records = accepted + rejected.length;
  const bytes = excerpts.reduce((sum, excerpt) => sum + excerpt.bytes.length, 0);
  const checked = { records, bytes, files: excerpts.length, isComplete };
  const notes = [describeChecked(checked, fileCount), ...guessed.notes, ...advice];
  if ('unknown' in guessed.options)
    notes.push(
      "The rest may have other types or more fields. `unknown: 'fail'` stops a run at a field that the schema lacks. Remove it to read only some columns.",
    );
  const content = { ...guessed, rows: show(shown), checked, notes };
  const [first] = rejected;
  if (first === undefined) return { content };

  const misfits = `${formatCount(rejected.length)} of ${plural(records, 'record')}, such as ${describeRejected(first)}`;
  // The hints for CSV name options, which the guess has already tried.
  const hints = guessed.format === 'csv' || first.hint === undefined ? [] : [first.hint];
  const maxRejected = LIMITS.find((limit) => rejected.length / records < limit);
  if (maxRejected === undefined)
    return { problem: [`${guessed.format}() rejects ${misfits}.`, ...hints, ...advice].join(' ') };
  const effect = 'Its `rows` lack such records, and its `rejected` has them.';
  const note = [`tryRead() rejects ${misfits}.`, effect, ...hints].join(' ');
  return { content: withNote({ ...content, maxRejected }, note) };
}

function describeChecked(
  { records, bytes, files, isComplete }: Checked,
  fileCount: number,
): string {
  const start = 'The call is a guess, checked on';
  if (isComplete) return `${start} the whole input: ${plural(records, 'record')}.`;
  const place = fileCount === 1 ? 'the file' : `${files} of ${plural(fileCount, 'file')}`;
  return `${start} ${plural(records, 'record')}: ${plural(bytes, 'byte')} from the start of ${place}.`;
}

function describeRejected({ text, reason }: Rejected): string {
  return `${JSON.stringify(shorten(text, EXAMPLE_LENGTH))}: ${reason}`;
}

function showLines({ excerpts, textOptions }: Sample, problem: string, warn: Warn): Content {
  const { records } = parseExcerpt(lines(textOptions), excerpts[0], warn);
  return {
    format: 'lines',
    options: { ...textOptions },
    columns: new Map(),
    rows: records.map((line) => ({ line })),
    notes: [`The file is shown as lines, not as CSV or JSON. ${problem}`],
  };
}
