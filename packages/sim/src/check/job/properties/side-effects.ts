// Tasks write no files, open no sockets and start no processes. The harness blocks these in every
// run, so this property reports what the runs of all others have observed.
import type { Subject } from '../../harness/harness.ts';
import { sideEffectFinding } from '../../properties/errors.ts';
import { passed, property, type Finding, type Property } from '../../properties/invariance.ts';
import { findCounterexample } from './counterexample.ts';

export const sideEffects: Property = property('side-effects', test);

function test(subject: Subject): Finding {
  const { blocked } = subject.history;
  if (blocked === undefined) {
    const message = 'The job writes no file, and opens no socket or process';
    return passed(message);
  }
  const counterexample = findCounterexample(
    subject,
    (records) =>
      subject.run({ splits: [records] }).error?.code === 'LISPING_E_SIDE_EFFECT' ? [] : null,
    blocked.plan.splits.flat(),
  );
  const finding = sideEffectFinding(blocked.effect, subject.locate);
  return { ...finding, ...(counterexample && { counterexample }) };
}
