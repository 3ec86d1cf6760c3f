// What a script's source guarantees about its variables.
import type { Scope, Variable } from 'eslint-scope';
import type { Function as FunctionNode } from 'estree';
import { isFunction, someScope, type SourceFunction } from './script.ts';

/** Returns true if a function can reach its parameters without naming them. */
export function isOpaque({ node, script }: SourceFunction): boolean {
  const scope = script.scopes.acquire(node);
  return scope === null || someScope(scope, (each) => isDynamic(each) || uses(each, 'arguments'));
}

/** Returns true if `variable` is a parameter or local variable of `node`, or of a function inside it. */
export function isDeclaredIn(variable: Variable, node: FunctionNode): boolean {
  for (let scope: Scope | null = variable.scope; scope !== null; scope = scope.upper) {
    if (scope.block === node) return true;
  }
  return false;
}

/**
 * Returns the only function that a variable can hold. A computed value does not count, because a task
 * on another machine may compute another one.
 */
export function fixedFunctionOf(variable: Variable): FunctionNode | undefined {
  const node = declaredFunctionOf(variable);
  if (node === undefined) return undefined;
  const isAssigned = variable.references.some((each) => each.isWrite() && each.writeExpr !== node);
  const mayBeReplaced = (scope: Scope): boolean => isDynamic(scope) || hoists(scope, variable.name);
  return isAssigned || someScope(variable.scope, mayBeReplaced) ? undefined : node;
}

function declaredFunctionOf({ defs: [definition, ...others] }: Variable): FunctionNode | undefined {
  if (others.length > 0) return undefined;
  if (definition?.type === 'FunctionName') return definition.node;
  if (definition?.type !== 'Variable') return undefined;
  const { id, init } = definition.node;
  return id.type === 'Identifier' && init && isFunction(init) ? init : undefined;
}

/** Outside strict mode, a function that is declared in a block is also assigned to a variable outside it. */
function hoists(scope: Scope, name: string): boolean {
  if (scope.isStrict || scope.variableScope === scope) return false;
  return scope.set.get(name)?.defs.some(({ node }) => node.type === 'FunctionDeclaration') ?? false;
}

function isDynamic(scope: Scope): boolean {
  return scope.type === 'with' || uses(scope, 'eval');
}

function uses(scope: Scope, name: string): boolean {
  return scope.references.some(({ identifier }) => identifier.name === name);
}
