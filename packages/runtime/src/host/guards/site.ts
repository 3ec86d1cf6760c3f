// What the bundler records about each guarded place in a job file.
import { guards, type GuardListener } from '@lisping/core';

/** The key in `globalThis` of the object that the guards of a bundle call. */
export const GUARD_HOOK = 'lisping.guards';

/** Starts the name of each guard in a bundle. */
export const GUARD_PREFIX = '__lisping_';

/** The names that a program's own code defines, and that are therefore no typos. */
export interface DefinedNames {
  /** The keys of objects and classes. */
  readonly keys: readonly string[];
  /** A name in a string may be that of `'name' in row`, or of a column without a schema. */
  readonly strings: readonly string[];
  /** The keys with a constant text, as in a schema or `fromRows`. Other keys may be outputs. */
  readonly columns: readonly string[];
}

interface Hook {
  /** One for each module that has got its guards alone, without knowing the other modules. */
  readonly modules: readonly DefinedNames[];
  /** For each function of a bundle, a function that returns the variables that it has captured. */
  readonly closures: WeakMap<object, () => Readonly<Record<string, unknown>>>;
}

/** Returns the object that the guards call. A guarded module may have created it. */
export function findHook(): Hook {
  if (!Reflect.has(globalThis, GUARD_HOOK))
    Reflect.set(globalThis, GUARD_HOOK, { guards, modules: [], closures: new WeakMap() });
  return Reflect.get(globalThis, GUARD_HOOK) as Hook; // only Lisping writes it
}

export type Ordering = '<' | '<=' | '>' | '>=';

/** A guarded operator. */
export interface OperatorSite {
  /** Such as `job.ts:3`. */
  readonly place: string;
  /** As the program spells it, such as `!==` or `includes()`. */
  readonly operator: string;
  /** The codes that a comment allows on its line. */
  readonly allowed?: readonly string[];
  /** For each operand: true if the program is prepared for it to be null. */
  readonly mayBeNull?: readonly boolean[];
  /** True if the program is prepared for the result to be NaN. */
  readonly expectsNaN?: boolean;
  /** The times that a task has compared here. */
  times?: { readonly listener: GuardListener; readonly passesByLengths: Map<number, number> };
}

/** A guarded read of a property. */
export interface ReadSite {
  readonly place: string;
  readonly name: string;
  /** A similar name that the program declares. The optimizer may have pruned that column. */
  readonly declared?: string | undefined;
  /** The task that has found the property, and so needs to watch it no longer. */
  foundBy: GuardListener | null;
  /** The objects without the property that a task has examined. */
  misses?: { readonly listener: GuardListener; count: number };
}
