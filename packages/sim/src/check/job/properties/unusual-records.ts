// Variants of the job's own records do not make it hang or exit. It may reject them with an error.
import { isTangled, recordText, type AnyJob } from '@lisping/core';
import type { Subject } from '../../harness/harness.ts';
import {
  passed,
  property,
  skipped,
  type Finding,
  type Property,
} from '../../properties/invariance.ts';
import { describeRecords, type InputRecord } from '../../records.ts';
import { variantsOf, VERY_LONG } from '../record-variants.ts';

const MAX_ORIGINALS = 6;
const MAX_VARIANTS = 1_000;
/** A job that emits every pair or substring of a long record is stopped here. It is not stuck. */
const MAX_PAIRS = 2_000;

export const unusualRecords: Property = property('unusual-records', test);

function test(subject: Subject): Finding {
  if (subject.pass > 0 || subject.job.source !== null) {
    return skipped('The job produces these records itself');
  }
  const originals = originalsOf(subject);
  // In a changed copy of a node, each child would still link to the original as its parent. The
  // format never gives such a record, so a hang on it would prove nothing.
  if (originals.some(({ value }) => isTangled(value))) {
    return skipped('The records are circular or very deep, so they cannot be varied');
  }
  const variants = originals
    .flatMap((record) => variantsOf(record.value).map((variant) => ({ record, variant })))
    .slice(0, MAX_VARIANTS);
  if (variants.length === 0) {
    return skipped('The records contain no text to vary');
  }
  // Evaluating the job file for each variant would take most of the time.
  const instance = subject.instantiate();
  for (const { record, variant } of variants) {
    const records = [{ ...record, value: variant.value }];
    const { error } = subject.run({
      splits: [records],
      reduces: 1,
      instance,
      ...(variant.change.endsWith(VERY_LONG) && { adapt: withPairLimit }),
    });
    if (error?.code !== 'LISPING_E_TASK_STUCK' && error?.code !== 'LISPING_E_TASK_DIED') continue;
    const isStuck = error.code === 'LISPING_E_TASK_STUCK';
    return {
      status: 'failed',
      code: error.code,
      message: `${isStuck ? 'The job hangs' : 'The job exits the process'} on a record that ${variant.change}`,
      hint: isStuck
        ? 'Make every loop advance on this record, also when indexOf() returns -1 or a match is empty. In regular expressions, remove nested repetition such as (\\w+\\s?)+, which backtracks exponentially.'
        : 'Replace process.exit(): skip the record and count it with context.counter(), or throw an error, which names the record.',
      ...(error.where && { where: error.where }),
      counterexample: { records: describeRecords(records), outputs: [] },
    };
  }
  const message = `${variants.length} variants of the job's records cause no hang or exit`;
  return passed(message);
}

/** Picks records that differ in their punctuation, so that they take different paths in the job. */
function originalsOf(subject: Subject): InputRecord[] {
  const byShape = new Map<string, InputRecord>();
  // A record that emits nothing is often a header or a comment.
  const emitting = subject.records.find((record) => subject.pairsOf(record).length > 0);
  for (const record of [...(emitting ? [emitting] : []), ...subject.records]) {
    const marks = recordText(record.value).match(/[^\p{L}\d]/gu) ?? [];
    const shape = [...new Set(marks)].sort((a, b) => a.charCodeAt(0) - b.charCodeAt(0)).join('');
    if (!byShape.has(shape)) byShape.set(shape, record);
    if (byShape.size === MAX_ORIGINALS) break;
  }
  return [...byShape.values()];
}

function withPairLimit(job: AnyJob): AnyJob {
  let pairs = 0;
  return {
    ...job,
    map: (record, emit, context) =>
      job.map(
        record,
        (key, value) => {
          if (++pairs > MAX_PAIRS) throw new RangeError('Too many pairs');
          emit(key, value);
        },
        context,
      ),
  };
}
