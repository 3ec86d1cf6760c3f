// Formats the output of `lisping check`: one line per property, the skew report, then each
// warning and failure with its counterexample.
import type { CheckResult, PropertyResult } from '@lisping/check';
import { plural } from '@lisping/core';
import { formatFailure, otherWarnings, propertyFailure, sections } from '../diagnostics/failure.ts';
import { successBadge, warningLines } from '../diagnostics/warnings.ts';
import { escapeLine } from '../terminal/escape.ts';
import { header, mark, row, statusCounts, unwrappedRow, wrap } from '../terminal/layout.ts';
import { formatBytes, formatDuration } from '../terminal/numbers.ts';
import type { Output } from '../terminal/output.ts';
import { skewLines } from './skew.ts';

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
  const { properties, warnings, sample, skew } = result;
  const shown = distinctFindings(result);
  const passes = [...new Set(properties.map(({ pass }) => pass))].map((pass) => {
    const lines = properties
      .filter((property) => property.pass === pass)
      .map((property) => propertyLine(property, shown.includes(property), output));
    const title = hasSeveralPasses(result)
      ? [`  ${output.style('bold', passTitle(result, pass))}`]
      : [];
    const measured = skew.filter((entry) => entry.pass === pass);
    return sections([
      [...title, ...lines],
      ...measured.map((entry) => skewLines(entry, sample.isWhole, output)),
    ]);
  });
  const size = sample.isWhole
    ? 'the whole input'
    : `${formatBytes(sample.bytes)} of ${formatBytes(sample.inputBytes)}`;
  const totals = [
    row('Sample', [plural(sample.records, 'record'), size], output),
    row(
      'Properties',
      statusCounts(
        properties.map(({ status }) => status),
        output,
      ),
      output,
    ),
    row('Duration', formatDuration(wallMilliseconds), output),
  ];
  // The failures come last, where the reader looks first.
  const findings = ['warning', 'failed'].flatMap((status) =>
    shown.filter((property) => property.status === status),
  );
  return `${sections([
    ...passes.map((text) => [text]),
    totals,
    warningLines(otherWarnings(warnings), output),
    ...findings.map((property) => [formatFinding(property, result, output)]),
    [
      ...verdictRows(result, rerunCommand, output),
      ...testRows(result, rerunCommand, asTest, output),
    ],
  ])}\n`;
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
  const failures = distinctFindings(result).filter(({ status }) => status === 'failed');
  return sections(failures.map((property) => [formatFinding(property, result, output)]));
}

/** Formats a property that failed or gave a warning, with its counterexample. */
function formatFinding(property: PropertyResult, result: CheckResult, output: Output): string {
  const failure = propertyFailure(property, hasSeveralPasses(result));
  const isFirst = property === result.properties.find((other) => other.status === 'failed');
  const { record, hint = failure.hint } = (isFirst ? result.error : undefined) ?? {};
  return formatFailure({ ...failure, record, hint }, output);
}

/** One bug often violates several properties that have the same fix. Only the first is shown. */
function distinctFindings({ properties }: CheckResult): PropertyResult[] {
  const findings = properties.filter(({ status }) => status === 'failed' || status === 'warning');
  const causeOf = ({ pass, status, hint, message }: PropertyResult): string =>
    `${pass} ${status} ${hint ?? message}`;
  return findings.filter(
    (finding) => findings.find((other) => causeOf(other) === causeOf(finding)) === finding,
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

function passTitle({ job }: CheckResult, pass: number): string {
  return escapeLine(`Pass ${pass + 1}: ${job.split(' + ')[pass] ?? ''}`);
}
