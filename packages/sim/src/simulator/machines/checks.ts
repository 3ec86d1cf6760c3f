/** Evaluates the user's checks and goals on the state of one run. */
import { LispingError } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import { formatError } from './format-error.ts';
import { NotLinearizableError, type ClientOperation } from './linearizable.ts';
import type { Machine, MachineOutput } from './machine.ts';

/**
 * The state that a check can read. Users see it as `MachineWorld`, with the types of their own
 * machines.
 */
export interface View {
  readonly now: Microseconds;
  readonly machine: (name: string) => Machine | null;
  readonly disk: (name: string) => ReadonlyMap<string, unknown>;
  readonly outputs: readonly MachineOutput[];
  readonly history: readonly ClientOperation<unknown, unknown>[];
}

/** Returns true if the property holds; otherwise false or a description of the violation. */
type Predicate<World> = (world: World) => boolean | string;
type Definition<World> = Predicate<World> | { readonly perRun: () => Predicate<World> };
export type Checks<World> = Readonly<Record<string, Definition<World>>>;

/** The options that hold checks. */
export const CHECK_OPTIONS = ['always', 'eventually', 'atEnd', 'sometimes'] as const;
export type CheckOption = (typeof CHECK_OPTIONS)[number];

/** Why a check does not hold. */
export interface CheckFailure {
  readonly name: string;
  /** Empty if the check returned false. */
  readonly detail: string;
  /** True if the check itself is at fault: it threw, or returned a value of another type. */
  readonly isBroken?: boolean;
  /** Present if the check found a history that is not linearizable. */
  readonly unorderable?: Pick<NotLinearizableError, 'call' | 'related'>;
}

/** Validates a check, for callers without type checking. */
export function isCheck(check: unknown): boolean {
  if (typeof check !== 'object' || check === null) return typeof check === 'function';
  return 'perRun' in check && typeof check.perRun === 'function';
}

/** A check with its state for one run. */
export class Check {
  readonly name: string;
  private readonly predicate: Predicate<View>;

  constructor(name: string, definition: Definition<View>) {
    this.name = name;
    this.predicate = typeof definition === 'function' ? definition : definition.perRun();
    if (typeof this.predicate !== 'function')
      throw new LispingError('LISPING_E_USAGE', `perRun() of "${name}" must return a function`);
  }

  /** Returns null if the check holds. */
  evaluate(view: View): CheckFailure | null {
    const { name, predicate } = this;
    try {
      const result = predicate(view);
      if (result === true) return null;
      if (result === false) return { name, detail: '' };
      if (typeof result === 'string') return { name, detail: result };
      // An untyped check may return nothing, or a promise.
      const detail = `the check must return a boolean or a string, got ${typeof result}${result === undefined ? '. If it asks a machine that may be down, add "=== true"' : ''}`;
      return { name, detail, isBroken: true };
    } catch (error) {
      if (error instanceof NotLinearizableError)
        return { name, detail: error.message, unorderable: error };
      return { name, detail: `the check threw: ${formatError(error)}`, isBroken: true };
    }
  }
}

/** Creates the checks of a new run. */
export function startChecks(checks: Checks<View>): Check[] {
  return Object.entries(checks).map(([name, definition]) => new Check(name, definition));
}

/** Returns null if all checks hold. */
export function firstFailure(checks: readonly Check[], view: View): CheckFailure | null {
  for (const check of checks) {
    const failure = check.evaluate(view);
    if (failure !== null) return failure;
  }
  return null;
}
