/** The test case that the shrinker reduces. */
import type { Fault } from '../../cluster/faults/fault.ts';
import type { Knobs } from '../../cluster/knobs.ts';
import type { InputBytes } from '@lisping/core';

/** A schedule with its cluster size and input: everything that the shrinker can change. */
export interface ShrinkCase {
  readonly seed: string;
  readonly faults: readonly Fault[];
  readonly knobs: Knobs;
  readonly replicas: number;
  readonly reduces: number;
  readonly splitBytes: number;
  readonly inputs: readonly InputBytes[];
}

export function withoutFault(testCase: ShrinkCase, index: number): ShrinkCase {
  return { ...testCase, faults: testCase.faults.toSpliced(index, 1) };
}
