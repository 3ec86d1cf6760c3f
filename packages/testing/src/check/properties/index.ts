// The properties that `lisping check` tests on each pass.
import type { Subject } from '../harness.ts';
import type { PropertyName, PropertyResult } from '../result.ts';
import { combiner, combinerTypes } from './combiner.ts';
import { fold } from './fold.ts';
import { keyEquality } from './key-equality.ts';
import { partition } from './partition.ts';
import { splits } from './splits.ts';
import { stringOrder } from './string-order.ts';
import { valueOrder } from './value-order.ts';
import { environment } from './environment.ts';
import { groupMemory } from './group-memory.ts';
import { retry } from './retry.ts';
import { sideEffects } from './side-effects.ts';
import { state } from './state.ts';
import { unusualRecords } from './unusual-records.ts';

export type Property = (subject: Subject) => PropertyResult;

/** In the order in which they are tested. The job runs without an error on `subject.records`. */
export const PROPERTIES: readonly (readonly [PropertyName, Property])[] = [
  // The output does not depend on how the work is divided.
  ['combiner-types', combinerTypes],
  ['combiner', combiner],
  ['fold', fold],
  ['splits', splits],
  ['value-order', valueOrder],
  ['partition', partition],
  ['key-equality', keyEquality],
  ['string-order', stringOrder],
  // Tasks depend on nothing but their input, and change nothing but their output.
  ['retry', retry],
  ['state', state],
  ['environment', environment],
  ['unusual-records', unusualRecords],
  ['group-memory', groupMemory],
  ['side-effects', sideEffects],
];
