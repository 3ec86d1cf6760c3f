// Tells the tasks on a cluster what only the client has, so that they can stop instead of taking a
// default. For example, a task that copies `process.env` cannot see that `RATE` is missing from the
// copy, and one that looks for `blocked.txt` cannot know that a local run would have found it.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { digestOfPath, isLibraryFile, ZONE_DATA, type JobEnvironment } from '@lisping/runtime/host';
import { nullOnError } from './cache-directory.ts';
import { entriesOf } from './left-behind.ts';

/** What {@link withClientFacts} needs to know of a bundle. */
export interface ProgramSources {
  /** The absolute paths of the user's own scripts. */
  readonly own: readonly string[];
  /** Whether any code in the bundle, including that of libraries, may look for a file. */
  readonly usesFiles: boolean;
}

const USES_FILES = /"(node:)?fs(\/promises)?"|\bloadEnvFile\b/;
const STRING_OR_COMMENT = /(['"`])((?:\\.|(?!\1)[^\\\n])*)\1|\/\/.*|\/\*[^]*?\*\//g;
/** Matches `...process.env` and `parse(env)`, but not `process.env.RATE`. */
const WHOLE_ENVIRONMENT = /\benv\b(?!\s*(\??\.(?!\.)|\[))/;
/** Keeps the listing fast, and the settings of a pass small. */
const PATHS_MAX = 5000;

/** `paths` are the absolute paths of the files in the bundle `code` of a job in `directory`. */
export function describeSources(
  code: string,
  paths: readonly string[],
  directory: string,
): ProgramSources {
  const scripts = paths.filter((path) => /\.[cm]?[jt]sx?$/.test(path));
  const own = scripts.filter((path) => !isLibraryFile(path, directory));
  return { own, usesFiles: USES_FILES.test(code) };
}

/** Adds `spelled`, `clientFiles` and `zoneData` to the environment of a run on a cluster. */
export function withClientFacts(
  environment: JobEnvironment,
  { own, usesFiles }: ProgramSources,
  parameters: Readonly<Record<string, string>>,
): JobEnvironment {
  const source = own.map((path) => nullOnError(() => readFileSync(path, 'utf8')) ?? '').join('\n');
  const strings: string[] = [];
  // A text such as 'Usage: --input PATH' does not name a variable, and neither does a comment.
  const code = source.replaceAll(STRING_OR_COMMENT, (text, quote?: string, content?: string) => {
    strings.push(content ?? '');
    return /^.\w+.$/.test(text) || (quote === '`' && text.includes('${')) ? text : ' ';
  });
  const given = [...Object.values(parameters), ...Object.values(environment.passed)];
  return {
    ...environment,
    spelled: findSpelled(code, environment.unpassed),
    clientFiles: usesFiles ? listFiles([...given, ...strings]).map(digestOfPath) : [],
    zoneData: ZONE_DATA,
  };
}

/**
 * Returns the variables among `names` that `code` may take from a copy of the environment. It
 * spells their name, or a prefix such as `'APP_'`.
 */
function findSpelled(code: string, names: readonly string[]): string[] {
  if (!WHOLE_ENVIRONMENT.test(code)) return [];
  const words = new Set(code.match(/\w+/g));
  const declared = new Set(code.match(/(?<=\b(?:const|let|var) )\w+/g));
  const members = new Set(code.match(/(?<=[.'"`])\w+/g));
  const prefixes = code.match(/(?<=['"`^])[A-Z]\w*_\b/g) ?? [];
  // A shell sets `_`, which in a program is an unused parameter.
  const isSpelled = (name: string): boolean =>
    name !== '_' && (declared.has(name) ? members.has(name) : words.has(name));
  return names.filter((name) => isSpelled(name) || prefixes.some((each) => name.startsWith(each)));
}

/**
 * Returns the `texts` that are existing paths, and what lies within them and within the working
 * directory. The search is breadth-first, so the limit leaves out the deepest files.
 */
function listFiles(texts: readonly string[]): string[] {
  const named = [...new Set(texts)].filter((text) => /\w/.test(text) && existsSync(text));
  const paths = new Set(named);
  const directories = ['.', ...named];
  for (const directory of directories) {
    // One large directory of data must not use up the limit.
    for (const entry of entriesOf(directory).slice(0, PATHS_MAX / 5)) {
      const path = join(directory, entry.name);
      paths.add(path);
      if (!entry.isFile() && !['node_modules', '.git'].includes(entry.name)) directories.push(path);
    }
    if (paths.size >= PATHS_MAX) break;
  }
  return [...paths];
}
