// Tells whether the compiler would read the same sources as in an earlier run. The bundle's hash
// cannot tell that, since a bundle has neither declarations nor the modules of `import type`.
import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { nullOnError, sha256Of } from '@lisping/runtime/bundle';
import type { CompilerConfig } from './config.ts';
import { unresolvedImport, type Diagnostic } from './diagnostics.ts';
import { ancestorsOf, EXTENSION } from './project-files.ts';

/** The entries of a directory that decide how the imports below it resolve. */
const RESOLUTION_ENTRIES = ['package.json', 'node_modules', 'node_modules/@types'];
const EXTENSIONS = [
  '.ts',
  '.tsx',
  '.mts',
  '.cts',
  '.d.ts',
  '.d.mts',
  '.d.cts',
  '.js',
  '.mjs',
  '.cjs',
];
/** A file of an installed or a built package, beside which no new source appears. */
const LIBRARY_FILE = /[\\/]node_modules[\\/]|[\\/]dist[\\/].*\.d\.ts$/;
/** The resolution of a file system whose times have no fractions of a second. */
const COARSE_TIME_MS = 2000;

/** What a compilation depends on. */
export interface Sources {
  /** The files that the compiler has read. */
  readonly files: readonly string[];
  /** The paths, with any extension, at which the declarations of an import may appear. */
  readonly missing: readonly string[];
}

/**
 * Returns a text that changes if a source changes, or if a new file takes the place of one. Returns
 * null if that has happened since `startedAt`. The libraries have several megabytes of
 * declarations, so it uses the files' times instead of their contents.
 */
export function fingerprintSources({ files, missing }: Sources, startedAt: number): string | null {
  const directories = new Set([...new Set(files.map(dirname))].flatMap(ancestorsOf));
  const entries = [...directories].flatMap((directory) =>
    RESOLUTION_ENTRIES.map((name) => join(directory, name)),
  );
  // A new util.ts takes the place of util.js, util.d.ts or util/index.ts.
  const own = files.filter((file) => !LIBRARY_FILE.test(file));
  const replaceable = [
    ...own.filter((file) => EXTENSION.exec(file)?.[0] !== '.ts'),
    ...new Set(own.map(dirname)),
  ];
  const stems = [...replaceable, ...missing, ...missing.map((path) => join(path, 'index'))];
  const candidates = [...new Set(stems)].flatMap((path) =>
    EXTENSIONS.map((extension) => path.replace(EXTENSION, '') + extension),
  );
  const present = [...missing, ...candidates].filter((path) => existsSync(path));
  return nullOnError(() => {
    const stats = [
      ...[...files, ...present.filter((path) => EXTENSION.test(path))].map((file) =>
        statSync(file),
      ),
      ...entries.map((entry) => statSync(entry, { throwIfNoEntry: false })),
    ];
    if (stats.some((each) => each !== undefined && mayBeAfter(each.ctimeMs, startedAt)))
      return null;
    const times = stats.map((each) => [each?.ino, each?.ctimeMs]);
    return sha256Of(JSON.stringify([times, present]));
  });
}

/** Lists the paths at which the compiler may later find declarations for an import or `types`. */
export function listMissing(diagnostics: readonly Diagnostic[], config: CompilerConfig): string[] {
  const aliases = [config, ...config.references].map(({ json }) => json.compilerOptions.paths);
  const { typeRoots = [] } = config.json.compilerOptions;
  const types = config.types.flatMap((name) =>
    isAbsolute(name) ? [name] : typeRoots.map((root) => join(root, name)),
  );
  const imports = diagnostics.flatMap((diagnostic) => {
    const specifier = unresolvedImport(diagnostic);
    if (specifier === undefined || diagnostic.at === undefined) return [];
    const directory = dirname(diagnostic.at.file);
    if (specifier.startsWith('.') || isAbsolute(specifier)) return [resolve(directory, specifier)];
    const installed = ancestorsOf(directory).map((each) => join(each, 'node_modules', specifier));
    return [...installed, ...aliases.flatMap((paths) => expandAliases(specifier, paths))];
  });
  return [...types, ...imports];
}

/** Returns the targets of the aliases, such as `@/*`, that match a specifier. */
function expandAliases(
  specifier: string,
  paths: Readonly<Record<string, readonly string[]>>,
): string[] {
  return Object.entries(paths).flatMap(([alias, targets]) => {
    const [prefix = '', suffix = ''] = alias.split('*');
    if (!specifier.startsWith(prefix) || !specifier.endsWith(suffix)) return [];
    const matched = specifier.slice(prefix.length, specifier.length - suffix.length);
    return targets.map((target) => target.replace('*', () => matched));
  });
}

function mayBeAfter(fileTime: number, time: number): boolean {
  return Math.floor(fileTime) + (fileTime % 1000 === 0 ? COARSE_TIME_MS : 0) > time;
}
