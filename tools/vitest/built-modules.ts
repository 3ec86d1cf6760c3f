// Makes tests import the built modules, which Node loads by itself. Vite would transform every
// source file, and turn each use of an imported name into a property access. The tests then take
// about 50% longer.
import { existsSync } from 'node:fs';
import type { Plugin } from 'vitest/config';

/**
 * Captures the package's directory and the module's path. Test support imports vitest, so Vite must
 * load it.
 */
const SOURCE = /^(.*\/packages\/(?!test-support)[\w-]+)\/src\/(.*)(?<!\.test)\.ts$/;

/** Matches the modules that Vite must leave to Node. */
export const BUILT_MODULE: RegExp = /\/packages\/[\w-]+\/dist\//;

/** Resolves `packages/core/src/index.ts` to `packages/core/dist/index.js`, for example. */
export const builtModules: Plugin = {
  name: 'built-modules',
  enforce: 'pre',
  async resolveId(id, importer) {
    const resolved = await this.resolve(id, importer, { skipSelf: true });
    const built = resolved?.id.replace(SOURCE, '$1/dist/$2.js');
    return built !== undefined && existsSync(built) ? built : resolved;
  },
};
