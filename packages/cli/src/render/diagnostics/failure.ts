// Formats a failure for `sim`, `replay` and `check`. It states each thing once: what went wrong,
// where, the smallest input, the two outputs, and the fix.
import type { Counterexample, PropertyResult } from '@lisping/sim/check';
import {
  describePass,
  describeSource,
  isAboutProperty,
  plural,
  quoteRecord,
  shorten,
  type ErrorReport,
  type Warning,
} from '@lisping/core';
import { escapeLine } from '../terminal/escape.ts';
import { badge, row, unwrappedRow, wrap } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';
import { inputLines, outputLines, type FailingInput } from './counterexample.ts';
import { describeRecord, stackLines } from './error.ts';
import { stringWidth } from '../terminal/width.ts';

export interface Failure extends Pick<ErrorReport, 'message'> {
  readonly verdict: 'FAILED' | 'INCONCLUSIVE' | 'NO CONVERGENCE' | 'WARNING';
  /** The error code, or the name of the property. */
  readonly code: string;
  readonly pass?: ErrorReport['pass'] | undefined;
  readonly where?: ErrorReport['where'] | undefined;
  readonly record?: ErrorReport['record'] | undefined;
  readonly input?: FailingInput | undefined;
  /**
   * One key whose output differs, with its values. It is shown in place of an `input` that has too
   * many records.
   */
  readonly group?: Counterexample['group'] | undefined;
  readonly outputs?: Counterexample['outputs'] | undefined;
  /** Further formatted sections, such as a timeline. They precede the fix. */
  readonly details?: readonly (readonly string[])[];
  readonly hint?: string | undefined;
  readonly stack?: string;
}

const VALUE_LENGTH_MAX = 60;

/** Where a failure happened, and on which input. */
interface Evidence {
  /** The source location. */
  readonly location: string | undefined;
  /** The key or record, unless `input` shows it. */
  readonly record?: readonly [label: string, text: string] | undefined;
  readonly input?: FailingInput | undefined;
}

export function evidenceOf({ where, record, input, group }: Failure): Evidence {
  const location = where && escapeLine(describeSource(where));
  if (group !== undefined) {
    const values = group.values.map((value) => escapeLine(shorten(value, VALUE_LENGTH_MAX)));
    if (values.length < group.count) values.push('…');
    const text = `${quoteRecord(group.key)} with ${plural(group.count, 'value')}: ${values.join(', ')}`;
    return { location, record: ['Key', text] };
  }
  const shown = input?.count === 0 ? undefined : input;
  if (record === undefined) return { location, input: shown };
  const [kind, description] = describeRecord(record);
  const [only] = input?.count === 1 ? input.records : [];
  if (kind === 'key' || (input !== undefined && only?.text !== record.text)) {
    return { location, record: [kind === 'key' ? 'Key' : 'Record', description], input: shown };
  }
  // The record is the whole counterexample. Its position lets the user find it in the file.
  const records = [{ file: record.input, offset: record.offset, text: record.text }];
  return { location, input: { ...input, records, count: 1, showsOffset: true } };
}

export function formatFailure(failure: Failure, output: Output): string {
  const { outputs = [], details = [], hint = '', stack = '' } = failure;
  const { location, record, input } = evidenceOf(failure);
  const facts = [
    ...(failure.pass === undefined
      ? []
      : [row('Pass', escapeLine(describePass(failure.pass)), output)]),
    ...(location === undefined ? [] : [unwrappedRow('At', location, output)]),
    ...(record === undefined ? [] : [row(...record, output)]),
    ...(input === undefined ? [] : inputLines(input, output)),
  ];
  return sections([
    [headline(failure, output)],
    facts,
    outputLines(outputs, output),
    ...details,
    hint === '' ? [] : [row('Fix', hint, output)],
    stackLines(stack, output),
  ]);
}

/** Describes a property that failed or gave a warning. */
export function propertyFailure(property: PropertyResult, inPipeline: boolean): Failure {
  const { name, pass, status, message, hint, where, counterexample } = property;
  const { records = [], omitted = 0, group, outputs } = counterexample ?? {};
  return {
    verdict: status === 'failed' ? 'FAILED' : 'WARNING',
    code: inPipeline ? `[${name}, pass ${pass + 1}]` : `[${name}]`,
    message,
    where,
    input: records.length === 0 ? undefined : { records, count: records.length + omitted },
    group,
    outputs,
    hint,
  };
}

/** Omits the warnings of properties, which are shown with their counterexamples. */
export function otherWarnings(warnings: readonly Warning[]): Warning[] {
  return warnings.filter(({ code }) => !isAboutProperty(code));
}

/** Joins groups of lines, with a blank line between those that are not empty. */
export function sections(groups: readonly (readonly string[])[]): string {
  return groups
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n');
}

function headline({ verdict, message, code }: Failure, output: Output): string {
  const { style, width } = output;
  const label = `${badge(verdict === 'WARNING' ? 'yellow' : 'red', verdict, output)} `;
  const indent = stringWidth(label);
  const lines = wrap(message, indent, width).split('\n');
  const text = label + lines.map((line) => style('bold', line)).join('\n');
  const fits = stringWidth(`${text.split('\n').at(-1)}  ${code}`) <= width;
  return text + (fits ? '  ' : `\n${' '.repeat(indent)}`) + style('dim', code);
}
