// Recognizes a table that is not frozen, but that no code can change once the program has loaded.
//
// For example, after `const SEEDS = [3, 5, 7]`, the array stays as it is if the script only has
// `SEEDS[i]` and `for (const seed of SEEDS)`. After `shuffle(SEEDS)`, anything may happen to it.
import type { Variable } from 'eslint-scope';
import type { Node } from 'estree';
import { fixedValueOf } from './bindings.ts';
import { isLiteral } from './constants.ts';
import { isFunction, type Script } from './script.ts';
import { nameOf } from './syntax.ts';
import { isCalled, isObjectOf, isWritten, useOf, type Use } from './uses.ts';

/** The methods that neither change a collection nor return it. */
const READING_METHODS = new Set(
  'at concat entries get has includes indexOf join keys lastIndexOf slice values'.split(' '),
);
/** Such methods that pass the collection to a callback, after two or more other arguments. */
const VISITING_METHODS = new Set(
  'every filter find findIndex findLast findLastIndex flatMap forEach map reduce some'.split(' '),
);
/** The methods that return a new collection. */
export const CREATING_METHODS: ReadonlySet<string> = new Set(
  'filter from fromEntries map of slice split'.split(' '),
);
/** The methods with which a program fills a table while it loads. */
const FILLING_METHODS = new Set('add fill push set sort'.split(' '));

const PLAIN_PROTOTYPES = new Set<unknown>([null, Object.prototype, Array.prototype]);

/**
 * Returns the values in a plain object, an array or a built-in collection. Returns undefined for
 * any other object, or one with a getter.
 */
export function elementsOf(value: object): unknown[] | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (ArrayBuffer.isView(value)) return [];
  if (value instanceof Set && prototype === Set.prototype) return Array.from<unknown>(value);
  if (value instanceof Map && prototype === Map.prototype)
    return Array.from<unknown[]>(value).flat();
  if (!PLAIN_PROTOTYPES.has(prototype)) return undefined;
  const properties = Reflect.ownKeys(value).map((key) =>
    Reflect.getOwnPropertyDescriptor(value, key),
  );
  if (properties.some((each) => each?.get !== undefined)) return undefined;
  return properties.map((each): unknown => each?.value);
}

/** Returns true if only `variable` refers to `table`, and the script's functions only read it. */
export function isPrivateTable(variable: Variable, table: object, script: Script): boolean {
  const declared = fixedValueOf(variable);
  if (declared === undefined || !createsObject(declared, table, script)) return false;
  const declaration = useOf(declared, script).outer?.outer;
  if (declaration?.outer?.node.type === 'ExportNamedDeclaration') return false;
  return variable.references.every(({ identifier, init, from }) => {
    if (init === true) return true;
    const use = useOf(identifier, script);
    const isLoading = from.variableScope === variable.scope.variableScope;
    return isReading(use, table) || (isLoading && isFilling(use));
  });
}

/** Returns true if `node`, whose value is `table`, creates an object that shares no memory. */
function createsObject(node: Node, table: object, script: Script): boolean {
  if (node.type === 'ArrayExpression' || node.type === 'ObjectExpression') return true;
  if (node.type === 'NewExpression') {
    const [source] = node.arguments;
    if (node.callee.type !== 'Identifier' || script.variables.has(node.callee)) return false;
    // A typed array may be a view of another one's buffer.
    if (!ArrayBuffer.isView(table) || source === undefined) return node.callee.name !== 'Proxy';
    const isListOrLength = source.type === 'ArrayExpression' || source.type === 'BinaryExpression';
    return isListOrLength || isLiteral(source, script);
  }
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  // `Buffer.from` and a Buffer's `slice` may return a view.
  return !Buffer.isBuffer(table) && CREATING_METHODS.has(nameOf(node.callee) ?? '');
}

function isReading(use: Use, table: object): boolean {
  if (isObjectOf(use)) {
    const member = use.outer;
    const name = nameOf(member.node);
    if (isCalled(member)) return name !== undefined && isReadingCall(name, member, table);
    return name !== 'buffer' && !isWritten(member);
  }
  const parent = use.outer?.node;
  if (parent?.type === 'VariableDeclarator') return parent.id.type !== 'Identifier';
  if (parent?.type === 'BinaryExpression') return true;
  return parent?.type === 'SpreadElement' || parent?.type === 'ForOfStatement';
}

function isReadingCall(name: string, { outer: call }: Use, table: object): boolean {
  // A function in the table is one of its elements, which the caller examines.
  if (Object.hasOwn(table, name) || READING_METHODS.has(name)) return true;
  const [callback] = call?.node.type === 'CallExpression' ? call.node.arguments : [];
  if (!VISITING_METHODS.has(name) || callback === undefined || !isFunction(callback)) return false;
  return callback.params.length <= 2 && callback.params.every(({ type }) => type !== 'RestElement');
}

/** Returns true for `table[i] = …`, or a statement such as `table.push(…)`. */
function isFilling(use: Use): boolean {
  if (!isObjectOf(use)) return false;
  const member = use.outer;
  if (!isCalled(member)) return isWritten(member);
  const isStatement = member.outer?.outer?.node.type === 'ExpressionStatement';
  return isStatement && FILLING_METHODS.has(nameOf(member.node) ?? '');
}
