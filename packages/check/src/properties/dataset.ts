// The properties of a pass of a dataset program. Its operators do not depend on splits or the order of
// values, so only the user's functions are tested.
import { decodeRow, errorAt, recordText, withInput, type AnyJob } from '@lisping/core';
import { shrinkable } from '../difference.ts';
import type { Subject } from '../harness.ts';
import { withConditions } from '../instrument/conditions.ts';
import { describeRecords, RECORDS_SHOWN_MAX } from '../records.ts';
import type { PropertyName } from '../result.ts';
import { shrink } from '../shrink.ts';
import { environment } from './environment.ts';
import { fold } from './fold.ts';
import { passed, property, skipped, type Finding, type Property } from './invariance.ts';
import { mergedByReduce } from './key-equality.ts';
import { retry } from './retry.ts';
import { sideEffects } from './side-effects.ts';
import { state } from './state.ts';

function audited(job: AnyJob, input: number | undefined): AnyJob {
  return job.audited ? withInput(job.audited(), input) : job;
}

/** Calls each function twice on each row. */
const purity = property('purity', (subject) => {
  const conditions = { random: 0.5, now: Date.now(), locale: 'en-US' };
  const found = shrink(shrinkable(subject), (records) => {
    const run = () => subject.run({ splits: [records], adapt: audited });
    const { error } = withConditions(conditions, run).result;
    // A timeout is no evidence, and a side effect has its own property.
    const isOther =
      error?.code === 'LISPING_E_TASK_STUCK' || error?.code === 'LISPING_E_SIDE_EFFECT';
    if (error === null || isOther) return null;
    if (error.code === 'LISPING_E_IMPURE' || error.code === 'LISPING_E_ROW_MODIFIED') return error;
    // A function may also throw because the rest of its rows were shrunk away.
    return subject.run({ splits: [records] }).error === null ? error : null;
  });
  if (found === null) return passed('Functions give one result for a row, and do not modify it');
  const { code, message, hint, where } = found.failure;
  const records = describeRecords(found.records.slice(0, RECORDS_SHOWN_MAX));
  return {
    status: 'failed',
    ...(code === 'LISPING_E_JOB_THREW'
      ? { message: `When it was called twice on one row, ${message}`, hint: STATE_HINT }
      : { code, message, hint }),
    ...(where && { where }),
    counterexample: { records, outputs: [] },
  };
});

const RETRY_HINT =
  "Compute the result only from the row and parameters. Pass the time with --param, derive random choices from a hash of the row, and name the locale, as in a.localeCompare(b, 'en-US').";
const STATE_HINT =
  'Keep no variables between the calls of a function: each task has its own, and sees only some of the rows. Use distinct(), aggregate() or flatMapGroups() for what spans rows.';
const FOLD_HINT =
  'Tasks add rows in any order and grouping. merge(a, b) must return what add() returns for the rows of both, and start() must return a new accumulator that changes nothing. Divide or sort in a map() directly after aggregate(), and add fractions with a.sum().';

const customFold = (subject: Subject): Finding => {
  if (!hasCustomFold(subject.job)) return skipped('No aggregate is an a.fold()');
  const finding = inRows(fold, FOLD_HINT)(subject);
  const [shuffle] = subject.job.links?.operators?.reduce ?? [];
  const where = finding.counterexample && shuffle && subject.locate(errorAt(shuffle.site));
  return { ...(where && { where }), ...finding };
};

const stateless = (subject: Subject): Finding => {
  if (subject.job.facts.isSample) return skipped('The sort calls the same functions');
  const finding = inRows(state, STATE_HINT)(subject);
  if (finding.counterexample === undefined) return finding;
  const { inputs = [], reduce = [] } = subject.job.links?.operators ?? {};
  const suspects = [...inputs.flat(), ...reduce]
    .filter(({ callsUserCode }) => callsUserCode)
    .map((operator) => {
      const where = subject.locate(errorAt(operator.site));
      return operator.text + (where ? ` (${where.file}:${where.line})` : '');
    });
  if (suspects.length === 0) return finding;
  return { ...finding, message: `${finding.message}, in ${[...new Set(suspects)].join(' or ')}` };
};

const keyEquality = property('key-equality', (subject) =>
  subject.job.facts.groupsByKey && subject.reduces > 0
    ? (mergedByReduce(subject) ?? passed('No two groups are written with the same key'))
    : skipped('No rows are grouped'),
);

export const DATASET_PROPERTIES: readonly (readonly [PropertyName, Property])[] = [
  ['purity', purity],
  ['retry', property('retry', inRows(retry, RETRY_HINT), [purity])],
  ['state', property('state', stateless, [purity])],
  ['environment', property('environment', inRows(environment), [purity])],
  ['fold', property('fold', customFold, [purity, retry, state])],
  ['key-equality', keyEquality],
  ['side-effects', sideEffects],
];

export function hasCustomFold({ combine }: AnyJob): boolean {
  return combine.kind === 'fold' && combine.isBuiltIn !== true;
}

/** Restates the finding of a job's property: it decodes intermediate rows, and replaces the hint. */
function inRows(test: Property, hint?: string): (subject: Subject) => Finding {
  return (subject) => {
    const { counterexample, ...finding } = test(subject);
    if (counterexample === undefined) return finding;
    const isEncoded = subject.job.links?.directory === null;
    const outputs = counterexample.outputs.map(({ label, lines }) => ({
      label,
      lines: isEncoded ? lines.map(showEncodedRow) : lines,
    }));
    return { ...finding, ...(hint && { hint }), counterexample: { ...counterexample, outputs } };
  };
}

/** Returns any other line, such as an error message, unchanged. */
function showEncodedRow(line: string): string {
  try {
    return recordText(decodeRow(line));
  } catch {
    return line;
  }
}
