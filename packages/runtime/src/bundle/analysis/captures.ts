// Gives the interpreter the values of the variables that a function has captured, and lists those
// that a task must verify.
import type { CapturedConstant } from '@lisping/core';
import { digestCaptured, readClosure } from '@lisping/runtime/host';
import type { Identifier } from 'estree';
import { REQUIRE_BANNER } from '../require-plugin.ts';
import { isLiteral } from './constants.ts';
import type { Locator } from './locator.ts';
import { textOf, type Script } from './script.ts';
import { findCapturingScope, mayHaveProperties } from './shared-state.ts';
import { isStatelessFunction, isStatelessGlobal } from './stateless-built-ins.ts';
import { isAssignedOnlyAtLoad, isUnchangedData } from './unchanged.ts';
import { useOf } from './uses.ts';
import { EFFECT, ofConstant, type Value } from './values.ts';

/** A function of the program, as the filter reaches it. */
export interface Closure {
  readonly f: object;
  readonly script: Script;
  /** As in `CapturedConstant`, or null if a task cannot get there. */
  readonly path: readonly string[] | null;
}

export class Captures {
  /** As in `FilterAnalysis`. */
  constants: CapturedConstant[] | null = [];
  readonly #root: object;
  readonly #locator: Locator;
  readonly #parameter: object | undefined;
  readonly #isBundle: boolean;

  /** `script` is that of the function `root`. */
  constructor(root: object, script: Script, locator: Locator, parameter: object | undefined) {
    this.#root = root;
    this.#locator = locator;
    this.#parameter = parameter;
    this.#isBundle = script.source.includes(REQUIRE_BANNER);
  }

  /**
   * Returns the value of a name that is declared outside the function. For a function of the
   * program, it returns the result of `asFunction`.
   */
  read(
    name: Identifier,
    closure: Closure,
    asFunction: (f: object, path: Closure['path']) => Value,
  ): Value {
    const { script } = closure;
    const variable = script.variables.get(name);
    const use = useOf(name, script);
    const inspected = this.#locator.inspect(closure.f);
    const scope = inspected && findCapturingScope(inspected, name.name);
    if (variable === undefined || scope === undefined) {
      const isGlobal = variable === undefined && scope === undefined && name.name !== 'console';
      if (!isGlobal || !isStatelessGlobal(name.name, use)) return EFFECT;
      if (name.name === 'Date') this.addTimeZone();
      return { ...ofConstant(Reflect.get(globalThis, name.name)), isBuiltIn: true };
    }
    const value = scope[name.name];
    if (!isAssignedOnlyAtLoad(variable, script)) return EFFECT;
    if (isStatelessFunction(value) || (value !== undefined && value === this.#parameter))
      return { ...ofConstant(value), isBuiltIn: true };
    // The module that exports a variable may assign it, or change its contents.
    const isImported = variable.defs[0]?.type === 'ImportBinding';
    if (isImported && this.#locator.calleeOf(variable, script) === undefined) return EFFECT;

    const paths = this.#listPaths(closure, name.name, value);
    if (typeof value === 'function')
      return mayHaveProperties(variable, script) ? EFFECT : asFunction(value, paths[0] ?? null);
    if (!isUnchangedData(variable, value, script, textOf(closure.f))) return EFFECT;
    if (isLiteral(name, script)) return ofConstant(value);
    return { ...ofConstant(value), onUse: (properties) => this.#add(name.name, paths, properties) };
  }

  /** A constant such as `new Date(2026, 2)` has another value in a task with another zone. */
  addTimeZone(): void {
    this.#add('the time zone', [[]], []);
  }

  /** Returns the paths at which a task finds a variable of a closure. */
  #listPaths({ f, path }: Closure, name: string, value: unknown): string[][] {
    if (path === null) return [];
    if (!this.#isBundle) return [[...path, name]];
    // Two variables may be equal here and differ in a task, so each of them is verified.
    const variables = Object.entries(readClosure(f));
    return variables.filter(([, each]) => Object.is(each, value)).map(([key]) => [...path, key]);
  }

  /** Adds only the part that is used, since `config.root` may differ where `config.id` does not. */
  #add(variable: string, paths: readonly string[][], properties: readonly string[]): void {
    if (paths.length === 0) this.constants = null;
    const name = [variable, ...properties].join('.');
    for (const path of paths.map((each) => [...each, ...properties])) {
      if (this.constants?.some((each) => each.path.join() === path.join()) === false)
        this.constants.push({ name, path, digest: digestCaptured(this.#root, path) });
    }
  }
}
