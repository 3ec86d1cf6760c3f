// Numbers the user's functions in a program, and connects each to the auditor. The auditor is the
// part of `lisping check` that observes the calls of these functions, and tests them with extra
// calls, named "probes".
import type { Auditor, Invocation, UserFunction } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';

export type AnyFunction = (...args: never[]) => unknown;

/** Describes a function to the auditor. `source` defaults to the function's own source text. */
export type FunctionDetails = Pick<UserFunction, 'unit' | 'isFold' | 'probe'> & {
  readonly source?: string;
};

/**
 * Runs `call`, the real call of a user's function as opposed to a probe, while the auditor observes
 * it.
 */
export type Watch = <T>(invocation: Invocation, call: () => T) => T;

export class FunctionRegistry {
  readonly auditor: Auditor;
  readonly functions: UserFunction[] = [];
  readonly #ids = new Map<MethodCall, Map<AnyFunction, number>>();

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /**
   * Registers a function, and returns its `Watch`. A function gets one id for each method call that
   * it was passed to, however many passes run it.
   */
  add(call: MethodCall, f: AnyFunction, details: FunctionDetails): Watch {
    const ids = this.#ids.getOrInsert(call, new Map());
    const id = ids.getOrInsert(f, this.functions.length);
    this.functions[id] ??= { ...call, callee: f, source: String(f), ...details };
    return (invocation, ownCall) => this.auditor.watch(id, invocation, ownCall);
  }
}
