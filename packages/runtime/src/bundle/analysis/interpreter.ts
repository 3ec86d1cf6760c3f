// Finds the condition of a filter, and the columns that a map passes on, by abstract
// interpretation: it walks the function and its helpers, and keeps for each expression what is
// known of its value.
//
//   const isWanted = (id) => ids.includes(id);
//   (row) => /^a/.test(row.name) && isWanted(row.id)
//
// Here `row.id` is a column, also as the helper's `id`, and `ids` is a constant. So the second test
// is a comparison. The first is not understood, but has no effect, so it cannot change the result
// of the second. Code that may have an effect counts as one, and must get its rows.
import type { FilterAnalysis, PassedColumns } from '@lisping/core';
import { findCaptured, GUARD_PREFIX } from '@lisping/runtime/host';
import type { Variable } from 'eslint-scope';
import type * as ES from 'estree';
import { fixedFunctionOf, isDeclaredIn, isOpaque } from './bindings.ts';
import { Captures, type Closure } from './captures.ts';
import type { ReadParameter } from './known-values.ts';
import type { Locator } from './locator.ts';
import { childrenOf, isFunction, type SourceFunction } from './script.ts';
import { parseWithCaptures } from './shared-state.ts';
import { isDataProperty, nameOf } from './syntax.ts';
import { findMutation } from './unchanged.ts';
import { isCalled, isObjectOf, useOf } from './uses.ts';
import {
  choose,
  combine,
  createTest,
  toComparison,
  toOperatorTest,
  toMembershipTest,
  EFFECT,
  FALSE,
  findConstant,
  negate,
  ofConstant,
  propertyOf,
  sourceOf,
  toCondition,
  TRUE,
  UNKNOWN,
  type Computation,
  type Value,
} from './values.ts';

/** The most expressions to interpret. Each branch repeats the statements after it. */
const STEPS_MAX = 10_000;
/** The longest list for whose items `some` is interpreted. */
const UNROLLED_ITEMS_MAX = 100;

const IMPURE_SYNTAX = /^(This|Import|Await|Yield|Class|TaggedTemplate|Super|MetaProperty)/;
const BOOLEAN_METHODS = /^(includes|has|startsWith|endsWith|test|some|every)$/;
const LOCAL_TIME_METHODS = /^get(FullYear|Month|Da|Hours|Minutes|Timezone)|^to(Locale|Date|Time)/;
const BOOLEAN_OPERATORS = /^([<>]=?|[=!]==?|in|instanceof)$/;

const ROW: Value = {
  object: { properties: new Map(), hasColumns: true },
  compile: () => ({ run: (row) => row, usesRow: true }),
};

/** Implements `FunctionAnalyzer.analyzeFilter`. */
export function analyzeFilter(
  f: object,
  locator: Locator,
  parameter: ReadParameter | undefined,
): FilterAnalysis | undefined {
  const code = parseWithCaptures(f, locator);
  if (code === undefined) return undefined;
  const captures = new Captures(f, code.script, locator, parameter);
  const properties = new Map<string, Value>();
  if (parameter) properties.set('parameter', { ...ofConstant(parameter), isBuiltIn: true });
  const context = {
    ...ofConstant({ parameter }),
    hasEffect: true,
    object: { properties, hasColumns: false },
  };
  const interpreter = new Interpreter('filter', locator, captures);
  const result = interpreter.call(f, [], [ROW, context]);
  return {
    condition: toCondition(result),
    hasEffect: result.hasEffect === true,
    assignsProperty: interpreter.assigned.size > 0,
    isBoolean: result.isBoolean === true,
    captured: captures.constants,
  };
}

/** Implements `FunctionAnalyzer.analyzeMap`. */
export function analyzeMap(
  f: object,
  locator: Locator,
  parameter: ReadParameter | undefined,
): PassedColumns | undefined {
  const code = parseWithCaptures(f, locator);
  if (code === undefined) return undefined;
  const captures = new Captures(f, code.script, locator, parameter);
  const interpreter = new Interpreter('map', locator, captures);
  const { object, hasEffect } = interpreter.call(f, [], [ROW]);
  if (object === undefined || hasEffect) return undefined;
  const named = new Map(object.properties.entries().map(([name, each]) => [name, sourceOf(each)]));
  for (const name of interpreter.assigned) named.set(name, null);
  return { named: [...named], hasOthers: object.hasColumns };
}

/** One call of a function of the program. */
interface Frame {
  readonly closure: Closure;
  /** The function that has captured the outer variables. Its inner functions share them. */
  readonly root: ES.Function;
  /** The local variables that are never assigned again, as far as they are known. */
  readonly locals: Map<Variable | undefined, Value>;
}

class Interpreter {
  /** The names of the properties that are assigned, in any object. Unknown names count as ''. */
  readonly assigned = new Set<string>();
  readonly #role: 'filter' | 'map';
  readonly #locator: Locator;
  readonly #captures: Captures;
  /** The calls that have not returned. Two closures of one text are different functions. */
  readonly #running: { readonly f: object; readonly node: ES.Function }[] = [];
  #steps = 0;

  constructor(role: 'filter' | 'map', locator: Locator, captures: Captures) {
    this.#locator = locator;
    this.#captures = captures;
    this.#role = role;
  }

  call(f: object, path: Closure['path'], given: readonly Value[]): Value {
    const code = parseWithCaptures(f, this.#locator);
    if (code === undefined) return EFFECT;
    const frame = { closure: { f, script: code.script, path }, root: code.node, locals: new Map() };
    return this.#enter(code, frame, given);
  }

  /** A missing argument is unknown. */
  #enter(code: SourceFunction, outer: Frame, given: readonly Value[]): Value {
    const { node } = code;
    if (isOpaque(code) || node.async || node.generator) return EFFECT;
    // The outer call of a recursion finds all effects.
    const { f } = outer.closure;
    if (this.#running.some((each) => each.f === f && each.node === node)) return combine(given);
    const frame = { ...outer, locals: new Map(outer.locals) };
    this.#running.push({ f, node });
    const isBound = node.params.every((each, at) => this.#bind(each, given[at] ?? UNKNOWN, frame));
    const { body } = node;
    const result =
      body.type === 'BlockStatement' ? this.#run(body.body, frame) : this.#evaluate(body, frame);
    this.#running.pop();
    return isBound ? result : EFFECT;
  }

  /** Gives a value to the variables of a pattern. Returns false if that may have an effect. */
  #bind(pattern: ES.Pattern, value: Value, frame: Frame): boolean {
    if (pattern.type === 'Identifier') {
      const variable = frame.closure.script.variables.get(pattern);
      const writes = variable?.references.filter((each) => each.isWrite()) ?? [];
      const isFixed = variable?.defs.length === 1 && writes.every(({ init }) => init);
      if (isFixed) frame.locals.set(variable, value);
      return isFixed || !combine([value]).hasEffect;
    }
    value.onUse?.([]);
    if (pattern.type !== 'ObjectPattern')
      return !combine([value, this.#combine(pattern, frame)]).hasEffect;
    const others = new Map(value.object?.properties);
    let hasKnownNames = true;
    return pattern.properties.every((each) => {
      if (each.type === 'RestElement') {
        const object = hasKnownNames
          ? value.object && { ...value.object, properties: others }
          : undefined;
        return !value.hasEffect && this.#bind(each.argument, { object }, frame);
      }
      const name = nameOf(each);
      hasKnownNames &&= name !== undefined;
      if (name === undefined) return !value.hasEffect && !this.#combine(each, frame).hasEffect;
      others.set(name, UNKNOWN);
      return this.#bind(each.value, this.#readProperty(value, name), frame);
    });
  }

  /** Returns the result of a function that goes on with these statements. */
  #run([first, ...rest]: readonly ES.Statement[], frame: Frame): Value {
    if (first === undefined) return FALSE;
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the default is safe for all syntax
    switch (first.type) {
      case 'ReturnStatement':
        return first.argument ? this.#evaluate(first.argument, frame) : FALSE;
      case 'BlockStatement':
        return this.#run([...first.body, ...rest], frame);
      case 'IfStatement':
        // The bounds may show that a filter's `throw` is never reached.
        if (!hasReturn(first) && !(this.#role === 'filter' && isThrow(first.consequent))) break;
        return choose(
          this.#evaluate(first.test, frame),
          this.#run([first.consequent, ...rest], frame),
          this.#run(first.alternate ? [first.alternate, ...rest] : rest, frame),
        );
      case 'VariableDeclaration': {
        // A `var` is also visible where its declaration has not run.
        if (first.kind !== 'const' && first.kind !== 'let') break;
        const isPure = first.declarations.every(({ id, init }) => {
          const value = init ? this.#evaluate(init, frame) : UNKNOWN;
          return !value.hasEffect && this.#bind(id, value, frame);
        });
        return isPure ? this.#run(rest, frame) : EFFECT;
      }
    }
    if (this.#evaluate(first, frame).hasEffect) return EFFECT;
    const result = this.#run(rest, frame);
    return hasReturn(first) ? choose(UNKNOWN, UNKNOWN, result) : result;
  }

  #evaluate(node: ES.Node, frame: Frame): Value {
    if (this.#steps++ > STEPS_MAX) throw new Error('The function is too large to interpret');
    if (node.type === 'Identifier') return this.#readVariable(node, frame);
    if (IMPURE_SYNTAX.test(node.type) || this.#mutates(node, frame)) return EFFECT;
    // A filter that throws for some rows may be there to validate them.
    if (node.type === 'ThrowStatement' && this.#role === 'filter') return EFFECT;
    const compile = (): Computation | undefined => this.#compile(node, frame);
    return { ...this.#interpret(node, frame, { compile }), compile };
  }

  /** Returns true if the node changes an object in a way that counts as an effect. */
  #mutates(node: ES.Node, { closure: { script } }: Frame): boolean {
    if (node.type !== 'CallExpression' && node.type !== 'MemberExpression') return false;
    const { of } = findMutation(useOf(node, script)) ?? {};
    if (of === undefined) return false;
    if (of !== 'collection') this.assigned.add(typeof of === 'object' ? of.property : '');
    // The tests of a filter are evaluated out of order, so they must not depend on any change. In a
    // map, a captured object that any code changes is no constant, and so is an effect by itself.
    if (this.#role === 'filter') return true;
    return of === 'properties' || of === 'date';
  }

  /** `self` has the code of `node`. */
  #interpret(node: ES.Node, frame: Frame, self: Value): Value {
    const evaluate = (child: ES.Node): Value => this.#evaluate(child, frame);
    // oxlint-disable-next-line typescript/switch-exhaustiveness-check -- the default is safe for all syntax
    switch (node.type) {
      case 'Literal':
        return { isBoolean: typeof node.value === 'boolean' };
      case 'ChainExpression':
        return evaluate(node.expression);
      case 'ArrowFunctionExpression':
      case 'FunctionExpression':
      case 'FunctionDeclaration':
        return {
          call: (given) => this.#enter({ node, script: frame.closure.script }, frame, given),
        };
      case 'MemberExpression': {
        const name = nameOf(node);
        if (name === undefined) break;
        return this.#readProperty(evaluate(node.object), name);
      }
      case 'ObjectExpression':
        return this.#createObject(node, frame);
      case 'ConditionalExpression':
        return choose(evaluate(node.test), evaluate(node.consequent), evaluate(node.alternate));
      case 'LogicalExpression': {
        if (node.operator === '??') break;
        const left = evaluate(node.left);
        if (node.operator === '&&') return choose(left, evaluate(node.right), FALSE);
        return choose(left, { ...TRUE, isBoolean: left.isBoolean === true }, evaluate(node.right));
      }
      case 'UnaryExpression':
        if (node.operator !== '!') break;
        return negate(evaluate(node.argument));
      case 'BinaryExpression':
        return compare(evaluate(node.left), node.operator, evaluate(node.right), self);
      case 'NewExpression':
        if (evaluate(node.callee).isBuiltIn !== true) return EFFECT;
        break;
      case 'CallExpression':
        return this.#callExpression(node, frame, self);
    }
    return this.#combine(node, frame);
  }

  /** Looks only for effects among the parts of a node. */
  #combine(node: ES.Node, frame: Frame): Value {
    return combine(listOperands(node).map((each) => this.#evaluate(each, frame)));
  }

  #readVariable(name: ES.Identifier, frame: Frame): Value {
    const { onUse, ...value } = this.#findVariable(name, frame);
    if (onUse === undefined) return value;
    let use = useOf(name, frame.closure.script);
    // The function that gets a whole constant shows which of its parts are used.
    const call = use.outer?.node;
    if (call?.type === 'CallExpression' && call.callee.type === 'Identifier')
      return { ...value, onUse };
    const properties: string[] = [];
    for (; isObjectOf(use) && !isCalled(use.outer); use = use.outer) {
      const property = nameOf(use.outer.node);
      if (property === undefined) break;
      properties.push(property);
    }
    onUse(properties);
    return value;
  }

  #findVariable(name: ES.Identifier, frame: Frame): Value {
    const { closure, root, locals } = frame;
    const variable = closure.script.variables.get(name);
    if (variable === undefined || !isDeclaredIn(variable, root))
      return this.#captures.read(name, closure, (f, path) => ({
        ...ofConstant(f),
        call: (given) => this.call(f, path, given),
      }));
    const hoisted = locals.has(variable) ? undefined : fixedFunctionOf(variable, closure.script);
    return locals.get(variable) ?? (hoisted ? this.#evaluate(hoisted, frame) : UNKNOWN);
  }

  #readProperty(owner: Value, name: string): Value {
    const { object, isBuiltIn } = owner;
    // Of the context, only `parameter` has no effect.
    if (owner.hasEffect) return object?.properties.get(name) ?? EFFECT;
    const compile = (): Computation | undefined => {
      const ofOwner = owner.compile?.();
      return (
        ofOwner && { ...ofOwner, run: (row) => (ofOwner.run(row) as Record<string, unknown>)[name] }
      );
    };
    if (object === undefined || this.assigned.has(name))
      return { ...combine([owner]), compile, isBuiltIn };
    return { ...propertyOf(object, name), compile };
  }

  #createObject(node: ES.ObjectExpression, frame: Frame): Value {
    const properties = new Map<string, Value>();
    const parts: Value[] = [];
    let hasColumns = false;
    for (const each of node.properties) {
      if (each.type === 'Property' && !isDataProperty(each)) return this.#combine(node, frame);
      const value = this.#evaluate(each.type === 'Property' ? each.value : each.argument, frame);
      parts.push(value);
      if (each.type === 'Property') {
        properties.set(nameOf(each)!, value);
        continue;
      }
      const { object } = value;
      if (object === undefined) return this.#combine(node, frame);
      // The row may replace any earlier property, and may lack any column.
      if (object.hasColumns) for (const name of properties.keys()) properties.set(name, UNKNOWN);
      for (const [name, inner] of object.properties) properties.set(name, inner);
      hasColumns ||= object.hasColumns;
    }
    return combine(parts).hasEffect ? EFFECT : { object: { properties, hasColumns } };
  }

  #callExpression(node: ES.SimpleCallExpression, frame: Frame, self: Value): Value {
    const { callee } = node;
    const given = node.arguments.map((each) => this.#evaluate(each, frame));
    const hasSpread = node.arguments.some(({ type }) => type === 'SpreadElement');
    const method = callee.type === 'MemberExpression' ? nameOf(callee) : undefined;
    if (callee.type !== 'MemberExpression' || method === undefined) {
      const target = this.#evaluate(callee, frame);
      if (target.hasEffect || given.some(({ hasEffect }) => hasEffect)) return EFFECT;
      if (target.call !== undefined && hasSpread) return combine([target, ...given]);
      if (target.call !== undefined) return target.call(given);
      return target.isBuiltIn ? combine(given) : EFFECT;
    }
    if (LOCAL_TIME_METHODS.test(method)) this.#captures.addTimeZone();
    const owner = this.#evaluate(callee.object, frame);
    if (owner.hasEffect && this.#readProperty(owner, method).isBuiltIn) return combine(given);
    // Data has no functions, so the method is a built-in one.
    if (combine([owner, ...given]).hasEffect) return EFFECT;
    const known = callMethod(owner, method, given, self, callee.optional);
    return known ?? { isBoolean: BOOLEAN_METHODS.test(method) };
  }

  /** Turns the text of an expression into a function of the row. */
  #compile(node: ES.Node, frame: Frame): Computation | undefined {
    const [start = 0, end = 0] = node.range ?? [];
    const { f, script } = frame.closure;
    const inputs = new Map<string, Computation>();
    for (const name of listNames(node)) {
      const [declaredAt = -1] = script.variables.get(name)?.identifiers[0]?.range ?? [];
      if (declaredAt >= start && declaredAt < end) continue;
      const computation = this.#readVariable(name, frame).compile?.();
      if (computation === undefined) return undefined;
      inputs.set(name.name, computation);
    }
    const text = script.source.slice(start, end);
    const guards = [...new Set(text.match(GUARD_NAMES))];
    let evaluate: ((...values: unknown[]) => unknown) | undefined;
    const run = (row: object): unknown => {
      // oxlint-disable-next-line no-implied-eval -- the text is the program's own
      evaluate ??= new Function(
        ...guards,
        ...inputs.keys(),
        `"use strict"; return (${text}\n);`,
      ).bind(undefined, ...guards.map((name) => findCaptured(this.#locator.inspect(f), name))) as (
        ...values: unknown[]
      ) => unknown;
      return evaluate(...inputs.values().map((each) => each.run(row)));
    };
    return { run, usesRow: inputs.values().some(({ usesRow }) => usesRow) };
  }
}

const GUARD_NAMES = new RegExp(String.raw`${GUARD_PREFIX}[\p{ID_Continue}$]+`, 'gu');

/** `self` has the code of the whole comparison. */
function compare(left: Value, operator: string, right: Value, self: Value): Value {
  if (combine([left, right]).hasEffect) return EFFECT;
  if (left.search !== undefined) {
    const test = `${operator} ${String(findConstant(right)?.value)}`;
    if (/^(>= 0|(>|!==?) -1)$/.test(test)) return left.search;
    if (/^(< 0|===? -1)$/.test(test)) return negate(left.search);
  }
  const comparison = toOperatorTest(left, operator, right);
  if (comparison === undefined) return { isBoolean: BOOLEAN_OPERATORS.test(operator) };
  if (!operator.startsWith('!'))
    return { condition: createTest(self, comparison), isBoolean: true };
  const run = self.compile?.()?.run;
  return negate({ condition: { kind: 'test', comparison, run: run && ((row) => !run(row)) } });
}

/** Returns the result of a built-in method that compares a column, or takes a prefix of one. */
function callMethod(
  owner: Value,
  method: string,
  [first = UNKNOWN, ...others]: readonly Value[],
  self: Value,
  isOptional: boolean,
): Value | undefined {
  const test = (comparison: Parameters<typeof createTest>[1], code = self): Value | undefined =>
    comparison && { condition: createTest(code, comparison), isBoolean: true };
  const column = sourceOf(owner);
  if (column !== null && /^(slice|substring)$/.test(method)) {
    const [start, length] = [first, ...others].map((each) => findConstant(each)?.value);
    const isPrefix =
      start === 0 && typeof length === 'number' && Number.isInteger(length) && length >= 0;
    return isPrefix ? { column: { column, prefixLength: length } } : undefined;
  }
  if (others.length > 0) return undefined;
  if (method === 'startsWith') {
    const prefix = owner.column && findConstant(first)?.value;
    const ifNull = isOptional ? false : undefined;
    return typeof prefix === 'string'
      ? test(toComparison(owner, method, [prefix], ifNull))
      : undefined;
  }
  if (!/^(includes|indexOf|has|some)$/.test(method)) return undefined;
  const list = findConstant(owner)?.value;
  if (method === 'has')
    return list instanceof Set || list instanceof Map
      ? test(toMembershipTest(first, [...list.keys()]))
      : undefined;
  if (!Array.isArray(list)) return undefined;
  const items: unknown[] = list;
  if (method === 'includes') return test(toMembershipTest(first, [...items]));
  if (method === 'indexOf') {
    const search = test(toMembershipTest(first, [...items]), UNKNOWN);
    return search && { search };
  }
  const { call } = first;
  if (call === undefined || items.length > UNROLLED_ITEMS_MAX) return undefined;
  return items.reduce<Value>(
    (before, item) => choose(before, TRUE, choose(call([ofConstant(item)]), TRUE, FALSE)),
    FALSE,
  );
}

/** Returns the children of a node, without the names of its properties. */
function listOperands(node: ES.Node): readonly ES.Node[] {
  if (node.type === 'MemberExpression' && !node.computed) return [node.object];
  return node.type === 'Property' && !node.computed ? [node.value] : childrenOf(node);
}

function listNames(node: ES.Node): ES.Identifier[] {
  return node.type === 'Identifier' ? [node] : listOperands(node).flatMap(listNames);
}

function isThrow(node: ES.Statement): boolean {
  return node.type === 'BlockStatement' ? node.body.some(isThrow) : node.type === 'ThrowStatement';
}

function hasReturn(node: ES.Node): boolean {
  return node.type === 'ReturnStatement' || (!isFunction(node) && childrenOf(node).some(hasReturn));
}
