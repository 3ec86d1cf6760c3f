// Tests the properties that `lisping sim` shares with `lisping check`: those that say that a job has
// one output, however a cluster divides the work. Schedules then compare outputs byte for byte.
import {
  hasCustomFold,
  propertiesOf,
  samplePass,
  selectsAll,
  propertyError,
  type Counterexample,
  type PropertyName,
  type PropertyResult,
  type Sample,
  type SampleOptions,
} from '@lisping/check';
import { type InputBytes } from '@lisping/core';
import {
  type Check,
  InputPieces,
  type SimulationOptions,
  type SimulationResult,
} from '@lisping/sim';
import type { SimProgress, SimReply } from './messages.ts';

const SHARED: ReadonlySet<PropertyName> = new Set([
  'combiner-types',
  'combiner',
  'fold',
  'splits',
  'value-order',
]);

/** The properties of one pass. */
export interface TestedPass {
  readonly properties: readonly PropertyResult[];
  /** Absent if they were tested on the whole input. */
  readonly sample?: SimReply['sample'];
}

/** What the properties need besides the options of the simulation. */
type PropertyOptions = Pick<SampleOptions, 'pass' | 'sample'> &
  Partial<Pick<SampleOptions, 'locate' | 'progress' | 'allowsSideEffects'>>;

/** Samples the input of a simulated pass as `lisping check` does. */
export function sampleInput(
  { job, inputs, seed, reduces, parameters, files, onLate }: SimulationOptions,
  { locate = () => undefined, progress = () => {}, ...options }: PropertyOptions,
): Sample {
  return samplePass(
    { ...options, job, seed, reduces, parameters, files, onLate, locate, progress },
    inputs,
    true,
  );
}

/** Tests a pass that runs without an error, and stops at the first property that fails. */
export function testProperties(
  simulation: SimulationOptions,
  options: Pick<PropertyOptions, 'pass' | 'sample' | 'locate'>,
  onProgress: (progress: SimProgress) => void = () => {},
): TestedPass {
  const { job } = simulation;
  if (job.facts.independentOfSplits && !hasCustomFold(job)) return { properties: [] };
  const shared = propertiesOf(job).filter(([name]) => SHARED.has(name));
  onProgress({ kind: 'properties', done: 0, total: shared.length });
  const sample: Sample = sampleInput(simulation, {
    ...options,
    allowsSideEffects: true,
    progress(event) {
      if (event.kind !== 'shrinking') return;
      // Shrinking mostly halves the records.
      const share = 1 - Math.log(event.records) / Math.log(sample.selected.records.length + 1);
      onProgress({ kind: 'shrinking', share });
    },
  });
  // A sample on which the job fails or emits nothing would pass every property.
  const pairs = sample.outcome.counters['lisping.map_output_records'] ?? 0;
  if (pairs === 0 && !selectsAll(sample))
    return testProperties(simulation, { ...options, sample: 'all' }, onProgress);
  const records = sample.selected.records.length;
  if (records === 0) return { properties: [] };
  const properties: PropertyResult[] = [];
  for (const [, property] of shared) {
    onProgress({ kind: 'properties', done: properties.length, total: shared.length });
    const result = property(sample.selected);
    properties.push(result);
    if (result.status === 'failed') break;
  }
  return { properties, ...(!selectsAll(sample) && { sample: { pass: options.pass, records } }) };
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

/** Cuts the input down to the pieces that hold a counterexample's records. */
export function inputsOf(
  { records }: Counterexample,
  { job, inputs }: SimulationOptions,
): readonly InputBytes[] {
  const pieces = new InputPieces(job, inputs);
  const offsetsIn = (file: number): Set<number> =>
    new Set(
      records.filter((record) => record.file === inputs[file]?.path).map(({ offset }) => offset),
    );
  return pieces.assemble(pieces.holding(offsetsIn));
}
