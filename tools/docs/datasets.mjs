// Generates the page of the methods of datasets, from their doc comments. Their real signatures
// have many type parameters, which infer rows and improve type errors, so the page shows only the
// parameters.
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const ENTRY_POINT = fileURLToPath(new URL('../../packages/cli/dist/job.d.ts', import.meta.url));

/**
 * The types whose methods the page lists. `receiver` stands for a value of the type in a heading.
 */
export const DATASET_TYPES = [
  { name: 'Dataset', receiver: 'dataset' },
  { name: 'Sorted', receiver: 'sorted' },
  { name: 'Groups', receiver: 'groups' },
  { name: 'SortedGroups', receiver: 'sortedGroups' },
  { name: 'Aggregators', receiver: 'a' },
  { name: 'WindowFunctions', receiver: 'w' },
];

/** What the page shows in place of result types that it does not list. */
const READABLE_RESULTS = { GroupsBy: 'Groups', Separated: '{ rows, rejected }' };

const INTRODUCTION = `# The methods of datasets

A program begins with [\`read\`](lisping.job.md#read), [\`tryRead\`](lisping.job.md#tryread) or [\`fromRows\`](lisping.job.md#fromrows), and exports a dataset
or [\`outputs\`](lisping.job.md#outputs). [The guide](../guide/datasets.md) introduces the methods. \`?\` marks what is optional.
In an example, each \`// =>\` shows one row of the result, in no particular order.

Joins and lookups take the option \`broadcast\`. With \`true\`, every task loads the other dataset into memory, and with \`false\`, both are shuffled. By default,
[Lisping chooses](../guide/speed.md).`;

/** Returns the text of the page. It throws if a method has no example with a result. */
export function datasetsPage() {
  const program = ts.createProgram([ENTRY_POINT], {
    module: ts.ModuleKind.NodeNext,
    strict: true,
    types: [],
  });
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(ENTRY_POINT));
  const types = DATASET_TYPES.map(({ name, receiver }) => {
    const symbol = checker.getAliasedSymbol(checker.tryGetMemberInModuleExports(name, module));
    const [declaration] = symbol.declarations;
    return { name, receiver, declaration, methods: methodsOf(declaration) };
  });
  const index = types.map(({ name, receiver, methods }) => {
    const links = [...methods.keys()].map(
      (method) => `[\`${method}\`](#${(receiver + method).toLowerCase()})`,
    );
    return `- **[${name}](#${name.toLowerCase()}):** ${links.join(', ')}`;
  });
  const sections = types.flatMap(({ name, receiver, declaration, methods }) => [
    `## ${name}`,
    ...commentsOf([declaration]),
    ...[...methods].flatMap(([method, overloads]) =>
      formatMethod(checker, `${receiver}.${method}`, overloads),
    ),
  ]);
  return `${[INTRODUCTION, index.join('\n'), ...sections].join('\n\n')}\n`.replaceAll(
    /\{@link (\w+)\}/g,
    (_, name) => `[\`${name}\`](lisping.job.md#${name.toLowerCase()})`,
  );
}

/** Returns the overloads of each method that a type declares itself, by the method's name. */
function methodsOf(declaration) {
  const members =
    declaration.members ?? declaration.type.types.flatMap((part) => part.members ?? []);
  const methods = new Map();
  for (const member of members.filter(ts.isMethodSignature))
    methods.set(member.name.text, [...(methods.get(member.name.text) ?? []), member]);
  return methods;
}

function formatMethod(checker, title, overloads) {
  if (!examplesOf(overloads).some((example) => example.includes('// => ')))
    throw new Error(
      `${title}() has no @example with a result. Add a "// => row" line for each row`,
    );
  // The last overload is the usual one, unless it has no parameters, as with `groupBy()`.
  const ordered = overloads.at(-1).parameters.length === 0 ? overloads : overloads.toReversed();
  const signatures = new Set(ordered.map((overload) => formatSignature(checker, title, overload)));
  return [
    `### ${title}`,
    [...signatures].map((signature) => `\`${signature}\``).join(', '),
    ...commentsOf(ordered),
    ...examplesOf(ordered).map(codeBlock),
  ];
}

function formatSignature(checker, title, { parameters, type }) {
  const shown = parameters
    .filter(({ name }) => name.text !== 'this')
    .map((parameter) => formatParameter(checker, parameter));
  const result = READABLE_RESULTS[type.typeName.text] ?? type.typeName.text;
  return `${title}(${shown.join(', ')}): ${result}`;
}

/** Shows a function with its own parameters, and an object of options with their names. */
function formatParameter(checker, parameter) {
  const { name, type, dotDotDotToken, questionToken } = parameter;
  const label = `${dotDotDotToken ? '...' : ''}${name.text}${questionToken ? '?' : ''}`;
  if (ts.isFunctionTypeNode(type))
    return `${label}: (${type.parameters.map((each) => each.name.text).join(', ')}) => …`;
  if (name.text !== 'options') return label;
  const options = checker.getTypeFromTypeNode(type).getProperties();
  const names = options.map((option) =>
    option.flags & ts.SymbolFlags.Optional ? `${option.name}?` : option.name,
  );
  return `${label}: { ${names.join(', ')} }`;
}

/** Leaves out `@remarks`, which only tell the overloads apart in an editor. */
function commentsOf(declarations) {
  return declarations.flatMap(({ jsDoc = [] }) =>
    jsDoc.flatMap(({ comment }) => ts.getTextOfJSDocComment(comment) ?? []),
  );
}

function examplesOf(declarations) {
  return declarations
    .flatMap((declaration) => ts.getJSDocTags(declaration))
    .filter(({ tagName }) => tagName.text === 'example')
    .map(({ comment }) => ts.getTextOfJSDocComment(comment));
}

const codeBlock = (text) => `\`\`\`ts\n${text}\n\`\`\``;
