// Tests whether the result of a user's function depends on an environment variable or on a source:
// the clock, a timer, random numbers, the locale or the host. It repeats a call on shadow
// instances, which are extra evaluations of the job file that run no task. Each is evaluated and
// called under one set of conditions, such as a later clock.
//
// For example, take `const now = Date.now()` at the top level, and `map((row) => now - row.start)`.
// Changing the clock would not affect the task's own instance, which has already stored the time.
// But an instance that was evaluated under a later clock gives another result.
import { inspect } from 'node:util';
import {
  errorAt,
  isLispingError,
  type Invocation,
  type SourceRef,
  type UserFunction,
} from '@lisping/core';
import { inspectFunction } from '@lisping/runtime/host';
import { Uses, type Change, type Monitor } from '../engine/monitor.ts';
import type { Source } from '../instrument/conditions.ts';
import { passVariableHint, probeValues, userReads } from '../properties/environment.ts';
import { CAUSES, DEADLINE_HINT, HOST_HINT, retriesAt, SALT_HINT } from '../properties/retry.ts';
import { isWanted, type Check } from '../request.ts';
import type { Counterexample } from '../result.ts';
import type { AuditedInstances } from './audited-instances.ts';
import { differ, runProbe, type ProbeResult } from './probe.ts';

/** One way in which the conditions of a real task may differ. */
interface Variation {
  readonly property: 'retry' | 'environment';
  /** The text that follows "depends on" in the message, such as "the clock". */
  readonly cause: string;
  readonly change: Change;
  /** The cache key of the shadow instance that is evaluated under `change`. */
  readonly instance: string;
  readonly labels: readonly [string, string];
  readonly hint: string;
  readonly where: SourceRef | undefined;
}

/** A variation that has changed the result of a function, with the two results. */
export interface Dependence extends Variation {
  readonly outputs: Counterexample['outputs'];
}

export const RETRY_HINT =
  "Compute the result only from the row and parameters. Pass the time with --param, derive random choices from a hash of the row, and name the locale, as in a.localeCompare(b, 'en-US').";

function hintFor({ host, stallMs }: Change, source: Source): string {
  if (host !== undefined) return HOST_HINT;
  if (source === 'random' || source === 'crypto') return `${RETRY_HINT} ${SALT_HINT}`;
  return stallMs === undefined ? RETRY_HINT : DEADLINE_HINT;
}

/** One of the hidden properties is the `lastIndex` of a regular expression. */
const INSPECTION = { showHidden: true, customInspect: false };

/** Returns the text of each variable that a function has captured, by its name. */
function describeVariables({ callee }: UserFunction): Map<string, string> {
  const scopes = inspectFunction(callee)?.scopes.filter(
    ({ description }) => description !== 'Global',
  );
  const variables = (scopes ?? []).toReversed().flatMap(({ object }) => Object.entries(object));
  return new Map(variables.map(([name, value]) => [name, inspect(value, INSPECTION)]));
}

export class ShadowInstances {
  readonly #check: Check;
  readonly #monitor: Monitor;
  readonly #supply: AuditedInstances;
  /**
   * The functions of each shadow instance, by its key. The list is empty if evaluating the job file
   * has failed.
   */
  readonly #instances = new Map<string, readonly UserFunction[]>();
  readonly #bySource = new Map<Source, readonly Variation[]>();
  readonly #byVariable = new Map<string, readonly Variation[]>();
  readonly #uses = new Uses('function');

  constructor(check: Check, monitor: Monitor, supply: AuditedInstances) {
    this.#check = check;
    this.#monitor = monitor;
    this.#supply = supply;
  }

  /**
   * Prepares an instance for each variation of what the job file may have read at its top level.
   * Probes are synchronous, so a job file with top-level `await` must be evaluated before the task
   * starts.
   */
  async prepare(functions: readonly UserFunction[]): Promise<void> {
    const variations = [
      ...[...this.#monitor.usesOfEvaluation.recent].flatMap((source) => this.#variationsOf(source)),
      ...functions.flatMap(({ source }) => this.#variationsOfVariables(source)),
    ];
    for (const { instance, change } of variations) {
      if (this.#instances.has(instance)) continue;
      try {
        await this.#supply.prepare(change, 1);
      } catch (error) {
        if (!isLispingError(error)) throw error;
        this.#instances.set(instance, []);
      }
    }
  }

  /**
   * Tests whether a function's result depends on one of the sources in `uses.recent`. `variations`
   * is the most variations to try for each source.
   */
  varySources(
    id: number,
    invocation: Invocation,
    uses: Uses,
    variations: number = Infinity,
  ): Dependence | null {
    for (const source of uses.recent) {
      const found = this.#find(id, invocation, this.#variationsOf(source).slice(0, variations));
      if (found === null) continue;
      // If the stack of the use ends inside a package, the function's site gives the user's line.
      const use = Object.assign(errorAt(uses.site ?? ''), { cause: uses.first.get(source) });
      return { ...found, where: this.#check.locate(use) };
    }
    return null;
  }

  /**
   * Calls a function in the shadow instance with the usual conditions. Returns null if its
   * evaluation has failed.
   */
  probeUnchanged(id: number, invocation: Invocation): ProbeResult | null {
    return this.#call('usual', {}, id, invocation);
  }

  /**
   * Returns the names of the variables that the probes have changed, such as a cache. It compares
   * the shadow instance that has the usual conditions with a new one.
   */
  findChangedVariables(): string[] {
    const used = this.#instances.get('usual') ?? [];
    const fresh = this.#monitor.withChange({}, () => this.#evaluate({}));
    const names = fresh.flatMap((each, id) => {
      const after = describeVariables(used[id] ?? each);
      const changed = [...describeVariables(each)].filter(
        ([name, text]) => after.get(name) !== text,
      );
      return changed.map(([name]) => name);
    });
    return [...new Set(names)];
  }

  /**
   * Tests whether a function's result depends on an environment variable that the program has read.
   * `values` is the most values to try for each variable.
   */
  varyVariables(
    id: number,
    invocation: Invocation,
    { source }: UserFunction,
    values: number = Infinity,
  ): Dependence | null {
    const { variablesRead } = this.#monitor;
    if (variablesRead.size === 0 || !isWanted(this.#check.settings, 'environment')) return null;
    const key = `${variablesRead.size} ${id} ${values}`;
    const variations = this.#byVariable.getOrInsertComputed(key, () =>
      this.#variationsOfVariables(source, values),
    );
    return this.#find(id, invocation, variations);
  }

  /**
   * Returns the first variation under which the function `id` gives another result than usual, or
   * null.
   */
  #find(id: number, invocation: Invocation, variations: readonly Variation[]): Dependence | null {
    if (variations.length === 0) return null;
    const usual = this.probeUnchanged(id, invocation);
    if (usual === null || usual.hasThrown) return null;
    for (const variation of variations) {
      const { change, labels, property } = variation;
      const changed = this.#call(variation.instance, change, id, invocation);
      if (changed === null || !differ(usual, changed)) continue;
      // The variable's test value is only a guess, so an exception on that value is not a finding.
      if (changed.hasThrown && property === 'environment') continue;
      const outputs = [
        { label: labels[0], ...usual.excerpt },
        { label: labels[1], ...changed.excerpt },
      ];
      return { ...variation, outputs };
    }
    return null;
  }

  #call(name: string, change: Change, id: number, invocation: Invocation): ProbeResult | null {
    const monitor = this.#monitor;
    const functions = this.#instances.getOrInsertComputed(name, () =>
      monitor.withChange(change, () => this.#evaluate(change)),
    );
    const shadow = functions[id];
    if (shadow === undefined) return null;
    return monitor.withChange(change, () =>
      monitor.runAs(this.#uses, () => runProbe(shadow, invocation)),
    );
  }

  #evaluate(change: Change): readonly UserFunction[] {
    try {
      return this.#supply.takeAudited({ auditor: this.#monitor }, change).functions;
    } catch (error) {
      if (isLispingError(error)) return [];
      throw error;
    }
  }

  #variationsOf(source: Source): readonly Variation[] {
    return this.#bySource.getOrInsertComputed(source, () => {
      const retries = retriesAt(this.#monitor.usual.now).filter((retry) => retry.source === source);
      return retries.map(({ change, labels }): Variation => ({
        property: 'retry',
        cause: CAUSES[source],
        change,
        instance: JSON.stringify(change),
        labels,
        hint: hintFor(change, source),
        where: undefined,
      }));
    });
  }

  /**
   * Returns other values to try for each variable that was read. `code` is the text of the function
   * under test.
   */
  #variationsOfVariables(code: string, values: number = Infinity): Variation[] {
    return userReads(this.#monitor.variablesRead, this.#check.locate).flatMap(({ name, where }) => {
      const local = this.#monitor.variable(name);
      // Do not print the local value of the variable, which may be a secret.
      const usual = local === undefined ? `without ${name}` : `with this machine's ${name}`;
      const others = probeValues({ name, where }, code).filter((value) => value !== local);
      return others.slice(0, values).map((value): Variation => ({
        property: 'environment',
        cause: `the environment variable ${name}, which was not passed`,
        change: { variable: [name, value] },
        instance: `${name}=${value}`,
        labels: [usual, `with ${name}=${value}`],
        hint: passVariableHint(name),
        where,
      }));
    });
  }
}
