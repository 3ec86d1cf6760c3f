// Bundles the script and the style sheet of each page into dist/assets, to be embedded in its HTML.
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

buildSync({
  absWorkingDir: fileURLToPath(new URL('.', import.meta.url)),
  entryPoints: ['viewer', 'dashboard'].flatMap((page) => [
    `src/${page}/main.ts`,
    `src/${page}/style.css`,
  ]),
  outdir: 'dist/assets',
  tsconfig: 'tsconfig.viewer.json',
  bundle: true,
  minify: true,
  format: 'iife',
  target: 'es2022',
  logLevel: 'warning',
});
