// The job reads no environment variable that was not passed. It fails if such a variable is seen to
// change the output. Otherwise the variable may only control logging, which is a warning.
import { syncBuiltinESMExports } from 'node:module';
import type { SourceRef } from '@lisping/core';
import { readerOf, watchReads } from '@lisping/host';
import type { Outcome, Subject } from '../harness.ts';
import type { InputRecord } from '../records.ts';
import { differing, findCounterexample } from './counterexample.ts';
import { passed, property, type Finding, type Property } from './invariance.ts';
import { retry } from './retry.ts';
import { state } from './state.ts';

const MAX_NAMES = 5;
const MAX_VALUES = 12;
const COMMON_VALUES = ['1', '0', '1000000', 'true'];

export const environment: Property = property('environment', test, [retry, state]);

/** The first read of a variable. */
interface VariableRead {
  readonly name: string;
  readonly where: SourceRef | undefined;
}

/** Leaves out libraries, which look for DEBUG, NO_COLOR and the like. The user need not pass those. */
export function userReads(
  reads: ReadonlyMap<string, Error>,
  locate: Subject['locate'],
): VariableRead[] {
  return [...reads]
    .map(([name, read]) => ({ name, where: locate(read), reader: readerOf(read) }))
    .filter(({ where, reader }) => !(where?.file ?? reader).includes('node_modules'))
    .slice(0, MAX_NAMES);
}

/** Returns values to try for a variable. The code may compare it with one of its strings. */
export function probeValues(code: string): string[] {
  const strings = code.match(/(?<=["'])[\w.-]+(?=["'])/g) ?? [];
  return [...new Set([...COMMON_VALUES, ...strings])].slice(0, MAX_VALUES);
}

export function passVariableHint(name: string): string {
  return `Pass it with --env ${name}=VALUE, or use --param and context.parameter(). Tasks on a cluster do not get this machine's variables.`;
}

export function unpassedVariableWarning({ name, where }: VariableRead): Finding {
  const message = `The job reads the environment variable ${name}, which was not passed`;
  return { status: 'warning', message, hint: passVariableHint(name), ...(where && { where }) };
}

function test(subject: Subject): Finding {
  const { records, job } = subject;
  const unset = runWith(subject, records, {});
  const reads = userReads(unset.reads, subject.locate);
  const values = probeValues([job.map, job.reduce].join());
  for (const read of reads) {
    const { name } = read;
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
  syncBuiltinESMExports(); // for `import { env } from 'node:process'`
  try {
    return { outcome: subject.run({ splits: [records] }), reads };
  } finally {
    process.env = original;
    syncBuiltinESMExports();
  }
}
