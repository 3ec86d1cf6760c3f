// Answers the optimizer's questions about the user's functions, from their source.
import { unionOf, WHOLE, type Projection, type SourceAnalyzer } from '@lisping/core';
import type { Node } from 'estree';
import { isOpaque } from './bindings.ts';
import { comparedColumnsOf } from './compared-columns.ts';
import { comparisonsIn } from './comparisons.ts';
import { projectionOfArgument, type CalleeResolver } from './data-flow.ts';
import { Locator } from './locator.ts';
import { childrenOf, parseFunction, type SourceFunction } from './script.ts';

/**
 * Returns an analyzer, which caches the scripts that it parses. It never calls a function, and never throws.
 *
 * @example
 * const netPrice = (item) => item.price * (1 - item.discount);
 * createAnalyzer().projectionOf((item) => netPrice(item), WHOLE); // keeps price and discount
 */
export function createAnalyzer(): SourceAnalyzer {
  const locator = new Locator();
  return {
    projectionOf: (f, result) => orElse(WHOLE, () => projectionOf(f, result, locator)),
    mayUseContext: (f) => orElse(true, () => mayUseContext(f)),
    assignsOutside: (f) => orElse(true, () => assignsOutside(f)),
    comparisonsIn: (f, isWanted) => orElse([], () => comparisonsIn(f, isWanted)),
    comparedColumnsOf: (f) => orElse([], () => comparedColumnsOf(f)),
  };
}

/** Deeply nested code can overflow the stack. */
function orElse<T>(worstCase: T, analyze: () => T): T {
  try {
    return analyze();
  } catch {
    return worstCase;
  }
}

function projectionOf(f: object, result: Projection, locator: Locator): Projection {
  const alone = parseFunction(f);
  if (alone === undefined) return WHOLE;
  const resolve: CalleeResolver = (name, script) => {
    const variable = script.variables.get(name);
    return variable && locator.calleeOf(variable, script);
  };
  const worst = projectionOfArgument(alone, result, resolve);

  // Finding the script takes milliseconds. It is useless unless an outer function could need less.
  const best = projectionOfArgument(alone, result, (name, script) =>
    script.variables.has(name) || isGlobalFunction(name.name)
      ? resolve(name, script)
      : IGNORES_ARGUMENTS,
  );
  if (unionOf(best, worst) === best) return worst;
  const located = locator.locate(f);
  return located === undefined ? worst : projectionOfArgument(located, result, resolve);
}

const IGNORES_ARGUMENTS: SourceFunction | undefined = parseFunction(() => {});

/** Reads the descriptor, because some globals have a getter that loads a module. */
function isGlobalFunction(name: string): boolean {
  return typeof Object.getOwnPropertyDescriptor(globalThis, name)?.value === 'function';
}

function mayUseContext(f: object): boolean {
  const parsed = parseFunction(f);
  if (parsed === undefined || isOpaque(parsed)) return true;
  const { params } = parsed.node;
  if (params.some(({ type }) => type === 'RestElement')) return true;
  const [, context] = params;
  // A pattern is not a variable.
  return context !== undefined && parsed.script.variables.get(context)?.references.length !== 0;
}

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
