// Runs before each test file.
import * as fc from 'fast-check';
import { afterAll } from 'vitest';
import { SEED } from '@lisping/test-support/cases';
import { stopWarmProcesses } from '../../test/support/warm-process.ts';

// fast-check, `sim` and `check` get a fixed seed in place of a random one.
fc.configureGlobal({ seed: SEED });
process.env['LISPING_SEED'] = String(SEED);

// No file inherits a process from another, so a file gives the same result when it runs alone.
afterAll(stopWarmProcesses);
