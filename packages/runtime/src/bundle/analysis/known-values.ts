// Finds the values that are the same for all rows of a run: literals, captured variables and
// parameters. They are read on the client, and serve only its warnings.
//
// For example, with `--param day=2026-03-01`, the text `${parameter('day')} 12:00` is known.
import { types } from 'node:util';
import { EXAMPLE_RESULT } from '@lisping/core';
import { findCaptured, inspectFunction, type InspectedFunction } from '@lisping/runtime/host';
import type { Node, SimpleCallExpression } from 'estree';
import { fixedValueOf } from './bindings.ts';
import type { Condition } from './conditions.ts';
import { RowParts } from './row-parts.ts';
import { childrenOf, type Script, type SourceFunction } from './script.ts';
import { nameOf } from './syntax.ts';

/** Returns the value of an expression, or undefined if it is not known. */
export type ConstantOf = (node: Node) => unknown;

export type ReadParameter = (name: string, fallback?: string) => string;

interface Parameters {
  /** The host's function, which the program may also have captured. */
  readonly parameter: ReadParameter;
  /** The pattern that receives the function's `context`. */
  readonly context: Node | undefined;
}

export function createConstantOf(f: object, script: Script, parameters?: Parameters): ConstantOf {
  let inspected: InspectedFunction | undefined;
  const ofContext = new RowParts(script);
  if (parameters?.context !== undefined) ofContext.bind(parameters.context, []);

  const valueOfName = (node: Node & { readonly name: string }): unknown => {
    const variable = script.variables.get(node);
    if (variable === undefined) return findCaptured((inspected ??= inspectFunction(f)), node.name);
    const value = fixedValueOf(variable);
    return value && constantOf(value);
  };
  const valueOfCall = ({ callee, arguments: given }: SimpleCallExpression): unknown => {
    if (parameters === undefined) return undefined;
    const readsParameter =
      ofContext.pathOf(callee)?.join() === 'parameter' ||
      constantOf(callee) === parameters.parameter;
    if (!readsParameter) return undefined;
    const [name, fallback] = given.map(constantOf);
    if (typeof name !== 'string') return undefined;
    return parameters.parameter(name, typeof fallback === 'string' ? fallback : '');
  };
  const concatenate = (pieces: readonly unknown[]): string | undefined =>
    pieces.every((piece) => typeof piece === 'string') ? pieces.join('') : undefined;
  const constantOf = (node: Node): unknown => {
    if (node.type === 'Literal') return node.value;
    if (node.type === 'Identifier') return valueOfName(node);
    if (node.type === 'CallExpression') return valueOfCall(node);
    if (node.type === 'MemberExpression') return propertyOf(constantOf(node.object), nameOf(node));
    // A bundler calls an imported function as `(0, module.name)()`.
    if (node.type === 'SequenceExpression') return node.expressions.map(constantOf).at(-1);
    if (node.type === 'BinaryExpression' && node.operator === '+')
      return concatenate(childrenOf(node).map(constantOf));
    if (node.type !== 'TemplateLiteral') return undefined;
    const values = [...node.expressions.map(constantOf), ''];
    return concatenate(node.quasis.flatMap(({ value }, at) => [value.cooked, values[at]]));
  };
  return constantOf;
}

/** Reads a property without running the user's code, which a getter or a proxy could have. */
function propertyOf(owner: unknown, name: string | undefined): unknown {
  if (typeof owner !== 'object' || owner === null || types.isProxy(owner) || name === undefined)
    return undefined;
  return Object.getOwnPropertyDescriptor(owner, name)?.value;
}

/**
 * Returns the value of a constant, or an example result of a `call` whose results have one format,
 * such as `day()`.
 */
export function exampleOf(node: Node, constantOf: ConstantOf): { value?: unknown; call?: string } {
  if (node.type !== 'CallExpression') return { value: constantOf(node) };
  if (node.callee.type === 'MemberExpression' && nameOf(node.callee) === 'toISOString')
    return { value: '2026-03-02T00:00:00.000Z', call: 'toISOString' };
  const callee = constantOf(node.callee);
  if (typeof callee !== 'function' || !(EXAMPLE_RESULT in callee)) return {};
  return { value: callee[EXAMPLE_RESULT], call: callee.name };
}

/**
 * Returns true if the run's settings are known to let the code under `conditions` run. In
 * `day === 'all' || row.day === day`, the second comparison never runs if `day` is 'all'. A test of
 * the row may go either way, so it counts as passed.
 */
export function settingsAllow(
  conditions: readonly Condition[],
  { node, script }: SourceFunction,
  rowAt: number,
  constantOf: ConstantOf,
): boolean {
  const context = node.params[rowAt + 1];
  const isInContext = (name: Node): boolean =>
    context !== undefined && listNames(context).some((each) => isSameVariable(each, name, script));
  const usesRow = (test: Node): boolean =>
    listNames(test).some(
      (name) => script.variables.has(name) && !isInContext(name) && constantOf(name) === undefined,
    );
  const passes = ({ test, isTrue }: Condition): boolean => {
    if (test.type === 'UnaryExpression' && test.operator === '!')
      return passes({ test: test.argument, isTrue: !isTrue });
    // If `a && b` is true, or `a || b` is false, the same holds for both sides.
    if (test.type === 'LogicalExpression' && test.operator === (isTrue ? '&&' : '||'))
      return childrenOf(test).every((side) => passes({ test: side, isTrue }));
    const outcome = evaluateTest(test, constantOf);
    return outcome === undefined ? usesRow(test) : outcome === isTrue;
  };
  return conditions.every(passes);
}

/** Returns undefined unless the test is a known value, or compares two for strict equality. */
function evaluateTest(test: Node, constantOf: ConstantOf): boolean | undefined {
  if (test.type !== 'BinaryExpression') {
    const value = constantOf(test);
    return value === undefined ? undefined : Boolean(value);
  }
  const [left, right] = childrenOf(test).map(constantOf);
  const isLoose = test.operator === '==' || test.operator === '!=';
  if (!isLoose && test.operator !== '===' && test.operator !== '!==') return undefined;
  // The bundler writes `undefined` as `void 0`, and a test for both kinds of nothing as `== null`.
  const isVoid = test.right.type === 'UnaryExpression' && test.right.operator === 'void';
  if (left === undefined || (right === undefined && !isVoid)) return undefined;
  if (isLoose && typeof left !== typeof right && right !== null) return undefined;
  return (left === right) === test.operator.startsWith('=');
}

function listNames(node: Node): Node[] {
  return node.type === 'Identifier' ? [node] : childrenOf(node).flatMap(listNames);
}

function isSameVariable(a: Node, b: Node, { variables }: Script): boolean {
  return variables.has(a) && variables.get(a) === variables.get(b);
}
