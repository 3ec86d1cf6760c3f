// Hands a command line to oclif. This is a separate module so that `main` can load oclif lazily.
import { run, settings } from '@oclif/core';
import { LispingError } from '@lisping/core';
import { toUsageError } from './flags/parse-errors.ts';
import { runToExit } from './lifecycle.ts';

/** Runs a command. `root` is the directory of the package.json that configures oclif. */
export async function dispatch(argv: string[], root: string): Promise<void> {
  // Always load dist/, even under NODE_ENV=test, where oclif would look for TypeScript sources.
  settings.enableAutoTranspile = false;
  try {
    requireOwnPackages();
    await run(argv, root);
  } catch (error) {
    // Our commands report their own errors. This one is from before a command, or from a plugin.
    await runToExit(() => Promise.reject(toUsageError(error)));
  }
}

/**
 * Checks that Node can find the packages `@lisping/*`, which the tarball has in dist/node_modules.
 * The command starts without them, because it is a bundle, but it needs their files to load a job.
 *
 * @throws LISPING_E_FILE if they are missing, or if Yarn's Plug'n'Play hides them.
 */
function requireOwnPackages(): void {
  try {
    import.meta.resolve('@lisping/core');
  } catch (cause) {
    const [reason, hint] =
      process.versions['pnp'] === undefined
        ? [
            'the packages in its directory dist/node_modules are missing',
            'Install the tarball again. Do not install `@lisping/*` from a registry: those are not ours.',
          ]
        : [
            "Yarn's Plug'n'Play hides the packages that it contains",
            'Run `yarn config set nodeLinker node-modules`, and then `yarn install`.',
          ];
    const message = `The installation of Lisping is incomplete: ${reason}`;
    throw new LispingError('LISPING_E_FILE', message, { hint, cause });
  }
}
