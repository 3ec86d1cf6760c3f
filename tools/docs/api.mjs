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
const ENTRY_POINTS = ['job', 'index', 'testing', 'vitest', 'vite', 'sim'];

/** Their methods have a page of their own. */
const ON_DATASETS_PAGE = new Set(DATASET_TYPES.map(({ name }) => name));

/** The simulator's page has a table of their kinds and fields. */
const FAULTS = new Set(['BaseFault', 'Fault']);

/** Their members are left out. */
const OPAQUE = new Set([
  'ERRORS',
  'LispingError',
  'RunOutputs',
  'RunResults',
  ...ON_DATASETS_PAGE,
  ...FAULTS,
]);

/**
 * These types get no section, since they are neither options nor results, and a program need not
 * know their members. The types that only these refer to get none either.
 */
const LEFT_TO_DECLARATIONS = new Set([
  // Types that exist for the compiler, or that a program only passes on.
  'Aggregator',
  'AnyIfUntyped',
  'AnyJob',
  'BuiltInCodec',
  'BytesFormat',
  'ColumnsOfSchema',
  'DecimalOperand',
  'Descending',
  'DURATION_FIELDS',
  'EmitOutput',
  'ExactTotal',
  'Fold',
  'Job',
  'MachineFactory',
  'MatcherResult',
  'MaybeFormat',
  'Microseconds',
  'Nodes',
  'NullsLast',
  'Numeric',
  'OrderedKey',
  'Output',
  'Pipeline',
  'Program',
  'Result',
  'Results',
  'Scalar',
  'SortKey',
  'Table',
  'Untyped',
  'WindowColumn',
  'WithInput',
  'WithLookup',
  // The inside of a format.
  'FormatContext',
  'InputFormat',
  'OnRecord',
  'OpenSplit',
  'OutputFormat',
  'RecordParser',
  // The arguments of `onProgress`.
  'CheckProgress',
  'RunProgress',
  'SimulateProgress',
  'SubmitProgress',
  // Other sections or pages say the same.
  'Allowance',
  'BaseFaultKind',
  'ErrorCode',
  'FoldJob',
  'JoinOptions',
  'MapOnlyJob',
  'ReduceOnlyJob',
  'ScalarName',
  'SettingOptions',
  'SortedTextJob',
  'Via',
  'WarningCode',
  'WarningSeverity',
]);

/**
 * A result describes each of its fields, but the types of those fields only name their own. These
 * types are exceptions, since they are also options, or since scripts depend on them.
 */
const DESCRIBED_IN_RESULTS = new Set([...FAULTS, 'ErrorReport', 'Knobs', 'Warning']);

/**
 * These get a section of their own. The members of other base types are listed where they are
 * inherited.
 */
const BASE_TYPES = new Set(['JobProperties', 'ReduceProperties']);

const LINK_TO_FAULTS = { kind: 'text', text: ' See [the kinds](simulator.md#kinds-of-fault).' };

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

/** Returns these declarations and the types that they refer to, up to any that is hidden. */
function reachableFrom(roots, isHidden) {
  const reached = new Set(roots.filter((each) => !isHidden(each)));
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection && !isHidden(reflection)) reached.add(reflection);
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
  // A generic alias that is not exported only computes other types.
  const isHelper = (each) => each.kindOf(TypeAlias) && each.typeParameters && !exported.has(each);
  const isHidden = (each) => LEFT_TO_DECLARATIONS.has(each.name) || isHelper(each);
  const reached = reachableFrom([...exported, ...bases], isHidden);
  for (const each of topLevel(project)) {
    if (ON_DATASETS_PAGE.has(each.name)) each.comment = linkToDatasetsPage(each.name);
    if (FAULTS.has(each.name)) each.comment.summary.push(LINK_TO_FAULTS);
    if (!reached.has(each)) project.removeReflection(each);
    else if (!exported.has(each)) setGroup(each, NOT_EXPORTED);
    else if (each.kindOf([Interface, TypeAlias])) setGroup(each, 'Types');
  }
  shortenNestedResults(project);
}

/** Reduces each type that a result contains to the names of its fields, or to its values. */
function shortenNestedResults(project) {
  const results = topLevel(project).filter(({ name }) => /(?<!Property|Effect)Result$/.test(name));
  const nested = reachableFrom(results, ({ name }) => DESCRIBED_IN_RESULTS.has(name));
  for (const each of nested.difference(new Set(results))) {
    for (const field of each.children ?? []) field.comment = undefined;
    if (each.type?.type === 'union') each.comment.summary = [];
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
    const read = (name) => linkCodes(readFileSync(join(out, name), 'utf8'));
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

/** Links the codes of errors and warnings to their explanations. */
export function linkCodes(page) {
  return page.replaceAll(
    /`(LISPING_[EW]_\w+)`/g,
    (span, code) => `[${span}](errors.md#${code.toLowerCase()})`,
  );
}
