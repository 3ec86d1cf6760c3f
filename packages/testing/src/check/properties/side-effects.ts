// Tasks write no files, open no sockets and start no processes. The harness blocks these in every
// run, so this property reports what the runs of all others have observed.
import type { Subject } from '../harness.ts';
import type { PropertyResult } from '../result.ts';
import { findCounterexample } from './counterexample.ts';

const HINTS = {
  'writes a file':
    'Emit the data instead, and write other files from the output after the job. To log, use console.error() or context.counter().',
  'opens a socket':
    'Fetch the data before the job and pass it with --file NAME=PATH, or emit what is to be sent and send it after the job.',
  'starts a process':
    'Do the work in JavaScript, or run the program before the job and pass its result with --input or --file NAME=PATH.',
} as const;

export function sideEffects(subject: Subject): PropertyResult {
  const result = { name: 'side-effects', pass: subject.pass } as const;
  const { blocked } = subject.history;
  if (blocked === undefined) {
    const message = 'The job writes no files, opens no sockets and starts no processes';
    return { ...result, status: 'passed', message };
  }
  const counterexample = findCounterexample(
    subject,
    (records) => (subject.run({ splits: [records] }).error?.code === 'LISPING_E_SIDE_EFFECT' ? [] : null),
    blocked.plan.splits.flat(),
  );
  const { action, call } = blocked.effect;
  const where = subject.locate(blocked.effect);
  return {
    ...result,
    status: 'failed',
    code: 'LISPING_E_SIDE_EFFECT',
    message: `The job ${action} with ${call}, which every retry and speculative attempt would repeat`,
    hint: HINTS[action],
    ...(where && { where }),
    ...(counterexample && { counterexample }),
  };
}
