// Bundles the compiled command line into dist/bundle, which is what the executable runs. Node needs
// about a millisecond per module, and would load several hundred of them in every thread.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, transform } from 'esbuild';

const CLI = fileURLToPath(new URL('.', import.meta.url));
const OUTPUT = join(CLI, 'dist/bundle');
const distOf = (name) => dirname(fileURLToPath(import.meta.resolve(name)));

/** The modules that are loaded by URL: by the executable, by oclif, by jobs, and as threads or processes. */
const ENTRIES = {
  main: join(CLI, 'dist/main.js'),
  commands: join(CLI, 'dist/commands/index.js'),
  help: join(CLI, 'dist/help.js'),
  index: join(CLI, 'dist/index.js'),
  job: join(CLI, 'dist/job.js'),
  'run-worker': join(distOf('@lisping/runtime'), 'worker/run-worker.js'),
  'gssapi-process': join(distOf('@lisping/hadoop-bridge'), 'security/gssapi-process.js'),
  'sim-worker': join(distOf('@lisping/testing'), 'sim-worker.js'),
  'check-worker': join(distOf('@lisping/testing'), 'check/worker.js'),
  'sim-helper': join(distOf('@lisping/testing'), 'pool/helper.js'),
  'exhaustive-worker': join(distOf('@lisping/testing'), 'exhaustive/worker.js'),
};

const { dependencies } = JSON.parse(readFileSync(join(CLI, 'package.json'), 'utf8'));
const PACKAGES = [
  'lisping',
  ...Object.keys(dependencies).filter((name) => name.startsWith('@lisping/')),
];

/** Returns an expression for the URL of the unbundled module, wherever its package is installed. */
function originalUrl(path) {
  const name = PACKAGES.find((each) => path.startsWith(distOf(each) + sep));
  if (name === undefined) throw new Error(`${path} uses import.meta.url. Make it external.`);
  const inDist = relative(distOf(name), path).replaceAll(sep, '/');
  return `new URL('${inDist}', import.meta.resolve('${name}')).href`;
}

/** `new URL('x.js', import.meta.url)` names a bundled entry. Other uses see the original location. */
async function relocate({ path }) {
  const source = readFileSync(path, 'utf8');
  if (!source.includes('import.meta.url')) return undefined;
  const linked = source.replaceAll(/new URL\('([^']+\.js)', import\.meta\.url\)/g, (_, file) => {
    const name = Object.keys(ENTRIES).find((key) => ENTRIES[key] === join(dirname(path), file));
    if (name === undefined) throw new Error(`Add ${file} to ENTRIES in packages/cli/bundle.mjs`);
    return `new URL(import.meta.resolve('./${name}.js'))`;
  });
  const { code } = await transform(linked, { define: { 'import.meta.url': 'originalUrl' } });
  if (!code.includes('originalUrl')) return { contents: linked };
  return { contents: `const originalUrl = ${originalUrl(path)};\n${code}` };
}

/** Collects the licenses of the third-party packages in the bundle. */
function licensesOf(inputs) {
  const roots = inputs.map((path) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0]);
  return [...new Set(roots)].filter(Boolean).map((root) => {
    const file = readdirSync(join(CLI, root)).find((name) => /^licen[sc]e/i.test(name));
    // Without a license file, the README has the text.
    const path = join(CLI, root, file ?? 'README.md');
    return `# ${root.split('node_modules/').at(-1)}\n\n${existsSync(path) ? readFileSync(path, 'utf8') : ''}\n`;
  });
}

const { outputFiles, metafile } = await build({
  absWorkingDir: CLI,
  entryPoints: ENTRIES,
  outdir: OUTPUT,
  // esbuild has a native binary. The others are optional, and are loaded only on demand.
  external: ['esbuild', 'koffi', 'webhdfs', 'typescript', 'pnpapi'],
  // For CommonJS dependencies such as oclif.
  banner: {
    js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);",
  },
  bundle: true,
  splitting: true,
  minifySyntax: true, // inlines constants, which V8 does not do for a bundle's top-level variables
  format: 'esm',
  platform: 'node',
  target: 'node20',
  tsconfigRaw: '{}',
  write: false,
  metafile: true,
  logLevel: 'warning',
  plugins: [{ name: 'relocate', setup: (hooks) => hooks.onLoad({ filter: /\.m?js$/ }, relocate) }],
});
rmSync(OUTPUT, { recursive: true, force: true });
mkdirSync(OUTPUT);
for (const { path, contents } of outputFiles) writeFileSync(path, contents);
writeFileSync(join(OUTPUT, 'LICENSES.md'), licensesOf(Object.keys(metafile.inputs)).join(''));
