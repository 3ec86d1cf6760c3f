// Finds out whether a function uses state that other code can change or observe.
//
// For example, `(counts, n) => counts[hour] += n` shares state after `let hour`, if any code
// assigns `hour`. After `const hour = 12`, it does not. The analysis looks at each outer variable
// that the function names. The source shows whether the variable is assigned, and the inspector
// gives its value. If that is a function, it is analyzed in turn. Whatever is not understood counts
// as shared.
import { isDecimal } from '@lisping/core';
import type { InspectedFunction } from '@lisping/runtime/host';
import type { Reference, Variable } from 'eslint-scope';
import type { Class, Node } from 'estree';
import { fixedValueOf, isDynamic } from './bindings.ts';
import { isPrivateTable, elementsOf } from './constant-tables.ts';
import { mayBeGlobal, type Locator } from './locator.ts';
import {
  childrenOf,
  parseFunction,
  someScope,
  type Script,
  type SourceFunction,
} from './script.ts';
import {
  isStatelessFunction,
  isStatelessGlobal,
  isStatelessModuleUse,
} from './stateless-built-ins.ts';
import { isCalled, isObjectOf, useOf } from './uses.ts';

/** Implements `SourceAnalyzer.mayShareState`. */
export function mayShareState(f: object, locator: Locator): boolean {
  return !new ConstantFinder(locator).isConstant(f);
}

/** A function or a class, with its syntax tree. */
interface Code {
  readonly node: Node;
  readonly script: Script;
}

/** Decides which values are constant. A function is constant if it shares no state. */
class ConstantFinder {
  readonly #locator: Locator;
  /** A value counts as constant while it is examined, which ends a recursion. */
  readonly #verdicts = new Map<object, boolean>();

  constructor(locator: Locator) {
    this.#locator = locator;
  }

  /** Returns true for a primitive, deeply frozen data, or a function that shares no state. */
  isConstant(value: unknown): boolean {
    if (typeof value === 'function')
      return isStatelessFunction(value) || this.#once(value, () => this.#isConstantFunction(value));
    if (typeof value !== 'object' || value === null || isDecimal(value)) return true;
    // With these flags, each match moves `lastIndex`.
    if (value instanceof RegExp) return !value.global && !value.sticky;
    // Freezing does not protect the entries of a collection.
    const isCollection = value instanceof Map || value instanceof Set || ArrayBuffer.isView(value);
    if (isCollection || !Object.isFrozen(value)) return false;
    return this.#once(value, () => this.#hasConstantElements(value));
  }

  #once(value: object, examine: () => boolean): boolean {
    if (!this.#verdicts.has(value)) {
      this.#verdicts.set(value, true);
      this.#verdicts.set(value, examine());
    }
    return this.#verdicts.get(value) === true;
  }

  #hasConstantElements(value: object): boolean {
    return elementsOf(value)?.every((element) => this.isConstant(element)) ?? false;
  }

  #isConstantFunction(f: object): boolean {
    const inspected = this.#locator.inspect(f);
    const code = parseWithCaptures(f, this.#locator);
    if (inspected === undefined) return false;
    return code !== undefined && this.#isConstantCode(f, code, inspected);
  }

  #isConstantCode(f: object, code: Code, inspected: InspectedFunction): boolean {
    if (Object.keys(f).length > 0 || usesReceiver(code.node)) return false;
    const { script } = code;
    return outerReferencesOf(code).every(({ identifier, resolved: variable }) => {
      const scope = findCapturingScope(inspected, identifier.name);
      const use = useOf(identifier, script);
      if (variable === null) return scope === undefined && isStatelessGlobal(identifier.name, use);
      if (scope === undefined) return false;
      const value = scope[identifier.name];
      return isStatelessModuleUse(value, use) || this.#isConstantVariable(variable, value, script);
    });
  }

  #isConstantVariable(variable: Variable, value: unknown, script: Script): boolean {
    if (mayBeGlobal(variable, script) || mayBeAssigned(variable)) return false;
    if (isStatelessFunction(value)) return true;
    // The module that exports a variable may assign it.
    const isImported = variable.defs[0]?.type === 'ImportBinding';
    if (isImported && this.#locator.calleeOf(variable, script) === undefined) return false;
    if (typeof value === 'function') {
      if (mayHaveProperties(variable, script)) return false;
      const node = classOf(variable);
      if (node === undefined) return this.isConstant(value);
      return this.#once(value, () => {
        const inspected = this.#locator.inspect(value);
        return inspected !== undefined && this.#isConstantCode(value, { node, script }, inspected);
      });
    }
    if (typeof value !== 'object' || value === null || this.isConstant(value)) return true;
    return isPrivateTable(variable, value, script) && this.#hasConstantElements(value);
  }
}

/**
 * Returns the code of a function, within its whole script if it has captured variables. Parsing
 * that script takes milliseconds.
 */
export function parseWithCaptures(f: object, locator: Locator): SourceFunction | undefined {
  const alone = parseFunction(f);
  const outer = alone === undefined ? [] : outerReferencesOf(alone);
  if (outer.length === 0) return alone;
  const inspected = locator.inspect(f);
  if (inspected === undefined) return undefined;
  const captures = outer.some(({ identifier }) => findCapturingScope(inspected, identifier.name));
  return captures ? locator.locate(f) : alone;
}

/** Returns the places at which code names a variable that it does not declare itself. */
function outerReferencesOf({ node, script }: Code): Reference[] {
  const scope = script.scopes.acquire(node);
  if (scope === null) throw new Error('A function or a class has a scope');
  return scope.through;
}

/** Returns the variables of the innermost scope that has `name`, unless that is the global one. */
export function findCapturingScope(
  { scopes }: InspectedFunction,
  name: string,
): Readonly<Record<string, unknown>> | undefined {
  const captured = scopes.filter(({ description }) => description !== 'Global');
  return captured.find(({ object }) => Object.hasOwn(object, name))?.object;
}

/** Returns true if a variable or a parameter may get another value after its first. */
function mayBeAssigned({ defs, references, scope }: Variable): boolean {
  return (
    defs.length !== 1 ||
    references.some((each) => each.isWrite() && each.init !== true && !isLoopStep(each)) ||
    someScope(scope, isDynamic)
  );
}

/**
 * Returns true for the `i++` of `for (let i = 0; i < n; i++)`. It changes the next round's copy of
 * `i`, and never the copy that a function in the loop's body has captured.
 */
function isLoopStep({ identifier, from, resolved }: Reference): boolean {
  const loop = resolved?.scope.block;
  if (loop?.type !== 'ForStatement' || from !== resolved?.scope || !loop.update) return false;
  const isInStep = (node: Node): boolean => node === identifier || childrenOf(node).some(isInStep);
  return isInStep(loop.update);
}

/** Returns true if code may keep state in a function, as in `f.count++` or `F.prototype.m = …`. */
export function mayHaveProperties({ references }: Variable, script: Script): boolean {
  return references.some(({ identifier }) => {
    const use = useOf(identifier, script);
    return isObjectOf(use) && !isCalled(use.outer);
  });
}

function classOf(variable: Variable): Class | undefined {
  const [definition] = variable.defs;
  const node = definition?.type === 'ClassName' ? definition.node : fixedValueOf(variable);
  return node?.type === 'ClassDeclaration' || node?.type === 'ClassExpression' ? node : undefined;
}

/**
 * Returns true if code may use a `this` that it has not created, such as the object of a fold. In a
 * method of an object literal within the code, or of a class's instances, `this` is its own.
 */
function usesReceiver(node: Node): boolean {
  if (['ThisExpression', 'Super', 'MetaProperty'].includes(node.type)) return true;
  // A static block runs only once, and a bundle names each class in one.
  if (node.type === 'StaticBlock') return false;
  if (node.type === 'PropertyDefinition') return node.static || usesReceiver(node.key);
  if (node.type === 'MethodDefinition' && !node.static) return usesReceiver(node.key);
  if (node.type === 'Property' && node.value.type === 'FunctionExpression')
    return usesReceiver(node.key);
  return childrenOf(node).some(usesReceiver);
}
