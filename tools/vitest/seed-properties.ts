// Runs before each test file, and gives fast-check, `sim` and `check` a fixed seed in place of a random one.
import fc from 'fast-check';
import { SEED } from '@lisping/test-support/cases';

fc.configureGlobal({ seed: SEED });
process.env['LISPING_SEED'] = String(SEED);
