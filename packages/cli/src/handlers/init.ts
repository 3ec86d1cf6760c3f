// Runs `lisping init`. A project is the files of templates/shared, those of one template, and a
// tarball of the running copy of Lisping.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, delimiter, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LispingError, shellCommand, shellQuote, usageError } from '@lisping/core';
import { isDesktopFile, withWriteErrors, writeError } from '@lisping/storage/io';
import type { CommandIO } from '../lifecycle.ts';
import { success, type Outcome } from '../outcome.ts';
import { listShippedFiles, listShippedNames } from '../package/shipped-files.ts';
import { packTarball } from '../package/tarball.ts';
import { escapeControls } from '../render/terminal/escape.ts';
import { badge, header, row } from '../render/terminal/layout.ts';
import type { Output } from '../render/terminal/output.ts';

const TEMPLATES = fileURLToPath(new URL('../../templates', import.meta.url));
/** npm's limit on the length of a package name. */
const MAX_NAME_LENGTH = 214;

/** File contents by relative path. */
type Files = Map<string, Buffer | string>;

export async function runInit(path: string, template: string, io: CommandIO): Promise<Outcome> {
  if (path === '') throw usageError('DIR is empty', 'Check for an unset shell variable.');
  requireEmpty(path);
  const directory = resolve(path);
  const name = packageName(directory);
  const files = projectFiles(template, name);
  files.set('vendor/lisping.tgz', await packTarball());
  writeProject(path, files);

  const notes = pathNotes(realpathSync(directory));
  const json = {
    directory,
    name,
    template,
    files: [...files.keys()].sort((a, b) => (a < b ? -1 : 1)),
    notes,
  };
  return success(json, formatSummary(directory, path, template, notes, io.stdout));
}

/** @throws LISPING_E_FILE unless `path` is missing or an empty directory. */
function requireEmpty(path: string): void {
  if (!existsSync(path)) return;
  const entries = withWriteErrors(path, () =>
    statSync(path).isDirectory() ? readdirSync(path).filter((name) => !isDesktopFile(name)) : null,
  );
  if (entries?.length === 0) return;
  const problem =
    entries === null ? 'is not a directory' : `is not empty: it contains ${entries[0]}`;
  const example = entries === null ? 'my-job' : join(path, 'my-job');
  throw new LispingError('LISPING_E_FILE', `"${path}" ${problem}`, {
    hint: `Pass a new or empty directory, as in ${shellCommand`lisping init ${example}`}.`,
  });
}

/**
 * Returns a note if the project's path has a character that breaks `npm test`. Vite treats the path
 * as a URL, Node refuses a backslash in the URL of a module, and npm adds the path to PATH.
 */
function pathNotes(directory: string): string[] {
  const names = directory.replaceAll(sep, '');
  const found = ['#', '?', '%', '\\', delimiter].filter((each) => names.includes(each));
  if (found.length === 0) return [];
  const characters = found.map((each) => `"${each}"`).join(', ');
  const problem = `\`npm test\` will fail, because the path ${directory} contains ${characters}`;
  const remedy =
    'Move the project to a path without any of # ? % \\ and :, which have a special meaning in a URL or in PATH.';
  return [`${problem}. ${remedy}`];
}

/** Derives a valid npm package name, such as `sales-2026` from `Sales (2026)`. */
function packageName(directory: string): string {
  const unaccented = basename(directory).normalize('NFKD').replaceAll(/\p{M}/gu, '');
  const words = unaccented.toLowerCase().match(/[a-z\d]+/g) ?? ['job'];
  return words.join('-').slice(0, MAX_NAME_LENGTH);
}

function projectFiles(template: string, name: string): Files {
  const files: Files = new Map();
  for (const root of [join(TEMPLATES, 'shared'), join(TEMPLATES, template)]) {
    for (const file of listShippedFiles(root, listShippedNames(root))) {
      const text = readFileSync(join(root, file), 'utf8').replaceAll('project-name', name);
      // npm drops or renames a .gitignore in a package, so the template's has no dot.
      files.set(file === 'gitignore' ? '.gitignore' : file, text);
    }
  }
  return files;
}

/**
 * Writes all files, or removes what it created. It never replaces a file. It is synchronous, so
 * Ctrl-C cannot stop it halfway.
 */
function writeProject(directory: string, files: Files): void {
  const created: string[] = [];
  try {
    for (const [name, content] of files) {
      const file = join(directory, name);
      const outermost = mkdirSync(dirname(file), { recursive: true });
      if (outermost !== undefined) created.push(outermost);
      // Create the file first, so that it is also removed if the disk fills up.
      writeFileSync(file, '', { flag: 'wx' });
      created.push(file);
      writeFileSync(file, content);
    }
  } catch (error) {
    for (const path of created) rmSync(path, { recursive: true, force: true });
    throw writeError(directory, error);
  }
}

function formatSummary(
  directory: string,
  path: string,
  template: string,
  notes: readonly string[],
  output: Output,
): string {
  const step = (command: string, purpose: string): string =>
    `    ${command.padEnd(15)}${output.style('dim', `# ${purpose}`)}`;
  const cd = `    cd ${escapeControls(shellQuote(path.startsWith('-') ? `./${path}` : path))}`;
  return [
    `${header('lisping init', [template], output)}${badge('green', 'DONE', output)} Created ${escapeControls(directory)}`,
    '',
    ...notes.flatMap((note) => [row('Note', note, output), '']),
    '  The job is in job.ts, and its sample input in input/. Next:',
    '',
    ...(directory === process.cwd() ? [] : [cd]),
    '    npm install',
    step('npm start', 'run the job, and write output/'),
    step('npm test', 'test its output, also under simulated faults'),
    '',
  ].join('\n');
}
