// Lays out a failure or a warning for the HTML report, from the data that the terminal prints.
import { formatCount, quoteRecord, type InputBytes, type Warning } from '@lisping/core';
import type { LabeledText, ReportedProblem } from '@lisping/sim/report';
import {
  describeAmount,
  describePair,
  fit,
  shownRecords,
  tabulateOutputs,
  type FailingInput,
} from '../render/diagnostics/counterexample.ts';
import { evidenceOf, type Failure } from '../render/diagnostics/failure.ts';
import { escapeControls, escapeLine, escapeRecord } from '../render/terminal/escape.ts';

/** The characters that fit in a row of the page, for a record and for one of two outputs. */
const RECORD_WIDTH = 70;
const OUTPUT_WIDTH = 44;
/** A record is shown whole, unless it would fill a screen. Its cell scrolls after a few rows. */
const RECORD_ROWS = 60;
const LF = 0x0a;

/** `inputs` are the files in which to look up the line numbers of records. */
export function reportedProblem(failure: Failure, inputs: readonly InputBytes[]): ReportedProblem {
  const { code, message, hint = '', outputs = [] } = failure;
  const { location, record, input } = evidenceOf(failure);
  const facts: LabeledText[] = location === undefined ? [] : [['At', location]];
  if (record?.[0] === 'Record' && failure.record !== undefined) {
    const { input: file, offset, text } = failure.record;
    const position = positionOf({ file, offset, text }, true, inputs);
    facts.push(['Record', `${escapeLine(position)}: ${quoteRecord(text)}`]);
  } else if (record !== undefined) facts.push(record);
  return {
    code,
    message: escapeControls(message),
    facts,
    input: input === undefined ? undefined : reportedInput(input, inputs),
    outputs: outputs.length === 0 ? undefined : reportedOutputs(outputs),
    hint,
  };
}

export function reportedWarning({ code, message, hint, count }: Warning): ReportedProblem {
  return { code, message: escapeControls(message), facts: [['Count', formatCount(count)]], hint };
}

function reportedInput(
  input: FailingInput,
  inputs: readonly InputBytes[],
): ReportedProblem['input'] {
  const shown = shownRecords(input);
  const texts = shown.map(({ text }) => text);
  const records = shown.map((record) => ({
    position: escapeLine(positionOf(record, input.showsOffset ?? false, inputs)),
    text: describeRecord(record.text, texts),
  }));
  return { amount: describeAmount(input), records, omitted: input.count - records.length };
}

/** Shortens a long record. If it would then look like another, it shows where the two differ. */
function describeRecord(text: string, others: readonly string[]): string {
  const start = (each: string): string =>
    fit(escapeRecord(each), RECORD_WIDTH, RECORD_ROWS).join('');
  const lookalike = others.find((other) => other !== text && start(other) === start(text));
  if (lookalike === undefined) return start(text);
  const [described = ''] = describePair([text, lookalike], RECORD_WIDTH);
  return fit(described, RECORD_WIDTH).join('');
}

function reportedOutputs(outputs: NonNullable<Failure['outputs']>): ReportedProblem['outputs'] {
  const { rows, omitted } = tabulateOutputs(outputs, OUTPUT_WIDTH);
  return {
    labels: outputs.map(({ label }) => label),
    rows: rows.map(({ cells, differs }) => ({
      cells: cells.map(({ text }) => fit(text, OUTPUT_WIDTH).join('')),
      differs,
    })),
    omitted,
  };
}

/** Returns `file:line`. A record without an offset is placed at the first line with its text. */
function positionOf(
  { file, offset, text }: FailingInput['records'][number],
  showsOffset: boolean,
  inputs: readonly InputBytes[],
): string {
  const bytes = inputs.find(({ path }) => path === file)?.bytes;
  // A compressed or binary file has no lines.
  if (bytes === undefined || bytes.includes(0)) {
    return showsOffset ? `${file} at byte ${offset}` : file;
  }
  const line =
    offset === undefined
      ? new TextDecoder().decode(bytes).split('\n').indexOf(text) + 1
      : bytes.subarray(0, offset).filter((byte) => byte === LF).length + 1;
  return line === 0 ? file : `${file}:${line}`;
}
