// Converts each source file to a JavaScript module, since Node strips no types below node_modules.
// Lisping's own bundle is linked from these modules. So is a task's bundle for another machine, at
// run time, and the bundle of an application that imports `lisping`.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { init, parse } from 'es-module-lexer';
import { build } from 'esbuild';
import { ASSETS, readAsset } from '../../packages/sim/src/report/write/assets.ts';
import { builtPackage, builtPath, listFiles, PACKAGES } from './layout.ts';

/** The scripts of the report's pages, which ship only as assets. */
const BROWSER_SOURCE = /[\\/]report[\\/](dashboard|page|viewer)[\\/]/;

export async function writeModules(): Promise<void> {
  await init();
  const { outputFiles } = await build({
    entryPoints: listFiles(['packages/*/src/**/*.ts']).filter(
      (path) => !BROWSER_SOURCE.test(relative(PACKAGES, path)),
    ),
    outbase: PACKAGES,
    outdir: PACKAGES,
    target: 'node26',
    charset: 'utf8',
    write: false,
    logLevel: 'warning',
  });
  for (const { path, text } of outputFiles)
    writeFile(builtPath(relative(PACKAGES, path)), renameSources(text, dirname(path)));
  writeManifests();
  writeAssets();
}

/** Makes a module's imports, and each `new URL('x.ts', import.meta.url)`, name the built file. */
function renameSources(module: string, directory: string): string {
  let code = module;
  for (const { specifier, start, end } of parse(module)[0].toReversed()) {
    if (specifier?.startsWith('.') !== true) continue;
    code =
      code.slice(0, start) +
      code.slice(start, end).replace(/\.ts\b(?!\/)/, '.js') +
      code.slice(end);
  }
  return code.replaceAll(/(?<=new URL\(")([^"]+)\.ts(?=", import\.meta\.url\))/g, (file, stem) =>
    existsSync(join(directory, file)) ? `${stem}.js` : file,
  );
}

/** Gives each package but `cli`, whose manifest already names the build, its `exports`. */
function writeManifests(): void {
  for (const path of listFiles(['packages/*/package.json'])) {
    const name = basename(dirname(path));
    if (name === 'cli') continue;
    const { devDependencies: _, ...manifest } = JSON.parse(readFileSync(path, 'utf8')) as Record<
      string,
      unknown
    >;
    const text = JSON.stringify(manifest, null, 2).replaceAll(
      /"\.\/src\/(.+)\.ts"/g,
      '"./dist/$1.js"',
    );
    writeFile(join(builtPackage(name), 'package.json'), `${text}\n`);
  }
}

/**
 * Stores the report's assets, and replaces the module that bundles them by one that reads them.
 * Shipped code imports only `readAsset` from it.
 */
function writeAssets(): void {
  for (const name of ASSETS) writeFile(builtPath(`sim/src/report/assets/${name}`), readAsset(name));
  writeFile(
    builtPath('sim/src/report/write/assets.js'),
    `import { readFileSync } from "node:fs";
export const readAsset = (name) => readFileSync(new URL("../assets/" + name, import.meta.url), "utf8");
`,
  );
}

function writeFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
