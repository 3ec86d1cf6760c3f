// Numbers the user's functions in an audited program, and connects each to the auditor.
import type { Auditor, Invocation, UserFunction } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';

export type AnyFunction = (...args: never[]) => unknown;

/** `source` is that of the function by default. */
export type FunctionDetails = Pick<UserFunction, 'unit' | 'probe'> & { readonly source?: string };

/** Makes the run's own call of one function known to the auditor. */
export type Watch = <T>(invocation: Invocation, call: () => T) => T;

export class FunctionRegistry {
  readonly auditor: Auditor;
  readonly functions: UserFunction[] = [];
  readonly #ids = new Map<MethodCall, Map<AnyFunction, number>>();

  constructor(auditor: Auditor) {
    this.auditor = auditor;
  }

  /** A function has one number for each method call that it was passed to, however many passes run it. */
  add(call: MethodCall, f: AnyFunction, details: FunctionDetails): Watch {
    const ids = this.#ids.get(call) ?? new Map<AnyFunction, number>();
    const id = ids.get(f) ?? this.functions.push({ ...call, source: String(f), ...details }) - 1;
    this.#ids.set(call, ids.set(f, id));
    return (invocation, ownCall) => this.auditor.watch(id, invocation, ownCall);
  }
}
