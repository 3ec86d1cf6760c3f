// A theme that gives each name one short section: its signature, its comment and a list of its
// members. The declarations have the examples and the exact types. Of a type, the page shows only
// the links to other sections, the literal values and the names of inline fields.
import { ReflectionKind } from 'typedoc';
import { MarkdownTheme } from 'typedoc-plugin-markdown';
import { formatMirroredOptions, mirrorsFlag } from './mirrored-options.mjs';

/** TypeDoc's group for the names that are documented under another entry point. */
const REEXPORTS = 'References';

/** The comments of these declarations refer to their examples. */
const WITH_EXAMPLE = new Set(['faultsArbitrary']);

export class CompactTheme extends MarkdownTheme {
  getRenderContext(page) {
    const context = super.getRenderContext(page);
    context.urlTo = (target) => urlOf(context, target);
    /** For the text of each member that the page has, the declaration under which it stands. */
    context.owners = new Map();
    context.partials.body = (module) => formatModule(context, module);
    return context;
  }
}

const paragraphs = (...parts) => parts.flat().filter(Boolean).join('\n\n');
const distinct = (texts) => [...new Set(texts.map((text) => text.trim()))];
const formatLink = (context, target) => `[\`${target.name}\`](${context.urlTo(target)})`;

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
  const groups = groupsOf(module).filter(({ title }) => title !== REEXPORTS);
  const index = (module.children ?? [])
    .filter((each) => {
      const target = each.tryGetTargetReflectionDeep?.() ?? each;
      // The introduction of `lisping` says that it has all of `lisping/job`.
      const isImplied = target !== each && target.parent.name === 'lisping/job';
      return target.kindOf([ReflectionKind.Function, ReflectionKind.Variable]) && !isImplied;
    })
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en'))
    .map((each) => formatLink(context, each));
  const sections = groups.flatMap(({ title, children }) => [
    `## ${title}`,
    ...children.map((each) => formatDeclaration(context, each)),
  ]);
  return paragraphs(index.join(', '), sections);
}

function formatDeclaration(context, model) {
  const { partials, helpers } = context;
  const signatures = model.signatures ?? [];
  const parameters = signatures.flatMap((each) => each.parameters ?? []);
  const notes = [...(model.typeParameters ?? []), ...parameters]
    .filter(({ comment }) => comment?.summary.length > 0)
    .map(({ name, comment }) => `- \`${name}\`: ${partials.comment(comment).trim()}`);
  const comments = [model, ...signatures].flatMap(({ comment }) => comment ?? []);
  const bases = (model.extendedTypes ?? []).flatMap(({ reflection }) => reflection ?? []);
  // A member that comes from a base type without a section is listed here, since it would otherwise
  // appear nowhere.
  const isOwn = ({ name, inheritedFrom }) =>
    !inheritedFrom || !bases.some((base) => base.getChildByName([name]));
  const members = [
    ...(model.children?.filter(isOwn) ?? []),
    ...[model, ...parameters].flatMap(({ type }) => commentedMembers(type)),
  ];
  const listed = members.filter((each) => !mirrorsFlag(model, each));
  // The alternatives of a union may have comments of their own.
  const cases = (model.type?.elementSummaries ?? []).map(
    (summary, index) =>
      `- ${formatTypes(context, [model.type.types[index]])}${summary.length > 0 ? ': ' : ''}${helpers.getCommentParts(summary)}`,
  );
  const operands = (model.type?.types ?? []).map((type) => formatTypes(context, [type]));
  const isSpelledOut = cases.length > 0 || members.length > 0;
  const showsOperands = !isSpelledOut && operands.length > 0 && !operands.includes('');
  const label = model.type?.types?.every(({ type }) => type === 'literal') ? 'Values' : 'Made of';
  return paragraphs(
    `### ${model.name}`,
    signatures.length > 0 && formatSignature(context, model),
    distinct(comments.map((comment) => partials.comment(comment, { showTags: false }))),
    showsOperands && `${label}: ${formatTypes(context, [model.type])}.`,
    bases.length > 0 && `Extends ${bases.map((base) => formatLink(context, base)).join(' and ')}.`,
    [...distinct(notes), ...cases, ...formatMembers(context, model, listed)].join('\n'),
    formatMirroredOptions(model, members),
    distinct(comments.flatMap((comment) => formatTags(context, comment))),
    WITH_EXAMPLE.has(model.name) && helpers.getCommentParts(comments[0].getTag('@example').content),
  );
}

/** Formats all overloads of a function as one signature. */
function formatSignature(context, { name, signatures }) {
  const annotate = (parts) => (parts.length > 0 ? `: ${parts.join('/')}` : '');
  const partsOf = (overloads) =>
    distinct(overloads.flatMap(({ type }) => listParts(context, type)));
  const lists = signatures.map(({ parameters = [] }) => parameters);
  const longest = lists.reduce((a, b) => (b.length > a.length ? b : a));
  const parameters = longest.map((_, index) => {
    const overloads = lists.flatMap((list) => list[index] ?? []);
    const { name: label, flags } = overloads[0];
    const isOptional =
      overloads.length < lists.length ||
      overloads.some((each) => each.flags.isOptional || each.defaultValue !== undefined);
    // TypeDoc has no name for a parameter that is destructured.
    const shown = `${flags.isRest ? '...' : ''}${label.replace('__namedParameters', 'options')}`;
    // A comment describes such a parameter, or the fields of an inline object, better than a type.
    const parts = overloads.some(({ comment }) => comment) ? [] : partsOf(overloads);
    const suffix = annotate(parts.filter((part) => !part.startsWith('`{')));
    return `\`${shown}${isOptional ? '?' : ''}\`${suffix}`;
  });
  return `> **${name}**(${parameters.join(', ')})${annotate(partsOf(signatures))}`;
}

/**
 * Lists members. Those without a comment share one item. So do those that an earlier section of the
 * page describes in the same words.
 */
function formatMembers(context, model, members) {
  const { plain = [], commented = [] } = Object.groupBy(members, (member) =>
    commentOf(member) ? 'commented' : 'plain',
  );
  const groups = Map.groupBy(commented, (member) =>
    context.owners.getOrInsert(formatMember(context, member), model),
  );
  const repeated = [...groups]
    .filter(([owner]) => owner !== model)
    .map(([owner, same]) => {
      const names = same.map((member) => `\`${nameOf(member)}\``);
      return `- ${names.join(', ')}: as in ${formatLink(context, owner)}.`;
    });
  const format = (member) => formatMember(context, member);
  return [
    ...(plain.length > 0 ? [`- ${plain.map(format).join(', ')}`] : []),
    ...distinct((groups.get(model) ?? []).map((member) => `- ${format(member)}`)),
    ...repeated,
  ];
}

function formatMember(context, member) {
  const signature = (member.type?.declaration ?? member).signatures?.[0];
  const parameters = (signature?.parameters ?? []).filter(({ name }) => name !== 'this');
  const call = signature ? `(${parameters.map(nameOf).join(', ')})` : '';
  const types = formatTypes(context, [member.type, ...parameters.map(({ type }) => type)]);
  const head = `\`${nameOf(member)}${call}\`${types && ` (${types})`}`;
  const comment = commentOf(member);
  if (!comment) return head;
  const summary = context.helpers.getCommentParts(comment.summary);
  const text = [summary, ...formatTags(context, comment)].join(' ').replaceAll(/\s*\n\s*/g, ' ');
  return `${head}: ${text}`;
}

const nameOf = ({ name, flags }) => `${name}${flags.isOptional ? '?' : ''}`;
const commentOf = (member) => member.signatures?.[0].comment ?? member.comment;

/** Returns the members of the object literals in a type that have a comment. */
function commentedMembers(type) {
  const members = type?.declaration?.children?.filter((each) => each.hasComment());
  return members ?? type?.types?.flatMap(commentedMembers) ?? [];
}

function formatTypes(context, types) {
  return distinct(types.flatMap((type) => listParts(context, type))).join(', ');
}

/** Returns the parts of a type that the page shows. */
function listParts(context, type) {
  // TypeScript loses the names of the unions of codes, and would list all of their members.
  if (/^LISPING_[EW]_/.test(type?.types?.[0].value)) return ['[a code](errors.md)'];
  const listAll = (types = []) => types.flatMap((each) => listParts(context, each));
  switch (type?.type) {
    case 'literal':
      return typeof type.value === 'string' ? [`\`'${type.value}'\``] : [];
    case 'reference':
      if (type.reflection?.isDeclaration()) return [formatLink(context, type.reflection)];
      if (type.package?.startsWith('@lisping/')) return [];
      // The second argument of `Omit` names what the type lacks.
      return listAll(type.name === 'Omit' ? [type.typeArguments[0]] : type.typeArguments);
    case 'array':
      return listParts(context, type.elementType).map((part) =>
        part.replace(/`]|(?<=})`$/, '[]$&'),
      );
    case 'typeOperator':
      return listParts(context, type.target);
    case 'reflection': {
      const fields = (type.declaration.children ?? []).map((field) => {
        const isTag = typeof field.type?.value === 'string';
        return isTag ? `${field.name}: '${field.type.value}'` : nameOf(field);
      });
      const nested = listAll(type.declaration.children?.map((field) => field.type));
      const links = nested.filter((part) => part.startsWith('['));
      return fields.length > 0 ? [`\`{ ${fields.join(', ')} }\``, ...links] : [];
    }
    default:
      return listAll(type?.types);
  }
}

const TAG_LABELS = { '@throws': 'Throws', '@returns': 'Returns' };

function formatTags({ helpers }, { blockTags }) {
  return blockTags
    .filter(({ tag }) => tag in TAG_LABELS)
    .map(({ tag, content }) => `**${TAG_LABELS[tag]}:** ${helpers.getCommentParts(content)}`);
}
