// Formats the output of `lisping check`: one line per property, the skew report, then each
// warning and failure with its counterexample.
import type { CheckResult, ComparedRows, PropertyResult } from '@lisping/sim/check';
import { describePass, formatCount, plural } from '@lisping/core';
import { formatFailure, otherWarnings, propertyFailure, sections } from '../diagnostics/failure.ts';
import { successBadge, warningLines } from '../diagnostics/warnings.ts';
import { escapeCommand, escapeLine } from '../terminal/escape.ts';
import {
  commandRow,
  header,
  mark,
  row,
  statusCounts,
  unwrappedRow,
  wrap,
} from '../terminal/layout.ts';
import { formatBytes, formatDuration } from '../terminal/numbers.ts';
import type { Output } from '../terminal/output.ts';
import { functionLines } from './functions.ts';
import { skewLines } from './skew.ts';
import { stringWidth } from '../terminal/width.ts';

/**
 * What `--sample all` costs for a hand-written job, each of whose properties takes several runs.
 */
export const JOB_COST = 'about 8 minutes for a million records';

type CheckedPass = CheckResult['passes'][number];

/** The header is printed first, so the seed is known even if the run crashes. */
export function formatCheckHeader(job: string, seed: string, output: Output): string {
  const { style } = output;
  const items = [style('bold', escapeLine(job)), `seed ${style('cyan', escapeLine(seed))}`];
  return header('lisping check', items, output);
}

export function formatCheckSummary(
  result: CheckResult,
  {
    wallMilliseconds,
    rerunCommand,
    asTest,
  }: {
    readonly wallMilliseconds: number;
    readonly rerunCommand: string;
    readonly asTest?: string | undefined;
  },
  output: Output,
): string {
  const { properties, warnings } = result;
  const shown = distinctFindings(result);
  const statuses = properties.map(({ status }) => status);
  const totals = [
    ...sampleRows(result, output),
    ...comparedRows(result, output),
    row('Properties', statusCounts(statuses, output), output),
    row('Duration', formatDuration(wallMilliseconds), output),
  ];
  // The failures come last, where the reader looks first.
  const findings = ['warning', 'failed'].flatMap((status) =>
    shown.filter((property) => property.status === status),
  );
  return `${sections([
    ...(result.kind === 'dataset' ? datasetSections : jobSections)(result, shown, output),
    totals,
    warningLines(otherWarnings(warnings), output),
    ...findings.map((property) => [formatFinding(property, result, output)]),
    untestedLines(result, output),
    [
      ...verdictRows(result, rerunCommand, output),
      ...testRows(result, rerunCommand, asTest, output),
    ],
  ])}\n`;
}

type Sections = (readonly string[])[];

/** Lists the passes, the functions and the properties of the whole program. */
function datasetSections(
  result: CheckResult,
  shown: readonly PropertyResult[],
  output: Output,
): Sections {
  const passes = result.passes.flatMap((pass) => [
    titleLine(pass, output) + rowCounts(pass, output),
    ...skewOf(pass, result, output),
  ]);
  // After a failure, the counts would only say how far the run had come.
  const functions = stoppedAt(result) || result.verdict === 'failed' ? [] : result.functions;
  return [
    passes,
    functionLines(functions, output),
    propertyLines(result.properties, shown, output),
  ];
}

/** Lists the properties of each job. */
function jobSections(
  result: CheckResult,
  shown: readonly PropertyResult[],
  output: Output,
): Sections {
  const { properties, passes } = result;
  const linesOf = (isListed: (property: PropertyResult) => boolean): string[] =>
    propertyLines(properties.filter(isListed), shown, output);
  if (!hasSeveralPasses(result))
    return [linesOf(() => true), passes.flatMap((pass) => skewOf(pass, result, output))];
  return [
    linesOf(({ name }) => name === 'types'),
    ...passes.flatMap((pass) => [
      [
        titleLine(pass, output),
        ...linesOf((each) => each.pass === pass.index && each.name !== 'types'),
      ],
      skewOf(pass, result, output),
    ]),
  ];
}

function propertyLines(
  properties: readonly PropertyResult[],
  shown: readonly PropertyResult[],
  output: Output,
): string[] {
  return properties.map((property) => propertyLine(property, shown.includes(property), output));
}

function skewOf(
  { index }: CheckedPass,
  { skew, sample, kind }: CheckResult,
  output: Output,
): string[] {
  return skew
    .filter(({ pass }) => pass === index)
    .flatMap((entry) => skewLines(entry, sample.isWhole, kind === 'dataset', output));
}

/** Says how much of the input was tested. */
function sampleRows(result: CheckResult, output: Output): string[] {
  const { sample, kind, passes, verdict } = result;
  if (passes.length === 0 || (kind === 'dataset' && verdict === 'failed' && !sample.isWhole))
    return [];
  const { records, isWhole, rounds } = sample;
  const size = isWhole ? ['the whole input'] : describePart(result);
  return [row('Sample', [plural(records, 'record'), ...size, ...describeLoop(rounds)], output)];
}

/** Says on how many rows two whole runs have agreed, or why that comparison does not apply. */
function comparedRows(result: CheckResult, output: Output): string[] {
  const { kind, verdict, functions, sample } = result;
  if (sample.compared === undefined) {
    const isNeedless = kind === 'dataset' && verdict === 'passed' && functions.length === 0;
    return isNeedless ? [row('Compared', 'not needed: the program has no functions', output)] : [];
  }
  const { records, isWhole, rounds, obstacle } = sample.compared;
  const part = isWhole ? 'the whole input' : 'from the start of the input';
  const extent = [`two runs on ${plural(records, 'record')}`, part, ...describeLoop(rounds)];
  // For a dataset, the property `state` names the obstacle.
  const notes = kind === 'job' && obstacle !== undefined ? [escapeLine(obstacle)] : [];
  return [
    row('Compared', records === 0 ? 'no records' : extent, output),
    ...notes.map((note) => row('Note', note, output)),
  ];
}

function describeLoop(rounds: number | undefined): string[] {
  return rounds === undefined ? [] : [`the first ${plural(rounds, 'round')} of a loop`];
}

/** Describes a sample that is not the whole input. */
function describePart({ kind, sample, functions }: CheckResult): string[] {
  if (kind === 'dataset')
    return [...describeInput(sample), ...describeLeastCovered(sample, functions)];
  const { share, inputBytes } = sample;
  // A job with a `source` has no files, and a pipeline may have sampled only a later pass.
  if (inputBytes === 0 || share === 1) return [];
  return [`${share === null ? 'a part' : formatShare(share)} of ${formatBytes(inputBytes)}`];
}

function describeInput({ bytes, inputBytes, inputs = {} }: CheckResult['sample']): string[] {
  if (bytes >= inputBytes) return [];
  // With several inputs, give the share of each. A small one that was read whole could hide how
  // little of another was.
  const ofEach = Object.entries(inputs).map(
    ([name, own]) => `${formatShare(own)} of ${escapeLine(name)}`,
  );
  return ofEach.length > 1
    ? ofEach
    : [`${formatShare(bytes / inputBytes)} of ${formatBytes(inputBytes)}`];
}

/**
 * Names the function with the smallest share of its rows, if that is below the share of the input.
 */
function describeLeastCovered(
  { bytes, inputBytes }: CheckResult['sample'],
  functions: CheckResult['functions'],
): string[] {
  const [least] = functions.toSorted((a, b) => a.share - b.share);
  const ofInput = formatShare(inputBytes === 0 ? 1 : bytes / inputBytes);
  if (
    least === undefined ||
    least.share * inputBytes > bytes ||
    formatShare(least.share) === ofInput
  )
    return [];
  const place = least.where ? ` at ${escapeLine(least.where.file)}:${least.where.line}` : '';
  return [`${formatShare(least.share)} of the rows of ${least.name}()${place}`];
}

/** Rounds down, so that a part is never shown as the whole. */
function formatShare(share: number): string {
  if (share < 0.001) return 'less than 0.1%';
  return `${share < 0.1 ? Math.floor(1000 * share) / 10 : Math.floor(100 * share)}%`;
}

function rowCounts(pass: CheckedPass, { style }: Output): string {
  const { where, recordsIn, recordsOut, broadcastRows, isCutShort } = pass;
  const place = where === undefined ? '' : `${escapeLine(where.file)}:${where.line}  `;
  const isJoinedLater = broadcastRows !== undefined && recordsIn === 0;
  const facts = [
    broadcastRows !== undefined && `${plural(broadcastRows, 'row')} broadcast`,
    isJoinedLater
      ? 'joined in a later pass'
      : `${plural(recordsIn, 'row')} in, ${formatCount(recordsOut)} out`,
    isCutShort && 'stopped early to save time',
  ];
  return style('dim', `  ${place}${facts.filter(Boolean).join(', ')}`);
}

/** The properties to which an error of the job is attributed. */
const ENDS_CHECK: ReadonlySet<string> = new Set(['runs', 'partition', 'combiner-types']);

/**
 * Returns the warning that has made a check inconclusive, if an error of the job or of the compiler
 * was the cause.
 */
function stoppedAt({ verdict, properties, error }: CheckResult): PropertyResult | undefined {
  if (verdict !== 'inconclusive') return undefined;
  const ofCompiler = properties.find(
    ({ name, message }) => name === 'types' && message === error?.message,
  );
  const last = properties.at(-1);
  return ofCompiler ?? (last?.status === 'warning' && ENDS_CHECK.has(last.name) ? last : undefined);
}

/** Explains a check that is inconclusive because it has left something untested. */
function untestedLines(result: CheckResult, output: Output): string[] {
  const { verdict, error } = result;
  if (verdict !== 'inconclusive' || error === undefined || stoppedAt(result)) return [];
  return [formatFailure({ ...error, verdict: 'INCONCLUSIVE' }, output)];
}

function verdictRows(result: CheckResult, rerunCommand: string, output: Output): string[] {
  const { verdict, warnings } = result;
  const rerun = commandRow('Rerun', rerunCommand, output);
  if (verdict !== 'passed') return [rerun];
  const badge = successBadge('PASSED', warnings, output);
  const caveat = caveatOf(result);
  if (caveat === null) return [`${badge} Rerun with: ${escapeCommand(rerunCommand)}`];
  return [`${badge} ${wrap(caveat, stringWidth(badge) + 1, output.width)}`, rerun];
}

/** Says what a check that has passed has left out, and how to test that too. */
function caveatOf({ sample, kind }: CheckResult): string | null {
  if (kind === 'job') return sample.isWhole ? null : caveatOfSampledJob(sample.compared);
  if (!sample.isWhole)
    return 'On a sample only. To read every record, raise --time-limit or add --sample all.';
  const { compared } = sample;
  if (compared === undefined || compared.isWhole) return null;
  const partial = 'Two runs were not compared on the whole input';
  return compared.obstacle === undefined
    ? `${partial}. For that, raise --time-limit or add --sample all.`
    : `${partial}, for the reason given under "state".`;
}

function caveatOfSampledJob(compared: ComparedRows | undefined): string {
  const toTestAll = `To test every record, add --sample all, which takes ${JOB_COST}.`;
  if (compared?.isWhole)
    return `Two runs agree on the whole input, but the properties were tested on a sample only. ${toTestAll}`;
  if (compared === undefined) return `On a sample only. ${toTestAll}`;
  const partial = 'On a sample only. Two runs were not compared on the whole input';
  return compared.obstacle === undefined
    ? `${partial}. For that, raise --time-limit. ${toTestAll}`
    : `${partial}, for the reason in the note. ${toTestAll}`;
}

function testRows(
  { properties }: CheckResult,
  rerunCommand: string,
  asTest: string | undefined,
  output: Output,
): string[] {
  if (asTest !== undefined) return [unwrappedRow('Wrote', escapeLine(asTest), output)];
  const failed = properties.find(({ status }) => status === 'failed');
  if (failed === undefined || failed.name === 'types') return [];
  return [commandRow('Save test', `${rerunCommand} --as-test ${failed.name}.test.ts`, output)];
}

/** States each failure, without the rest of the summary. */
export function formatCheckFailures(result: CheckResult, output: Output): string {
  const failures = distinctFindings(result).filter(
    (property) => property.status === 'failed' || property === stoppedAt(result),
  );
  return sections([
    ...failures.map((property) => [formatFinding(property, result, output)]),
    untestedLines(result, output),
  ]);
}

/** Formats a property that failed or gave a warning, with its counterexample. */
function formatFinding(property: PropertyResult, result: CheckResult, output: Output): string {
  const failure = propertyFailure(property, hasSeveralPasses(result));
  if (property === stoppedAt(result))
    return formatFailure({ ...failure, ...result.error, verdict: 'INCONCLUSIVE' }, output);
  const isFirst = property === result.properties.find((other) => other.status === 'failed');
  const { record, hint = failure.hint } = (isFirst ? result.error : undefined) ?? {};
  return formatFailure({ ...failure, record, hint }, output);
}

/**
 * Returns the failures and warnings to show. One bug often causes several with the same fix, so
 * only the first is kept.
 */
function distinctFindings(result: CheckResult): PropertyResult[] {
  const { properties } = result;
  const findings = properties.filter(({ status }) => status === 'failed' || status === 'warning');
  const causeOf = ({ pass, status, hint, message }: PropertyResult): string =>
    `${pass} ${status} ${hint ?? message}`;
  return findings.filter(
    (finding) =>
      finding === stoppedAt(result) ||
      findings.find((other) => causeOf(other) === causeOf(finding)) === finding,
  );
}

const NAME_WIDTH = 'unusual-records'.length;

function propertyLine(
  { name, status, message }: PropertyResult,
  isShownBelow: boolean,
  output: Output,
): string {
  const text = isShownBelow
    ? `${status === 'failed' ? 'Failed' : 'Warning'}, see below`
    : wrap(message, NAME_WIDTH + 6, output.width);
  const line = `${name.padEnd(NAME_WIDTH)}  ${text}`;
  const color = ({ failed: 'red', warning: 'yellow', skipped: 'dim', passed: null } as const)[
    status
  ];
  return `  ${mark(status, output)} ${color === null ? line : output.style(color, line)}`;
}

function hasSeveralPasses({ properties }: CheckResult): boolean {
  return properties.some(({ pass }) => pass > 0);
}

function titleLine(pass: CheckedPass, { style }: Output): string {
  return `  ${style('bold', escapeLine(`Pass ${describePass(pass)}`))}`;
}
