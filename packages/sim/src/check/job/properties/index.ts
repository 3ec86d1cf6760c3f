// The properties that `lisping check` tests on each job of a pipeline.
import { fold } from '../../properties/fold.ts';
import type { Property } from '../../properties/invariance.ts';
import { keyEquality } from '../../properties/key-equality.ts';
import type { PropertyName } from '../../result.ts';
import { combiner, combinerTypes } from './combiner.ts';
import { environment } from './environment.ts';
import { groupMemory } from './group-memory.ts';
import { partition } from './partition.ts';
import { retry } from './retry.ts';
import { sideEffects } from './side-effects.ts';
import { splits } from './splits.ts';
import { state } from './state.ts';
import { stringOrder } from './string-order.ts';
import { unusualRecords } from './unusual-records.ts';
import { valueOrder } from './value-order.ts';

/**
 * For a property, the others whose failure causes it to be skipped, since the same bug would fail
 * both.
 */
export const ROOT_CAUSES: Partial<Record<PropertyName, readonly PropertyName[]>> = {
  state: ['partition'],
  splits: ['partition', 'retry', 'state'],
  'value-order': ['partition', 'retry', 'state'],
};

/**
 * The properties, in the order of testing. Each assumes that the job runs on the sample without an
 * error.
 */
export const JOB_PROPERTIES: readonly (readonly [PropertyName, Property])[] = [
  // Tasks depend on nothing but their input.
  ['partition', partition],
  ['retry', retry],
  ['state', state],
  ['environment', environment],
  // The output does not depend on how the work is divided.
  ['combiner-types', combinerTypes],
  ['combiner', combiner],
  ['fold', fold],
  ['splits', splits],
  ['value-order', valueOrder],
  ['key-equality', keyEquality],
  ['string-order', stringOrder],
  // Tasks end, in bounded memory, and change nothing but their output.
  ['unusual-records', unusualRecords],
  ['group-memory', groupMemory],
  ['side-effects', sideEffects],
];
