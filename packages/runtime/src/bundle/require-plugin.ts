// Makes CommonJS `require` of Node's built-in modules and of `lisping` work in an ES module bundle,
// where esbuild would leave a call that throws. Each one is redirected to a one-line virtual
// module. The calls that esbuild cannot follow go to a `require` that reports them.
import { isBuiltin } from 'node:module';
import { REQUIRE_HOOK } from '@lisping/runtime/host';
import type { OnResolveResult, Plugin } from 'esbuild';

const BUILTIN = 'builtin';
const REQUIRED = 'required';

/** One line that defines `require`. esbuild renames a job's own variable of that name. */
export const REQUIRE_BANNER: string = `var require = (name) => {
  const builtIn = process.getBuiltinModule(name);
  if (builtIn) return builtIn;
  globalThis['${REQUIRE_HOOK}']?.(name);
  const error = new Error("Cannot find module '" + name + "' in the job's bundle");
  throw Object.assign(error, { code: 'MODULE_NOT_FOUND' });
};
require.resolve = (name) => (require(name), name);`.replaceAll(/\n */g, ' ');

/**
 * For `require('./locale/' + name)`, esbuild bundles the directory, but finds a file only by its
 * full name. This passes the other names to the banner's `require`, and keeps all source positions.
 */
export function redirectGlobMisses(code: string): string {
  return code.replace(
    /throw new Error\("Module not found in bundle: " ?\+ ?(\w+)\)/,
    (statement, name: string) => `return require(${name})`.padEnd(statement.length),
  );
}

/** Resolves a `require` to a virtual module that re-exports `path`. */
export function asImport(path: string): OnResolveResult {
  return { path, namespace: REQUIRED };
}

export function requirePlugin(): Plugin {
  return {
    name: 'commonjs-require',
    setup(build) {
      build.onResolve({ filter: /^[a-z]/ }, ({ kind, path }) =>
        kind === 'require-call' && isBuiltin(path) ? { path, namespace: BUILTIN } : undefined,
      );
      // getBuiltinModule returns the real exports and adds no `require` binding that could collide.
      build.onLoad({ filter: /./, namespace: BUILTIN }, ({ path }) => ({
        contents: `module.exports = process.getBuiltinModule(${JSON.stringify(path)});`,
      }));
      build.onLoad({ filter: /./, namespace: REQUIRED }, ({ path }) => ({
        contents: `export * from ${JSON.stringify(path)};`,
      }));
    },
  };
}
