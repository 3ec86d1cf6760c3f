// Formats the output of `lisping check`: one line per property, the skew report, then each
// warning and failure with its counterexample.
import type { CheckResult, PropertyResult } from '@lisping/check';
import { describePass, formatCount, plural } from '@lisping/core';
import { formatFailure, otherWarnings, propertyFailure, sections } from '../diagnostics/failure.ts';
import { successBadge, warningLines } from '../diagnostics/warnings.ts';
import { escapeLine } from '../terminal/escape.ts';
import { header, mark, row, statusCounts, unwrappedRow, wrap } from '../terminal/layout.ts';
import { formatBytes, formatDuration } from '../terminal/numbers.ts';
import type { Output } from '../terminal/output.ts';
import { skewLines } from './skew.ts';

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
  const { properties, warnings, sample, skew, hasRows = false } = result;
  const shown = distinctFindings(result);
  const linesOf = (some: readonly PropertyResult[]): string[] =>
    some.map((property) => propertyLine(property, shown.includes(property), output));
  const passes = result.passes.map((pass) => {
    const title = `  ${output.style('bold', passTitle(pass))}`;
    const skewed = skew
      .filter((entry) => entry.pass === pass.index)
      .flatMap((entry) => skewLines(entry, sample.isWhole, hasRows, output));
    if (hasRows) return [title + rowCounts(pass, output), ...skewed].join('\n');
    const lines = linesOf(properties.filter((property) => property.pass === pass.index));
    return sections([hasSeveralPasses(result) ? [title, ...lines] : lines, skewed]);
  });
  const size = sample.isWhole ? ['the whole input'] : [];
  // Parsed records can be larger than their files.
  if (!sample.isWhole && sample.bytes < sample.inputBytes)
    size.push(`${formatBytes(sample.bytes)} of ${formatBytes(sample.inputBytes)}`);
  if (sample.rounds !== undefined) size.push(`the first ${sample.rounds} rounds of a loop`);
  const totals = [
    row('Sample', [plural(sample.records, 'record'), ...size], output),
    row(
      'Properties',
      statusCounts(
        properties.map(({ status }) => status),
        output,
      ),
      output,
    ),
    ...untestedRows(result, output),
    row('Duration', formatDuration(wallMilliseconds), output),
  ];
  // The failures come last, where the reader looks first.
  const findings = ['warning', 'failed'].flatMap((status) =>
    shown.filter((property) => property.status === status),
  );
  return `${sections([
    ...(hasRows ? [passes, linesOf(worstByName(properties))] : passes.map((text) => [text])),
    totals,
    warningLines(otherWarnings(warnings), output),
    ...findings.map((property) => [formatFinding(property, result, output)]),
    [
      ...verdictRows(result, rerunCommand, output),
      ...testRows(result, rerunCommand, asTest, output),
    ],
  ])}\n`;
}

/** A dataset has many passes, so each property gets one line, with its worst result. */
function worstByName(properties: readonly PropertyResult[]): PropertyResult[] {
  const rank = ({ status }: PropertyResult): number =>
    ['failed', 'warning', 'passed', 'skipped'].indexOf(status);
  const ranked = properties.toSorted((a, b) => rank(a) - rank(b));
  return [...new Set(properties.map(({ name }) => name))].map((name) =>
    ranked.find((property) => property.name === name)!,
  );
}

function rowCounts({ where, recordsIn, recordsOut }: CheckedPass, { style }: Output): string {
  const place = where === undefined ? '' : `${escapeLine(where.file)}:${where.line}  `;
  return style('dim', `  ${place}${plural(recordsIn, 'row')} in, ${formatCount(recordsOut)} out`);
}

/** Names the passes of a dataset in which some functions may not have run. */
function untestedRows({ hasRows, passes, verdict }: CheckResult, output: Output): string[] {
  if (!hasRows || verdict !== 'passed') return [];
  const problem = 'gave no rows, so its last operators may not have run';
  return passes
    .filter(({ recordsIn, recordsOut }) => recordsIn > 0 && recordsOut === 0)
    .map((pass) =>
      row('Note', `Pass ${pass.index + 1} (${escapeLine(pass.name)}) ${problem}`, output),
    );
}

/** Returns the warning at which an inconclusive check has stopped. */
function stoppedAt({ verdict, properties }: CheckResult): PropertyResult | undefined {
  return verdict === 'inconclusive' ? properties.at(-1) : undefined;
}

function verdictRows(
  { verdict, warnings, sample }: CheckResult,
  rerunCommand: string,
  output: Output,
): string[] {
  const rerun = unwrappedRow('Rerun', rerunCommand, output);
  if (verdict !== 'passed') return [rerun];
  const badge = successBadge('PASSED', warnings, output);
  if (sample.isWhole) return [`${badge} Rerun with: ${rerunCommand}`];
  return [`${badge} On a sample only. To test every record, add --sample all.`, rerun];
}

function testRows(
  { properties }: CheckResult,
  rerunCommand: string,
  asTest: string | undefined,
  output: Output,
): string[] {
  if (asTest !== undefined) return [unwrappedRow('Wrote', asTest, output)];
  const failed = properties.find(({ status }) => status === 'failed');
  if (failed === undefined) return [];
  return [unwrappedRow('Save test', `${rerunCommand} --as-test ${failed.name}.test.ts`, output)];
}

/** States each failure, without the rest of the summary. */
export function formatCheckFailures(result: CheckResult, output: Output): string {
  const failures = distinctFindings(result).filter(
    (property) => property.status === 'failed' || property === stoppedAt(result),
  );
  return sections(failures.map((property) => [formatFinding(property, result, output)]));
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

/** One bug often violates several properties that have the same fix. Only the first is shown. */
function distinctFindings(result: CheckResult): PropertyResult[] {
  const { hasRows, properties } = result;
  const findings = properties.filter(({ status }) => status === 'failed' || status === 'warning');
  const causeOf = ({ pass, where, status, hint, message }: PropertyResult): string =>
    `${hasRows && where ? JSON.stringify(where) : pass} ${status} ${hint ?? message}`;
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

function passTitle(pass: CheckedPass): string {
  return escapeLine(`Pass ${describePass(pass)}`);
}
