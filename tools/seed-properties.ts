// Runs before each test file, and gives fast-check the seed that `vitest.config.ts` has chosen.
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['FC_SEED']) });
