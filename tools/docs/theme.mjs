// A theme that gives each name one short section: signatures, comment, and a table of members. The
// default theme has a heading for every parameter list, and repeats a comment for each overload.
import { ReflectionKind } from 'typedoc';
import { MarkdownTheme } from 'typedoc-plugin-markdown';

/** TypeDoc's group for the names that are documented under another entry point. */
const REEXPORTS = 'References';

export class CompactTheme extends MarkdownTheme {
  getRenderContext(page) {
    const context = super.getRenderContext(page);
    context.urlTo = (target) => urlOf(context, target);
    const { partials } = context;
    const { someType } = partials;
    Object.assign(partials, {
      body: (module) => formatModule(context, module),
      someType: (type, options) => linkCodes(type) ?? someType(type, options),
    });
    return context;
  }
}

/** TypeScript loses the names of these unions, and TypeDoc would list all of their members. */
function linkCodes(type) {
  const first = String(type?.types?.[0].value);
  if (first.startsWith('LISPING_E_')) return '[`ErrorCode`](errors.md)';
  return first.startsWith('LISPING_W_') ? '[`WarningCode`](errors.md#warnings)' : undefined;
}

const paragraphs = (...parts) => parts.flat().filter(Boolean).join('\n\n');

/** A module's groups, each in alphabetical order. */
function groupsOf({ groups = [] }) {
  const byName = (a, b) => a.name.localeCompare(b.name, 'en');
  return groups.map(({ title, children }) => ({ title, children: children.toSorted(byName) }));
}

/**
 * Returns the URL of the section that shows a declaration, with the anchor that GitHub gives it.
 */
function urlOf({ page, router }, target) {
  if (target.kindOf(ReflectionKind.SomeModule | ReflectionKind.Project))
    return router.getFullUrl(target);
  let declaration = target.tryGetTargetReflectionDeep?.() ?? target;
  while (!declaration.parent.kindOf(ReflectionKind.Module)) declaration = declaration.parent;
  const { name, parent: module } = declaration;
  const index = groupsOf(module)
    .flatMap(({ children }) => children)
    .filter((each) => each.name.toLowerCase() === name.toLowerCase())
    .indexOf(declaration);
  const file = module === page.model ? '' : router.getFullUrl(module);
  return `${file}#${name.toLowerCase()}${index > 0 ? `-${index}` : ''}`;
}

function formatModule(context, module) {
  const groups = groupsOf(module);
  const link = (each) => `[\`${each.name}\`](${context.urlTo(each)})`;
  const index = groups.map(
    ({ title, children }) =>
      `- **${title === REEXPORTS ? 'From other entry points' : title}:** ${children.map(link).join(', ')}`,
  );
  const sections = groups
    .filter(({ title }) => title !== REEXPORTS)
    .flatMap(({ title, children }) => [
      `## ${title}`,
      ...children.map((each) => formatDeclaration(context, each, '###')),
    ]);
  return paragraphs(index.join('\n'), sections);
}

function formatDeclaration(context, model, level) {
  const { partials } = context;
  const signatures = model.signatures ?? [];
  const titles = signatures.map((each) => partials.signatureTitle(each));
  const parameters = signatures.flatMap((each) => each.parameters ?? []);
  const notes = [...(model.typeParameters ?? []), ...parameters]
    .filter(({ comment }) => comment?.summary.length > 0)
    .map(({ name, comment }) => `- \`${name}\`: ${partials.comment(comment).trim()}`);
  const comments = [model, ...signatures].flatMap(({ comment }) => comment ?? []);
  const bases = model.extendedTypes?.filter(({ reflection }) => reflection?.isDeclaration()) ?? [];
  // A member that comes from a base type without a section is listed here, since it would otherwise
  // appear nowhere.
  const isOwn = ({ name, inheritedFrom }) =>
    !inheritedFrom || !bases.some(({ reflection }) => reflection.getChildByName([name]));
  const members = [
    ...(model.children?.filter(isOwn) ?? []),
    ...[model, ...parameters]
      .flatMap(({ type }) => inlineMembers(type))
      .filter((each) => each.hasComment()),
  ];
  const distinct = (texts) => [...new Set(texts.map((text) => text.trim()))];
  // A code block does not fit into a table.
  const hasSection = (member) => (member.signatures?.[0] ?? member).comment?.getTag('@example');
  const rows = members.filter((member) => !hasSection(member));
  // The alternatives of a union may have comments of their own.
  const cases = (model.type?.elementSummaries ?? []).map(
    (summary, index) =>
      `- ${partials.someType(model.type.types[index])}${summary.length > 0 ? ': ' : ''}${context.helpers.getCommentParts(summary)}`,
  );
  const isSpelledOut = cases.length > 0 || model.type?.declaration?.children;
  return paragraphs(
    `${level} ${model.name}`,
    model.type && !isSpelledOut ? partials.declarationTitle(model) : titles.join('\n>\n'),
    distinct(comments.map((comment) => partials.comment(comment, { showTags: false }))),
    bases.length > 0 && `Extends ${bases.map((type) => partials.someType(type)).join(' and ')}.`,
    [...distinct(notes), ...cases].join('\n'),
    rows.length > 0 && partials.propertiesTable(rows),
    distinct(comments.flatMap(({ blockTags }) => blockTags.map((tag) => formatTag(context, tag)))),
    members.filter(hasSection).map((each) => formatDeclaration(context, each, `${level}#`)),
  );
}

/** Returns the members of the object literals in a type. */
function inlineMembers(type) {
  return type?.declaration?.children ?? type?.types?.flatMap(inlineMembers) ?? [];
}

function formatTag({ helpers }, { tag, content }) {
  const text = helpers.getCommentParts(content);
  return (
    { '@example': text, '@throws': `**Throws:** ${text}`, '@returns': `**Returns:** ${text}` }[
      tag
    ] ?? ''
  );
}
