/**
 * Everything that a job's own tests need, with any test runner. It does not load vitest.
 *
 * @module lisping/testing
 */
/// <reference types="node" preserve="true" />
export type { Fault, Knobs } from '@lisping/sim';
export { faultsArbitrary } from '@lisping/sim/arbitraries';
export type { CheckProgress, CheckResult, Counterexample, PropertyResult } from '@lisping/check';
export { check, type CheckOptions } from './api/check/check.ts';
export { matchers } from './api/matchers.ts';
export { simulate } from './api/simulate/simulate.ts';
export type {
  BuiltInJob,
  SimulateOptions,
  SimulateProgress,
  SimulateResult,
} from './api/simulate/options.ts';
export type { InMemoryFile, Input } from '@lisping/driver';
