// Tasks write no files, open no sockets and start no processes. The harness blocks these in every
// run, so this property reports what the runs of all others have observed.
import type { Subject } from '../harness.ts';
import type { SideEffect } from '../instrument/side-effects.ts';
import { findCounterexample } from './counterexample.ts';
import { passed, property, type Finding, type Property } from './invariance.ts';

const HINTS = {
  'writes a file':
    'Emit the data instead, and write other files from the output after the job. To log, use console.error() or context.counter().',
  'opens a socket':
    'Fetch the data before the job and pass it with --file NAME=PATH, or emit what is to be sent and send it after the job.',
  'starts a process':
    'Do the work in JavaScript, or run the program before the job and pass its result with --input or --file NAME=PATH.',
} as const;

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

export function sideEffectFinding(effect: SideEffect, locate: Subject['locate']): Finding {
  const { action, call } = effect;
  const where = locate(effect);
  return {
    status: 'failed',
    code: 'LISPING_E_SIDE_EFFECT',
    message: `The job ${action} with ${call}, which every retry and speculative attempt would repeat`,
    hint: HINTS[action],
    ...(where && { where }),
  };
}
