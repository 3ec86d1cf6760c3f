// Decides whether a captured variable keeps its value, and that value its contents, once the
// program has loaded. After `const ids = new Set()`, a top-level `ids.add(7)` is part of loading.
// The same call inside a function may happen at any time.
import { isDecimal } from '@lisping/core';
import { GUARD_PREFIX } from '@lisping/runtime/host';
import type { Scope, Variable } from 'eslint-scope';
import type { Node } from 'estree';
import { fixedValueOf, isDynamic } from './bindings.ts';
import { CREATING_METHODS, elementsOf, isPrivateTable } from './constant-tables.ts';
import { mayBeGlobal } from './locator.ts';
import { childrenOf, isFunction, someScope, type Script } from './script.ts';
import { isIndex, nameOf } from './syntax.ts';
import { isWritten, type Use } from './uses.ts';

const MUTATING_METHODS = new Set(
  'add clear copyWithin delete fill getOrInsert getOrInsertComputed pop push reverse set shift sort splice unshift'.split(
    ' ',
  ),
);
/** The functions of `Object` and `Reflect` that change their first argument. */
const MUTATING_FUNCTIONS = new Set(
  'assign defineProperties defineProperty deleteProperty set setPrototypeOf'.split(' '),
);

/** An expression that changes an object. */
export interface Mutation {
  readonly target: Node | undefined;
  /** `properties` are those whose names are not known. */
  readonly of: 'properties' | 'collection' | 'date' | { readonly property: string };
}

/** Returns what a node changes, if it is an assigned property or a call of a built-in mutator. */
export function findMutation(use: Use): Mutation | undefined {
  const { node } = use;
  if (node.type === 'CallExpression' && node.callee.type === 'MemberExpression') {
    const { object } = node.callee;
    const name = nameOf(node.callee) ?? '';
    if (object.type === 'Identifier' && /^(Object|Reflect)$/.test(object.name))
      return MUTATING_FUNCTIONS.has(name)
        ? { target: node.arguments[0], of: 'properties' }
        : undefined;
    if (/^set[A-Z]/.test(name)) return { target: object, of: 'date' };
    return MUTATING_METHODS.has(name) ? { target: object, of: 'collection' } : undefined;
  }
  if (node.type !== 'MemberExpression' || !isWritten(use)) return undefined;
  const property = nameOf(node);
  return { target: node.object, of: property === undefined ? 'properties' : { property } };
}

/** Returns true if only the function that declares a variable assigns it. */
export function isAssignedOnlyAtLoad(variable: Variable, script: Script): boolean {
  const { defs, references, scope } = variable;
  if (defs.length !== 1 || mayBeGlobal(variable, script) || someScope(scope, isDynamic))
    return false;
  return references.every(
    (each) => !each.isWrite() || each.from.variableScope === scope.variableScope,
  );
}

/**
 * Returns true if the value of a variable is data that no function can change. That is so if the
 * script's functions only read the variable, or if none of their mutations can apply to such a
 * value. `reader` is the source of the function that reads it.
 */
export function isUnchangedData(
  variable: Variable,
  value: unknown,
  script: Script,
  reader: string,
): boolean {
  // The functions around the variable's declaration have run while the program was loading.
  const enclosing = new Set<Node>();
  for (let scope: Scope | null = variable.scope; scope !== null; scope = scope.upper)
    enclosing.add(scope.block);
  let mutations: readonly Mutation[] | undefined;
  const isConstant = (each: unknown, isPrivate: boolean): boolean => {
    if (typeof each !== 'object' || each === null) return typeof each !== 'function';
    if (isDecimal(each)) return true;
    // With these flags, each match moves `lastIndex`.
    if (each instanceof RegExp) return !each.global && !each.sticky;
    mutations ??= listMutations(script).filter(({ owner }) => !enclosing.has(owner));
    if (each instanceof Date) return mutations.every(({ of }) => of !== 'date');
    const isFrozen = Object.isFrozen(each) && !(each instanceof Set || each instanceof Map);
    if (!isPrivate && !isFrozen && mutations.some((one) => mayApply(one, each, reader)))
      return false;
    return elementsOf(each)?.every((element) => isConstant(element, false)) ?? false;
  };
  const isObject = typeof value === 'object' && value !== null;
  return isConstant(value, isObject && isPrivateTable(variable, value, script));
}

function mayApply({ of }: Mutation, object: object, reader: string): boolean {
  const isCollection = Symbol.iterator in object;
  if (typeof of !== 'object') return of === 'properties' || (of === 'collection' && isCollection);
  // A new property matters only if it is read, or is the index of an array.
  const { property } = of;
  return property in object || isIndex(property) || reader.split(/[^\w$]+/).includes(property);
}

/** A mutation, with the function or the script whose own code has it. */
type OwnedMutation = Mutation & { readonly owner: Node };

const knownMutations = new WeakMap<Script['scopes'], readonly OwnedMutation[]>();

/** Lists the mutations in a script, other than of an object that the same function has made. */
function listMutations(script: Script): readonly OwnedMutation[] {
  return knownMutations.getOrInsertComputed(script.scopes, () => {
    const program = script.scopes.globalScope!.block;
    const found: OwnedMutation[] = [];
    const pending: [use: Use, owner: Node][] = [[{ node: program, outer: undefined }, program]];
    for (const [use, owner] of pending) {
      const { node } = use;
      // The definitions of the guards change only their own objects.
      if (node.type === 'VariableDeclarator' && isGuard(node.id)) continue;
      const mutation = findMutation(use);
      if (mutation && !isMadeIn(owner, mutation.target, script)) found.push({ ...mutation, owner });
      for (const child of childrenOf(node))
        pending.push([{ node: child, outer: use }, isFunction(node) ? node : owner]);
    }
    return found;
  });
}

function isGuard(name: Node): boolean {
  return name.type === 'Identifier' && name.name.startsWith(GUARD_PREFIX);
}

/** Returns true if `target` is a new object, or a variable of `owner` that always holds one. */
function isMadeIn(owner: Node, target: Node | undefined, script: Script): boolean {
  const variable = target && script.variables.get(target);
  const isLocal = variable?.scope.variableScope.block === owner;
  const value = isLocal ? fixedValueOf(variable) : target;
  if (value?.type !== 'CallExpression')
    return /^(Array|Object|New)Expression$/.test(value?.type ?? '');
  return (
    value.callee.type === 'MemberExpression' && CREATING_METHODS.has(nameOf(value.callee) ?? '')
  );
}
