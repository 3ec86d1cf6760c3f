// Bundles the script or the style sheet of a page, to be embedded in its HTML. This module runs
// only from the source: the build stores every asset, and ships a module that reads them in its
// place.
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';

export const ASSETS = [
  'dashboard/main.js',
  'dashboard/style.css',
  'viewer/main.js',
  'viewer/style.css',
] as const;

export function readAsset(name: (typeof ASSETS)[number]): string {
  const source = new URL(`../${name.replace('.js', '.ts')}`, import.meta.url);
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(source)],
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    write: false,
    logLevel: 'warning',
  });
  return outputFiles.map(({ text }) => text).join('');
}
