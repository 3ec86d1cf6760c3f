// Supplies fresh instances of a program, each with its own module-level variables. A task needs them synchronously. A
// job file with top-level `await` cannot be evaluated synchronously, so its instances are loaded ahead of time.
import {
  assert,
  type AuditedProgram,
  type CompiledProgram,
  type RecompileOptions,
} from '@lisping/core';
import type { Check } from '../request.ts';
import type { Change, Monitor } from './monitor.ts';

/** The instances to load before a task: one for each of its up to three attempts, and one for `ShadowInstances`. */
const SPARES_PER_TASK = 4;

export class Instances {
  readonly #check: Check;
  readonly #monitor: Monitor;
  /** The instances that were loaded ahead of time and are still unused, by the JSON of their `Change`. */
  readonly #spares = new Map<string, CompiledProgram[]>();

  constructor(check: Check, monitor: Monitor) {
    this.#check = check;
    this.#monitor = monitor;
  }

  /** False for a program that was passed as an object, of which there is only one instance. */
  get areFresh(): boolean {
    const { compiled, evaluateInstance } = this.#check;
    return compiled.instantiate !== undefined || evaluateInstance !== undefined;
  }

  /** Loads instances under changed conditions, until `count` are unused. @throws The errors of loading. */
  async prepare(change: Change = {}, count: number = SPARES_PER_TASK): Promise<void> {
    const { compiled, evaluateInstance } = this.#check;
    if (compiled.instantiate !== undefined || evaluateInstance === undefined) return;
    const spares = this.#sparesOf(change);
    while (spares.length < count)
      spares.push(await this.#monitor.evaluate(change, evaluateInstance));
  }

  /**
   * Compiles a fresh instance. The caller has applied `change`. Without an instance that was loaded under that
   * change, it falls back to an unchanged one, and last to the first instance, which is all that a program object has.
   */
  take(options: RecompileOptions, change: Change = {}): AuditedProgram {
    const { compiled } = this.#check;
    const monitor = this.#monitor;
    const instance =
      monitor.runAs(monitor.usesOfEvaluation, () => compiled.instantiate?.()) ??
      this.#sparesOf(change).pop() ??
      this.#sparesOf({}).pop() ??
      compiled;
    return recompile(instance, options);
  }

  #sparesOf(change: Change): CompiledProgram[] {
    const key = JSON.stringify(change);
    const spares = this.#spares.get(key) ?? [];
    this.#spares.set(key, spares);
    return spares;
  }
}

export function recompile(program: CompiledProgram, options: RecompileOptions): AuditedProgram {
  assert(program.kind === 'dataset', 'only a dataset is audited');
  return program.recompile(options);
}
