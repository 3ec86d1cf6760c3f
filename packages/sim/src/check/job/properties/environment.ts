// Tests that the job reads no environment variable that was not passed with `--env`. If the job
// reads one, such as `STAGE`, it runs again with likely values, such as `STAGE=production`. A
// changed output is a failure. Otherwise the variable may only control logging, and the result is a
// warning.
import { syncImports, watchReads } from '@lisping/runtime/host';
import type { Outcome, Subject } from '../../harness/harness.ts';
import { probeValues, unpassedVariableWarning, userReads } from '../../properties/environment.ts';
import { passed, property, type Finding, type Property } from '../../properties/invariance.ts';
import type { InputRecord } from '../../records.ts';
import { differing, findCounterexample } from './counterexample.ts';
import { retry } from './retry.ts';
import { state } from './state.ts';

export const environment: Property = property('environment', test, [retry, state]);

function test(subject: Subject): Finding {
  const { records, job } = subject;
  const unset = runWith(subject, records, {});
  const reads = userReads(unset.reads, subject.locate);
  for (const read of reads) {
    const { name } = read;
    const values = probeValues(read, [job.map, job.reduce].join());
    const local = process.env[name];
    for (const value of [...(local === undefined ? [] : [local]), ...values]) {
      // The local value may be a secret.
      const label = value === local ? `with this machine's ${name}` : `with ${name}=${value}`;
      const counterexample = findCounterexample(subject, (some) =>
        differing(
          [`without ${name}`, label],
          (some === records ? unset : runWith(subject, some, {})).outcome,
          runWith(subject, some, { [name]: value }).outcome,
        ),
      );
      if (counterexample === null) continue;
      const message = `The output depends on the environment variable ${name}, which was not passed`;
      return { ...unpassedVariableWarning(read), status: 'failed', message, counterexample };
    }
  }
  const [first] = reads;
  if (first === undefined) {
    return passed('The job reads no environment variable that was not passed');
  }
  const counterexample = findCounterexample(subject, (some) =>
    runWith(subject, some, {}).reads.has(first.name) ? [] : null,
  );
  return { ...unpassedVariableWarning(first), ...(counterexample && { counterexample }) };
}

/** Runs the pass with only the passed variables and `extra`. */
function runWith(
  subject: Subject,
  records: readonly InputRecord[],
  extra: Readonly<Record<string, string>>,
): { readonly outcome: Outcome; readonly reads: ReadonlyMap<string, Error> } {
  const passed = { TZ: 'UTC', ...subject.env };
  const { watched, reads } = watchReads({ ...passed, ...extra }, (name) => !(name in passed));
  const original = process.env;
  process.env = watched;
  syncImports(); // for `import { env } from 'node:process'`
  try {
    return { outcome: subject.run({ splits: [records] }), reads };
  } finally {
    process.env = original;
    syncImports();
  }
}
