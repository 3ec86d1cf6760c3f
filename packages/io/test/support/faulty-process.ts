// One process's view of a shared file system, for a test whose scheduler orders all file operations.
// The process can crash before or after any of them, and can lose any response.
import { LispingError } from '@lisping/core';
import type { Scheduler } from 'fast-check';
import {
  contentOf,
  directoryStaging,
  fileAt,
  isWithin,
  readAll,
  type Content,
  type FileSystem,
  type StagingArea,
} from '../../src/index.ts';
import { MEMORY, type MemoryFileSystem } from '../../src/memory.ts';

/** The numbers count the process's operations from 0. */
export interface Faults {
  readonly crash: { readonly at: number; readonly when: 'before' | 'after' } | null;
  /** The operation takes effect. Then it fails, or the client repeats it if that is allowed. */
  readonly lost: readonly { readonly at: number; readonly outcome: 'fail' | 'repeat' }[];
  /** The process stands still before an operation, while the others take this many turns. */
  readonly pauses?: readonly { readonly at: number; readonly turns: number }[];
}

export interface Environment {
  readonly store: MemoryFileSystem;
  /** Without renames, as in S3, a move copies and deletes one file at a time. */
  readonly hasRename: boolean;
  readonly scheduler: Scheduler;
  /** Called after each change to `store`, while no other operation runs. */
  readonly onChange: () => Promise<void>;
}

export class FaultyProcess implements FileSystem {
  isAlive = true;
  /** Resolves when the process has crashed. Its operations then never end. */
  readonly crashed: Promise<void>;
  readonly #environment: Environment;
  readonly #store: MemoryFileSystem;
  readonly #faults: Faults;
  readonly #name: string;
  #onCrash = (): void => {};
  #operations = 0;

  constructor(name: string, environment: Environment, faults: Faults) {
    this.#name = name;
    this.#environment = environment;
    this.#store = environment.store;
    this.#faults = faults;
    this.crashed = new Promise((resolve) => (this.#onCrash = resolve));
  }

  status(location: string): ReturnType<FileSystem['status']> {
    return this.#perform(`status ${location}`, () => this.#store.status(location));
  }

  list(location: string): ReturnType<FileSystem['list']> {
    return this.#perform(`list ${location}`, () => this.#store.list(location));
  }

  async *read(...[file, range]: Parameters<FileSystem['read']>): AsyncGenerator<Uint8Array, void> {
    yield await this.#perform(`read ${file.location}`, () => readAll(this.#store, file, range));
  }

  create(location: string, content: Content): Promise<void> {
    return this.#change(`create ${location}`, () => this.#store.create(location, content));
  }

  createExclusive(location: string, bytes: Uint8Array): Promise<boolean> {
    return this.#change(`claim ${location}`, () => this.#store.createExclusive(location, bytes));
  }

  async move(source: string, target: string): Promise<void> {
    if (this.#environment.hasRename)
      return await this.#change(`rename ${source}`, () => this.#rename(source, target), false);
    for (const location of await this.#filesAt(source)) {
      const bytes = await this.#bytesOf(location);
      await this.create(target + location.slice(source.length), contentOf(bytes));
    }
    await this.delete(source);
  }

  async delete(location: string): Promise<void> {
    for (const file of await this.#filesAt(location))
      await this.#change(`delete ${file}`, () => this.#store.delete(file));
  }

  deleteAtMostOnce(location: string): Promise<void> {
    return this.#change(`delete ${location}`, () => this.#store.delete(location), false);
  }

  async stage(location: string): Promise<StagingArea> {
    const area = directoryStaging(this, location, `${MEMORY}/.workspace-${this.#name}`);
    if (this.#environment.hasRename) return area;
    const publish = async (path: string): Promise<void> => {
      for (const file of (await area.list()).filter((each) => isWithin(each.path, path))) {
        const bytes = await this.#bytesOf(`${area.directory}/${file.path}`);
        await this.create(`${location}/${file.path}`, contentOf(bytes));
      }
    };
    return { ...area, isAtomic: false, publish };
  }

  /** Lets other processes run. */
  async sleep(): Promise<void> {
    await this.#environment.scheduler.schedule(Promise.resolve(), `${this.#name} sleeps`);
  }

  async #rename(source: string, target: string): Promise<void> {
    if ((await this.#store.status(source)) === null || (await this.#store.status(target)) !== null)
      throw new LispingError('LISPING_E_OUTPUT_WRITE', `Cannot rename ${source} to ${target}`);
    await this.#store.move(source, target);
  }

  async #filesAt(location: string): Promise<string[]> {
    const find = async (at: string): Promise<string[]> => {
      if ((await this.#store.status(at))?.kind === 'file') return [at];
      const entries = (await this.#store.list(at)) ?? [];
      return (await Promise.all(entries.map(({ name }) => find(`${at}/${name}`)))).flat();
    };
    return await this.#perform(`list all of ${location}`, () => find(location));
  }

  async #bytesOf(location: string): Promise<Uint8Array> {
    const status = await this.#store.status(location);
    if (status === null) throw new LispingError('LISPING_E_S3', `Cannot copy ${location}`);
    return await readAll(this.#store, fileAt(location, status));
  }

  #change<T>(label: string, operation: () => Promise<T>, mayRepeat = true): Promise<T> {
    const observed = async (): Promise<T> => {
      const result = await operation();
      await this.#environment.onChange();
      return result;
    };
    return this.#perform(label, observed, mayRepeat);
  }

  async #perform<T>(label: string, operation: () => Promise<T>, mayRepeat = true): Promise<T> {
    const { crash, lost, pauses = [] } = this.#faults;
    const at = this.#operations++;
    const turns = pauses.find((each) => each.at === at)?.turns ?? 0;
    for (let turn = 0; turn < turns; turn++) await this.sleep();
    const result = await this.#inTurn(label, async () => {
      if (crash?.at === at && crash.when === 'before') this.#crash();
      if (!this.isAlive) return null;
      const value = await operation();
      if (crash?.at === at) this.#crash();
      return { value };
    });
    if (result === null || !this.isAlive) return await new Promise(() => {});
    const loss = lost.find((each) => each.at === at);
    if (loss === undefined) return result.value;
    if (loss.outcome === 'repeat' && mayRepeat) return await this.#perform(label, operation);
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
