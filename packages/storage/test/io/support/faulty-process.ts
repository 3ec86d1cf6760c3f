// One process's view of a shared file system, for a test whose scheduler orders all file
// operations. The process can crash before or after any of them, and can lose any response.
import { LispingError } from '@lisping/core';
import type { Scheduler } from 'fast-check';
import type { FileSystem } from '../../../src/io/index.ts';
import { SteppedFileSystem, type Step, type Storage } from './stepped-file-system.ts';

/** The numbers count the process's operations from 0. */
export interface Faults {
  readonly crash: { readonly at: number; readonly when: 'before' | 'after' } | null;
  /** The operation takes effect. Then it fails, or the client repeats it if that is allowed. */
  readonly lost: readonly { readonly at: number; readonly outcome: 'fail' | 'repeat' }[];
  /** The process is paused before an operation, while the others take this many turns. */
  readonly pauses?: readonly { readonly at: number; readonly turns: number }[];
}

export interface Environment extends Storage {
  readonly scheduler: Scheduler;
  /** Called after each change to `store`, while no other operation runs. */
  readonly onChange: () => Promise<void>;
}

export class FaultyProcess {
  isAlive = true;
  readonly files: FileSystem;
  /** Resolves when the process has crashed. Its operations then never end. */
  readonly crashed: Promise<void>;
  readonly #environment: Environment;
  readonly #faults: Faults;
  readonly #name: string;
  #onCrash = (): void => {};
  #operations = 0;

  constructor(name: string, environment: Environment, faults: Faults) {
    this.#name = name;
    this.#environment = environment;
    this.#faults = faults;
    this.files = new SteppedFileSystem(name, environment, (step, effect) =>
      this.#perform(step, effect),
    );
    this.crashed = new Promise((resolve) => (this.#onCrash = resolve));
  }

  /** Lets other processes run. */
  async sleep(): Promise<void> {
    await this.#environment.scheduler.schedule(Promise.resolve(), `${this.#name} sleeps`);
  }

  async #perform<T>(step: Step, operation: () => Promise<T>): Promise<T> {
    const { label, isChange, mayRepeat } = step;
    const { crash, lost, pauses = [] } = this.#faults;
    const at = this.#operations++;
    const turns = pauses.find((each) => each.at === at)?.turns ?? 0;
    for (let turn = 0; turn < turns; turn++) await this.sleep();
    const result = await this.#inTurn(label, async () => {
      if (crash?.at === at && crash.when === 'before') this.#crash();
      if (!this.isAlive) return null;
      const value = await operation();
      if (isChange) await this.#environment.onChange();
      if (crash?.at === at) this.#crash();
      return { value };
    });
    if (result === null || !this.isAlive) return await new Promise(() => {});
    const loss = lost.find((each) => each.at === at);
    if (loss === undefined) return result.value;
    if (loss.outcome === 'repeat' && mayRepeat) return await this.#perform(step, operation);
    throw new LispingError('LISPING_E_NETWORK', `The response to "${label}" was lost`);
  }

  /** The scheduler starts no other operation until this one has ended. */
  #inTurn<T>(label: string, operation: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const builder = (): Promise<void> => operation().then(resolve, reject);
      this.#environment.scheduler.scheduleSequence([{ label: `${this.#name}: ${label}`, builder }]);
    });
  }

  #crash(): void {
    this.isAlive = false;
    this.#onCrash();
  }
}
