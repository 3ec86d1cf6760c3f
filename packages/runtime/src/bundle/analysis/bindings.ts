// Decides what the source of a script guarantees about its variables. The analysis of a user's
// function follows variables by name, which is valid only if no code can read or change them in
// another way.
//
// For example, after `let net = (row) => row.price`, a call of `net` certainly reaches that
// function, unless the variable's scope contains another assignment to `net`, an `eval` or a
// `with`.
import type { Scope, Variable } from 'eslint-scope';
import type { Function as FunctionNode, Node } from 'estree';
import { isFunction, someScope, type Script, type SourceFunction } from './script.ts';
import { nameOf } from './syntax.ts';

/**
 * Returns true if a function may reach its parameters without naming them, through `arguments`,
 * `eval` or `with`.
 */
export function isOpaque({ node, script }: SourceFunction): boolean {
  const scope = script.scopes.acquire(node);
  return scope === null || someScope(scope, (each) => isDynamic(each) || uses(each, 'arguments'));
}

/**
 * Returns true if `variable` is a parameter or local variable of `node`, or of a function inside
 * it.
 */
export function isDeclaredIn(variable: Variable, node: FunctionNode): boolean {
  for (let scope: Scope | null = variable.scope; scope !== null; scope = scope.upper) {
    if (scope.block === node) return true;
  }
  return false;
}

/**
 * Returns the function that a variable is declared with, if nothing can assign another one. A
 * computed value, as in `const f = choose()`, does not count, because a task on another machine may
 * compute another function.
 */
export function fixedFunctionOf(variable: Variable, script: Script): FunctionNode | undefined {
  const value = fixedValueOf(variable);
  const node = value && unwrapNaming(value, script);
  return node && isFunction(node) ? node : undefined;
}

/**
 * Returns the `f` in `__name(f, "k")` or `({ k: f }).k`, with which a bundle names a function, and
 * otherwise `node`.
 */
function unwrapNaming(node: Node, script: Script): Node | undefined {
  if (node.type === 'CallExpression' && isNameHelper(node.callee, script)) {
    const [target] = node.arguments;
    return target && unwrapNaming(target, script); // a module that is compiled twice has two calls
  }
  if (node.type !== 'MemberExpression' || node.object.type !== 'ObjectExpression') return node;
  const last = node.object.properties.at(-1);
  if (last?.type !== 'Property' || last.kind !== 'init') return node;
  const name = nameOf(node);
  return name !== undefined && name === nameOf(last) ? unwrapNaming(last.value, script) : node;
}

/**
 * Returns true for the helper in `__name(function f2() {}, "f")`, with which esbuild restores a
 * function's name. The helper returns its first argument. It is recognized by its definition, since
 * any function could have that name.
 */
function isNameHelper(callee: Node, script: Script): boolean {
  const { variables } = script;
  // The definition is `(target, value) => __defProp(target, "name", …)`, after
  // `__defProp = Object.defineProperty`.
  const helperVariable = variables.get(callee);
  const helper = helperVariable && fixedFunctionOf(helperVariable, script);
  if (helper?.type !== 'ArrowFunctionExpression' || helper.async === true) return false;
  const { params, body } = helper;
  if (body.type !== 'CallExpression' || params.some(({ type }) => type !== 'Identifier'))
    return false;
  const [target] = body.arguments;
  if (target?.type !== 'Identifier' || !isIdentifier(params[0], target.name)) return false;
  const defineVariable = variables.get(body.callee);
  const define = defineVariable && fixedValueOf(defineVariable);
  if (define?.type !== 'MemberExpression' || nameOf(define) !== 'defineProperty') return false;
  return isIdentifier(define.object, 'Object') && !variables.has(define.object);
}

function isIdentifier(node: Node | undefined, name: string): boolean {
  return node?.type === 'Identifier' && node.name === name;
}

/**
 * Returns the function or the expression that a variable is declared with, if nothing can assign
 * another value.
 */
export function fixedValueOf(variable: Variable): Node | undefined {
  const node = declaredValueOf(variable);
  if (node === undefined) return undefined;
  const isAssigned = variable.references.some((each) => each.isWrite() && each.writeExpr !== node);
  const mayBeReplaced = (scope: Scope): boolean => isDynamic(scope) || hoists(scope, variable.name);
  return isAssigned || someScope(variable.scope, mayBeReplaced) ? undefined : node;
}

/**
 * Returns the value of a variable whose only declaration has the form `function f() {}` or
 * `const x = …`.
 */
function declaredValueOf({ defs: [definition, ...others] }: Variable): Node | undefined {
  if (others.length > 0) return undefined;
  if (definition?.type === 'FunctionName') return definition.node;
  if (definition?.type !== 'Variable') return undefined;
  const { id, init } = definition.node;
  return id.type === 'Identifier' && init ? init : undefined;
}

/**
 * Returns true if `scope` is a block outside strict mode that declares a function called `name`.
 * JavaScript then also assigns that function to the variable of the same name outside the block,
 * although the source shows no assignment.
 */
function hoists(scope: Scope, name: string): boolean {
  if (scope.isStrict || scope.variableScope === scope) return false;
  return scope.set.get(name)?.defs.some(({ node }) => node.type === 'FunctionDeclaration') ?? false;
}

/**
 * Returns true if a scope uses `with` or `eval`, so that its source does not show which variables
 * it accesses.
 */
export function isDynamic(scope: Scope): boolean {
  return scope.type === 'with' || uses(scope, 'eval');
}

function uses(scope: Scope, name: string): boolean {
  return scope.references.some(({ identifier }) => identifier.name === name);
}
