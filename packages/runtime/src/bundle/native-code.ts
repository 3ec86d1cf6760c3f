// Explains packages with native code, which cannot be bundled. Such a package imports a .node file,
// requires one by a computed path, or asks a helper package to find it.
import type { Plugin } from 'esbuild';

const NAMESPACE = 'native';
const LOADERS = /^(bindings|node-gyp-build(-optional-packages)?|(@mapbox\/)?node-pre-gyp)$/;
const PACKAGE = /node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/g;

export const NATIVE_CODE_HINT = 'Use a package that is pure JavaScript or WebAssembly.';

/** Describes the problem, and names the innermost package in the first of `paths` that has one. */
export function describeNativeCode(...paths: readonly string[]): string {
  const [name] = paths.flatMap((path) => [...path.matchAll(PACKAGE)].at(-1)?.[1] ?? []);
  const subject = name === undefined ? 'The job' : `Package "${name.replace('\\', '/')}"`;
  return `${subject} uses native code (a .node file), which cannot be bundled`;
}

/**
 * Replaces the helper packages with a function that throws. The build succeeds, because some
 * packages catch that error and fall back to JavaScript.
 */
export function nativeLoaderPlugin(): Plugin {
  return {
    name: 'native-loaders',
    setup(build) {
      build.onResolve({ filter: LOADERS }, ({ importer }) => ({
        path: describeNativeCode(importer),
        namespace: NAMESPACE,
      }));
      build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path: problem }) => ({
        contents: `function load() { throw new Error(${JSON.stringify(`${problem}. ${NATIVE_CODE_HINT}`)}); }
module.exports = load.find = load.path = load.resolve = load;`,
      }));
    },
  };
}
