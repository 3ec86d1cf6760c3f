// Supplies fresh instances of a program. An instance is one evaluation of the job file, with its
// own module-level variables, as each task of a real run has. A task needs its instance
// synchronously, but a job file with top-level `await` cannot be evaluated synchronously. For such
// a file, spare instances are evaluated between tasks.
import type { CompiledProgram } from '@lisping/core';
import type { Check } from '../request.ts';
import type { Change, Monitor } from './monitor.ts';

/**
 * The spare instances that a task may need: one for each of its two attempts, one to count its rows
 * between them, and one for the audit's `ShadowInstances`.
 */
const SPARES_PER_TASK = 4;

export class Instances {
  readonly #check: Check;
  readonly #monitor: Monitor;
  /**
   * The instances that were evaluated ahead of time and are still unused, by the JSON of their
   * `Change`.
   */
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

  /**
   * Evaluates the job file under `change`, such as a later clock, until `count` spare instances
   * exist. Does nothing if the file can be evaluated synchronously.
   *
   * @throws The errors of evaluating the job file.
   */
  async prepare(change: Change = {}, count: number = SPARES_PER_TASK): Promise<void> {
    const { compiled, evaluateInstance } = this.#check;
    if (compiled.instantiate !== undefined || evaluateInstance === undefined) return;
    const spares = this.#sparesOf(change);
    while (spares.length < count)
      spares.push(await this.#monitor.evaluate(change, evaluateInstance));
  }

  /**
   * Returns an instance. The caller must have applied `change`. The instance is the first that is
   * available of: a new evaluation, a spare that was evaluated under `change`, an unchanged spare,
   * and the original program. A program that was passed as an object has only the last.
   */
  take(change: Change = {}): CompiledProgram {
    const { compiled } = this.#check;
    const monitor = this.#monitor;
    return (
      monitor.runAs(monitor.usesOfEvaluation, () => compiled.instantiate?.()) ??
      this.#sparesOf(change).pop() ??
      this.#sparesOf({}).pop() ??
      compiled
    );
  }

  #sparesOf(change: Change): CompiledProgram[] {
    const key = JSON.stringify(change);
    return this.#spares.getOrInsert(key, []);
  }
}
