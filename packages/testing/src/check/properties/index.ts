// The properties that `lisping check` tests on each pass.
import type { Subject } from '../harness.ts';
import type { PropertyName, PropertyResult } from '../result.ts';

export type Property = (subject: Subject) => PropertyResult;

/** In the order in which they are tested. The job runs without an error on `subject.records`. */
export const PROPERTIES: readonly (readonly [PropertyName, Property])[] = [
  // The output does not depend on how the work is divided.
  // Tasks depend on nothing but their input, and change nothing but their output.
];
