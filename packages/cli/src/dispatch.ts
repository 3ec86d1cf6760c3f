// Hands a command line to oclif. This is a separate module so that `main` can load oclif lazily.
import { run, settings } from '@oclif/core';
import { toUsageError } from './flags/parse-errors.ts';
import { runToExit } from './lifecycle.ts';

/** Runs a command. `root` is the directory of the package.json that configures oclif. */
export async function dispatch(argv: string[], root: string): Promise<void> {
  // Always load dist/, even under NODE_ENV=test, where oclif would look for TypeScript sources.
  settings.enableAutoTranspile = false;
  try {
    await run(argv, root);
  } catch (error) {
    // Our commands report their own errors. This one is from oclif's dispatch or from a plugin.
    await runToExit(() => Promise.reject(toUsageError(error)));
  }
}
