// Finds the reads of properties that may be misspelled: those whose name the program never defines.
// With a schema, that is hardly any, since the schema names the columns.
import type { AnyNode, AssignmentProperty, MemberExpression, Property } from 'acorn';
import { isTypoOf } from '@lisping/core';
import { WATCHED_NAME, type ReadSite } from '@lisping/runtime/host';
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
export function findReads(tree: Tree, nodes: readonly AnyNode[]): Guarded<ReadSite>[] {
  const keys = new Set(nodes.flatMap((node) => findKey(tree, node) ?? []));
  // A key with a constant text is a column of a schema, or of `fromRows`. Others may be outputs.
  const columns = nodes.flatMap((node) =>
    node.type === 'Property' && isFreeString(tree, node.value) ? (findKey(tree, node) ?? []) : [],
  );
  // A name in a string may be that of `'name' in row`, or of a column without a schema.
  const strings = new Set(nodes.flatMap((node) => (isFreeString(tree, node) ? [node.value] : [])));
  const isNeverDefined = (name: string): boolean =>
    WATCHED_NAME.test(name) && !keys.has(name) && !strings.has(name) && !BUILT_IN.test(name);
  const reads = nodes.flatMap((node): Read[] => {
    if (node.type === 'Property') return listUses(tree, node, isNeverDefined);
    if (node.type !== 'MemberExpression') return [];
    const name = nameOf(node) ?? '';
    if (!isNeverDefined(name) || !isSilentRead(tree, node)) return [];
    const edits = [{ start: node.object.end, end: node.end, text: '' }];
    return [{ node, name, kind: node.optional ? 'peek' : 'read', edits }];
  });
  const names = [...new Set(reads.map(({ name }) => name))];
  const findTypo = (name: string, known: Iterable<string>): string | undefined =>
    [...known].find((each) => /^[\w$]+$/.test(each) && isTypoOf(name, each));
  const suspects = names.filter((name) => findTypo(name, [...keys, ...names]) !== undefined);
  const watched = [...new Set([...suspects, ...names])].slice(0, NAMES_MAX);
  return reads
    .filter(({ name }) => watched.includes(name))
    .map(({ name, ...read }) => ({
      ...read,
      site: { name, declared: findTypo(name, columns), foundBy: null },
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
    .listNeighbors(property)
    .filter((node) => node.type === 'Identifier' && node.name === value.name && isUse(tree, node))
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
  if (tree.textOf(object).replace(/\..*/s, '') in globalThis) return false;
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
          .every(
            (side) =>
              side.type === 'MemberExpression' && tree.textOf(side.object) === tree.textOf(object),
          )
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
