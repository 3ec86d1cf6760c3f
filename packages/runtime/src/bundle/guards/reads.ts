// Finds the reads of properties that may be misspelled: those whose name the program never defines.
// With a schema, that is hardly any, since the schema names the columns.
import type { AnyNode, AssignmentProperty, MemberExpression, Property } from 'acorn';
import { findTypo, WATCHED_NAME, type DefinedNames, type ReadSite } from '@lisping/runtime/host';
import { mayShortCircuit, type Guarded } from './operators.ts';
import { nameOf, unwrap, type Tree } from './tree.ts';

/** Each watched name takes one of a task's counters, of which Hadoop allows few. */
const NAMES_MAX = 16;

/** Properties of JavaScript's own objects, and of modules. */
const BUILT_IN =
  /^(length|size|message|stack|groups|index|done|prototype|constructor|byteLength|default|exports)$/;

/** The nodes that read each of their children. None declares or assigns a variable. */
const READING_PARENTS =
  /^(?:(?:Binary|Unary|Conditional|Call|Array)Expression|TemplateLiteral|(?:If|Return|Switch)Statement)$/;

interface Read extends Omit<Guarded<ReadSite>, 'site'> {
  readonly name: string;
}

/** `nodes` are those of the user's own files. */
export function listDefinedNames(tree: Tree, nodes: readonly AnyNode[]): DefinedNames {
  const keys = nodes.flatMap((node) => findKey(tree, node) ?? []);
  const strings = nodes.flatMap((node) =>
    isFreeString(tree, node) && WATCHED_NAME.test(node.value) ? node.value : [],
  );
  const columns = nodes.flatMap((node) =>
    node.type === 'Property' && isFreeString(tree, node.value) ? (findKey(tree, node) ?? []) : [],
  );
  return {
    keys: [...new Set(keys)],
    strings: [...new Set(strings)],
    columns: [...new Set(columns)],
  };
}

/** `findDeclared` selects the names that a type declares. */
export function findReads(
  tree: Tree,
  nodes: readonly AnyNode[],
  { keys, strings, columns }: DefinedNames,
  findDeclared: (names: ReadonlySet<string>) => ReadonlySet<string>,
): Guarded<ReadSite>[] {
  const defined = new Set([...keys, ...strings]);
  const isNeverDefined = (name: string): boolean =>
    WATCHED_NAME.test(name) && !defined.has(name) && !BUILT_IN.test(name);
  const reads = nodes.flatMap((node): Read[] => {
    if (node.type === 'Property') return listUses(tree, node, isNeverDefined);
    if (node.type !== 'MemberExpression') return [];
    const name = nameOf(node) ?? '';
    if (!isNeverDefined(name) || !isSilentRead(tree, node)) return [];
    const edits = [{ start: node.object.end, end: node.end, text: '' }];
    return [{ node, name, kind: node.optional ? 'peek' : 'read', edits }];
  });
  const read = new Set(reads.map(({ name }) => name));
  const names = read.size === 0 ? [] : [...read.difference(findDeclared(read))];
  const known = [...keys, ...read];
  const suspects = names.values().filter((name) => findTypo(name, known) !== undefined);
  const watched = [...new Set([...suspects.take(NAMES_MAX), ...names])].slice(0, NAMES_MAX);
  const similar = new Map(watched.map((name) => [name, findTypo(name, columns)]));
  return reads
    .filter(({ name }) => similar.has(name))
    .map(({ name, ...guarded }) => ({
      ...guarded,
      site: { name, declared: similar.get(name), foundBy: null },
    }))
    .filter(({ kind, site }) => kind !== 'variable' || site.declared !== undefined);
}

/** Returns the uses of the variable that a pattern such as `{ staus }` binds. */
function listUses(
  tree: Tree,
  property: Property | AssignmentProperty,
  isWanted: (name: string) => boolean,
): Read[] {
  const { key, value, computed } = property;
  const pattern = tree.parentOf(property);
  if (pattern?.type !== 'ObjectPattern' || computed) return [];
  if (key.type !== 'Identifier' || value.type !== 'Identifier' || !isWanted(key.name)) return [];
  // A row is a parameter or a variable. `process.env`, or options with a default, are no rows.
  const owner = tree.parentOf(pattern);
  if (owner?.type === 'AssignmentPattern') return [];
  if (owner?.type === 'VariableDeclarator' && owner.init && owner.init.type !== 'Identifier')
    return [];
  return tree
    .listReferences(value)
    .filter((node) => isUse(tree, node))
    .map((node) => ({ node, name: key.name, kind: 'variable', edits: [] }));
}

/** Returns true if an identifier reads a variable, and not just as one of two spellings. */
function isUse(tree: Tree, node: AnyNode): boolean {
  const parent = tree.parentOf(node);
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the default handles others
  switch (parent?.type) {
    case 'ArrowFunctionExpression':
      return parent.body === node;
    case 'MemberExpression':
      return parent.computed || parent.object === node;
    case 'Property':
      return (
        parent.value === node &&
        !parent.shorthand &&
        tree.parentOf(parent)?.type === 'ObjectExpression'
      );
    case 'LogicalExpression':
      return parent.operator === '&&' || parent.left.type !== parent.right.type;
    default:
      return READING_PARENTS.test(parent?.type ?? '');
  }
}

/** Returns the name of a property that an object literal, a class or an assignment defines. */
function findKey(tree: Tree, node: AnyNode): string | undefined {
  if (node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression')
    return nameOf(node.left);
  if (!('key' in node) || tree.parentOf(node)?.type === 'ObjectPattern') return undefined;
  const { key } = node;
  if (key.type === 'Literal') return String(key.value);
  return key.type === 'Identifier' && !('computed' in node && node.computed) ? key.name : undefined;
}

function isOfGlobal(tree: Tree, node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return isOfGlobal(tree, node.object);
  return node.type === 'Identifier' && !tree.variables.has(node);
}

function isFreeString(tree: Tree, node: AnyNode): node is AnyNode & { value: string } {
  return (
    node.type === 'Literal' &&
    typeof node.value === 'string' &&
    tree.parentOf(node)?.type !== 'MemberExpression'
  );
}

/**
 * Returns true if an expression only reads a property, and a missing one would go unnoticed. The
 * object of a further `.` or a call would throw.
 */
function isSilentRead(tree: Tree, node: MemberExpression): boolean {
  const { object } = node;
  if (object.type === 'Super' || (!node.optional && mayShortCircuit(object))) return false;
  // The properties of `Math` or `process.env` are no columns.
  if (isOfGlobal(tree, object)) return false;
  const parent = tree.parentOf(node);
  const is = (other: AnyNode): boolean => unwrap(other) === node;
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- any other parent reads
  switch (parent?.type) {
    case 'MemberExpression':
      return !is(parent.object) || parent.optional;
    case 'CallExpression':
    case 'NewExpression':
      return !is(parent.callee);
    case 'AssignmentExpression':
    case 'AssignmentPattern':
    case 'ForInStatement':
    case 'ForOfStatement':
      return !is(parent.left);
    case 'UnaryExpression':
      return parent.operator !== 'delete';
    case 'Property':
      return tree.parentOf(parent)?.type !== 'ObjectPattern';
    case 'LogicalExpression':
      // `row.colour ?? row.color` tries two spellings.
      return (
        parent.operator === '&&' ||
        ![parent.left, parent.right]
          .map(unwrap)
          .every((side) => side.type === 'MemberExpression' && tree.isSame(side.object, object))
      );
    case 'ArrayPattern':
    case 'RestElement':
    case 'TaggedTemplateExpression':
    case 'UpdateExpression':
      return false;
    default:
      return true;
  }
}
