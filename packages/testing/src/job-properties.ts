// Tests the properties that `lisping sim` shares with `lisping check`: those that say that a job has
// one output, however a cluster divides the work. Schedules then compare outputs byte for byte.
import {
  type Check,
  type InputBytes,
  readRecords,
  type SimulationOptions,
  type SimulationResult,
} from '@lisping/sim';
import { createSubject, type SubjectOptions } from './check/harness.ts';
import { PROPERTIES } from './check/properties/index.ts';
import type { Counterexample, PropertyName, PropertyResult } from './check/result.ts';
import { propertyError } from './check/verdict.ts';
import type { SimProgress } from './messages.ts';

const SHARED: ReadonlySet<PropertyName> = new Set([
  'combiner-types',
  'combiner',
  'fold',
  'splits',
  'value-order',
]);

/** Tests the whole input of a pass, and stops at the first property that fails. */
export function testProperties(
  { job, inputs, seed, reduces, parameters, files, onLate }: SimulationOptions,
  pass: number,
  locate: SubjectOptions['locate'] = () => undefined,
  onProgress: (progress: SimProgress) => void = () => {},
): PropertyResult[] {
  const records = readRecords(job, inputs);
  if (records.length === 0) return [];
  const subject = createSubject({
    pass,
    job,
    records,
    seed,
    reduces,
    parameters,
    files,
    onLate,
    locate,
    allowsSideEffects: true,
    progress(event) {
      if (event.kind !== 'shrinking') return;
      // Shrinking mostly halves the records.
      const share = 1 - Math.log(event.records) / Math.log(records.length + 1);
      onProgress({ kind: 'shrinking', share });
    },
  });
  const shared = PROPERTIES.filter(([name]) => SHARED.has(name));
  const results: PropertyResult[] = [];
  for (const [, property] of shared) {
    onProgress({ kind: 'properties', done: results.length, total: shared.length });
    const result = property(subject);
    results.push(result);
    if (result.status === 'failed') break;
  }
  return results;
}

export function failedProperty(properties: readonly PropertyResult[]): PropertyResult | undefined {
  return properties.find(({ status }) => status === 'failed');
}

/** Adds the properties that apply to the checks of a pass. One that has failed fails the pass. */
export function withProperties(
  result: SimulationResult,
  properties: readonly PropertyResult[],
): SimulationResult {
  const applicable = properties.filter(({ status }) => status !== 'skipped');
  const checks = [...applicable.map(checkOf), ...result.checks];
  const failed = failedProperty(properties);
  if (failed === undefined) return { ...result, checks };
  return { ...result, checks, verdict: 'failed', error: propertyError(failed) };
}

function checkOf({ name, message, status }: PropertyResult): Check {
  return { name, title: message, ok: status !== 'failed' };
}

/** Cuts the input down to a counterexample's records, and the header of each of their files. */
export function inputsOf(
  { records }: Counterexample,
  { job, inputs }: SimulationOptions,
): InputBytes[] {
  return inputs.flatMap(({ path, bytes }) => {
    const kept = new Set(records.filter(({ file }) => file === path).map(({ offset }) => offset));
    if (kept.size === 0) return [];
    const starts = [...new Set(readRecords(job, [{ path, bytes }]).map(({ offset }) => offset))];
    const pieces = starts.flatMap((start, index) =>
      kept.has(start) ? [bytes.subarray(start, starts[index + 1])] : [],
    );
    return [{ path, bytes: Buffer.concat([bytes.subarray(0, starts[0]), ...pieces]) }];
  });
}
