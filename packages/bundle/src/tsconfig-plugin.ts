// Resolves imports by the `paths` and `baseUrl` of the closest tsconfig.json above the job file.
// Its other options are ignored, because they could change the job's meaning.
import { isBuiltin } from 'node:module';
import type { Plugin } from 'esbuild';
import { nullOnError } from './cache-directory.ts';

/** Returns null if there are no aliases, or if the configuration is invalid. */
export async function tsconfigPlugin(directory: string): Promise<Plugin | null> {
  const { createPathsMatcher, getTsconfig } = await import('get-tsconfig');
  const candidatesOf = nullOnError(() => {
    const config = getTsconfig(directory);
    return config && createPathsMatcher(config);
  });
  if (candidatesOf === null) return null;
  return {
    name: 'tsconfig-paths',
    setup(build) {
      build.onResolve({ filter: /^[^./]/, namespace: 'file' }, async (args) => {
        const { path, importer, kind, resolveDir } = args;
        if (isBuiltin(path) || /[\\/]node_modules[\\/]/.test(importer)) return undefined;
        for (const candidate of candidatesOf(path)) {
          if (candidate === path) continue; // an absolute path on Windows
          const result = await build.resolve(candidate, { kind, resolveDir, with: args.with });
          if (result.errors.length === 0) return result;
        }
        return undefined;
      });
    },
  };
}
