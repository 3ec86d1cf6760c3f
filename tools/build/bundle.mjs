// Links the modules of all packages into dist/bundle, which is what the executable runs and
// `import 'lisping'` loads (ADR 45). Node needs about a millisecond per module, and would load
// several hundred in every thread. The code is in scripts, whose bytecode the loader caches. That
// is faster than Node's own compile cache for ES modules. Each entry is a small ES module that
// forwards to its script through cli/src/loader.ts.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative, sep } from 'node:path';
import { init, parse } from 'es-module-lexer';
import { build, transform } from 'esbuild';
import { builtPath, DIST } from './layout.ts';

const CLI = dirname(DIST);
const OUTPUT = join(DIST, 'bundle');

/** The modules that the executable and oclif import by URL, and the entry points of the package. */
const MODULES = {
  main: join(DIST, 'main.js'),
  commands: join(DIST, 'commands/index.js'),
  help: join(DIST, 'help.js'),
  index: join(DIST, 'index.js'),
  job: join(DIST, 'job.js'),
  register: join(DIST, 'register.js'),
  sim: join(DIST, 'sim.js'),
  testing: join(DIST, 'testing.js'),
  vite: join(DIST, 'vite.js'),
};
/** The modules that are started as threads. Each ends with one top-level `await`. */
const THREADS = {
  'run-worker': builtPath('runtime/src/local/worker/run-worker.js'),
  'sim-worker': builtPath('sim/src/engine/sim-worker.js'),
  'check-worker': builtPath('sim/src/check/worker.js'),
  'sim-helper': builtPath('sim/src/engine/pool/helper.js'),
};
const ENTRIES = { ...MODULES, ...THREADS };

/**
 * These modules load libraries on first use, with a call such as
 * `require('hyparquet/src/metadata.js')`. Each such library becomes a script of its own. It then
 * still loads on first use, but from the code cache, and not as dozens of files.
 */
const LIBRARY_LOADERS = [
  builtPath('core/src/formats/libraries.js'),
  builtPath('cli/src/render/terminal/width.js'),
];
const LIBRARY_CALL = /require\("(hyparquet(?:-writer)?\/[^"]+|string-width|wrap-ansi)"\)/g;
const nameLibrary = (specifier) => `${specifier.split('/')[0]}-${basename(specifier, '.js')}`;

function listLibraries() {
  const calls = LIBRARY_LOADERS.flatMap((path) => [
    ...readFileSync(path, 'utf8').matchAll(LIBRARY_CALL),
  ]);
  const { resolve } = createRequire(join(CLI, 'package.json'));
  return Object.fromEntries(calls.map(([, name]) => [nameLibrary(name), resolve(name)]));
}

/**
 * `new URL('x.js', import.meta.url)` names the bundle's entry for that module, if it has one. Other
 * uses see the location of the separate module.
 */
async function relocate(path, source) {
  if (!source.includes('import.meta.url')) return { contents: source };
  const linked = source.replaceAll(/new URL\("([^"]+\.js)", import\.meta\.url\)/g, (url, file) => {
    const name = Object.keys(ENTRIES).find((key) => ENTRIES[key] === join(dirname(path), file));
    return name === undefined ? url : `new URL(import.meta.resolve('./${name}.js'))`;
  });
  const { code } = await transform(linked, { define: { 'import.meta.url': 'originalUrl.href' } });
  if (!code.includes('originalUrl')) return { contents: linked };
  if (!path.startsWith(DIST + sep))
    throw new Error(`${path} uses import.meta.url. Make it external.`);
  const url = `new URL('${relative(OUTPUT, path).replaceAll(sep, '/')}', import.meta.url)`;
  return { contents: `const originalUrl = ${url};\n${code}` };
}

/** A script has no top-level `await`, so a thread exports its promise for the entry to await. */
function adapt({ path }) {
  // This line of oclif's template engine would fail under --disallow-code-generation-from-strings.
  const source = readFileSync(path, 'utf8').replace(
    "(new Function('return this;'))()",
    'globalThis',
  );
  // A script copies its imports, and would miss a later assignment.
  if (/^export let /m.test(source)) throw new Error(`${path} uses export let. Export a function.`);
  if (LIBRARY_LOADERS.includes(path)) {
    const loadScript = (_, specifier) => `$load('./${nameLibrary(specifier)}.script.js')`;
    return relocate(path, source.replaceAll(LIBRARY_CALL, loadScript));
  }
  const isThread = Object.values(THREADS).includes(path);
  return relocate(path, isThread ? source.replace(/^await /m, 'export default ') : source);
}

/**
 * Converts a chunk to the function that cli/src/loader.ts calls. Imports from other chunks are
 * copied into constants, because esbuild's conversion would call a getter on every use.
 */
async function toScript(chunk) {
  await init();
  let source = chunk;
  for (const { importStart: start, importEnd: end, type, specifier } of parse(
    chunk,
  )[0].toReversed()) {
    let text = chunk.slice(start, end);
    if (type === 'dynamic') text = `$${text}`;
    else if (specifier?.startsWith('./')) {
      const bindings = /\{[^}]*\}/.exec(text)?.[0].replaceAll(' as ', ': ') ?? '{}';
      text = `const ${bindings} = $load('${specifier}')`;
    }
    source = source.slice(0, start) + text + source.slice(end);
  }
  // Keep the comments that give each module's path.
  source = source.replaceAll(/^\/\/(?= \S+\.[cm]?js$)/gm, '//!');
  const { code } = await transform(source, {
    format: 'cjs',
    define: { 'import.meta': '$importMeta' },
    banner: "(function (module, require, $load, $import, $importMeta) {\n'use strict';",
    footer: '})',
  });
  return restoreClassNames(code);
}

/**
 * esbuild writes a class that names itself as `Dataset = class _Dataset`, and stack traces would
 * show the second name. This must be the last step, or esbuild would rename the class again.
 */
function restoreClassNames(source) {
  const names = Array.from(source.matchAll(/\b(\w+) = class _\1\b/g), ([, name]) => name);
  const unique = new Set(names.filter((name) => source.split(`class _${name} `).length === 2));
  return source.replaceAll(/(?<![\w$])_([A-Z]\w*)/g, (word, name) =>
    unique.has(name) ? name : word,
  );
}

/** Returns the ES module of an entry, whose script exports `names`. */
function entryModule(entry, names) {
  const loaded = `import { load } from './loader.js';\nconst entry = load('./${entry}.script.js');\n`;
  if (entry in THREADS) return `${loaded}await entry.default;\n`;
  const bindings = names.map((name) => `${name}: _${name}`).join(', ');
  const exported = names.map((name) => `_${name} as ${name}`).join(', ');
  return `${loaded}const { ${bindings} } = entry;\nexport { ${exported} };\n`;
}

/** Collects the licenses of the third-party packages in the bundle. */
function licensesOf(inputs) {
  const roots = inputs.map((path) => /^(?!dist\/).*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0]);
  return [...new Set(roots)].filter(Boolean).map((root) => {
    const file = readdirSync(join(CLI, root)).find((name) => /^licen[sc]e/i.test(name));
    const text =
      file === undefined
        ? recoverLicense(join(CLI, root))
        : readFileSync(join(CLI, root, file), 'utf8');
    return `# ${root.split('node_modules/').at(-1)}\n\n${text}\n`;
  });
}

/**
 * Returns the MIT license of a package without a license file: from its README, or else the
 * standard terms.
 */
function recoverLicense(directory) {
  const start = 'Permission is hereby granted';
  const { name, license, author } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  if (license !== 'MIT') throw new Error(`${name} has no license file`);
  const readme = readFileSync(join(directory, 'README.md'), 'utf8');
  if (readme.includes(start)) return readme;
  const model = readFileSync(new URL('../LICENSE.md', import.meta.resolve('esbuild')), 'utf8');
  return `MIT License\n\nCopyright (c) ${author.name ?? author}\n\n${model.slice(model.indexOf(start))}`;
}

const OPTIONS = {
  absWorkingDir: CLI,
  outdir: OUTPUT,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  tsconfigRaw: '{}',
  write: false,
  logLevel: 'warning',
};

export async function writeBundle() {
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    entryPoints: { ...ENTRIES, ...listLibraries() },
    outExtension: { '.js': '.script.js' },
    // esbuild has a native binary. The others are optional, and are loaded only on demand.
    external: ['esbuild', 'koffi', 'webhdfs', 'typescript', 'pnpapi', '@aws-sdk/*', '@smithy/*'],
    splitting: true,
    minifySyntax: true, // inlines constants, which V8 does not do for a bundle's top-level variables
    metafile: true,
    plugins: [{ name: 'adapt', setup: (hooks) => hooks.onLoad({ filter: /\.m?js$/ }, adapt) }],
  });
  const loader = await build({ ...OPTIONS, entryPoints: ['dist/loader.js'] });

  const files = {
    'loader.js': loader.outputFiles[0].text,
    'LICENSES.md': licensesOf(Object.keys(metafile.inputs)).join(''),
  };
  for (const { path, text } of outputFiles) files[basename(path)] = await toScript(text);
  for (const entry of Object.keys(ENTRIES)) {
    files[`${entry}.js`] = entryModule(
      entry,
      metafile.outputs[`dist/bundle/${entry}.script.js`].exports,
    );
  }
  mkdirSync(OUTPUT);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(OUTPUT, name), text);
}
