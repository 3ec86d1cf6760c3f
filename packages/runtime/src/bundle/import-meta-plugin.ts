// Gives each bundled module its own `import.meta`, which would otherwise describe the bundle. The
// plugin appends an import to every module that uses it. Appending keeps source positions
// unchanged, and imports are hoisted, so the value is available from the first line. CommonJS
// cannot import, so `__dirname`, `__filename` and `require.resolve` are replaced in the module's
// text.
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Loader, Plugin } from 'esbuild';
import { PLACEHOLDER_DIRECTORY, REQUIRE_HOOK } from '@lisping/runtime/host';
import { adjustKeptNames } from './kept-names.ts';
import { readOptionsOfFile } from './tsconfig.ts';

const NAMESPACE = 'import-meta';
const NAME = '__lispingImportMeta';
const USES_IMPORT_META = /\bimport\s*\.\s*meta\b/;
/**
 * In CommonJS, `import.meta` can only be in a comment or string, and an import would make it ESM.
 */
const IS_MODULE = /(^|[;}\n])\s*(import|export)\b\s*[\w{*"'$]/;
const IS_COMMONJS = /\b(require\s*\(|module\.exports\b|exports\.)/;
const LOADERS: Readonly<Record<string, Loader>> = { js: 'js', jsx: 'jsx', ts: 'ts', tsx: 'tsx' };

const USES_COMMONJS_PATHS = /\b(__dirname|__filename|require\.resolve)\b/;
const RESOLVE = '__lispingResolve';

/**
 * The values of `import.meta`, `__dirname` and `__filename` in a bundle for another machine. If a
 * job reads a file next to its code, the path in the ENOENT error explains the problem.
 */
export const PORTABLE_PATHS: Readonly<Record<string, string>> = {
  'import.meta.url': `"file://${PLACEHOLDER_DIRECTORY}/job.js"`,
  'import.meta.dirname': `"${PLACEHOLDER_DIRECTORY}"`,
  'import.meta.filename': `"${PLACEHOLDER_DIRECTORY}/job.js"`,
  __dirname: `"${PLACEHOLDER_DIRECTORY}"`,
  __filename: `"${PLACEHOLDER_DIRECTORY}/job.js"`,
};

/** Replaces `import.meta` with the binding that the plugin imports. */
export const LOCAL_IMPORT_META: Readonly<Record<string, string>> = { 'import.meta': NAME };

/**
 * Declares a fallback with the job file's path, for uses of `import.meta` that the plugin misses.
 */
export function fallbackImportMeta(file: string): string {
  return `var ${NAME} = ${JSON.stringify(importMetaOf(file))};`;
}

function importMetaOf(file: string): { url: string; dirname: string; filename: string } {
  return { url: pathToFileURL(file).href, dirname: dirname(file), filename: file };
}

/**
 * Declares the `require.resolve` of a module. A library may resolve one of its files when it loads,
 * and never use it, as jsdom does with a worker. The call is still reported, since it fails in a
 * portable bundle.
 */
function resolveFunction(file: string): string {
  return `function ${RESOLVE}(name, options) {
  if (!name.startsWith('.')) return require.resolve(name);
  globalThis['${REQUIRE_HOOK}']?.(name, true);
  return process.getBuiltinModule('node:module').createRequire(${JSON.stringify(file)}).resolve(name, options);
}`;
}

export function importMetaPlugin(): Plugin {
  return {
    name: 'import-meta',
    setup(build) {
      build.onLoad(
        { filter: /\.[cm]?[jt]sx?$/, namespace: 'file' },
        async ({ path, with: attributes }) => {
          if ('type' in attributes) return undefined; // imported as data, not as code
          const text = readFileSync(path, 'utf8');
          const loader = LOADERS[/[jt]sx?$/.exec(path)?.[0] ?? 'js'] ?? 'js';
          let contents = text;
          if (USES_COMMONJS_PATHS.test(text)) {
            const define = {
              __dirname: JSON.stringify(dirname(path)),
              __filename: JSON.stringify(path),
              'require.resolve': RESOLVE,
            };
            const options = {
              define,
              loader,
              sourcefile: basename(path),
              sourcemap: 'inline',
              // The transform compiles the module, so it needs the settings that the build would
              // apply.
              keepNames: true,
              tsconfigRaw: JSON.stringify({ compilerOptions: readOptionsOfFile(path) }),
            } as const;
            // The build reports a syntax error, with its position.
            const result = await build.esbuild.transform(text, options).catch(() => null);
            if (result !== null) contents = (await adjustKeptNames({ code: result.code })).code;
          }
          if (contents.includes(RESOLVE)) contents += `\n${resolveFunction(path)}\n`;
          if (USES_IMPORT_META.test(text) && (IS_MODULE.test(text) || !IS_COMMONJS.test(text)))
            contents += `\nimport { ${NAME} } from ${JSON.stringify(`${NAMESPACE}:${path}`)};\n`;
          return contents === text ? undefined : { contents, loader };
        },
      );
      build.onResolve({ filter: /^import-meta:/ }, ({ path }) => ({
        path: path.slice(NAMESPACE.length + 1),
        namespace: NAMESPACE,
      }));
      build.onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({
        contents: `import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
const paths = ${JSON.stringify(importMetaOf(path))};
export const ${NAME} = {
  ...paths,
  resolve: (name) => /^(\\.{0,2}\\/|[a-z]+:)/.test(name)
    ? new URL(name, paths.url).href
    : pathToFileURL(createRequire(paths.url).resolve(name)).href,
};`,
      }));
    },
  };
}
