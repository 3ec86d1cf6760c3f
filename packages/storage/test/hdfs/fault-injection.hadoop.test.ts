// Random operations on a real HDFS under injected faults, with a fixed seed.
import { test } from 'vitest';
import { expectNoCorruption } from './support/fault-lanes.ts';

/** With some seeds, every one of 400 operations recovers, and the test then covers no failure. */
const SEED = 4242;

test('none of 400 faulted operations is silently wrong', () => expectNoCorruption(400, SEED));
