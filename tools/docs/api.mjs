// Generates the API reference with TypeDoc: one page for each entry point of the `lisping` package.
import { globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  Application,
  Comment,
  CommentTag,
  Converter,
  makeRecursiveVisitor,
  ReflectionKind,
} from 'typedoc';
import { DATASET_TYPES } from './datasets.mjs';
import { CompactTheme } from './theme.mjs';

const { Interface, Parameter, TypeAlias } = ReflectionKind;

const CLI = fileURLToPath(new URL('../../packages/cli/', import.meta.url));

/** A name that several entry points export is documented under the first. */
const ENTRY_POINTS = ['job', 'index', 'testing', 'vitest', 'sim'];

/** Their methods have a page of their own. */
const ON_DATASETS_PAGE = new Set(DATASET_TYPES.map(({ name }) => name));

/** Their members are left out. */
const OPAQUE = new Set(['Job', 'AnyJob', 'Pipeline', 'ERRORS', ...ON_DATASETS_PAGE]);

/**
 * These get a section of their own. The members of other base types are listed where they are
 * inherited.
 */
const BASE_TYPES = new Set(['JobProperties', 'ReduceProperties']);

const NOT_EXPORTED = 'Types that are not exported';

/**
 * Maps the entry points of the other packages to their built declarations. From a source, TypeDoc
 * would also show initializers, and would take a parameter with a default for a required one.
 */
function mapDeclarations() {
  const manifests = globSync('dist/node_modules/@lisping/*/package.json', { cwd: CLI });
  const entries = manifests.flatMap((path) => {
    const { name, exports } = JSON.parse(readFileSync(join(CLI, path), 'utf8'));
    return Object.entries(exports).map(([subpath, module]) => [
      name + subpath.slice(1),
      [join(CLI, path, '..', module.replace(/js$/, 'd.ts'))],
    ]);
  });
  return Object.fromEntries(entries);
}

const OPTIONS = {
  plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-missing-exports'],
  entryPoints: ENTRY_POINTS.map((name) => join(CLI, `src/${name}.ts`)),
  tsconfig: fileURLToPath(new URL('tsconfig.api.json', import.meta.url)),
  // vitest.ts imports `lisping/testing`, whose built declarations would be documented a second
  // time.
  compilerOptions: {
    paths: { 'lisping/testing': [join(CLI, 'src/testing.ts')], ...mapDeclarations() },
  },
  skipErrorChecking: true,
  logLevel: 'Warn',
  readme: 'none',
  disableSources: true,
  excludeExternals: true,
  externalPattern: ['**/node_modules/!(@lisping)/**'],
  excludeInternal: true,
  placeInternalsInOwningModule: true,
  sort: ['source-order'],
  groupOrder: ['Functions', 'Variables', 'Classes', 'Types', NOT_EXPORTED, '*'],
  theme: 'compact',
  router: 'module',
  flattenOutputFiles: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  expandObjects: true,
  expandParameters: true,
  parametersFormat: 'none',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeAliasPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
};

/** Removes brands, and the parameters and properties that exist only to reject a mistake. */
function removeNoise(project) {
  for (const each of Object.values(project.reflections)) {
    const isBrand = each.name.startsWith('[');
    const isGuard =
      (each.kindOf(Parameter) || each.parent?.kindOf(Interface)) &&
      ['undefined', '[]'].includes(each.type?.toString());
    if (isBrand || isGuard || OPAQUE.has(each.parent?.name)) project.removeReflection(each);
    else if (each.getSignature) each.comment = each.getSignature.comment;
    else if (OPAQUE.has(each.name))
      Object.assign(each, { type: undefined, extendedTypes: undefined });
  }
}

/** Returns these declarations and the types that they refer to, directly or not. */
function reachableFrom(roots) {
  const reached = new Set(roots);
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection) reached.add(reflection);
    },
    reflection: ({ declaration }) => visit(declaration),
  });
  const visit = (reflection) => {
    reflection.type?.visit(visitor);
    reflection.traverse(visit);
  };
  reached.forEach(visit);
  return reached;
}

const topLevel = (project) => project.children.flatMap(({ children = [] }) => children);

/** Keeps the types that a reader can reach from an export, and assigns them to their groups. */
function arrange(project, exported) {
  removeNoise(project);
  const bases = topLevel(project).filter(({ name }) => BASE_TYPES.has(name));
  const reached = reachableFrom([...exported, ...bases]);
  for (const each of topLevel(project)) {
    if (ON_DATASETS_PAGE.has(each.name)) each.comment = linkToDatasetsPage(each.name);
    if (!reached.has(each)) project.removeReflection(each);
    else if (!exported.has(each)) setGroup(each, NOT_EXPORTED);
    else if (each.kindOf([Interface, TypeAlias])) setGroup(each, 'Types');
  }
}

/** Returns the text of each page by its file name. */
export async function apiPages() {
  const out = mkdtempSync(join(tmpdir(), 'lisping-docs-'));
  try {
    const app = await Application.bootstrapWithPlugins({ ...OPTIONS, out }, []);
    app.renderer.defineTheme('compact', CompactTheme);
    // The plugin adds the missing types between these two listeners.
    let exported;
    const event = Converter.EVENT_RESOLVE_BEGIN;
    app.converter.on(event, ({ project }) => (exported = new Set(topLevel(project))), Infinity);
    app.converter.on(event, ({ project }) => arrange(project, exported));
    const project = await app.convert();
    await app.generateOutputs(project);
    if (app.logger.hasErrors() || app.logger.hasWarnings()) throw new Error('TypeDoc failed');
    const names = readdirSync(out).filter((name) => name !== 'README.md');
    const read = (name) => linkCodes(tidy(readFileSync(join(out, name), 'utf8')));
    return Object.fromEntries(names.map((name) => [name, read(name)]));
  } finally {
    rmSync(out, { recursive: true });
  }
}

function linkToDatasetsPage(name) {
  return new Comment([
    { kind: 'text', text: `See [its methods](datasets.md#${name.toLowerCase()}).` },
  ]);
}

function setGroup(reflection, name) {
  reflection.comment ??= new Comment();
  reflection.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: name }]));
}

/**
 * Drops the anchors of members, the rows of nested members without a comment, and default type
 * arguments.
 */
function tidy(page) {
  return page
    .replaceAll(/<a id="[^"]*"><\/a> ?/g, '')
    .replaceAll(/^\| `\w+\.[^`]*` \|.*\| - \|\n/gm, '')
    .replaceAll(/\\<(`ArrayBufferLike`|`unknown`, `unknown`, `unknown`)\\>/g, '');
}

/** Links the codes of errors and warnings to their explanations. */
export function linkCodes(page) {
  return page.replaceAll(
    /`(LISPING_[EW]_\w+)`/g,
    (span, code) => `[${span}](errors.md#${code.toLowerCase()})`,
  );
}
