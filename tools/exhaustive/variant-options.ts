/** Exposes the variants as ordinary simulation options, to shrink a schedule or run it in a test. */
import type { SimulationOptions } from '../../packages/sim/src/run/options.ts';
import { VARIANT_SEED } from './variant-runner.ts';
import { VARIANT_SPLIT_BYTES, VARIANTS } from './variants.ts';

/** Returns the options that run a variant once, without faults. */
export function variantOptions(variant: string): SimulationOptions {
  const found = VARIANTS.find(({ name }) => name === variant);
  if (found === undefined) throw new Error(`Unknown variant "${variant}"`);
  const { name: _name, title: _title, pairs: _pairs, ...options } = found;
  return {
    ...options,
    jobName: options.job.name,
    splitBytes: VARIANT_SPLIT_BYTES,
    seed: VARIANT_SEED,
    parameters: {},
    memo: false,
    faults: [],
    failRate: 0,
    schedules: 1,
    keepGoing: false,
  };
}
