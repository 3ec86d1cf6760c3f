// Generates the API reference with TypeDoc: one page for each entry point of the `lisping` package.
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Application, Comment, CommentTag, Converter, makeRecursiveVisitor, ReflectionKind } from 'typedoc';
import { CompactTheme } from './theme.mjs';

const CLI = fileURLToPath(new URL('../../packages/cli/', import.meta.url));

/** A name that several entry points export is documented under the first. */
const ENTRY_POINTS = ['job', 'index', 'testing', 'vitest', 'sim'];

/** Types whose members only Lisping itself uses. */
const OPAQUE = new Set(['Job', 'Pipeline']);

const NOT_EXPORTED = 'Types that are not exported';

const OPTIONS = {
  plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-missing-exports'],
  entryPoints: ENTRY_POINTS.map((name) => join(CLI, `src/${name}.ts`)),
  tsconfig: join(CLI, 'tsconfig.json'),
  skipErrorChecking: true,
  logLevel: 'Warn',
  readme: 'none',
  disableSources: true,
  excludeExternals: true,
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

/** Removes the members that are of no use to a reader, such as brands and Node's own. */
function removeNoise(project) {
  for (const member of project.getReflectionsByKind(ReflectionKind.SomeMember)) {
    const isInheritedMethod = member.kindOf(ReflectionKind.Method) && member.inheritedFrom;
    if (OPAQUE.has(member.parent.name) || member.name.startsWith('[') || isInheritedMethod) {
      project.removeReflection(member);
    }
  }
}

/** Returns the exports and the types that they refer to, directly or not. */
function reachableFrom(exported) {
  const reached = new Set(exported);
  const visitor = makeRecursiveVisitor({
    reference: ({ reflection }) => void (reflection && reached.add(reflection)),
    reflection: ({ declaration }) => visit(declaration),
  });
  const visit = (reflection) => {
    reflection.type?.visit(visitor);
    reflection.traverse(visit);
  };
  reached.forEach(visit);
  return reached;
}

/** Returns the text of each page by its file name. */
export async function apiPages() {
  const out = mkdtempSync(join(tmpdir(), 'lisping-docs-'));
  try {
    const app = await Application.bootstrapWithPlugins({ ...OPTIONS, out }, []);
    app.renderer.defineTheme('compact', CompactTheme);
    const topLevel = (project) => project.children.flatMap(({ children = [] }) => children);
    // The plugin adds the missing types between these two listeners.
    let exported;
    const before = ({ project }) => (exported = new Set(topLevel(project)));
    app.converter.on(Converter.EVENT_RESOLVE_BEGIN, before, Infinity);
    app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
      removeNoise(project);
      const reached = reachableFrom(exported);
      for (const each of topLevel(project)) {
        if (!reached.has(each)) project.removeReflection(each);
        else if (!exported.has(each)) setGroup(each, NOT_EXPORTED);
        else if (each.kindOf([ReflectionKind.Interface, ReflectionKind.TypeAlias])) setGroup(each, 'Types');
      }
    });
    const project = await app.convert();
    await app.generateOutputs(project);
    if (app.logger.hasErrors() || app.logger.hasWarnings()) throw new Error('TypeDoc failed');
    const names = readdirSync(out).filter((name) => name !== 'README.md');
    const read = (name) => tidy(readFileSync(join(out, name), 'utf8'));
    return Object.fromEntries(names.map((name) => [name, read(name)]));
  } finally {
    rmSync(out, { recursive: true });
  }
}

function setGroup(reflection, name) {
  reflection.comment ??= new Comment();
  reflection.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: name }]));
}

/** Links error codes to their explanation, and drops the anchors of members, which nothing links to. */
function tidy(page) {
  return page
    .replaceAll(/<a id="[^"]*"><\/a> ?/g, '')
    .replaceAll(/`(LISPING_[EW]_\w+)`/g, (span, code) => `[${span}](errors.md#${code.toLowerCase()})`);
}
