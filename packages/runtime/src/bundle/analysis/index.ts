// Answers the optimizer's questions about the user's functions, from their source.
//
// Most programs use a few columns of a wide table, but their functions are JavaScript, and not
// expressions that an optimizer can inspect. Whatever the analysis does not understand counts as a
// use of the whole value. The analysis assumes that built-in objects and their prototypes are
// unmodified.
import { unionOf, WHOLE, type Projection, type SourceAnalyzer } from '@lisping/core';
import type { Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { comparisonsIn, testsDecimalIdentity } from './comparisons.ts';
import { projectionOfArgument, type CalleeResolver } from './data-flow.ts';
import { discardedColumnsOf } from './discarded-columns.ts';
import { isResultDropped } from './dropped-result.ts';
import { analyzeFilter, analyzeMap } from './interpreter.ts';
import { Locator } from './locator.ts';
import { originsOf, UNKNOWN_ORIGIN } from './origins.ts';
import { resultColumnsOf } from './result-columns.ts';
import { readsIn, UNKNOWN_READS } from './row-reads.ts';
import { childrenOf, parseFunction, type SourceFunction } from './script.ts';
import { mayShareState } from './shared-state.ts';

/**
 * Returns an analyzer, which caches the scripts that it parses. It never calls the function in
 * question, and never throws.
 *
 * @example
 * const netPrice = (item) => item.price * (1 - item.discount);
 * createAnalyzer().projectionOf((item) => netPrice(item), WHOLE); // keeps price and discount
 */
export function createAnalyzer(): SourceAnalyzer {
  const locator = new Locator();
  return {
    projectionOf: (f, result, rowAt = 0) =>
      orElse(WHOLE, () => projectionOf(f, result, rowAt, locator)),
    mayUseContext: (f) => orElse(true, () => mayUseContext(f)),
    assignsOutside: (f) => orElse(true, () => assignsOutside(f)),
    testsDecimalIdentity: (f, at) => orElse(false, () => testsDecimalIdentity(f, at)),
    readsIn: (f, at) => orElse(UNKNOWN_READS, () => readsIn(f, at)),
    discardedColumnsOf: (f, at) => orElse([], () => discardedColumnsOf(f, at)),
    originsOf: (f, path) => orElse([UNKNOWN_ORIGIN], () => originsOf(f, path)),
    comparisonsIn: (...question) => orElse([], () => comparisonsIn(...question)),
    resultColumnsOf: (f) => orElse(undefined, () => resultColumnsOf(f)),
    isResultDropped: (call) => orElse(false, () => isResultDropped(call)),
    mayShareState: (f) => orElse(true, () => mayShareState(f, locator)),
    analyzeFilter: (f, parameter) => orElse(undefined, () => analyzeFilter(f, locator, parameter)),
    analyzeMap: (f, parameter) => orElse(undefined, () => analyzeMap(f, locator, parameter)),
  };
}

/**
 * Returns the result of `analyze`, or `worstCase` if it throws, as when deeply nested code
 * overflows the stack.
 */
function orElse<T>(worstCase: T, analyze: () => T): T {
  try {
    return analyze();
  } catch {
    return worstCase;
  }
}

/**
 * Returns what `f` can observe of its argument at the index `at`, including through the functions
 * that it calls by name.
 */
function projectionOf(f: object, result: Projection, at: number, locator: Locator): Projection {
  const alone = parseFunction(f);
  if (alone === undefined) return WHOLE;
  const resolve: CalleeResolver = (name, script) => {
    const variable = script.variables.get(name);
    return variable && locator.calleeOf(variable, script);
  };
  const worst = projectionOfArgument(alone, at, result, resolve);

  // `worst` comes from the text of `f` alone, so it assumes that a function declared outside `f`
  // reads all of its arguments. To know better we must find and parse the whole script, which takes
  // milliseconds. So first assume the best case, in which unknown functions read nothing. If the
  // answer is the same, the script cannot improve it.
  const best = projectionOfArgument(
    alone,
    at,
    result,
    (name, script) =>
      resolve(name, script) ?? (isGlobalFunction(name.name) ? undefined : IGNORES_ARGUMENTS),
  );
  if (unionOf(best, worst) === best) return worst;
  const located = locator.locate(f);
  return located === undefined ? worst : projectionOfArgument(located, at, result, resolve);
}

const IGNORES_ARGUMENTS: SourceFunction | undefined = parseFunction(() => {});

/**
 * Returns true if `name` is a global function, such as `parseInt`. It reads the property's
 * descriptor and not its value, because some globals have a getter that imports a module.
 */
function isGlobalFunction(name: string): boolean {
  return typeof Object.getOwnPropertyDescriptor(globalThis, name)?.value === 'function';
}

/** Returns false only if `f` can never use its second argument, which is the task's context. */
function mayUseContext(f: object): boolean {
  const parsed = parseFunction(f);
  if (parsed === undefined || isOpaque(parsed)) return true;
  const { params } = parsed.node;
  if (params.some(({ type }) => type === 'RestElement')) return true;
  const [, context] = params;
  // A destructured parameter, such as `{ input }`, has no entry in `variables`, and so counts as
  // used.
  return context !== undefined && parsed.script.variables.get(context)?.references.length !== 0;
}

/**
 * Returns true if `f` may assign to an outer variable or to a property of one, as in `count++` or
 * `seen[id] = true`.
 */
function assignsOutside(f: object): boolean {
  const parsed = parseFunction(f);
  if (parsed === undefined) return true;
  // The function is parsed alone, so its script knows only its own variables.
  const isOutside = (target: Node): boolean => {
    if (target.type === 'MemberExpression') return isOutside(target.object);
    if (target.type === 'Identifier') return !parsed.script.variables.has(target);
    return childrenOf(target).some(isOutside);
  };
  const assigns = (node: Node): boolean =>
    (node.type === 'UpdateExpression' && isOutside(node.argument)) ||
    (node.type === 'AssignmentExpression' && isOutside(node.left)) ||
    childrenOf(node).some(assigns);
  return assigns(parsed.node);
}
